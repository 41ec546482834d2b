/* snapshot_transfer.h -- sends snapshots to learners, and receives one from the leader. */
#ifndef ZK_REPLICA_SNAPSHOTS_SNAPSHOT_TRANSFER_H
#define ZK_REPLICA_SNAPSHOTS_SNAPSHOT_TRANSFER_H

#include "replica/replica.h"

typedef struct zk_snapshot_transfer zk_snapshot_transfer_t;

zk_snapshot_transfer_t *zk_snapshot_transfer_create(void);
void zk_snapshot_transfer_destroy(zk_snapshot_transfer_t *transfer);

/* Send the present state on LINK, in parts. */
void zk_snapshot_transfer_send(zk_replica_t *replica, uint64_t link, bool is_packed);
/* Everything sent on LINK is written.  Returns true when the whole snapshot is sent. */
bool zk_snapshot_transfer_drained(zk_replica_t *replica, uint64_t link);
/* Free the snapshots that are still being encoded.  The caller closes each such link when it has drained. */
void zk_snapshot_transfer_cancel(zk_replica_t *replica);
bool zk_snapshot_transfer_is_cancelled(const zk_replica_t *replica, uint64_t link);
/* Stop sending on LINK; 0: on all links. */
void zk_snapshot_transfer_stop(zk_replica_t *replica, uint64_t link);

/* A snapshot of ZXID follows on LINK. */
void zk_snapshot_transfer_receive(zk_replica_t *replica, uint64_t link, int64_t zxid);
/* Handle a PEER_STREAM. */
void zk_snapshot_transfer_part(zk_replica_t *replica, uint64_t link, zk_str_t part, bool is_last);
/* LINK ends.  False: report that to zab only after the snapshot is installed. */
bool zk_snapshot_transfer_link_ends(zk_replica_t *replica, uint64_t link, bool is_gone);
/* Is this SNAPSHOT_DONE, or RELOADED, of a snapshot that came from the leader?  If so, it is handled. */
bool zk_snapshot_transfer_done(zk_replica_t *replica, bool failed);
bool zk_snapshot_transfer_reloaded(zk_replica_t *replica, bool failed);
/* Is a received snapshot being loaded? */
bool zk_snapshot_transfer_is_installing(const zk_replica_t *replica);

#endif
