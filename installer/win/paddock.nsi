; paddock.nsi -- installs and upgrades Paddock on Windows.
;
; setup.sh calls makensis with VERSION, SIZE, STAGE, HELPER, ICON and OUTPUT.
;
; Unattended, from an administrator's prompt:
;
;   paddock-VERSION-win64-setup.exe /S [/PORT=2181] [/DATA=C:\ProgramData\Paddock\data] [/SERVICE=Paddock]
;                                   [/START=1] [/ACCOUNT=name] [/PATH=0] [/FIREWALL=0] [/D=C:\Program Files\Paddock]
;   uninstall.exe /S [/PURGE=1]
;
; /SERVICE= (empty, or "none") installs no service.  /D, if given, must be last and without quotes.
; Exit code 0: done; 1: cancelled; 2: nothing was changed, and %TEMP%\paddock-setup.log has the reason; 3: the programs
; are installed, but their rights are not set, or a service is missing, does not start, or was not restarted, and the same
; file has the reason.
;
; Invariants
;   1. Only unchanged files that a setup wrote are replaced or deleted (helper/files.h).
;   2. conf\zoo.cfg and data are never overwritten, and deleted only on request (PURGE), after a list of the files.
;   3. An upgrade replaces the programs while this folder's services run, and then restarts those one after the other
;      (zkserver restart-services).  It adds none unless /SERVICE names it.
;   4. A newer version, and a program, port, service name or data directory in use are found before anything is replaced.
;   5. A run changes one folder, and of the machine only what belongs to that one (setup-installations.nsh).

Unicode true
Target amd64-unicode
!ifdef UNCOMPRESSED
  SetCompress off
!else
  SetCompressor /SOLID lzma
!endif
ManifestDPIAware true
ManifestSupportedOS all
RequestExecutionLevel admin

!include MUI2.nsh
!include LogicLib.nsh
!include FileFunc.nsh
!include TextFunc.nsh
!include WordFunc.nsh
!include nsDialogs.nsh
!include WinMessages.nsh

!define PRODUCT "Paddock"
!define KEY "Software\Paddock"
!define USUAL_FOLDER "$PROGRAMFILES64\${PRODUCT}"
!define NO_FOLDER "$WINDIR\none\${PRODUCT}" ; without /D; the page of the folder appends its last part to a chosen one
!define PROGRAMS "Software\Microsoft\Windows\CurrentVersion\Uninstall"
!define UNINSTALL_KEY "${PROGRAMS}\$Title"
; The commands for the firewall rule follow Microsoft's KB 947709.
!define FIREWALL '"$SYSDIR\netsh.exe" advfirewall firewall' ; a bare name is looked for beside the setup first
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
Var Msi        ; 1: the MSI package runs this
Var Given      ; 1: /SERVICE was given, or the page of options was answered
Var Configured ; 1: conf\zoo.cfg is there, so port and data directory are its business
Var ConfigPort ; what it says
Var ConfigAddress
Var ConfigData
Var Installed  ; 1: the programs are there: this is an upgrade
Var Existing   ; name of the service that runs conf\zoo.cfg, "" without
Var Purge      ; 1: delete configuration and data as well
Var Failure    ; the last thing that did not work, "" if all did
Var Protected  ; 1: the rights are set

!include setup-common.nsh
!include setup-installations.nsh
!include setup-package.nsh
!include setup-pages.nsh
!include setup-uninstall.nsh

; End with exit code 2, before anything was changed, for the reason on the stack.
Function Refuse
  Call Complain
  MessageBox MB_ICONSTOP "$Failure" /SD IDOK
  SetErrorLevel 2
  Quit
FunctionEnd

