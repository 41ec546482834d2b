@echo off
rem get-msys2.cmd -- installs MSYS2 into MSYS2_ROOT unless it is there, from a local file, a mirror or GitHub.
rem
rem The release, its hash and the steps are those of MSYS2's own GitHub action, setup-msys2.  Neither the download nor the
rem directory is renamed, because that fails while a virus scanner reads them.  Empty directories mark the unfinished steps.
setlocal
set "NAME=msys2-base-x86_64-20260611.sfx.exe"
set "SHA256=c105946e64e08f099ac0e4647461ce762b95333ad211777666476a9a41451d65"
set "URL=https://github.com/msys2/msys2-installer/releases/download/2026-06-11/%NAME%"
if defined MSYS2_MIRROR set "URL=%MSYS2_MIRROR%/distrib/x86_64/%NAME%"
if not defined PADDOCK_DOWNLOADS set "PADDOCK_DOWNLOADS=build\downloads"
for %%F in ("%PADDOCK_DOWNLOADS%\%NAME%") do set "FILE=%%~fF"
for %%D in ("%MSYS2_ROOT%\.") do set "ROOT=%%~fD"
set "UNFINISHED=%ROOT%\paddock-unfinished"
if exist "%UNFINISHED%\unpack" goto archive
if exist "%UNFINISHED%" goto start
if exist "%ROOT%\usr\bin\pacman.exe" exit /b 0
rem This removes only an empty directory.
if exist "%ROOT%" rmdir "%ROOT%" 2>nul
if exist "%ROOT%" goto occupied

:archive
call :verify
if "%ERRORLEVEL%"=="0" goto unpack
if exist "%FILE%" if not exist "%FILE%.part" goto wrong
if not exist "%PADDOCK_DOWNLOADS%" mkdir "%PADDOCK_DOWNLOADS%"
set "ATTEMPTS=0"

rem curl's --retry does not cover a broken connection.  The hash makes the revocation check, which proxies break, unnecessary.
:download
if "%ATTEMPTS%"=="3" goto unreachable
set /a ATTEMPTS+=1
echo Downloading "%URL%"
set "LIMITS=--connect-timeout 15 --speed-limit 1000 --speed-time 20"
curl.exe --fail --location --ssl-no-revoke %LIMITS% --continue-at - --output "%PADDOCK_DOWNLOADS%\%NAME%.part" "%URL%"
set "RESULT=%ERRORLEVEL%"
call :verify .part
if "%ERRORLEVEL%"=="0" goto downloaded
if "%RESULT%"=="0" echo The download does not have the SHA-256 hash %SHA256%. 1>&2
rem Start from the beginning if the content is wrong (0), or the server rejects (22) or ignores (33) the range.
for %%C in (0 22 33) do if "%RESULT%"=="%%C" del "%FILE%.part" >nul 2>nul
goto download

:downloaded
copy /b /y "%FILE%.part" "%FILE%" >nul
if not "%ERRORLEVEL%"=="0" goto failed
del "%FILE%.part" >nul 2>nul

rem The archive creates msys64 in the current directory.  A root with another name gets a copy.
:unpack
if not exist "%UNFINISHED%\unpack" mkdir "%UNFINISHED%\unpack"
if not exist "%UNFINISHED%\unpack" goto failed
cd /d "%ROOT%"
if not "%ERRORLEVEL%"=="0" goto failed
if /i "%ROOT:~-7%"=="\msys64" cd ..
"%FILE%" -y
if not "%ERRORLEVEL%"=="0" goto failed
if /i "%ROOT:~-7%"=="\msys64" goto unpacked
echo Copying MSYS2 to "%ROOT%"
xcopy.exe msys64 . /e /h /k /q /r /y <nul
if not "%ERRORLEVEL%"=="0" goto failed
rmdir /s /q "%ROOT%\msys64" >nul 2>nul

:unpacked
rmdir "%UNFINISHED%\unpack"

rem The first login shell creates the keyring unless its directory exists, and would wait for a key server without a limit.
:start
"%ROOT%\usr\bin\sed.exe" -i s/--refresh-keys/--version/ /etc/post-install/07-pacman-key.post
if not "%ERRORLEVEL%"=="0" goto failed
set "KEYRING=%ROOT%\etc\pacman.d\gnupg"
if exist "%KEYRING%" "%ROOT%\usr\bin\gpgconf.exe" --homedir /etc/pacman.d/gnupg --kill all
if exist "%KEYRING%" rmdir /s /q "%KEYRING%"
if exist "%KEYRING%" goto failed
"%ROOT%\usr\bin\bash.exe" -lc "uname -a"
if not "%ERRORLEVEL%"=="0" goto failed
rmdir "%UNFINISHED%"
if exist "%UNFINISHED%" goto failed
exit /b 0

:occupied
echo "%ROOT%" is not empty, and has no usr\bin\pacman.exe. Set MSYS2_ROOT to another directory. 1>&2
exit /b 1

:unreachable
echo Cannot download %NAME%. Set MSYS2_MIRROR or HTTPS_PROXY, or save the file as "%FILE%". 1>&2
goto failed

:wrong
echo "%FILE%" does not have the SHA-256 hash %SHA256%. Delete it. 1>&2

:failed
echo MSYS2 is not yet installed in "%ROOT%". Run the command again to continue. 1>&2
echo You can also install it from https://www.msys2.org, and set MSYS2_ROOT to its directory. 1>&2
exit /b 1

rem Succeeds if FILE, with the argument as a suffix, has the right hash.
:verify
if not exist "%FILE%%~1" exit /b 1
certutil.exe -hashfile "%FILE%%~1" SHA256 >"%TEMP%\%NAME%.sha256"
findstr /i /c:%SHA256% "%TEMP%\%NAME%.sha256" >nul
set "MISMATCH=%ERRORLEVEL%"
del "%TEMP%\%NAME%.sha256"
exit /b %MISMATCH%
