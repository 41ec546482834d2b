@echo off
rem zkPause.cmd NAME -- waits for a key if Explorer started the script NAME, whose window would otherwise close at once.
rem
rem Explorer ends the command line of cmd.exe with the script and a space.  PowerShell adds no space.
if not defined CMDCMDLINE exit /b 0
setlocal
set "LINE=%CMDCMDLINE:"=%"
if not "%LINE:~-1%"==" " exit /b 0
call set "REST=%%LINE:%~1=%%"
if not "%REST%"=="%LINE%" pause
exit /b 0
