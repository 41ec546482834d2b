; setup-package.nsh -- chooses and removes folders for the MSI package, which runs the setup with /MSI=1.
;
; Windows has one product for the package, and does not show it.  The product stands for all folders that the package
; has installed; each has its own entry in the list of programs.  INSTALLDIR arrives as /FOLDER.
;
; Invariant: Windows has the product as long as one installation has Package=1.  paddock.wxs keeps it while others
; remain; an uninstaller that is run without the package removes it with the last (un.RemoveProduct).

!define UPGRADE_CODE "6B1D8A4E-6A0E-4B8F-9B57-0C1F6F0F3A11" ; of all packages; msi.sh reads it

; Set $INSTDIR for a package that installs, upgrades or repairs without INSTALLDIR.
Function ChoosePackagedFolder
  Call CountPackaged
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

; Uninstall $INSTDIR, to the end; the exit code is in $0.  The uninstaller that is there is not run, because it may be
; missing or of another release.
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
