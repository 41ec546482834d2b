@echo off
rem quickstart.cmd [PORT] -- builds Paddock with build.cmd, and starts a standalone server on PORT, by default 2181.
rem
rem The printed commands begin with relative paths: PowerShell does not run a quoted path, and cmd.exe needs the quotes.
setlocal
cd /d "%~dp0.."
set "CODE=1"
set "PORT=%~1"
if not defined PORT set "PORT=2181"
set /a "NUMBER=PORT" >nul 2>nul
if not "%NUMBER%"=="%PORT%" goto usage
if %NUMBER% lss 1 goto usage
if %NUMBER% gtr 65535 goto usage
if not "%~2"=="" goto usage
set "STATE=%CD%\quickstart\%PORT%"
set "ZOO_LOG_DIR=%STATE%\logs"
set "CONFIG=quickstart\%PORT%\zoo.cfg"
if not exist %CONFIG% set "CONFIG=quickstart\%PORT%\conf\zoo.cfg"
rem The first server gets the file that zkserver reads by default.
set "CONFIG_HOME=%STATE%"
if exist %CONFIG% goto chosen
if exist build\etc\zookeeper\zoo.cfg goto chosen
if not exist build\conf\zoo.cfg goto default
for /f "tokens=1,2 delims==" %%a in (build\conf\zoo.cfg) do if "%%a %%b"=="clientPort %PORT%" set "CONFIG=build\conf\zoo.cfg"
goto chosen
:default
set "CONFIG_HOME=%CD%\build"
set "CONFIG=build\conf\zoo.cfg"
:chosen

rem This comes before the build, because Windows cannot overwrite a running binary.
if not exist build\bin\zkserver.exe goto build
build\bin\zkserver.exe status %CONFIG% >nul 2>nul
if not "%ERRORLEVEL%"=="0" goto build
echo A server is already running on port %PORT%. Stop it to rebuild.
goto serving

:build
call win\build.cmd zkserver zkcli zktool zksetup
if errorlevel 1 goto end
set "IS_NEW="
if not exist %CONFIG% set "IS_NEW=1"
if defined IS_NEW build\bin\zksetup.exe configure "%CONFIG_HOME%" %PORT% "%STATE%\data"
build\bin\zkserver.exe start %CONFIG%
if "%ERRORLEVEL%"=="0" goto serving
if defined IS_NEW del %CONFIG%
goto end

:serving
set "ADDRESS=all addresses of this machine"
for /f "tokens=1,2 delims==" %%a in (%CONFIG%) do if "%%a"=="clientPortAddress" set "ADDRESS=%%b"
echo.
echo Paddock is serving on port %PORT% of %ADDRESS%.
echo Its configuration is %CONFIG%, and its data and logs are in "%STATE%"
if "%ADDRESS%"=="127.0.0.1" (
    echo Only clients on this machine can connect. To let anyone who can reach the port read and write,
    echo remove clientPortAddress from the configuration, and restart the server.
)
echo.
echo Connect with any ZooKeeper client, or from cmd or PowerShell:
echo   pushd "%CD%"
echo   build\bin\zkcli.exe -server 127.0.0.1:%PORT% create /hello world
echo   build\bin\zkcli.exe -server 127.0.0.1:%PORT% get /hello
echo Check it, and stop it:
echo   build\bin\zkserver.exe status %CONFIG%
echo   build\bin\zkserver.exe health %CONFIG%
echo   build\bin\zkserver.exe stop %CONFIG%
echo To run Paddock as a service, stop this server and install the build with win\install.cmd DIRECTORY.
set "CODE=0"
goto end

:usage
echo usage: win\quickstart.cmd [PORT] 1>&2
set "CODE=2"

:end
call win\scripts\zkPause.cmd quickstart.cmd build\bin\zkserver.exe
exit /b %CODE%
