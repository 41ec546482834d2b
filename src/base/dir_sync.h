/* dir_sync.h -- makes the path to a new directory durable. */
#ifndef ZK_BASE_DIR_SYNC_H
#define ZK_BASE_DIR_SYNC_H

#include <apr_pools.h>

/* Sync each directory above DIR, because any of them may be new too, whoever created it.  Failures are ignored: an
 * ancestor that this user may not open, or that is on a read-only file system, has no new entry of ours. */
void zk_dir_sync_parents(const char *dir, apr_pool_t *scratch);

#endif
