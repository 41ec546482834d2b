; setup-common.nsh -- prints messages, runs programs and finds our services, for the setup and the uninstaller.
;
; zksetup.exe, built from helper/, does the steps that a script cannot do; it is in $PLUGINSDIR while the setup
; runs.  Each of its commands exits with 0, or its last line is the reason.

; Show MESSAGE in the details, and write it to %TEMP%\paddock-setup.log; a silent run also prints it to the
; console or file of its caller.
!macro Tell UN
Function ${UN}Tell
  Exch $0
  Push $1
  Push $2
  DetailPrint "$0"
  ${If} ${FileExists} "$TEMP\paddock-setup.log"
    FileOpen $1 "$TEMP\paddock-setup.log" a
    FileSeek $1 0 END
  ${Else}
    FileOpen $1 "$TEMP\paddock-setup.log" w
    FileWriteUTF16LE /BOM $1 ""
  ${EndIf}
  ${If} $1 != ""
    FileWriteUTF16LE $1 "$0$\r$\n"
    FileClose $1
  ${EndIf}
  ${If} ${Silent}
    System::Call 'kernel32::AttachConsole(i -1)'
    System::Call 'kernel32::GetStdHandle(i -11) p .r1'
    ${If} $1 P> 0
      System::Call 'kernel32::WideCharToMultiByte(i 65001, i 0, w r0, i -1, p 0, i 0, p 0, p 0) i .r2'
      System::Alloc $2
      Pop $R9
      System::Call 'kernel32::WideCharToMultiByte(i 65001, i 0, w r0, i -1, p R9, i r2, p 0, p 0)'
      IntOp $2 $2 - 1
      System::Call 'kernel32::WriteFile(p r1, p R9, i r2, *i .r2, p 0)'
      System::Free $R9
      System::Call 'kernel32::WriteFile(p r1, m "$\r$\n", i 2, *i .r2, p 0)'
    ${EndIf}
  ${EndIf}
  Pop $2
  Pop $1
  Pop $0
FunctionEnd

; The same for an error: the run fails.
Function ${UN}Complain
  Exch $0
  StrCpy $Failure "$0"
  Push $0
  Call ${UN}Tell
  Pop $0
FunctionEnd

; Show each line of the UTF-16 file $0.
Function ${UN}TellFile
  ClearErrors
  FileOpen $R8 "$0" r
  ${Do}
    ClearErrors
    FileReadUTF16LE $R8 $R7
    ${If} ${Errors}
      ${ExitDo}
    ${EndIf}
    ${WordReplace} $R7 "$\r$\n" "" "+" $R7
    Push $R7
    Call ${UN}Tell
  ${Loop}
  FileClose $R8
FunctionEnd

; Append the UTF-16 file $0 to the text field $1, in pieces, because a variable has at most 1024 characters.
Function ${UN}ShowFile
  ClearErrors
  FileOpen $R8 "$0" r
  ${Do}
    ClearErrors
    FileReadUTF16LE $R8 $R7
    ${If} ${Errors}
      ${ExitDo}
    ${EndIf}
    SendMessage $1 ${EM_SETSEL} -1 -1
    SendMessage $1 ${EM_REPLACESEL} 0 "STR:$R7"
  ${Loop}
  FileClose $R8
  SendMessage $1 ${EM_SETSEL} 0 0
FunctionEnd

; Set $R3 to "1" if the service in key $R1 runs $INSTDIR's zkserver.exe, else to "0".
Function ${UN}IsOurs
  StrCpy $R3 0
  ReadRegStr $R2 HKLM "SYSTEM\CurrentControlSet\Services\$R1" "ImagePath"
  StrCpy $R4 '"$INSTDIR\bin\zkserver.exe"'
  StrLen $R5 $R4
  StrCpy $R2 $R2 $R5
  ${If} $R2 == $R4
    StrCpy $R3 1
  ${EndIf}
FunctionEnd
!macroend
!insertmacro Tell ""
!insertmacro Tell "un."

; Run COMMAND: its exit code to $0, its output to $1 and, on one line, to the details.  NSIS decodes the output
; with the system's code page; it is converted back to bytes, which are decoded as UTF-8 if possible.
!macro Run COMMAND
  nsExec::ExecToStack '${COMMAND}'
  Pop $0
  Pop $1
  System::Call 'kernel32::MultiByteToWideChar(i 65001, i 8, m r1, i -1, w .R9, i ${NSIS_MAX_STRLEN}) i .R8'
  ${If} $R8 > 0
    StrCpy $1 $R9
  ${EndIf}
  ${If} $1 != ""
    ${WordReplace} $1 "$\r" "" "+" $R9
    ${WordReplace} $R9 "$\n" "   " "+" $R9
    DetailPrint "$R9"
  ${EndIf}
!macroend

; Run a command of zksetup in the same way.
!macro Step WORDS
  !insertmacro Run '"$PLUGINSDIR\zksetup.exe" ${WORDS}'
!macroend

!macro UnpackHelper
  InitPluginsDir
  File "/oname=$PLUGINSDIR\zksetup.exe" "${HELPER}"
!macroend

; Put the value of property NAME into VARIABLE, which is not changed if the property was not given.
!macro Property NAME VARIABLE
  ClearErrors
  ReadINIStr $R1 "$PLUGINSDIR\given.ini" "given" "${NAME}"
  ${IfNot} ${Errors}
    StrCpy ${VARIABLE} $R1
  ${EndIf}
!macroend

; Write the properties of the command line to given.ini.  The line is passed in the environment, which preserves quotes.
!macro ReadProperties
  ${GetParameters} $R0
  System::Call 'kernel32::SetEnvironmentVariable(t "PADDOCK_SETUP_LINE", t R0)'
  !insertmacro Step 'properties "$PLUGINSDIR\given.ini"'
!macroend
