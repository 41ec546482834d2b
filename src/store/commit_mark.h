/* commit_mark.h -- records a zxid that the ensemble has committed, for the next start of this member. */
#ifndef ZK_STORE_COMMIT_MARK_H
#define ZK_STORE_COMMIT_MARK_H

#include "store/store.h"

/* Record ZXID, after any sync of its log record.  Returns false if that fails, or if the file is missing and the caller
 * does not allow its creation. */
bool zk_commit_mark_write(const zk_store_t *store, int64_t zxid, bool may_create, apr_pool_t *scratch);

/* The recorded zxid; 0 if there is none. */
int64_t zk_commit_mark_read(const zk_store_t *store, apr_pool_t *scratch);

#endif