; Set $INSTDIR to the folder that /D or the package's INSTALLDIR names, in one spelling; to NO_FOLDER if none is named.
Function TakeNamedFolder
  ReadINIStr $R1 "$PLUGINSDIR\given.ini" "given" "FOLDER"
  ${If} $R1 == ""
  ${AndIf} $INSTDIR != "${NO_FOLDER}"
    StrCpy $R1 $INSTDIR
  ${ElseIf} $R1 == "" ; NSIS drops a /D that it cannot use, and another installation would be changed instead
    System::Call 'kernel32::GetCommandLineW() w .R2'
    ${WordFind} "$R2" " /D=" "E+1}" $R1
    ${If} ${Errors}
    ${OrIf} $R1 == ""
      Return
    ${EndIf}
  ${EndIf}
  ${WordReplace} "$R1" "/" "\" "+" $R1
  !insertmacro HasDrive $R1
  ${If} $R9 = 0
    Push "'$R1' is not a folder on a drive of this machine: name one such as E:\Paddock. Nothing was changed."
    Call Refuse
  ${EndIf}
  System::Call 'kernel32::GetFullPathNameW(w R1, i ${NSIS_MAX_STRLEN}, w .R2, p 0)'
  StrCpy $INSTDIR $R2
FunctionEnd

; Set $INSTDIR if no folder is named.  The setup takes the first of its own installations, or else the package's.
Function ChooseFolder
  ${If} $INSTDIR != "${NO_FOLDER}"
    Return
  ${EndIf}
  ${If} $Msi = 1
    Call ChoosePackagedFolder
    Return
  ${EndIf}
  StrCpy $0 0
  Call FindFirst
  StrCpy $INSTDIR $Folder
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
  Call TakeNamedFolder
  Call UpdateList
  ReadINIStr $R1 "$PLUGINSDIR\given.ini" "given" "REMOVE"
  ${If} $R1 = 1 ; msiexec /x
    Call RemovePackaged
    SetErrorLevel $0
    Quit
  ${EndIf}
  Call ChooseFolder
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
  ${ElseIf} ${FileExists} "$INSTDIR\installed-files.txt"
  ${AndIf} ${FileExists} "$INSTDIR\uninstall.exe" ; a repair
    StrCpy $Installed 1
  ${EndIf}
  ${If} ${FileExists} "$INSTDIR\conf\zoo.cfg"
    StrCpy $Configured 1
    !insertmacro Step 'describe "$INSTDIR" "$PLUGINSDIR\zoo.ini"'
    ReadINIStr $ConfigPort "$PLUGINSDIR\zoo.ini" "zoo" "port"
    ReadINIStr $ConfigAddress "$PLUGINSDIR\zoo.ini" "zoo" "address"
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
    ${If} $Firewall = 1
    ${AndIf} $ConfigAddress == "127.0.0.1"
      Push "Other machines cannot use the client port until you remove clientPortAddress from $INSTDIR\conf\zoo.cfg and restart the server"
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
  ${ElseIf} $Service != ""
    StrCpy $R1 $Service
    Call IsOurs
    ${If} $R3 = 1
      Push "The service $Service is there already and stays as it was set"
      Call Tell
      StrCpy $Service ""
    ${EndIf}
  ${EndIf}
FunctionEnd

; Put the reason why this version cannot replace that of $INSTDIR into $1; "" if it can.
Function CheckVersion
  StrCpy $Folder $INSTDIR
  Call FindFolder
  Call ReadVersion
  ${VersionCompare} "0$Version" "${VERSION}" $R1
  StrCpy $1 ""
  ${If} $R1 = 1
    StrCpy $1 "$INSTDIR has Paddock $Version, which is newer than ${VERSION}. To go back, uninstall it first."
  ${EndIf}
FunctionEnd

; Put the reason why $Service cannot be the name of a service of $INSTDIR into $1; "" if it can.
Function CheckService
  StrCpy $1 ""
  StrCpy $R1 $Service
  Call IsOurs
  ReadRegStr $R2 HKLM "SYSTEM\CurrentControlSet\Services\$Service" "ImagePath"
  ${If} $R2 != ""
  ${AndIf} $R3 <> 1
    StrCpy $1 "The service $Service runs another program, $R2: choose another name (SERVICE)."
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

Function RestartServices
  DetailPrint "Restarting the running services, one after the other"
  !insertmacro Step 'restart "$INSTDIR" "$PLUGINSDIR\restart.txt"'
  Push $0
  StrCpy $0 "$PLUGINSDIR\restart.txt"
  Call TellFile
  Pop $0
  ${If} $0 <> 0
    ${TrimNewLines} $1 $1
    Push "$1. A service that is not restarted runs the former version. Later: zkServer.cmd restart-services"
    ${If} $Msi = 1 ; after a failure Windows would forget the package whose programs are there
      Call Tell
    ${Else}
      Call Complain
    ${EndIf}
  ${EndIf}
