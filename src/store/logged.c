/* logged.c -- records a zxid that the logs have reached, so that a start notices when the newest logs were deleted.
 *
 * The remaining files cannot show that: they look like a copied snapshot, or like a server without later writes.  The
 * record is written at the first sync of each log, and when the log is closed.  It is in the log directory, so that the
 * log never waits for another disk.  It is not synced, and only causes a warning, because ZooKeeper starts too. */
#include "store/logged.h"

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/file_in_use.h"
#include "base/log.h"
#include "store/datadir.h"
#include "store/needed.h"

static const char *path_of(const zk_store_t *store, apr_pool_t *pool)
{
    return apr_pstrcat(pool, store->log_dir, "/" ZK_STORE_LOGGED, NULL);
}

void zk_logged_record(const zk_store_t *store, int64_t zxid, apr_pool_t *scratch)
{
    const char *text = apr_psprintf(scratch, "%" APR_INT64_T_FMT "\n", (apr_int64_t)zxid);
    const char *path = path_of(store, scratch);
    zk_patience_t patience = zk_file_set_patience(ZK_PATIENCE_NONE);

    if (zk_needed_verify_logs(store->needed) == APR_SUCCESS) {
        (void)apr_file_remove(path, scratch); /* a backup of hard links must keep its own value */
        (void)zk_file_write(path, zk_str(text), ZK_FILE_IN_PLACE | ZK_FILE_UNSYNCED, scratch, NULL);
    }
    zk_file_set_patience(patience);
}

void zk_logged_forget(const zk_store_t *store, apr_pool_t *scratch)
{
    (void)apr_file_remove(path_of(store, scratch), scratch);
}

int64_t zk_logged_zxid(const char *log_dir, apr_pool_t *scratch)
{
    zk_patience_t patience = zk_file_set_patience(ZK_PATIENCE_NONE);
    zk_marker_t logged;

    (void)zk_marker_read(&logged, log_dir, ZK_STORE_LOGGED, scratch, NULL);
    zk_file_set_patience(patience);
    return logged.state == ZK_MARKER_VALID ? logged.numbers[0] : -1;
}

const char *zk_logged_describe_loss(int64_t logged, int64_t last_zxid, apr_pool_t *pool)
{
    if (logged <= last_zxid)
        return NULL;
    return apr_psprintf(pool,
                        "transaction logs were deleted or truncated: the server had logged zxid "
                        "0x%" APR_UINT64_T_HEX_FMT ", but the data ends at 0x%" APR_UINT64_T_HEX_FMT,
                        (apr_uint64_t)logged, (apr_uint64_t)(last_zxid > 0 ? last_zxid : 0));
}

void zk_logged_check(const zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch)
{
    const char *loss = zk_logged_describe_loss(zk_logged_zxid(store->log_dir, scratch), last_zxid, scratch);

    if (loss != NULL)
        zk_warn("In '%s', %s. The later writes are lost, unless another server, an archive or a backup has them; see "
                "\"Disaster recovery\" in the manual", store->log_dir, loss);
}
