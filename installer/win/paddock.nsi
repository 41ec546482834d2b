; paddock.nsi -- installs and upgrades Paddock on Windows.  build.sh calls makensis with VERSION, SIZE, STAGE, HELPER, ICON and OUTPUT.
;
; Unattended, from an administrator's prompt:
;
;   paddock-VERSION-win64-setup.exe /S [/PORT=2181] [/DATA=C:\ProgramData\Paddock\data] [/SERVICE=Paddock]
;                                   [/START=1] [/ACCOUNT=name] [/PATH=0] [/FIREWALL=0] [/D=C:\Program Files\Paddock]
;   uninstall.exe /S [/PURGE=1]
;
; /SERVICE= (empty, or "none") installs no service.  /D, if given, must be last and without quotes.
; Exit code 0: done; 1: cancelled; 2: nothing was changed, and %TEMP%\paddock-setup.log has the reason; 3: the programs
; are installed, but the service is not, or does not start, and the same file has the reason.
;
; Invariants
;   1. Only unchanged files that a setup wrote are replaced or deleted (helper/files.h).
;   2. conf\zoo.cfg and data are never overwritten, and deleted only on request (PURGE), after a list of the files.
;   3. An upgrade stops the services that run this folder's zkserver.exe, starts again those that ran, and adds none
;      unless /SERVICE names it.
;   4. A program in use and a port in use are found before anything is replaced.
;   5. A run changes one folder, and of the machine only what belongs to that one (setup-installations.nsh).

Unicode true
Target amd64-unicode
SetCompressor /SOLID lzma
ManifestDPIAware true
ManifestSupportedOS all
RequestExecutionLevel admin

!include MUI2.nsh
!include LogicLib.nsh
!include FileFunc.nsh
!include WordFunc.nsh
!include nsDialogs.nsh
!include WinMessages.nsh

!define PRODUCT "Paddock"
!define KEY "Software\Paddock"
!define USUAL_FOLDER "$PROGRAMFILES64\${PRODUCT}"
!define NO_FOLDER "$WINDIR\none\${PRODUCT}" ; without /D; the page of the folder appends its last part to a chosen one
!define PROGRAMS "Software\Microsoft\Windows\CurrentVersion\Uninstall"
!define UNINSTALL_KEY "${PROGRAMS}\$Title"
!define RULE 'name="$Title coordination service" program="$INSTDIR\bin\zkserver.exe"'

Name "${PRODUCT}"
OutFile "${OUTPUT}"
InstallDir "${NO_FOLDER}"
BrandingText "${PRODUCT} ${VERSION}"
ShowInstDetails show
ShowUninstDetails show

VIProductVersion "${VERSION}.0"
VIAddVersionKey "ProductName" "${PRODUCT}"
VIAddVersionKey "ProductVersion" "${VERSION}"
VIAddVersionKey "FileVersion" "${VERSION}"
VIAddVersionKey "FileDescription" "${PRODUCT} setup"
VIAddVersionKey "CompanyName" "The Paddock project"
VIAddVersionKey "LegalCopyright" "Apache License 2.0"
!ifdef SIGN
  !finalize '${SIGN} "%1"'
  !uninstfinalize '${SIGN} "%1"'
!endif

Var Port       ; as given or typed
Var Data
Var Service    ; to install; "" for none
Var Account
Var StartNow
Var ToPath
Var Firewall
Var Msi        ; 1: the MSI package runs this, and is what Windows lists
Var Given      ; 1: /SERVICE was given, or the page of options was answered
Var Configured ; 1: conf\zoo.cfg is there, so port and data directory are its business
Var ConfigPort ; what it says
Var ConfigData
Var Installed  ; 1: the programs are there: this is an upgrade
Var Existing   ; name of the service that runs conf\zoo.cfg, "" without
Var Running    ; names of the services to start again, each followed by '|'
Var Purge      ; 1: delete configuration and data as well
Var Failure    ; the last thing that did not work, "" if all did

!include setup-common.nsh
!include setup-installations.nsh
!include setup-pages.nsh
!include setup-uninstall.nsh

; Run the uninstaller of $INSTDIR to its end, in place instead of from a copy, and delete it.
Function RunUninstaller
  ClearErrors
  ExecWait '"$INSTDIR\uninstall.exe" /S /MSI=1 /PURGE=$Purge _?=$INSTDIR' $0
  ${If} ${Errors}
    StrCpy $0 0 ; there is none: nothing is left to remove
  ${ElseIf} $0 = 0
    Delete "$INSTDIR\uninstall.exe"
    RMDir "$INSTDIR"
  ${EndIf}
