@echo off
rem zkPause.cmd NAME [ZKSERVER] -- waits up to a minute for a key if Explorer started the script NAME.
rem
rem Explorer ends the command line of cmd.exe with the script and a space.  So do pipes and service wrappers, so the
rem program ZKSERVER, by default the one beside this script, checks the parent process and the console.
if not defined CMDCMDLINE exit /b 0
setlocal
set "LINE=%CMDCMDLINE:"=%"
if not "%LINE:~-1%"==" " exit /b 0
call set "REST=%%LINE:%~1=%%"
if "%REST%"=="%LINE%" exit /b 0
set "PROGRAM=%~2"
if not defined PROGRAM set "PROGRAM=%~dp0zkserver.exe"
if exist "%PROGRAM%" "%PROGRAM%" --pause-script
exit /b 0
