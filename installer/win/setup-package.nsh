; setup-package.nsh -- chooses and removes folders for the MSI package, which runs the setup with /MSI=1.
;
; Windows has one product for the package, and does not show it.  The product stands for all folders that the package
; has installed; each has its own entry in the list of programs.  INSTALLDIR arrives as /FOLDER.
;
; Invariant: Windows has the product as long as one installation has Package=1.  paddock.wxs keeps it while others
; remain; an uninstaller that is run without the package removes it with the last (un.RemoveProduct).

!define UPGRADE_CODE "6B1D8A4E-6A0E-4B8F-9B57-0C1F6F0F3A11" ; of all packages; msi.sh reads it
!define RELEASED_PRODUCT "{6D13D088-C938-50F8-BA27-2739012F0DB1}" ; the package of 35c3186, which keeps no list

; Mark $Folder as the package's, if it is an installation.
Function ListAsPackaged
  Call ListEarlier
  ${If} $Number <> 0
    WriteRegDWORD HKLM "${LIST}\$Number" "Package" 1
  ${EndIf}
  Call CountPackaged
FunctionEnd

; Find the folder of the released package, if Windows has that.  It left no record but InstallDir, which a later setup
; has overwritten with the folder of its own entry among the programs.  Sets $0 to 1 if the folder cannot be told.
Function ListReleasedPackage
  ReadRegStr $R1 HKLM "${PROGRAMS}\${RELEASED_PRODUCT}" "DisplayName"
  Call CountPackaged
  StrCpy $0 0
  ${If} $R1 == ""
  ${OrIf} $Packaged > 0
    Return
  ${EndIf}
  ReadRegStr $Folder HKLM "${KEY}" "InstallDir"
  StrCpy $R1 $Folder
  Call FindFolder
  ReadRegStr $R8 HKLM "${UNINSTALL_KEY}" "InstallLocation"
  ${If} $R8 == $Folder
    StrCpy $Folder "${USUAL_FOLDER}"
  ${EndIf}
  Call ListAsPackaged
  ${If} $Packaged = 0
  ${AndIf} $R1 != ""
    StrCpy $0 1
  ${EndIf}
FunctionEnd

; Set $INSTDIR for a package that installs, upgrades or repairs without INSTALLDIR.
Function ChoosePackagedFolder
  Call ListReleasedPackage
  ${If} $0 = 1
    Push "It cannot be told into which folder the package has installed: name it with INSTALLDIR. Nothing was changed."
    Call Refuse
  ${EndIf}
  StrCpy $INSTDIR "${USUAL_FOLDER}"
  ${If} $Packaged > 0
    StrCpy $0 1
    Call FindFirst
    StrCpy $INSTDIR $Folder
  ${EndIf}
  ${If} $Packaged > 1
    Push "The package has $Packaged installations. This run changes the one in $INSTDIR; INSTALLDIR names another."
    Call Tell
  ${EndIf}
FunctionEnd

; Give an entry in the list of programs to the folder of the released package, whose own entry goes with its product.
Function EnterPackaged
  !insertmacro ForEachInstallation
    ReadRegDWORD $R9 HKLM "${LIST}\$R7" "Package"
    ReadRegStr $R1 HKLM "${LIST}\$R7" "Version"
    ${If} $R9 = 1
    ${AndIf} $R1 == ""
      StrCpy $Folder $R8
      Push $R6
      Call FindFolder
      Call ReadVersion
      Call WriteEntry
      Pop $R6
    ${EndIf}
  ${Next}
FunctionEnd

; Hide the entry of the released package if installation $Number is its folder, which has an entry of its own.
Function HideReleasedPackage
  ReadRegDWORD $R9 HKLM "${LIST}\$Number" "Package"
  ReadRegStr $R1 HKLM "${PROGRAMS}\${RELEASED_PRODUCT}" "DisplayName"
  ${If} $R9 = 1
  ${AndIf} $R1 != ""
    WriteRegDWORD HKLM "${PROGRAMS}\${RELEASED_PRODUCT}" "SystemComponent" 1
  ${EndIf}
FunctionEnd

; Uninstall $INSTDIR, to the end; the exit code is in $0.  The uninstaller that is there is not run: that of a release
; without a list would remove the entries of another installation.
Function RunUninstaller
  WriteUninstaller "$PLUGINSDIR\uninstall.exe"
  ClearErrors
  ExecWait '"$PLUGINSDIR\uninstall.exe" /S /MSI=1 /PURGE=$Purge _?=$INSTDIR' $0
  ${If} ${Errors}
    Push "The uninstaller cannot be run. Nothing was changed."
    Call Refuse
  ${ElseIf} $0 = 0
    SetOutPath "$TEMP"
    RMDir "$INSTDIR"
  ${EndIf}
FunctionEnd

; Remove the package's installation in $INSTDIR, or without a folder its only one; the exit code is in $0.
Function RemovePackaged
  Call CountPackaged
  ${If} $Packaged = 0
    Push "The package has no installation any more, so no folder is changed."
    Call Tell
    StrCpy $0 0
    Return
  ${EndIf}
  ${If} $INSTDIR == "${NO_FOLDER}"
    ${If} $Packaged > 1
      Push "The package has $Packaged installations: name the one to remove with INSTALLDIR. Nothing was changed."
      Call Refuse
    ${EndIf}
    StrCpy $0 1
    Call FindFirst
    StrCpy $INSTDIR $Folder
  ${EndIf}
  StrCpy $Folder $INSTDIR
  Call FindFolder
  ReadRegDWORD $R1 HKLM "${LIST}\$Number" "Package"
  ${If} $R1 <> 1
    Push "The package has not installed into $INSTDIR. Nothing was changed."
    Call Refuse
  ${EndIf}
  Call RunUninstaller
FunctionEnd

; Remove the product from Windows.  As in an upgrade, it then removes no folder.
Function un.RemoveProduct
  System::Call 'msi::MsiEnumRelatedProductsW(w "{${UPGRADE_CODE}}", i 0, i 0, w .r2) i .r0'
  ${If} $0 <> 0
    Return
  ${EndIf}
  StrCpy $0 "not run"
  ExecWait '"$SYSDIR\msiexec.exe" /x $2 /qn /norestart UPGRADINGPRODUCTCODE=$2' $0
  ${If} $0 != 0
    Push "Windows still has the package, without any installation (msiexec: $0). Later: msiexec /x $2"
    Call un.Tell
  ${EndIf}
FunctionEnd
