@echo off
rem get-msys2.cmd -- installs MSYS2 into MSYS2_ROOT for build.cmd, from a local file, a mirror or GitHub.
rem
rem The release and its hash are those of MSYS2's own GitHub action, setup-msys2.
setlocal
set "NAME=msys2-base-x86_64-20260611.sfx.exe"
set "SHA256=c105946e64e08f099ac0e4647461ce762b95333ad211777666476a9a41451d65"
set "URL=https://github.com/msys2/msys2-installer/releases/download/2026-06-11/%NAME%"
if defined MSYS2_MIRROR set "URL=%MSYS2_MIRROR%/distrib/x86_64/%NAME%"
if not defined PADDOCK_DOWNLOADS set "PADDOCK_DOWNLOADS=build\downloads"
set "FILE=%PADDOCK_DOWNLOADS%\%NAME%"
for %%D in ("%MSYS2_ROOT%\.") do set "ROOT=%%~fD"
rem This removes only an empty directory.
if exist "%ROOT%" rmdir "%ROOT%" 2>nul
if exist "%ROOT%" goto failed
if exist "%FILE%" goto verify

if not exist "%PADDOCK_DOWNLOADS%" mkdir "%PADDOCK_DOWNLOADS%"
echo Downloading "%URL%"
curl.exe --fail --location --connect-timeout 15 --speed-limit 1000 --speed-time 20 --output "%FILE%.part" "%URL%"
if not "%ERRORLEVEL%"=="0" goto unreachable
move /y "%FILE%.part" "%FILE%" >nul

:verify
certutil.exe -hashfile "%FILE%" SHA256 >"%TEMP%\%NAME%.sha256"
findstr /i /c:%SHA256% "%TEMP%\%NAME%.sha256" >nul
set "MISMATCH=%ERRORLEVEL%"
del "%TEMP%\%NAME%.sha256"
if not "%MISMATCH%"=="0" goto wrong
"%FILE%" -y "-o%ROOT%.new"
if not "%ERRORLEVEL%"=="0" goto failed
move "%ROOT%.new\msys64" "%ROOT%" >nul
rmdir "%ROOT%.new"
if exist "%ROOT%\usr\bin\pacman.exe" exit /b 0
goto failed

:unreachable
echo Cannot download %NAME%. Set MSYS2_MIRROR or HTTPS_PROXY, or save the file as "%FILE%". 1>&2
goto failed

:wrong
echo "%FILE%" does not have the SHA-256 hash %SHA256%. Delete it and try again. 1>&2

:failed
echo MSYS2 is not in "%ROOT%". You can also install it from https://www.msys2.org, and set MSYS2_ROOT to its directory. 1>&2
exit /b 1
