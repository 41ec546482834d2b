/* standalone_run.h -- records that a standalone server has run on the data of a member. */
#ifndef ZK_STORE_STANDALONE_RUN_H
#define ZK_STORE_STANDALONE_RUN_H

#include "store/store.h"

/* At the start of a standalone server whose data ends at LAST_ZXID.  Does nothing unless the data is a member's. */
apr_status_t zk_standalone_run_begin(zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch, zk_note_t *note);

/* During such a run, write the record again if it was deleted.  After a failure, the next call tries again. */
void zk_standalone_run_renew(const zk_store_t *store, apr_pool_t *scratch);

/* At the start of a member whose data ends at LAST_ZXID.  True if clients have changed znodes in such a run, or if its
 * logs were purged; otherwise removes the record. */
bool zk_standalone_run_has_writes(zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch);

/* A member logs ZXID.  If that is of a later epoch, a quorum has the writes, so the record is removed.  It would count
 * again if the newer logs were lost. */
void zk_standalone_run_expire(zk_store_t *store, int64_t zxid);

#endif