FunctionEnd

; Log the output $1 of a failed `zkserver install`, and remove the service that it may have left without permissions.
; Decide and CheckService have ensured that the service did not exist before.
Function UndoService
  ${WordFind} "$1" "The '$Service' service is set up" "+1{" $1 ; that advice is for a service that is kept
  StrCpy $R1 $1 1 -1
  ${If} $R1 != "$\n" ; NSIS keeps 1,023 characters: drop the incomplete line
  ${AndIf} $R1 != ""
    ${WordFind} "$1" "$\r$\n" "-1{" $1
    Push $1
    Call Tell
    StrCpy $1 "(further output omitted)"
  ${EndIf}
  Push $1
  Call Tell
  StrCpy $R1 $Service
  Call IsOurs
  StrCpy $0 0
  ${If} $R3 = 1
    !insertmacro Run '"$INSTDIR\bin\zkserver.exe" uninstall -n "$Service"'
  ${EndIf}
  ${If} $0 == 0
    Push "The service $Service was not installed. Fix the cause in the log, and install again with /SERVICE=$Service."
  ${Else}
    Push "The service $Service is incomplete and could not be removed. Delete it with sc.exe delete. $1"
  ${EndIf}
  Call Complain
FunctionEnd

Function InstallService
  StrCpy $R0 ""
  ${If} $Account != ""
    StrCpy $R0 '-user "$Account"'
  ${EndIf}
  DetailPrint "Installing the service $Service"
  !insertmacro Run '"$INSTDIR\bin\zkserver.exe" install -n "$Service" $R0 "$INSTDIR\conf\zoo.cfg"'
  ${If} $0 <> 0
    Call UndoService
  ${ElseIf} $StartNow = 1
    !insertmacro Run '"$INSTDIR\bin\zkserver.exe" start -n "$Service"'
    ${If} $0 <> 0
      Push "The service $Service does not start: $1"
      Call Complain
    ${EndIf}
  ${EndIf}
FunctionEnd

; ---- install ----

; End with exit code 2 for the reason $0.
Function GiveUp
  Push $0
  Call Complain
  MessageBox MB_ICONSTOP "$Failure" /SD IDOK
  SetErrorLevel 2
  Abort "$Failure"
FunctionEnd

Function PlaceFiles
  SetOutPath "$PLUGINSDIR\stage"
  File /r "${STAGE}\*.*"
  SetOutPath "$PLUGINSDIR"
  !insertmacro Run '"$PLUGINSDIR\stage\bin\zkserver.exe" protect --home "$INSTDIR\."'
  ${If} $0 != 0
    ${TrimNewLines} $1 $1
    StrCpy $0 "$INSTDIR cannot be made safe for programs, so none was written: $1"
    Call GiveUp
  ${ElseIf} $1 != ""
    Push $1
    Call Tell
  ${EndIf}
  !insertmacro Step 'place "$PLUGINSDIR\stage" "$INSTDIR"'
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
  ${If} $Firewall = 1
    !insertmacro Step 'configure-open "$INSTDIR" $Port "$Data"'
  ${Else}
    !insertmacro Step 'configure "$INSTDIR" $Port "$Data"'
  ${EndIf}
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
  StrCpy $Protected 1
  ${If} $0 != 0
  ${AndIf} $0 != 2 ; a configuration that cannot be read names no folders, and starts no service
    StrCpy $Protected 0
    Push "Not all rights are set, so no service is added. Remove the cause that the log names, and install again."
    Call Complain
  ${EndIf}
FunctionEnd

Function Register
  StrCpy $Folder $INSTDIR
  Call ListFolder
  StrCpy $Version "${VERSION}"
  WriteRegStr HKLM "${LIST}\$Number" "Version" "$Version"
  Call WriteEntry
  ReadRegDWORD $WasPackaged HKLM "${LIST}\$Number" "Package"
  ${If} $Msi = 1
    WriteRegDWORD HKLM "${LIST}\$Number" "Package" 1
  ${EndIf}
  Call NameFirst
  StrCpy $Folder $INSTDIR
  Call FindFolder
