; setup-uninstall.nsh -- removes services, unchanged files of the setup, and with /PURGE=1 configuration and data.

Var BoxPurge
Var WasPackaged

Function un.onInit
  SetRegView 64
  SetShellVarContext all
  !insertmacro UnpackHelper
  !insertmacro ReadProperties
  StrCpy $Msi 0
  !insertmacro Property "MSI" $Msi
  ${If} $Msi <> 1
    Delete "$TEMP\paddock-setup.log"
  ${EndIf}
  StrCpy $Purge 0
  !insertmacro Property "PURGE" $Purge
  Call un.UpdateList
FunctionEnd

; Write the paths that a purge would delete to purge.txt, and a list for the user to purge-list.txt.
Function un.PlanPurge
  !insertmacro Step 'plan-purge "$INSTDIR" "$PLUGINSDIR\purge.txt" "$PLUGINSDIR\purge-list.txt"'
FunctionEnd

Function un.ShowOptions
  Call un.PlanPurge
  !insertmacro MUI_HEADER_TEXT "Configuration and data" "They stay unless you want otherwise."
  nsDialogs::Create 1018
  Pop $0
  ${NSD_CreateLabel} 0 0 100% 18u "The services, programs and logs of $INSTDIR are removed. Files that you changed stay, and so do these:"
  Pop $0
  nsDialogs::CreateControl "EDIT" ${DEFAULT_STYLES}|${WS_VSCROLL}|${WS_HSCROLL}|${ES_MULTILINE}|${ES_READONLY}|${ES_AUTOVSCROLL}|${ES_AUTOHSCROLL} ${WS_EX_CLIENTEDGE} 0 22u 100% 86u ""
  Pop $1
  StrCpy $0 "$PLUGINSDIR\purge-list.txt"
  Call un.ShowFile
  ${NSD_CreateCheckbox} 0 114u 100% 10u "&Delete these configurations and data as well"
  Pop $BoxPurge
  ${NSD_SetState} $BoxPurge $Purge
  nsDialogs::Show
FunctionEnd

Function un.LeaveOptions
  ${NSD_GetState} $BoxPurge $Purge
  ${If} $Purge = 1
    MessageBox MB_ICONEXCLAMATION|MB_YESNO|MB_DEFBUTTON2 "Delete all the configurations and data in the list? This cannot be undone." IDYES +2
    Abort
  ${EndIf}
FunctionEnd

; Remove every service of this folder, from the last key to the first, so that the numbers of the others do not change.
Function un.RemoveServices
  StrCpy $R0 0
  ${Do}
    EnumRegKey $R1 HKLM "SYSTEM\CurrentControlSet\Services" $R0
    ${If} $R1 == ""
      ${ExitDo}
    ${EndIf}
    IntOp $R0 $R0 + 1
  ${Loop}
  ${DoUntil} $R0 = 0
    IntOp $R0 $R0 - 1
    EnumRegKey $R1 HKLM "SYSTEM\CurrentControlSet\Services" $R0
    Call un.IsOurs
    ${If} $R3 = 1
      !insertmacro Run '"$INSTDIR\bin\zkserver.exe" uninstall -n "$R1"'
      ${If} $0 <> 0
        Push "The service $R1 was not removed: $1"
        Call un.Complain
      ${EndIf}
    ${EndIf}
  ${Loop}
FunctionEnd

; Delete no data if another installation uses the same.
Function un.SpareSharedData
  StrCpy $Folder $INSTDIR
  Call un.ReadData
  StrCpy $0 $1
  Call un.FindOtherWithData
  ${If} $Folder != ""
    Push "$0 is the data directory of the installation in $Folder too, so no data is deleted"
    Call un.Tell
    StrCpy $Purge 0
  ${EndIf}
FunctionEnd

; Remove what Windows has of this installation outside of its folder.
Function un.Unregister
  StrCpy $Folder $INSTDIR
  Call un.FindFolder
  ${If} $Number = 0
    Return
  ${EndIf}
  ReadRegDWORD $WasPackaged HKLM "${LIST}\$Number" "Package"
  ReadRegDWORD $0 HKLM "${LIST}\$Number" "InPath"
  ${If} $0 = 1
    !insertmacro Step 'remove-path "$INSTDIR\bin"'
  ${EndIf}
  !insertmacro Run '${FIREWALL} delete rule ${RULE}'
  Delete "$SMPROGRAMS\$Title\zkCli.lnk"
  Delete "$SMPROGRAMS\$Title\Configuration.lnk"
  Delete "$SMPROGRAMS\$Title\Manual.lnk"
  Delete "$SMPROGRAMS\$Title\Web console.url"
  Delete "$SMPROGRAMS\$Title\Uninstall Paddock.lnk"
  RMDir "$SMPROGRAMS\$Title"
  StrCpy $R7 $Number
  StrCpy $R8 $INSTDIR
  Call un.ForgetEntry
  DeleteRegKey HKLM "${LIST}\$Number"
  Call un.NameFirst
  ${If} $WasPackaged = 1
  ${AndIf} $Packaged = 0
  ${AndIf} $Msi <> 1
    Call un.RemoveProduct
  ${EndIf}
FunctionEnd

; End with exit code 2 if something has failed, or if the last step has found a running program.
Function un.GoOnIfUnused
  ${If} $0 <> 0
    ${TrimNewLines} $1 $1
    Push "$1. End it, then uninstall again."
    Call un.Complain
  ${EndIf}
  ${If} $Failure != ""
    MessageBox MB_ICONSTOP "$Failure" /SD IDOK
    SetErrorLevel 2
    Abort "$Failure"
  ${EndIf}
FunctionEnd

Section "Uninstall"
  SetRegView 64
  SetShellVarContext all
  ${If} $Purge = 1
    Call un.SpareSharedData
  ${EndIf}
  ${If} $Purge = 1
    Call un.PlanPurge
    ${If} $0 <> 0
      Push "It cannot be told which data belongs to $INSTDIR, so none is deleted: $1"
      Call un.Complain
      StrCpy $Purge 0
      StrCpy $Failure ""
    ${EndIf}
  ${EndIf}
  !insertmacro Step 'unused "$INSTDIR"'
  Call un.GoOnIfUnused
  Call un.RemoveServices
  !insertmacro Step 'await-end "$INSTDIR"'
  Call un.GoOnIfUnused

  ${If} $Purge = 1
    Push "Deleted, as /PURGE=1 asks:"
    Call un.Tell
    StrCpy $0 "$PLUGINSDIR\purge-list.txt"
    Call un.TellFile
    !insertmacro Step 'purge "$PLUGINSDIR\purge.txt"'
    ${If} $1 != ""
      Push $1
      Call un.Tell
    ${EndIf}
    RMDir "$APPDATA\${PRODUCT}"
  ${EndIf}
  Delete "$INSTDIR\uninstall.exe"
  SetOutPath "$TEMP"
  !insertmacro Step 'remove "$INSTDIR"'
  ${If} $1 != "" ; what was changed and stays
    Push $1
    Call un.Tell
  ${EndIf}
  Call un.Unregister
SectionEnd