FunctionEnd

; Remove what the MSI package has installed, unless its uninstaller has done so; the exit code is in $0.
Function RemovePackage
  StrCpy $Folder $INSTDIR
  Call FindFolder
  ReadRegDWORD $R1 HKLM "${LIST}\$Number" "Package"
  StrCpy $0 0
  ${If} $R1 = 1
    Call RunUninstaller
  ${EndIf}
  ${If} $0 = 0
    DeleteRegValue HKLM "${LIST}" "PackageDir"
    Call UpdateList
    Call NameFirst
    StrCpy $0 0
  ${EndIf}
FunctionEnd

; End with exit code 2, before anything was changed, for the reason on the stack.
Function Refuse
  Call Complain
  MessageBox MB_ICONSTOP "$Failure" /SD IDOK
  SetErrorLevel 2
  Quit
FunctionEnd

; Set $INSTDIR.  A package that Windows has already stays in its folder; the setup upgrades
; the first of its own installations, or else the package's.
Function ChooseFolder
  Call UpdateList
  ${If} $Msi = 1
    ReadINIStr $R1 "$PLUGINSDIR\given.ini" "given" "AGAIN"
    ${If} $R1 <> 1
      Return
    ${EndIf}
    Call FindPackage
    ${If} $Folder == ""
      Push "It cannot be told into which folder the package has installed: name it with INSTALLDIR. Nothing was changed."
      Call Refuse
    ${ElseIf} $INSTDIR != $Folder
    ${AndIf} $INSTDIR != "${USUAL_FOLDER}"
      Push "INSTALLDIR=$INSTDIR is ignored: the package has installed into $Folder"
      Call Tell
    ${EndIf}
    StrCpy $INSTDIR $Folder
    Return
  ${EndIf}
  ReadRegStr $R1 HKLM "${KEY}\Package" "Version"
  ${If} $R1 != ""
    Call FindPackage
  ${EndIf}
  ${If} $INSTDIR == "${NO_FOLDER}"
    StrCpy $0 0
    Call FindFirst
    StrCpy $INSTDIR $Folder
  ${EndIf}
  ${If} $INSTDIR == ""
    StrCpy $INSTDIR "${USUAL_FOLDER}"
  ${EndIf}
FunctionEnd

Function .onInit
  SetRegView 64
  SetShellVarContext all
  !insertmacro UnpackHelper
  StrCpy $Port "2181"
  StrCpy $Data "$APPDATA\${PRODUCT}\data"
  StrCpy $Service "|"
  StrCpy $StartNow 1
  StrCpy $ToPath 0
  StrCpy $Firewall 0
  StrCpy $Msi 0
  StrCpy $Purge 0
  Delete "$TEMP\paddock-setup.log"
  !insertmacro ReadProperties
  ${If} $1 != ""
    Push $1
    Call Tell
  ${EndIf}
  !insertmacro Property "PORT" $Port
  !insertmacro Property "DATA" $Data
  !insertmacro Property "SERVICE" $Service
  !insertmacro Property "ACCOUNT" $Account
  !insertmacro Property "START" $StartNow
  !insertmacro Property "PATH" $ToPath
  !insertmacro Property "FIREWALL" $Firewall
  !insertmacro Property "MSI" $Msi
  !insertmacro Property "PURGE" $Purge
  Call ChooseFolder
  ReadINIStr $R1 "$PLUGINSDIR\given.ini" "given" "REMOVE"
  ${If} $R1 = 1 ; the MSI package goes
    Call RemovePackage
    SetErrorLevel $0
    Quit
  ${EndIf}
  StrCpy $Given 1
  ${If} $Service == "|"
    StrCpy $Given 0
    StrCpy $Service "Paddock"
  ${ElseIf} $Service == "none"
    StrCpy $Service ""
  ${EndIf}
  IntOp $1 $Port + 0
  ${If} $1 != $Port
  ${OrIf} $1 < 1
  ${OrIf} $1 > 65535
    Push "'$Port' is not a port: a number from 1 to 65535 is needed, and 2181 is usual. Nothing was changed."
    Call Refuse
  ${EndIf}
FunctionEnd

; ---- the present installation ----

