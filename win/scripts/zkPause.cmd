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
if exist "%PROGRAM%" exit /b 0

rem A first build has failed, so PowerShell checks the parent.  timeout.exe does not wait if its input is redirected.
set "QUERY=$p = $PID; foreach ($i in 1, 2) { $p = (Get-CimInstance Win32_Process -Filter ProcessId=$p).ParentProcessId }"
powershell -NoProfile -NonInteractive -Command "%QUERY%; if ((Get-Process -Id $p).Name -eq 'explorer') { exit 7 }" <nul >nul 2>nul
if "%ERRORLEVEL%"=="7" "%SystemRoot%\System32\timeout.exe" /t 60
exit /b 0
