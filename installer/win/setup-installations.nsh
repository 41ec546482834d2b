; setup-installations.nsh -- keeps the list of this machine's installations, so that each one changes only what is its own.
;
;   HKLM\Software\Paddock Installations
;       1, 2, ...     a key for each installation: InstallDir; Version; InPath; Package, 1 if the MSI package has installed it
;       Packages      "several" if more than one has Package; paddock.wxs reads it
;
; The number gives an installation its title ("Paddock", "Paddock 2"), which names its entry in Windows' list of
; programs, its folder in the start menu and its rule of the firewall.

!define LIST "Software\Paddock Installations"

Var Folder ; what the functions here are asked about, or answer
Var Number ; of its key; 0: it has none
Var Title
Var Version  ; of the programs in $Folder
Var Packaged ; number of installations with Package

; Repeat what follows up to ${Next} for each installation, with its number in $R7 and its folder in $R8.
!macro ForEachInstallation
  ${For} $R6 0 9999
    EnumRegKey $R7 HKLM "${LIST}" $R6
    ${If} $R7 == ""
      ${ExitFor}
    ${EndIf}
    ReadRegStr $R8 HKLM "${LIST}\$R7" "InstallDir"
!macroend

; Set $R9 to 1 if PATH begins with a drive or share that is there, else to 0.  An empty drive has no "." to look for.
!macro HasDrive PATH
  ${GetRoot} "${PATH}" $R9
  ${If} $R9 == ""
    StrCpy $R9 0
  ${Else}
    StrCpy $R9 "$R9\"
    System::Call 'kernel32::GetFileAttributesW(w R9) i .R9'
    ${If} $R9 = -1
      StrCpy $R9 0
    ${Else}
      StrCpy $R9 1
    ${EndIf}
  ${EndIf}
!macroend

!macro TitleOf NUMBER
  StrCpy $Title "${PRODUCT} ${NUMBER}"
  ${If} ${NUMBER} = 1
    StrCpy $Title "${PRODUCT}"
  ${EndIf}
!macroend

!macro Installations UN
; Set $Number and $Title for $Folder.
Function ${UN}FindFolder
  StrCpy $Number 0
  !insertmacro ForEachInstallation
    ${If} $R8 == $Folder
      StrCpy $Number $R7
    ${EndIf}
  ${Next}
  !insertmacro TitleOf $Number
FunctionEnd

; Set $Packaged, and write what follows from it.
Function ${UN}CountPackaged
  StrCpy $Packaged 0
  !insertmacro ForEachInstallation
    ReadRegDWORD $R9 HKLM "${LIST}\$R7" "Package"
    IntOp $Packaged $Packaged + $R9
  ${Next}
  ${If} $Packaged > 1
    WriteRegStr HKLM "${LIST}" "Packages" "several"
  ${Else}
    DeleteRegValue HKLM "${LIST}" "Packages"
  ${EndIf}
FunctionEnd

; Delete the entry in the list of programs of the installation with the number $R7 and the folder $R8.
Function ${UN}ForgetEntry
  !insertmacro TitleOf $R7
  ReadRegStr $R9 HKLM "${UNINSTALL_KEY}" "InstallLocation"
  ${If} $R9 == $R8
    DeleteRegKey HKLM "${UNINSTALL_KEY}"
  ${EndIf}
FunctionEnd

; Remove from the list the installations whose folders were deleted by hand.
Function ${UN}UpdateList
  !insertmacro ForEachInstallation
    !insertmacro HasDrive $R8
    ${If} $R9 = 1 ; a drive that is away may come back
    ${AndIfNot} ${FileExists} "$R8\uninstall.exe"
    ${AndIfNot} ${FileExists} "$R8\installed-files.txt"
      Call ${UN}ForgetEntry
      ClearErrors
      DeleteRegKey HKLM "${LIST}\$R7"
      ${IfNot} ${Errors}
        IntOp $R6 $R6 - 1
      ${EndIf}
    ${EndIf}
  ${Next}
FunctionEnd

; Set $Folder to the installation with the lowest number whose Package is $0, or else to the lowest of all; "" without any.
Function ${UN}FindFirst
  StrCpy $Folder ""
  StrCpy $R5 1000000
  !insertmacro ForEachInstallation
    ReadRegDWORD $R9 HKLM "${LIST}\$R7" "Package"
    ${If} $R9 <> $0
      IntOp $R7 $R7 + 10000
    ${EndIf}
    ${If} $R7 < $R5
      StrCpy $R5 $R7
      StrCpy $Folder $R8
    ${EndIf}
  ${Next}