; Fill Configured, ConfigPort, ConfigData, Installed and Existing for $INSTDIR.
Function LookAround
  StrCpy $Configured 0
  StrCpy $Installed 0
  StrCpy $Existing ""
  ${If} ${FileExists} "$INSTDIR\bin\zkserver.exe"
    StrCpy $Installed 1
  ${EndIf}
  ${If} ${FileExists} "$INSTDIR\conf\zoo.cfg"
    StrCpy $Configured 1
    !insertmacro Step 'describe "$INSTDIR" "$PLUGINSDIR\zoo.ini"'
    ReadINIStr $ConfigPort "$PLUGINSDIR\zoo.ini" "zoo" "port"
    ReadINIStr $ConfigData "$PLUGINSDIR\zoo.ini" "zoo" "data"
    Call FindService
  ${EndIf}
FunctionEnd

Function FindService
  StrCpy $R0 0
  ${Do}
    EnumRegKey $R1 HKLM "SYSTEM\CurrentControlSet\Services" $R0
    ${If} $R1 == ""
      ${ExitDo}
    ${EndIf}
    IntOp $R0 $R0 + 1
    Call IsOurs
    ${If} $R3 = 1
      ReadRegStr $R2 HKLM "SYSTEM\CurrentControlSet\Services\$R1\Parameters" "ConfigFile"
      ${If} $R2 == "$INSTDIR\conf\zoo.cfg"
        StrCpy $Existing $R1
      ${EndIf}
    ${EndIf}
  ${Loop}
FunctionEnd

; Decide which service is installed, if any, and report properties without effect in this run.
Function Decide
  ${If} $Configured = 1
    ReadINIStr $R1 "$PLUGINSDIR\given.ini" "given" "PORT"
    ${If} $R1 != ""
    ${AndIf} $R1 != $ConfigPort
      Push "/PORT=$R1 is ignored: $INSTDIR\conf\zoo.cfg is there already and says clientPort=$ConfigPort"
      Call Tell
    ${EndIf}
    ReadINIStr $R1 "$PLUGINSDIR\given.ini" "given" "DATA"
    ${If} $R1 != ""
    ${AndIf} $R1 != $ConfigData
      Push "/DATA=$R1 is ignored: $INSTDIR\conf\zoo.cfg is there already and its data is in $ConfigData"
      Call Tell
    ${EndIf}
  ${EndIf}
  ${If} $Existing != ""
    ${If} $Given = 1
    ${AndIf} $Service != $Existing
      Push "/SERVICE=$Service is ignored: the service $Existing runs this configuration already"
      Call Tell
    ${EndIf}
    ${If} $Account != ""
      Push "/ACCOUNT=$Account is ignored: the service $Existing stays as it was set; zkServer.cmd config changes it"
      Call Tell
    ${EndIf}
    StrCpy $Service ""
  ${ElseIf} $Given = 0
  ${AndIf} $Installed = 1
    StrCpy $Service "" ; it was declined, or removed since
  ${EndIf}
FunctionEnd

; Put the reason why the port cannot be used into $1; "" if it can, or if no service is started now.
Function CheckPort
  StrCpy $1 ""
  ${If} $Service == ""
  ${OrIf} $StartNow <> 1
    Return
  ${EndIf}
  StrCpy $2 $Port
  ${If} $Configured = 1
    StrCpy $2 $ConfigPort
  ${EndIf}
  ${If} $2 != ""
    !insertmacro Step 'port $2'
    ${If} $0 = 0
      StrCpy $1 ""
    ${EndIf}
  ${EndIf}
FunctionEnd

; Make $Data absolute, and put the reason why a new configuration cannot use it into $1; "" if it can.
Function CheckData
  StrCpy $1 ""
  ${If} $Configured = 1
    Return
  ${EndIf}
  !insertmacro Step 'absolute "$INSTDIR" "$Data\."'
  StrCpy $Data $1
  StrCpy $0 $Data
  Call FindOtherWithData
  StrCpy $1 ""
  ${If} $Folder != ""
    StrCpy $1 "$Data is the data directory of the installation in $Folder: choose another one (DATA)."
  ${EndIf}
FunctionEnd

; ---- services ----

