/* log_permit.h -- lets an administrator of this machine prove that a change of the log's level is theirs.
 *
 * A connection does not tell which user has made it.  So `zkserver log-level` creates an empty file in dataDir, named
 * after the level, before it sends its order: only the server's own user and administrators can. */
#ifndef ZK_SERVER_LOG_PERMIT_H
#define ZK_SERVER_LOG_PERMIT_H

#include <apr_pools.h>

#include "base/log.h"

/* The path of that file for LEVEL, in POOL. */
const char *zk_log_permit_path(const char *data_dir, zk_log_level_t level, apr_pool_t *pool);

/* Is it there?  It is removed, so it permits one change.  DATA_DIR is text. */
bool zk_log_permit_take(const void *data_dir, zk_log_level_t level);

#endif
