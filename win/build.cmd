@echo off
rem build.cmd [TARGET...] -- installs the missing build dependencies, and builds Paddock into build\bin.
rem
rem The compiler is that of MSYS2's UCRT64, in MSYS2_ROOT or C:\msys64.  With PADDOCK_COMPILER=msvc it is Visual Studio 2022,
rem and the libraries come from the vcpkg in VCPKG_ROOT.  Remove the directory build before you change the compiler.
setlocal
cd /d "%~dp0.."
set "CODE=1"
set "TARGETS="
if not "%~1"=="" set "TARGETS=--target %*"
if "%PADDOCK_COMPILER%"=="msvc" goto msvc

if not defined MSYS2_ROOT set "MSYS2_ROOT=C:\msys64"
if exist "%MSYS2_ROOT%\usr\bin\pacman.exe" goto packages
echo Installing MSYS2 with winget.
winget install --exact --id MSYS2.MSYS2 --source winget --location "%MSYS2_ROOT%"
if exist "%MSYS2_ROOT%\usr\bin\pacman.exe" goto packages
echo MSYS2 is not in "%MSYS2_ROOT%". Install it from https://www.msys2.org, or set MSYS2_ROOT to its directory. 1>&2
goto end

:packages
set "PATH=%MSYS2_ROOT%\ucrt64\bin;%MSYS2_ROOT%\usr\bin;%PATH%"
set "P=mingw-w64-ucrt-x86_64"
set "PACKAGES=%P%-gcc %P%-cmake %P%-ninja %P%-zlib %P%-openssl %P%-libdeflate %P%-cunit"
pacman -Q %PACKAGES% >nul 2>nul
if not errorlevel 1 goto configure
rem MSYS2 supports only complete upgrades.  The first run may upgrade just its core, and then terminates its own shell.
rem A login shell also initialises the keyring of a new installation.
bash -lc "pacman -Syu --noconfirm"
bash -lc "pacman -Syu --noconfirm --needed %PACKAGES%"
if errorlevel 1 goto end

:configure
rem The default is below the user's profile, and the linker cannot open a path that is not ASCII.
if exist "%MSYS2_ROOT%\tmp" set "TMP=%MSYS2_ROOT%\tmp"
rem CMake keeps the compiler and the libraries of an earlier configuration, such as one for MINGW64.
if not exist build\libraries\complete if exist build\CMakeCache.txt del build\CMakeCache.txt
cmake -DDEST=build/libraries -P win/libraries.cmake
if not "%ERRORLEVEL%"=="0" goto end
cmake -B build -G Ninja --toolchain win/msys2.cmake
if not "%ERRORLEVEL%"=="0" goto end
goto build

:msvc
if not defined VCPKG_ROOT set "VCPKG_ROOT=C:\vcpkg"
cmake --preset windows-msvc -B build "-DCMAKE_RUNTIME_OUTPUT_DIRECTORY_RELWITHDEBINFO:PATH=%CD%\build\bin"
if not "%ERRORLEVEL%"=="0" goto end

:build
cmake --build build --config RelWithDebInfo --parallel %TARGETS%
if "%ERRORLEVEL%"=="0" set "CODE=0"

:end
call win\scripts\zkPause.cmd build.cmd
exit /b %CODE%
