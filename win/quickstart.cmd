@echo off
rem quickstart.cmd [PORT] -- builds Paddock with build.cmd, and starts a standalone server on PORT, by default 2181.
setlocal
cd /d "%~dp0.."
set "PORT=%~1"
if not defined PORT set "PORT=2181"
set /a "NUMBER=PORT" >nul 2>nul
if not "%NUMBER%"=="%PORT%" goto usage
if %NUMBER% lss 1 goto usage
if %NUMBER% gtr 65535 goto usage
if not "%~2"=="" goto usage
set "BIN=%CD%\build\bin"
set "STATE=%CD%\quickstart\%PORT%"
set "ZOO_LOG_DIR=%STATE%\logs"

rem This comes before the build, because Windows cannot overwrite a running binary.
if not exist "%BIN%\zkserver.exe" goto build
"%BIN%\zkserver.exe" status "%STATE%\zoo.cfg" >nul 2>nul
if not "%ERRORLEVEL%"=="0" goto build
echo A server is already running on port %PORT%. Stop it to rebuild.
goto serving

:build
call win\build.cmd zkserver zkcli zktool
if errorlevel 1 exit /b 1
if not exist "%STATE%\data" mkdir "%STATE%\data"
cd /d "%STATE%"
if errorlevel 1 exit /b 1
if exist zoo.cfg goto start
rem The path is relative to the directory above bin, where it exists.
>zoo.cfg echo dataDir=../quickstart/%PORT%/data
>>zoo.cfg echo clientPort=%PORT%

:start
"%BIN%\zkserver.exe" start "%STATE%\zoo.cfg"
if not "%ERRORLEVEL%"=="0" exit /b 1

:serving
echo.
echo Paddock is serving on 127.0.0.1:%PORT%
echo Its configuration, data and logs are in "%STATE%"
echo.
echo Connect with any ZooKeeper client, or:
echo   "%BIN%\zkcli.exe" -server 127.0.0.1:%PORT% create /hello world
echo   "%BIN%\zkcli.exe" -server 127.0.0.1:%PORT% get /hello
echo Stop it:
echo   "%BIN%\zkserver.exe" stop "%STATE%\zoo.cfg"
exit /b 0

:usage
echo usage: win\quickstart.cmd [PORT] 1>&2
exit /b 2
