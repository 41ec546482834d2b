/* logged.h -- records a zxid that the logs have reached, so that a start notices when the newest logs were deleted. */
#ifndef ZK_STORE_LOGGED_H
#define ZK_STORE_LOGGED_H

#include <apr_file_io.h>

#include "store/store.h"

/* Record that the log has ZXID.  Returns false after a failure, which is harmless. */
bool zk_logged_record(const zk_store_t *store, int64_t zxid, apr_pool_t *scratch);

typedef struct zk_logged {
    apr_file_t *file; /* NULL: syncs are not recorded */
    char text[48];    /* of the file, as this process left it */
} zk_logged_t;

/* The same for a log that stays open.  LOGGED, in POOL, then records its syncs. */
void zk_logged_open(zk_logged_t *logged, const zk_store_t *store, int64_t zxid, apr_pool_t *pool);
void zk_logged_advance(zk_logged_t *logged, int64_t synced_zxid);
void zk_logged_close(zk_logged_t *logged);

/* The last sync that is recorded for an open log in LOG_DIR; 0 if there is none. */
int64_t zk_logged_synced_zxid(const char *log_dir, apr_pool_t *scratch);

/* Remove the record, before the server itself removes transactions. */
void zk_logged_forget(const zk_store_t *store, apr_pool_t *scratch);

/* The zxid that is recorded in LOG_DIR; -1 if there is none. */
int64_t zk_logged_zxid(const char *log_dir, apr_pool_t *scratch);

/* Describes the loss if data that ends at LAST_ZXID does not reach the recorded zxid LOGGED; otherwise NULL. */
const char *zk_logged_describe_loss(int64_t logged, int64_t last_zxid, apr_pool_t *pool);

/* Log a warning if the loaded data, which ends at LAST_ZXID, does not reach the recorded zxid. */
void zk_logged_check(const zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch);

#endif
