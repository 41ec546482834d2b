/* restore_backup.h -- chooses the epoch that restored data begins. */
#ifndef ZK_ZKTOOL_RESTORE_BACKUP_H
#define ZK_ZKTOOL_RESTORE_BACKUP_H

#include <stdint.h>

/* An epoch above KNOWN.  No file says how many epochs servers began after it, or which ones other restores have taken,
 * so it is the number of seconds since a fixed day: elections are rarer than that. */
int64_t zk_tool_restored_epoch(int64_t known);

#endif
