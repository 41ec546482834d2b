; setup-pages.nsh -- shows the pages of the setup: welcome, licence, folder, options, progress, result.

Var EndHeader    ; of the page of progress, when all is over
Var EndSubheader
Var FieldPort
Var FieldData
Var FieldService
Var BoxService
Var BoxStart
Var BoxPath
Var BoxFirewall
Var TypedService ; the name in the field, whether the box beside it is checked or not
Var Answered     ; folder for which the page of options was filled in last

!define MUI_ICON "${ICON}"
!define MUI_UNICON "${ICON}"
!define MUI_ABORTWARNING
!define MUI_WELCOMEPAGE_TITLE "Paddock ${VERSION}"
!define MUI_WELCOMEPAGE_TEXT "Paddock is a coordination service that Apache ZooKeeper's clients, configuration files, \
data directories and scripts work with. It needs no Java.$\r$\n$\r$\nThis installs the server, as a Windows service if you \
like, the command line zkCli, and the tools. A Paddock that is there already is upgraded in place: its configuration, its \
data and the files that you changed stay as they are.$\r$\n$\r$\n$_CLICK"
!insertmacro MUI_PAGE_WELCOME
!insertmacro MUI_PAGE_LICENSE "${STAGE}\LICENSE.txt"
!insertmacro MUI_PAGE_DIRECTORY
Page custom ShowOptions LeaveOptions
!define MUI_INSTFILESPAGE_FINISHHEADER_TEXT "$EndHeader"
!define MUI_INSTFILESPAGE_FINISHHEADER_SUBTEXT "$EndSubheader"
!define MUI_PAGE_CUSTOMFUNCTION_PRE BeforeInstallation
!insertmacro MUI_PAGE_INSTFILES
Page custom ShowFailure
!define MUI_FINISHPAGE_NOAUTOCLOSE
!define MUI_FINISHPAGE_TITLE "Paddock ${VERSION} is installed"
!define MUI_FINISHPAGE_TEXT "The programs are in $INSTDIR\bin, the configuration is $INSTDIR\conf\zoo.cfg."
!define MUI_FINISHPAGE_TEXT_LARGE
!define MUI_FINISHPAGE_RUN
!define MUI_FINISHPAGE_RUN_FUNCTION OpenCli
!define MUI_FINISHPAGE_RUN_NOTCHECKED
!define MUI_FINISHPAGE_RUN_TEXT "Open the command line zkCli"
!define MUI_FINISHPAGE_SHOWREADME
!define MUI_FINISHPAGE_SHOWREADME_NOTCHECKED
!define MUI_FINISHPAGE_SHOWREADME_TEXT "Show the configuration"
!define MUI_FINISHPAGE_SHOWREADME_FUNCTION ShowConfig
!define MUI_PAGE_CUSTOMFUNCTION_PRE SkipIfFailed
!define MUI_PAGE_CUSTOMFUNCTION_SHOW DisableBack
!insertmacro MUI_PAGE_FINISH
!insertmacro MUI_UNPAGE_CONFIRM
UninstPage custom un.ShowOptions un.LeaveOptions
!insertmacro MUI_UNPAGE_INSTFILES
!insertmacro MUI_LANGUAGE "English"

Function ShowConfig
  Exec '"$SYSDIR\notepad.exe" "$INSTDIR\conf\zoo.cfg"'
FunctionEnd

Function OpenCli
  StrCpy $0 $Port
  ${If} $Configured = 1
    StrCpy $0 $ConfigPort
  ${EndIf}
  Exec '"$INSTDIR\bin\zkcli.exe" -server localhost:$0'
FunctionEnd

Function BeforeInstallation
  StrCpy $EndHeader "Installation complete"
  StrCpy $EndSubheader "Paddock is installed."
FunctionEnd

; ---- options ----

