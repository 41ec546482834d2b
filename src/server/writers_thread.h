/* writers_thread.h -- loads the notes of who has written, and saves new ones in a thread of its own.
 *
 * The thread starts with the first note.  The main thread calls all functions, which accept NULL. */
#ifndef ZK_SERVER_WRITERS_THREAD_H
#define ZK_SERVER_WRITERS_THREAD_H

#include "replica/replica.h"
#include "server/worker.h"
#include "store/store.h"

typedef struct zk_writers_thread zk_writers_thread_t;

/* Have REPLICA take notes, beginning with those in the folder STORE; they are saved by one of WORKERS. */
zk_writers_thread_t *zk_writers_thread_create(zk_replica_t *replica, const zk_store_t *store, zk_workers_t *workers);

/* Pass the new notes to the thread, once per pass of the server's loop. */
void zk_writers_thread_flush(zk_writers_thread_t *thread);

/* Save the last ones, before the replica is destroyed; a thread that does not end in two seconds is left behind. */
void zk_writers_thread_stop(zk_writers_thread_t *thread);

#endif
