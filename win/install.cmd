@echo off
rem install.cmd DIRECTORY -- builds Paddock with build.cmd, and installs it into DIRECTORY with the layout of the zip.
rem
rem It works as the installer does: other users lose write access before the first file is copied, edited files are kept,
rem and running binaries are replaced.
setlocal
set "CODE=1"
for %%D in ("%~f1\.") do set "DEST=%%~fD"
cd /d "%~dp0.."
if "%~1"=="" goto usage
if "%~1"=="/?" goto usage
if "%~1"=="--help" goto usage
if not "%~2"=="" goto usage
if exist "%DEST%\win\install.cmd" goto source
if exist "%DEST%\uninstall.exe" goto installer

call win\build.cmd stage
if errorlevel 1 goto end
rem A backslash before the closing quote, as in "E:\", would escape it.
build\stage\bin\zkserver.exe protect --home "%DEST%\."
if not "%ERRORLEVEL%"=="0" goto denied
build\bin\zksetup.exe place build\stage "%DEST%\."
if not "%ERRORLEVEL%"=="0" goto denied
if not exist "%DEST%\conf\zoo.cfg" build\bin\zksetup.exe configure "%DEST%\." 2181 data
if not "%ERRORLEVEL%"=="0" goto denied
"%DEST%\bin\zkserver.exe" protect "%DEST%\conf\zoo.cfg"
if not "%ERRORLEVEL%"=="0" goto unprotected

echo.
echo Paddock is installed in "%DEST%". Its configuration is conf\zoo.cfg.
echo A new configuration accepts only clients on this machine, until you remove its clientPortAddress.
echo.
build\bin\zkserver.exe status build\conf\zoo.cfg >nul 2>nul
if not "%ERRORLEVEL%"=="0" goto service
echo The quick start server is running, and may have the same port. Stop it first:
echo   pushd "%CD%"
echo   build\bin\zkserver.exe stop build\conf\zoo.cfg

:service
echo To run it as a service, from an administrator's cmd or PowerShell:
echo   pushd "%DEST%"
echo   bin\zkServer.cmd install
echo   bin\zkServer.cmd start
echo Services that already run from this directory use the new binaries after bin\zkServer.cmd restart-services.
set "CODE=0"
goto end

:source
echo "%DEST%" contains the source code. Choose another directory. 1>&2
goto end

:installer
echo "%DEST%" belongs to the installer. Uninstall Paddock there first, or choose another directory. 1>&2
goto end

:denied
echo Cannot install into "%DEST%". If access is denied, use an administrator's prompt. 1>&2
goto end

:unprotected
echo The files are in "%DEST%", but not all permissions are set. Fix the cause above, and run this command again. 1>&2
goto end

:usage
echo usage: win\install.cmd DIRECTORY 1>&2
set "CODE=2"

:end
call win\scripts\zkPause.cmd install.cmd build\bin\zkserver.exe
exit /b %CODE%
