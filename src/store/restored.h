/* restored.h -- keeps the logs of a history that a restore has ended apart from the one that it begins. */
#ifndef ZK_STORE_RESTORED_H
#define ZK_STORE_RESTORED_H

#include "store/store.h"

/* For a tool that makes STORE's snapshot directory of restored data, before it writes the snapshot.  The logs that the
 * first start finds are then not taken for its own, and an archive begins a new folder. */
apr_status_t zk_store_expect_old_logs(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note);

/* At a start, under the lock: move those logs into a folder beside version-2.  ZK_E_CONFIG, with nothing changed, if
 * one of them would be applied to the restored data.  Without REPAIR that is only checked. */
apr_status_t zk_store_part_with_old_logs(const zk_store_t *store, bool repair, apr_pool_t *scratch,
                                         zk_note_t *note);

/* A running server has replaced its tree by the snapshot of ZXID, and appends nothing meanwhile.  What its log and
 * archive have from before is still there for zktool, but is not the past of this tree. */
apr_status_t zk_store_set_restored(zk_store_t *store, int64_t zxid, apr_pool_t *scratch,
                                   zk_note_t *note);

/* That zxid for the data in SNAPSHOT_DIR; 0 without such a restore. */
int64_t zk_store_restored_zxid(const char *snapshot_dir, apr_pool_t *scratch);

#endif
