/* logged.h -- records a zxid that the logs have reached, so that a start notices when the newest logs were deleted. */
#ifndef ZK_STORE_LOGGED_H
#define ZK_STORE_LOGGED_H

#include "store/store.h"

/* Record that the log has ZXID.  A failure is ignored. */
void zk_logged_record(const zk_store_t *store, int64_t zxid, apr_pool_t *scratch);

/* Remove the record, before the server itself removes transactions. */
void zk_logged_forget(const zk_store_t *store, apr_pool_t *scratch);

/* The zxid that is recorded in LOG_DIR; -1 if there is none. */
int64_t zk_logged_zxid(const char *log_dir, apr_pool_t *scratch);

/* Describes the loss if data that ends at LAST_ZXID does not reach the recorded zxid LOGGED; otherwise NULL. */
const char *zk_logged_describe_loss(int64_t logged, int64_t last_zxid, apr_pool_t *pool);

/* Log a warning if the loaded data, which ends at LAST_ZXID, does not reach the recorded zxid. */
void zk_logged_check(const zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch);

#endif
