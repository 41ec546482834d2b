/* trial_data.h -- discards the history of a standalone server that has no znodes. */
#ifndef ZK_SERVER_TRIAL_DATA_H
#define ZK_SERVER_TRIAL_DATA_H

#include "server/load.h"

/* After zk_load of a member: if REPLICA has only a standalone history that left an empty tree, replace that history in
 * STORE and REPLICA with the state of a new server, and set *LAST_ZXID to 0.  Fills NOTE. */
apr_status_t zk_trial_data_prepare(zk_store_t *store, zk_replica_t *replica, zk_source_t *source, int64_t *last_zxid,
                                   zk_note_t *note);

#endif