Function ShowOptions
  Call LookAround
  ${If} $TypedService == ""
    StrCpy $TypedService "Paddock"
    ${If} $Service != ""
      StrCpy $TypedService $Service
    ${EndIf}
  ${EndIf}
  ${If} $Answered != $INSTDIR
    StrCpy $Answered $INSTDIR
    ; As in an unattended run, an upgrade adds no service that was declined.
    ${If} $Installed = 1
    ${AndIf} $Existing == ""
    ${AndIf} $Given = 0
      StrCpy $Service ""
    ${EndIf}
  ${EndIf}
  !insertmacro MUI_HEADER_TEXT "Options" "How the server runs."
  nsDialogs::Create 1018
  Pop $0
  ${NSD_OnBack} KeepOptions
  ${NSD_CreateLabel} 0 2u 30% 10u "Port for &clients:"
  Pop $0
  ${NSD_CreateNumber} 32% 0 40u 12u "$Port"
  Pop $FieldPort
  ${NSD_CreateLabel} 0 20u 30% 10u "&Data directory:"
  Pop $0
  ${NSD_CreateText} 32% 18u 68% 12u "$Data"
  Pop $FieldData
  ${NSD_CreateCheckbox} 0 48u 30% 10u "Windows &service:"
  Pop $BoxService
  ${NSD_CreateText} 32% 47u 68% 12u "$TypedService"
  Pop $FieldService
  ${NSD_CreateCheckbox} 32% 63u 68% 10u "Start the service &now"
  Pop $BoxStart
  ${NSD_CreateCheckbox} 0 84u 100% 10u "Add the programs to the &PATH of all users"
  Pop $BoxPath
  ${NSD_CreateCheckbox} 0 99u 100% 10u "Let other machines connect (a rule for Windows' &firewall)"
  Pop $BoxFirewall
  ${If} $Configured = 1
    ${NSD_SetText} $FieldPort $ConfigPort
    ${NSD_SetText} $FieldData $ConfigData
    EnableWindow $FieldPort 0
    EnableWindow $FieldData 0
    ${NSD_CreateLabel} 32% 32u 68% 10u "conf\zoo.cfg is there already and says both."
    Pop $0
  ${EndIf}
  ${If} $Service != ""
    ${NSD_Check} $BoxService
  ${EndIf}
  ${NSD_SetState} $BoxStart $StartNow
  ${NSD_SetState} $BoxPath $ToPath
  ${NSD_SetState} $BoxFirewall $Firewall
  ${If} $Existing != ""
    ; The service is stopped and started again with its settings.
    ${NSD_Check} $BoxService
    ${NSD_SetText} $FieldService $Existing
    EnableWindow $BoxService 0
    EnableWindow $FieldService 0
    EnableWindow $BoxStart 0
  ${EndIf}
  nsDialogs::Show
FunctionEnd

; Keep the typed values, without the fields that show present settings.
Function KeepOptions
  Pop $0
  ${If} $Configured = 0
    ${NSD_GetText} $FieldPort $Port
    ${NSD_GetText} $FieldData $Data
  ${EndIf}
  ${NSD_GetState} $BoxPath $ToPath
  ${NSD_GetState} $BoxFirewall $Firewall
  ${If} $Existing == ""
    ${NSD_GetText} $FieldService $TypedService
    StrCpy $Service $TypedService
    ${NSD_GetState} $BoxStart $StartNow
    ${NSD_GetState} $BoxService $0
    ${If} $0 <> ${BST_CHECKED}
      StrCpy $Service ""
    ${EndIf}
  ${EndIf}
FunctionEnd

Function LeaveOptions
  Push ""
  Call KeepOptions
  Call CheckVersion
  ${If} $1 == ""
    Call CheckData
  ${EndIf}
  ${If} $1 == ""
  ${AndIf} $Existing == ""
    Call CheckService
  ${EndIf}
  ${If} $1 != ""
    MessageBox MB_ICONEXCLAMATION "$1"
    Abort
  ${EndIf}
  ${If} $Existing == ""
    StrCpy $Given 1
    ${NSD_GetState} $BoxService $0
    ${If} $0 = ${BST_CHECKED}
    ${AndIf} $Service == ""
      MessageBox MB_ICONEXCLAMATION "Give the service a name, such as Paddock."
      Abort
    ${EndIf}
    IntOp $1 $Port + 0
    ${If} $1 != $Port
    ${OrIf} $1 < 1
    ${OrIf} $1 > 65535
      MessageBox MB_ICONEXCLAMATION "'$Port' is not a port: a number from 1 to 65535 is needed, and 2181 is usual."
      Abort
    ${EndIf}
    Call CheckPort
    ${If} $1 != ""
      MessageBox MB_ICONEXCLAMATION "The service would not start: $1.$\r$\n$\r$\nEnd that program, choose another port, or do not start the service now."
      Abort
    ${EndIf}
  ${EndIf}
FunctionEnd

; ---- the result ----

Function SkipIfFailed
  ${If} $Failure != ""
    Abort
  ${EndIf}
FunctionEnd

; Disable the button Back after an installation.
Function DisableBack
  GetDlgItem $0 $HWNDPARENT 3
  EnableWindow $0 0
FunctionEnd

; Show the errors instead of the last page; long texts can be scrolled and copied.
Function ShowFailure
  ${If} $Failure == ""
    Abort
  ${EndIf}
  !insertmacro MUI_HEADER_TEXT "Not all is done" "The programs are installed in $INSTDIR."
  nsDialogs::Create 1018
  Pop $0
  nsDialogs::CreateControl "EDIT" ${DEFAULT_STYLES}|${WS_VSCROLL}|${ES_MULTILINE}|${ES_READONLY}|${ES_AUTOVSCROLL} ${WS_EX_CLIENTEDGE} 0 0 100% 118u ""
  Pop $1
  StrCpy $0 "$TEMP\paddock-setup.log"
  Call ShowFile
  ${NSD_CreateLabel} 0 122u 100% 18u "The same text is in $TEMP\paddock-setup.log."
  Pop $0
  GetDlgItem $0 $HWNDPARENT 1
  SendMessage $0 ${WM_SETTEXT} 0 "STR:&Close"
  Call DisableBack
  GetDlgItem $0 $HWNDPARENT 2
  EnableWindow $0 0
  nsDialogs::Show
FunctionEnd