FunctionEnd

Function MakeShortcuts
  StrCpy $0 $Port
  ${If} $Configured = 1
    StrCpy $0 $ConfigPort
  ${EndIf}
  CreateDirectory "$SMPROGRAMS\$Title"
  ${If} $0 != ""
    CreateShortcut "$SMPROGRAMS\$Title\zkCli.lnk" "$INSTDIR\bin\zkcli.exe" "-server localhost:$0"
  ${ElseIfNot} ${FileExists} "$SMPROGRAMS\$Title\zkCli.lnk" ; a reconfiguration moves the port out of zoo.cfg
    CreateShortcut "$SMPROGRAMS\$Title\zkCli.lnk" "$INSTDIR\bin\zkcli.exe"
  ${EndIf}
  CreateShortcut "$SMPROGRAMS\$Title\Configuration.lnk" "$SYSDIR\notepad.exe" '"$INSTDIR\conf\zoo.cfg"'
  CreateShortcut "$SMPROGRAMS\$Title\Manual.lnk" "$INSTDIR\manual\manual.html"
  !insertmacro Step 'describe "$INSTDIR" "$PLUGINSDIR\zoo.ini"'
  ReadINIStr $0 "$PLUGINSDIR\zoo.ini" "zoo" "console"
  Delete "$SMPROGRAMS\$Title\Web console.url"
  ${If} $0 != ""
    WriteINIStr "$SMPROGRAMS\$Title\Web console.url" "InternetShortcut" "URL" $0
  ${EndIf}
  CreateShortcut "$SMPROGRAMS\$Title\Uninstall Paddock.lnk" "$INSTDIR\uninstall.exe"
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
    !insertmacro Run '${FIREWALL} delete rule ${RULE}'
    !insertmacro Run '${FIREWALL} add rule ${RULE} dir=in action=allow protocol=TCP enable=yes'
    ${If} $0 <> 0
      Push "The firewall rule was not added: $1"
      Call Complain
    ${EndIf}
  ${EndIf}
FunctionEnd

; Put the first reason why nothing can be installed into $1; "" if there is none.
Function CheckAll
  Call CheckVersion
  ${If} $1 == ""
    Call CheckData
  ${EndIf}
  ${If} $1 == ""
    Call CheckService
  ${EndIf}
  ${If} $1 != ""
    Return
  ${EndIf}
  ${If} ${FileExists} "$INSTDIR\bin\*.*"
    !insertmacro Step 'unused "$INSTDIR"'
    ${If} $0 <> 0
      ${TrimNewLines} $1 $1
      StrCpy $1 "$1. End it (zkServer.cmd stop, or the window it runs in), then install again."
      Return
    ${EndIf}
  ${EndIf}
  Call CheckPort
  ${If} $1 != ""
    StrCpy $1 "The service would not start: $1. End that program, choose another port, or install with /START=0."
  ${EndIf}
FunctionEnd

Section "install"
  AddSize ${SIZE} ; the files are unpacked elsewhere first, so it is not counted
  SetRegView 64
  SetShellVarContext all
  Call LookAround
  Call Decide
  Call CheckAll
  ${If} $1 != ""
    StrCpy $0 "$1 Nothing was changed."
    Call GiveUp
  ${EndIf}
  Call PlaceFiles
  ${If} $Configured = 0
    Call MakeConfiguration
  ${EndIf}
  Call Protect
  Call Register
  Call MakeShortcuts
  Call OpenToOthers
  ${If} $Installed = 1
    Call RestartServices
  ${EndIf}
  ${If} $Service != ""
  ${AndIf} $Protected = 1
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
    ${If} $WasPackaged <> 1 ; Windows takes a package back that has failed
      DeleteRegValue HKLM "${LIST}\$Number" "Package"
      Call NameFirst
    ${EndIf}
    SetErrorLevel 3
    StrCpy $EndHeader "Not all is done"
    StrCpy $EndSubheader "The programs are installed. The next page says what did not work."
  ${ElseIf} ${Silent}
    Push "${PRODUCT} is installed in $INSTDIR."
    Call Tell
  ${EndIf}
SectionEnd
