/* snapshots.h -- decides when to take a snapshot, and encodes it in steps. */
#ifndef ZK_REPLICA_SNAPSHOTS_SNAPSHOTS_H
#define ZK_REPLICA_SNAPSHOTS_SNAPSHOTS_H

#include "replica/replica.h"

typedef struct zk_snapshots zk_snapshots_t;

zk_snapshots_t *zk_snapshots_create(void);
void zk_snapshots_destroy(zk_snapshots_t *snapshots);

/* Restart the counts and draw new thresholds. */
void zk_snapshots_reset(zk_replica_t *replica);
/* Restart the counts: a snapshot on disk holds the present tree. */
void zk_snapshots_begin_count(zk_replica_t *replica);
/* The record of ZXID, of BYTES, was appended to the log: roll the log if a snapshot is due. */
void zk_snapshots_logged(zk_replica_t *replica, int64_t zxid, size_t bytes);
/* Begin the snapshot that follows a roll, if the txns of the old log are applied. */
void zk_snapshots_run(zk_replica_t *replica);
/* A record of BYTES above the snapshot was replayed from the log. */
void zk_snapshots_replayed(zk_replica_t *replica, size_t bytes);

/* Begin a snapshot for somebody who asks for one, or as soon as the one under way is done. */
void zk_snapshots_want(zk_replica_t *replica);

/* Produce the next chunk, if a snapshot is under way. */
void zk_snapshots_step(zk_replica_t *replica);
void zk_snapshots_tick(zk_replica_t *replica);
/* Handle a SNAPSHOT_DONE. */
void zk_snapshots_done(zk_replica_t *replica, int64_t zxid, bool failed);
/* Abort the snapshot under way, if there is one. */
void zk_snapshots_abort(zk_replica_t *replica);
/* Cancel the snapshots for the disk and for learners if they have no memory for the ephemerals of SESSION_ID, which
 * are about to be deleted. */
void zk_snapshots_before_close(zk_replica_t *replica, int64_t session_id);
/* Is one being encoded? */
bool zk_snapshots_is_encoding(const zk_replica_t *replica);

#endif
