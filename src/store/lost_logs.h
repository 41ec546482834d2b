/* lost_logs.h -- finds out where the logs of a snapshot directory are. */
#ifndef ZK_STORE_LOST_LOGS_H
#define ZK_STORE_LOST_LOGS_H

#include <apr_pools.h>

/* The version-2 in which the last server of SNAPSHOT_DIR kept its logs: "." for itself; NULL if unknown. */
const char *zk_lost_logs_last_dir(const char *snapshot_dir, apr_pool_t *pool);

/* If SNAPSHOT_DIR was put back to undo a restore, and LOG_DIR has no logs: the before-restore directory to which the
 * restored server has moved them.  Otherwise NULL.  Both arguments are version-2 directories. */
const char *zk_lost_logs_moved_dir(const char *snapshot_dir, const char *log_dir, apr_pool_t *pool);

#endif
