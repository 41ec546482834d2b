/* load.h -- loads the stored data into the replica, and saves the replica while it does not serve. */
#ifndef ZK_SERVER_LOAD_H
#define ZK_SERVER_LOAD_H

#include "base/status.h"
#include "replica/replica.h"
#include "server/admin_facts.h"
#include "store/store.h"

/* Load STORE into REPLICA, and write a first snapshot to a directory without one before anything is
 * logged, because readers refuse logs without an earlier snapshot.  Any other directory gets a snapshot in the
 * background, because the next write begins a new log.  Times and counts go to SOURCE,
 * the last zxid to *LAST_ZXID (-1: an empty database that may not vote).  On failure NOTE says what
 * to do. */
apr_status_t zk_load(zk_store_t *store, zk_replica_t *replica, zk_source_t *source,
                     int64_t *last_zxid, zk_note_t *note);

/* Called often while a load makes progress. */
typedef struct zk_load_watcher {
    void (*progressed)(void *baton);
    void *baton;
} zk_load_watcher_t;

/* The same with a WATCHER, which may be NULL. */
apr_status_t zk_load_watched(zk_store_t *store, zk_replica_t *replica, zk_source_t *source,
                             const zk_load_watcher_t *watcher, int64_t *last_zxid, zk_note_t *note);

/* Write the state of REPLICA, which does not serve yet, as a snapshot.  IS_RECEIVED: as zk_snapshot_receive does. */
apr_status_t zk_save_snapshot(zk_store_t *store, zk_replica_t *replica, bool is_received,
                              apr_pool_t *scratch, zk_note_t *note);

/* Write the state of REPLICA as an extra snapshot, after the server's threads have stopped.  A failure is logged. */
void zk_save_before_exit(zk_store_t *store, zk_replica_t *replica, apr_pool_t *scratch);

#endif