; Stop every service of this folder, and put those that ran into $Running.
Function StopServices
  StrCpy $Running ""
  StrCpy $R0 0
  ${Do}
    EnumRegKey $R1 HKLM "SYSTEM\CurrentControlSet\Services" $R0
    ${If} $R1 == ""
      ${ExitDo}
    ${EndIf}
    IntOp $R0 $R0 + 1
    Call IsOurs
    ${If} $R3 = 1
      ; After --config, a release without this verb only prints its usage.
      nsExec::Exec '"$INSTDIR\bin\zkserver.exe" --config "$INSTDIR\conf" drain -n "$R1"'
      Pop $0
      !insertmacro Run '"$INSTDIR\bin\zkserver.exe" stop -n "$R1"'
      ${WordFind} $1 "STOPPED" "*" $2
      ${If} $2 > 0
        StrCpy $Running "$Running$R1|"
      ${Else}
        nsExec::Exec '"$INSTDIR\bin\zkserver.exe" --config "$INSTDIR\conf" undrain -n "$R1"'
        Pop $0
      ${EndIf}
    ${EndIf}
  ${Loop}
FunctionEnd

Function StartServices
  ${DoUntil} $Running == ""
    ${WordFind} "$Running" "|" "+1" $R1
    StrLen $R0 "$R1|"
    StrCpy $Running $Running "" $R0
    DetailPrint "Starting the service $R1 again"
    !insertmacro Run '"$INSTDIR\bin\zkserver.exe" start -n "$R1"'
    ${If} $0 <> 0
      Push "The service $R1 does not start: $1"
      Call Complain
    ${EndIf}
  ${Loop}
FunctionEnd

Function InstallService
  StrCpy $R1 $Service
  Call IsOurs
  ${If} $R3 = 1
    Push "The service $Service is there already and stays as it was set"
    Call Tell
    Return
  ${EndIf}
  StrCpy $R0 ""
  ${If} $Account != ""
    StrCpy $R0 '-user "$Account"'
  ${EndIf}
  DetailPrint "Installing the service $Service"
  !insertmacro Run '"$INSTDIR\bin\zkserver.exe" install -n "$Service" $R0 "$INSTDIR\conf\zoo.cfg"'
  ${If} $0 <> 0
    Push "The service $Service was not installed: $1"
    Call Complain
  ${ElseIf} $StartNow = 1
    !insertmacro Run '"$INSTDIR\bin\zkserver.exe" start -n "$Service"'
    ${If} $0 <> 0
      Push "The service $Service does not start: $1"
      Call Complain
    ${EndIf}
  ${EndIf}
FunctionEnd

; ---- install ----

; Start the services of $Running again, and end with exit code 2 for the reason $0.
Function GiveUp
  Push $0
  Call Complain
  Push $Failure
  Call StartServices
  Pop $Failure
  MessageBox MB_ICONSTOP "$Failure" /SD IDOK
  SetErrorLevel 2
  Abort "$Failure"
FunctionEnd

Function PlaceFiles
  SetOutPath "$PLUGINSDIR\stage"
  File /r "${STAGE}\*.*"
  SetOutPath "$PLUGINSDIR"
  File "released-files.txt"
  !insertmacro Run '"$PLUGINSDIR\stage\bin\zkserver.exe" protect --home "$INSTDIR\."' ; Protect reports what fails
  !insertmacro Step 'place "$PLUGINSDIR\stage" "$PLUGINSDIR\released-files.txt" "$INSTDIR"'
  ${If} $0 <> 0
    StrCpy $0 "Files cannot be written to $INSTDIR: $1"
    Call GiveUp
  ${EndIf}
  ${If} $1 != "" ; what was changed and stays
    Push $1
    Call Tell
  ${EndIf}
  RMDir /r "$PLUGINSDIR\stage"
  SetOutPath "$INSTDIR"
  WriteUninstaller "$INSTDIR\uninstall.exe"
FunctionEnd

Function MakeConfiguration
  !insertmacro Step 'configure "$INSTDIR" $Port "$Data"'
  ${If} $0 <> 0
    Push $1
    Call Complain
  ${EndIf}
FunctionEnd

; Create the data directory, and set the rights of programs, configurations, data and services.  Logs the warnings.
Function Protect
  !insertmacro Run '"$INSTDIR\bin\zkserver.exe" protect "$INSTDIR\conf\zoo.cfg"'
  ${If} $1 != ""
    Push $1
    Call Tell
  ${EndIf}
FunctionEnd

