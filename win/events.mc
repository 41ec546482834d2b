;/* events.mc -- the texts of our events in the Windows event log.  Their numbers are those of
;   plat_service_event_t; plat_service.c puts the severity into the upper bits. */

SeverityNames=(Success=0x0 Informational=0x1 Warning=0x2 Error=0x3)
FacilityNames=(Application=0x0)
LanguageNames=(English=0x409:MSG00409)

MessageId=1
Severity=Informational
Facility=Application
SymbolicName=ZK_EVENT_STARTED
Language=English
The server has started and clients may connect: %1
.

MessageId=2
Severity=Informational
Facility=Application
SymbolicName=ZK_EVENT_STOPPED
Language=English
The server has stopped %1.
.

MessageId=3
Severity=Informational
Facility=Application
SymbolicName=ZK_EVENT_ROLE
Language=English
The role of this server is now: %1
.

MessageId=10
Severity=Error
Facility=Application
SymbolicName=ZK_EVENT_CONFIG
Language=English
The configuration is not valid: %1
Correct the file, then start the service again; "zkserver --check FILE" tests it.
.

MessageId=11
Severity=Error
Facility=Application
SymbolicName=ZK_EVENT_DATA_DIR
Language=English
The data directory cannot be used: %1
The account of the service needs the right to modify it, and no other server may be running on it.
.

MessageId=12
Severity=Error
Facility=Application
SymbolicName=ZK_EVENT_PORT
Language=English
A port cannot be had, as when another program has taken it: %1
End that program, or name another port in the configuration; "netstat -abn" shows who has it.
.

MessageId=13
Severity=Error
Facility=Application
SymbolicName=ZK_EVENT_DISK
Language=English
A write to the disk failed, and the server ends rather than lose data: %1
.

MessageId=14
Severity=Warning
Facility=Application
SymbolicName=ZK_EVENT_QUORUM
Language=English
The quorum has changed: %1
.

MessageId=15
Severity=Warning
Facility=Application
SymbolicName=ZK_EVENT_RECOVERED
Language=English
Files of this server were damaged, and it has started all the same: %1
Its log has more.
.

MessageId=16
Severity=Error
Facility=Application
SymbolicName=ZK_EVENT_FAILED
Language=English
The server has ended because of an error: %1
Its log has more.
.

MessageId=17
Severity=Error
Facility=Application
SymbolicName=ZK_EVENT_HUNG
Language=English
The server hangs and is ended: %1
Acknowledged writes are on disk. Unless it was being stopped, the recovery actions of the service start it again.
.
