@echo off
rem proxy.cmd -- passes the proxy of the Windows settings to curl, CMake and pacman, unless HTTPS_PROXY is set.
rem
rem The setting is HOST:PORT, or a list such as http=HOST:PORT;https=HOST:PORT.
if defined HTTPS_PROXY exit /b 0
setlocal
set "KEY=HKCU\Software\Microsoft\Windows\CurrentVersion\Internet Settings"
set "ENABLED="
set "SERVER="
for /f "tokens=1,3" %%a in ('reg query "%KEY%"') do if "%%a"=="ProxyEnable" set "ENABLED=%%b"
if not "%ENABLED%"=="0x1" exit /b 0
for /f "tokens=1,3" %%a in ('reg query "%KEY%"') do if "%%a"=="ProxyServer" set "SERVER=%%b"
if not defined SERVER exit /b 0
set "PROXY="
for %%e in ("%SERVER:;=" "%") do call :choose %%e
if not defined PROXY exit /b 0
echo Using the proxy of the Windows settings.
endlocal & set "HTTPS_PROXY=%PROXY%"
exit /b 0

:choose
for /f "tokens=1,2 delims==" %%a in ("%~1") do if "%%b"=="" set "PROXY=%%a"
for /f "tokens=1,2 delims==" %%a in ("%~1") do if "%%a"=="https" set "PROXY=%%b"
exit /b 0