Function Register
  StrCpy $Folder $INSTDIR
  ${If} $Msi = 1
    Call ListPackage
  ${EndIf}
  Call ListFolder
  Call NameFirst
  WriteRegStr HKLM "${KEY}" "Version" "${VERSION}"
  ${If} $Msi <> 1
    WriteRegStr HKLM "${UNINSTALL_KEY}" "DisplayName" "$Title"
    WriteRegStr HKLM "${UNINSTALL_KEY}" "DisplayVersion" "${VERSION}"
    WriteRegStr HKLM "${UNINSTALL_KEY}" "Publisher" "The Paddock project"
    WriteRegStr HKLM "${UNINSTALL_KEY}" "DisplayIcon" "$INSTDIR\uninstall.exe"
    WriteRegStr HKLM "${UNINSTALL_KEY}" "InstallLocation" "$INSTDIR"
    WriteRegStr HKLM "${UNINSTALL_KEY}" "UninstallString" '"$INSTDIR\uninstall.exe"'
    WriteRegStr HKLM "${UNINSTALL_KEY}" "QuietUninstallString" '"$INSTDIR\uninstall.exe" /S'
    WriteRegDWORD HKLM "${UNINSTALL_KEY}" "NoModify" 1
    WriteRegDWORD HKLM "${UNINSTALL_KEY}" "NoRepair" 1
    ${GetSize} "$INSTDIR\bin" "/S=0K" $0 $1 $2
    WriteRegDWORD HKLM "${UNINSTALL_KEY}" "EstimatedSize" $0
  ${EndIf}
  StrCpy $0 $Port
  ${If} $Configured = 1
    StrCpy $0 $ConfigPort
  ${EndIf}
  CreateDirectory "$SMPROGRAMS\$Title"
  CreateShortcut "$SMPROGRAMS\$Title\zkCli.lnk" "$INSTDIR\bin\zkcli.exe" "-server localhost:$0"
  CreateShortcut "$SMPROGRAMS\$Title\Configuration.lnk" "notepad.exe" '"$INSTDIR\conf\zoo.cfg"'
  ${If} $Msi <> 1
    CreateShortcut "$SMPROGRAMS\$Title\Uninstall Paddock.lnk" "$INSTDIR\uninstall.exe"
  ${EndIf}
FunctionEnd

Function OpenToOthers
  ${If} $ToPath = 1
    !insertmacro Step 'add-path "$INSTDIR\bin"'
    ${If} $0 <> 0
      Push $1
      Call Complain
    ${Else}
      WriteRegDWORD HKLM "${LIST}\$Number" "InPath" 1
    ${EndIf}
  ${EndIf}
  ${If} $Firewall = 1
    !insertmacro Run 'netsh advfirewall firewall delete rule ${RULE}'
    !insertmacro Run 'netsh advfirewall firewall add rule ${RULE} dir=in action=allow protocol=TCP enable=yes'
    ${If} $0 <> 0
      Push "The firewall rule was not added: $1"
      Call Complain
    ${EndIf}
  ${EndIf}
FunctionEnd

Section "install"
  AddSize ${SIZE} ; the files are unpacked elsewhere first, so it is not counted
  SetRegView 64
  SetShellVarContext all
  Call LookAround
  Call Decide
  Call CheckData
  ${If} $1 != ""
    StrCpy $0 "$1 Nothing was changed."
    Call GiveUp
  ${EndIf}
  Call StopServices
  Call FindInUse
  ${If} $0 != ""
    StrCpy $0 "$INSTDIR\bin\$0 is running. End it (zkServer.cmd stop, or the window it runs in), then install again. Nothing was changed."
    Call GiveUp
  ${EndIf}
  Call CheckPort
  ${If} $1 != ""
    StrCpy $0 "The service would not start: $1. End that program, choose another port, or install with /START=0. Nothing was changed."
    Call GiveUp
  ${EndIf}
  Call PlaceFiles
  ${If} $Configured = 0
    Call MakeConfiguration
  ${EndIf}
  Call Protect
  Call Register
  Call OpenToOthers
  Call StartServices
  ${If} $Service != ""
    Call InstallService
  ${EndIf}
  ${If} $Failure != ""
  ${AndIf} $Msi = 1
  ${AndIf} $Installed = 0 ; a package is installed whole or not at all
    StrCpy $Purge 0
    Call RunUninstaller
    SetErrorLevel 2
    Abort "$Failure"
  ${EndIf}
  ${If} $Failure != ""
    SetErrorLevel 3
    StrCpy $EndHeader "Not all is done"
    StrCpy $EndSubheader "The programs are installed. The next page says what did not work."
  ${EndIf}
SectionEnd
