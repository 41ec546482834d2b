@echo off
rem zkServer.cmd [--config DIR] VERB [CONFIG] -- starts, stops and asks a server; --help lists the verbs.
rem
rem zkServer.cmd [CONFIG] runs one in this window; Ctrl+C or closing the window ends it in good order.  Without
rem arguments it reads conf\zoo.cfg beside the bin folder, or the file that ZOOCFG names.
rem
rem For more servers from one installation, copy this script for each and write before the line that calls
rem zkserver.exe which configuration it runs:  set "ZOOCFG=%~dp0..\conf\zoo1.cfg"
setlocal
set "ZOO_SCRIPT=%~nx0"
if exist zkCli.cmd set "ZOO_CLI_IS_HERE=1"
set "ZOO_GIVEN=%ZOOCFG%"
if not defined ZOOCFGDIR set "ZOOCFGDIR=%~dp0..\conf"
if not defined ZOO_LOG_DIR set "ZOO_LOG_DIR=%~dp0..\logs"
rem CALL reads its words twice: a folder with a percent sign in its name may not be among them.
pushd "%~dp0"
call .\zkEnv.cmd
popd
if "%~1"=="--config" if not defined ZOO_GIVEN set "ZOOCFG="
rem Scripts for ZooKeeper find its process by this class name.
set "ZOO_CLASS="
if "%~1"=="" set "ZOO_CLASS=-Dsun.java.command=org.apache.zookeeper.server.quorum.QuorumPeerMain"
"%~dp0zkserver.exe" %ZOO_CLASS% %*
set "ZOO_EXIT=%ERRORLEVEL%"
if "%ZOO_EXIT%"=="0" exit /b 0
pushd "%~dp0"
call .\zkPause.cmd "%ZOO_SCRIPT%"
popd
exit /b %ZOO_EXIT%
