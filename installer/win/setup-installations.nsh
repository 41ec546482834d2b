; setup-installations.nsh -- keeps the list of this machine's installations, so that each one changes only what is its own.
;
;   HKLM\Software\Paddock Installations
;       PackageDir    the folder into which the MSI package installed, as long as Windows has that package
;       1, 2, ...     a key for each installation: InstallDir; InPath; Package, 1 if removing the package removes it
;
; The number gives an installation its title ("Paddock", "Paddock 2"), which names its entry in Windows' list of
; programs, its folder in the start menu and its rule of the firewall.
;
; The setups of 1e6f275 and 35c3186 know one installation, the InstallDir of ${KEY}.  Their uninstaller deletes that whole
; key, so the list is outside of it; their package removes that folder, so it is the package's wherever there is one.

!define LIST "Software\Paddock Installations"

Var Folder ; what the functions here are asked about, or answer
Var Number ; of its key; 0: it has none
Var Title

; Repeat what follows up to ${Next} for each installation, with its number in $R7 and its folder in $R8.
!macro ForEachInstallation
  ${For} $R6 0 9999
    EnumRegKey $R7 HKLM "${LIST}" $R6
    ${If} $R7 == ""
      ${ExitFor}
    ${EndIf}
    ReadRegStr $R8 HKLM "${LIST}\$R7" "InstallDir"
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
  StrCpy $Title "${PRODUCT} $Number"
  ${If} $Number = 1
    StrCpy $Title "${PRODUCT}"
  ${EndIf}
FunctionEnd

; The same; a folder that is not in the list gets the lowest free number.
Function ${UN}ListFolder
  Call ${UN}FindFolder
  ${If} $Number = 0
    ${Do}
      IntOp $Number $Number + 1
      ReadRegStr $R8 HKLM "${LIST}\$Number" "InstallDir"
    ${LoopUntil} $R8 == ""
    WriteRegStr HKLM "${LIST}\$Number" "InstallDir" "$Folder"
    Call ${UN}FindFolder
  ${EndIf}
FunctionEnd

; Put $Folder into the list if a setup without a list has installed there.
Function ${UN}ListEarlier
  Call ${UN}FindFolder
  ${If} $Number = 0
  ${AndIf} $Folder != ""
  ${AndIf} ${FileExists} "$Folder\uninstall.exe"
    Call ${UN}ListFolder
    ReadRegDWORD $R8 HKLM "${KEY}" "InPath"
    WriteRegDWORD HKLM "${LIST}\$Number" "InPath" $R8
  ${EndIf}
FunctionEnd

; Bring the list up to date with what setups without one have installed and removed.
Function ${UN}UpdateList
  !insertmacro ForEachInstallation
    ${GetRoot} "$R8" $R9
    ${If} ${FileExists} "$R9\*.*" ; a drive that is away may come back
    ${AndIfNot} ${FileExists} "$R8\uninstall.exe"
    ${AndIfNot} ${FileExists} "$R8\installed-files.txt"
      ReadRegDWORD $R9 HKLM "${LIST}\$R7" "Package"
      ${If} $R9 = 1 ; it went with a package without a list
        DeleteRegValue HKLM "${LIST}" "PackageDir"
        DeleteINIStr "$PLUGINSDIR\given.ini" "given" "PACKAGEDIR"
      ${EndIf}
      ClearErrors
      DeleteRegKey HKLM "${LIST}\$R7"
      ${IfNot} ${Errors}
        IntOp $R6 $R6 - 1
      ${EndIf}
    ${EndIf}
  ${Next}
  ReadRegStr $Folder HKLM "${PROGRAMS}\${PRODUCT}" "InstallLocation"
  Call ${UN}ListEarlier
  ReadRegStr $Folder HKLM "${KEY}" "InstallDir"
  Call ${UN}ListEarlier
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

; Write ${KEY} for the list as it is, or delete it after the last installation.
Function ${UN}NameFirst
  StrCpy $0 1
  Call ${UN}FindFirst
  ${If} $Folder == ""
    DeleteRegKey HKLM "${KEY}"
    ReadRegStr $R8 HKLM "${LIST}" "PackageDir"
    ${If} $R8 == ""
      DeleteRegKey HKLM "${LIST}"
    ${EndIf}
  ${Else}
    WriteRegStr HKLM "${KEY}" "InstallDir" "$Folder"
  ${EndIf}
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

; Record that the MSI package has installed into $Folder.
Function ListPackage
  !insertmacro ForEachInstallation
    DeleteRegValue HKLM "${LIST}\$R7" "Package"
  ${Next}
  WriteRegStr HKLM "${LIST}" "PackageDir" "$Folder"
  ${If} ${FileExists} "$Folder\uninstall.exe"
    Call ListFolder
    WriteRegDWORD HKLM "${LIST}\$Number" "Package" 1
  ${EndIf}
FunctionEnd

; Set $Folder to that of the MSI package that Windows has; "" if it cannot be told.  A package without a list left
; no record but InstallDir, which a later setup has overwritten with the folder of its own entry among the programs.
Function FindPackage
  ReadRegStr $Folder HKLM "${LIST}" "PackageDir"
  ${If} $Folder == ""
    ReadINIStr $Folder "$PLUGINSDIR\given.ini" "given" "PACKAGEDIR"
  ${EndIf}
  ${If} $Folder != ""
    Return
  ${EndIf}
  ReadRegStr $Folder HKLM "${KEY}" "InstallDir"
  ReadRegStr $R8 HKLM "${PROGRAMS}\${PRODUCT}" "InstallLocation"
  ${If} $Msi = 1
  ${AndIf} $INSTDIR != "${USUAL_FOLDER}"
    StrCpy $Folder $INSTDIR
  ${ElseIf} $Folder == ""
    StrCpy $Folder "${USUAL_FOLDER}"
  ${ElseIf} $Folder == $R8
    StrCpy $Folder "${USUAL_FOLDER}"
    ${IfNot} ${FileExists} "$Folder\uninstall.exe"
      StrCpy $Folder ""
      Return
    ${EndIf}
  ${EndIf}
  Call ListPackage
FunctionEnd
