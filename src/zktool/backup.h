/* backup.h -- makes a data directory of a file of zktool backup, for zktool restore. */
#ifndef ZK_ZKTOOL_BACKUP_H
#define ZK_ZKTOOL_BACKUP_H

#include <stdbool.h>
#include <stdint.h>

#include "zktool/tool.h"

/* Whether PATH is a file, which only a backup can be, and no data directory. */
bool zk_tool_is_backup(const char *path, apr_pool_t *pool);

/* Verify the backup FILE and make it the data in DIR, which must have none.  Returns the exit
 * code. */
int zk_tool_restore_backup(zk_tool_t *tool, const char *file, const char *dir, bool dry_run);

/* The epoch that restored data begins, above KNOWN.  No file says how many epochs servers began after it, or which ones
 * other restores have taken, so it is the number of seconds since a fixed day: elections are rarer than that. */
int64_t zk_tool_restored_epoch(int64_t known);

#endif
