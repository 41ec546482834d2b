/* commit_mark.c -- records a zxid that the ensemble has committed, for the next start of this member.
 *
 * ZooKeeper's log does not show which transactions were committed.  The record is not synced, because an older value is
 * still true.  It has a fixed length, so an update needs no new space and never leaves the file empty. */
#include "store/commit_mark.h"

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "store/datadir.h"
#include "store/needed.h"

static apr_status_t overwrite(const char *path, const char *text, apr_pool_t *scratch)
{
    apr_file_t *file;
    apr_status_t rv = zk_file_open(&file, path, APR_FOPEN_WRITE | APR_FOPEN_BINARY, scratch);

    if (rv != APR_SUCCESS)
        return rv;
    rv = apr_file_write_full(file, text, strlen(text), NULL);
    (void)apr_file_close(file);
    return rv;
}

bool zk_commit_mark_write(const zk_store_t *store, int64_t zxid, bool may_create, apr_pool_t *scratch)
{
    const char *text = apr_psprintf(scratch, "%019" APR_INT64_T_FMT "\n", (apr_int64_t)zxid);
    const char *path = apr_pstrcat(scratch, store->log_dir, "/" ZK_STORE_COMMITTED, NULL);
    zk_patience_t patience;
    apr_status_t rv;

    if (zk_needed_verify(store->needed, NULL) != APR_SUCCESS)
        return false;
    patience = zk_file_set_patience(ZK_PATIENCE_NONE);
    rv = overwrite(path, text, scratch);
    if (rv != APR_SUCCESS && may_create)
        rv = zk_marker_write_unsynced(path, text, scratch);
    zk_file_set_patience(patience);
    return rv == APR_SUCCESS;
}

int64_t zk_commit_mark_read(const zk_store_t *store, apr_pool_t *scratch)
{
    zk_marker_t marker;

    (void)zk_marker_read(&marker, store->log_dir, ZK_STORE_COMMITTED, scratch, NULL);
    return marker.numbers[0];
}
