/* log_copy.h -- copies the content of a log before the log is truncated. */
#ifndef ZK_STORE_LOG_COPY_H
#define ZK_STORE_LOG_COPY_H

#include "store/datadir.h"

/* Copy the log at PATH into TO, and sync and close that. */
[[nodiscard]] apr_status_t zk_log_copy_whole(const zk_store_t *store, const char *path, apr_file_t *to,
                                             apr_pool_t *scratch);

/* Log how many transactions the superseded log at PATH has. */
void zk_log_report_given_up(const zk_store_t *store, const char *path, apr_pool_t *scratch);

/* Save the records from OFFSET of the log at PATH, of which the first has ZXID, as log-ZXID.superseded.  They are
 * almost always uncommitted, so the copy must not keep a member from rejoining: a failure is only logged. */
void zk_log_copy_end(const zk_store_t *store, const char *path, int64_t offset, int64_t zxid, apr_pool_t *scratch);

#endif
