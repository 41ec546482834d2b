/* owner.h -- reads and writes the owner file, which records who used a directory last, and with which other one. */
#ifndef ZK_STORE_OWNER_H
#define ZK_STORE_OWNER_H

#include "store/store.h"

/* Write the owner file of DIR, a directory of STORE that this process has locked.  A failure is ignored. */
void zk_owner_write(const zk_store_t *store, const char *dir, apr_pool_t *scratch);

/* The process that took the lock of DIR last; 0 if that is unknown. */
int64_t zk_owner_process(const char *dir, apr_pool_t *scratch);

/* The history ID for the owner files of STORE: the recorded one if there is data, and otherwise a new one. */
int64_t zk_owner_choose_history(const zk_store_t *store, apr_pool_t *scratch);

/* Do the owner files prove that the two directories of STORE belong to different histories? */
bool zk_owner_histories_differ(const zk_store_t *store, apr_pool_t *scratch);

#endif
