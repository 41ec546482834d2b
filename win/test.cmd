@echo off
rem test.cmd -- builds Paddock with build.cmd, and runs the unit tests and the self-test.
rem
rem The self-test installs and removes services, so it requires an administrator's prompt.
setlocal
cd /d "%~dp0.."
set "CODE=1"
call win\build.cmd
if errorlevel 1 goto end

cd build
set PASSED=0
set FAILED=0
for %%T in (bin\test_*.exe) do call :run %%~nT
call :run zkserver selftest
echo %PASSED% passed, %FAILED% failed
if "%FAILED%"=="0" set "CODE=0"
cd ..

:end
call win\scripts\zkPause.cmd test.cmd build\bin\zkserver.exe
exit /b %CODE%

rem A crash has a negative exit code, which "if errorlevel 1" would miss.
:run
bin\%1.exe %2 >%1.log 2>&1
if not "%ERRORLEVEL%"=="0" goto failed
echo ok     %*
set /a PASSED+=1
exit /b 0

:failed
type %1.log
echo FAILED %*
set /a FAILED+=1
exit /b 0