FunctionEnd

; Set $Version for $Folder and its $Number: that of its server, or without one what the list says; "" for a new folder.
Function ${UN}ReadVersion
  ClearErrors
  GetDLLVersion "$Folder\bin\zkserver.exe" $R8 $R9
  ${If} ${Errors}
    ReadRegStr $Version HKLM "${LIST}\$Number" "Version"
    Return
  ${EndIf}
  IntOp $Version $R8 >>> 16
  IntOp $R8 $R8 & 0xffff
  IntOp $R9 $R9 >>> 16
  StrCpy $Version "$Version.$R8.$R9"
FunctionEnd

; Write ${KEY} for the list as it is, or delete it after the last installation.
Function ${UN}NameFirst
  Call ${UN}CountPackaged
  StrCpy $0 1
  Call ${UN}FindFirst
  ${If} $Folder == ""
    DeleteRegKey HKLM "${KEY}"
    DeleteRegKey HKLM "${LIST}"
    Return
  ${EndIf}
  Call ${UN}FindFolder
  Call ${UN}ReadVersion
  WriteRegStr HKLM "${KEY}" "InstallDir" "$Folder"
  WriteRegStr HKLM "${KEY}" "Version" "$Version"
FunctionEnd

; Put the dataDir in conf\zoo.cfg of $Folder into $1, "" without one.
Function ${UN}ReadData
  Delete "$PLUGINSDIR\other.ini"
  nsExec::Exec '"$PLUGINSDIR\zksetup.exe" describe "$Folder" "$PLUGINSDIR\other.ini"'
  Pop $1
  ReadINIStr $1 "$PLUGINSDIR\other.ini" "zoo" "data"
FunctionEnd

; Set $Folder to another installation than $INSTDIR whose data is in the directory $0; "" if there is none.
Function ${UN}FindOtherWithData
  !insertmacro ForEachInstallation
    StrCpy $Folder $R8
    ${If} $Folder != $INSTDIR
      Call ${UN}ReadData
      ${If} $1 != ""
      ${AndIf} $1 == $0
        Return
      ${EndIf}
    ${EndIf}
  ${Next}
  StrCpy $Folder ""
FunctionEnd
!macroend
!insertmacro Installations ""
!insertmacro Installations "un."

; Like FindFolder; a folder that is not in the list gets the lowest free number.
Function ListFolder
  Call FindFolder
  ${If} $Number = 0
    ${Do}
      IntOp $Number $Number + 1
      ReadRegStr $R8 HKLM "${LIST}\$Number" "InstallDir"
    ${LoopUntil} $R8 == ""
    WriteRegStr HKLM "${LIST}\$Number" "InstallDir" "$Folder"
    Call FindFolder
  ${EndIf}
FunctionEnd

; Write the entry of $Folder in Windows' list of programs, with its $Title and $Version.
Function WriteEntry
  ${If} $Number = 1
    WriteRegStr HKLM "${UNINSTALL_KEY}" "DisplayName" "$Title"
  ${Else}
    WriteRegStr HKLM "${UNINSTALL_KEY}" "DisplayName" "$Title ($Folder)"
  ${EndIf}
  WriteRegStr HKLM "${UNINSTALL_KEY}" "DisplayVersion" "$Version"
  WriteRegStr HKLM "${UNINSTALL_KEY}" "Publisher" "The Paddock project"
  WriteRegStr HKLM "${UNINSTALL_KEY}" "DisplayIcon" "$Folder\uninstall.exe"
  WriteRegStr HKLM "${UNINSTALL_KEY}" "InstallLocation" "$Folder"
  WriteRegStr HKLM "${UNINSTALL_KEY}" "UninstallString" '"$Folder\uninstall.exe"'
  WriteRegStr HKLM "${UNINSTALL_KEY}" "QuietUninstallString" '"$Folder\uninstall.exe" /S'
  WriteRegDWORD HKLM "${UNINSTALL_KEY}" "NoModify" 1
  WriteRegDWORD HKLM "${UNINSTALL_KEY}" "NoRepair" 1
  WriteRegDWORD HKLM "${UNINSTALL_KEY}" "EstimatedSize" ${SIZE}
FunctionEnd
