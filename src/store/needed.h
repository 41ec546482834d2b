/* needed.h -- tracks the files that the next start needs, and notices when another program removes one. */
#ifndef ZK_STORE_NEEDED_H
#define ZK_STORE_NEEDED_H

#include "store/datadir.h"

typedef enum zk_files_loss {
    ZK_FILES_COMPLETE,
    ZK_FILES_LOST,         /* a snapshot replaces them */
    ZK_FILES_LOST_OPEN_LOG /* also the log that is being written: it has to be rolled too */
} zk_files_loss_t;

/* Check that the newest snapshot and the logs after it exist and were not shortened; NOTE names a file that is lost.
 * From any thread.  After a loss, a missing version-2 is created again. */
zk_files_loss_t zk_needed_check(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note);

/* ---- for the store's own files; all do nothing for a store that was not opened ---- */

/* Begin to track the files of STORE, until POOL is destroyed. */
apr_status_t zk_needed_create(zk_store_t *store, apr_pool_t *pool);

/* The files are about to be loaded, truncated or replaced. */
void zk_needed_forget(const zk_store_t *store);

/* The snapshot of ZXID at PATH, of BYTES, was loaded or written. */
void zk_needed_set_snapshot(const zk_store_t *store, const char *path, int64_t zxid, int64_t bytes);

/* The records above ZXID were removed, and the log at PATH, if not NULL, is the last one and has BYTES. */
void zk_needed_cut(const zk_store_t *store, int64_t zxid, const char *path, int64_t bytes);

#define ZK_NEEDED_OPEN INT64_MAX

/* The log at PATH has BYTES of records up to LAST_ZXID, or is being written (ZK_NEEDED_OPEN, 0).  Logs come in their
 * order; a second call for the newest one replaces the first. */
void zk_needed_add_log(const zk_store_t *store, const char *path, int64_t last_zxid, int64_t bytes);

#endif
