/* held_epochs.h -- saves the epochs of a running member, also while its store is detached (needed.h). */
#ifndef ZK_STORE_HELD_EPOCHS_H
#define ZK_STORE_HELD_EPOCHS_H

#include "store/store.h"

typedef struct zk_held_epochs zk_held_epochs_t;

/* Hold the epoch files of STORE open until POOL is destroyed.  The result belongs to the thread of POOL. */
zk_held_epochs_t *zk_held_epochs_open(zk_store_t *store, apr_pool_t *pool);

/* Save EPOCH as currentEpoch or acceptedEpoch.  The former also implies zk_store_has_state. */
apr_status_t zk_held_epochs_save(zk_held_epochs_t *held, bool is_current, int64_t epoch, apr_pool_t *scratch,
                                 zk_note_t *note);

#endif
