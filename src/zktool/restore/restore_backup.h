/* restore_backup.h -- verifies a backup and finds its zxid. */
#ifndef ZK_ZKTOOL_RESTORE_RESTORE_BACKUP_H
#define ZK_ZKTOOL_RESTORE_RESTORE_BACKUP_H

#include <stdint.h>
#include <apr_pools.h>

#include "base/status.h"

/* Verify FILE, and raise *LAST to the zxid of its last change.  ZooKeeper before 3.9 does not record that zxid, so the
 * highest zxid of the znodes counts too. */
apr_status_t zk_tool_verify_backup(int64_t *last, const char *file, apr_pool_t *pool, zk_note_t *note);

#endif
