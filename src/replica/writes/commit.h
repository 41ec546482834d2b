/* commit.h -- applies each committed txn to the tree, sends watch events, and then the reply. */
#ifndef ZK_REPLICA_WRITES_COMMIT_H
#define ZK_REPLICA_WRITES_COMMIT_H

#include "replica/replica.h"

/* Apply what is committed.  False: the step is full, and there may be more for the next one. */
bool zk_commit_delivered(zk_replica_t *replica);
/* The same without the limit per step. */
void zk_commit_all(zk_replica_t *replica);
/* Apply TXN to tree and sessions during recovery. */
void zk_commit_replayed(zk_replica_t *replica, const zk_txn_decoded_t *txn);

#endif
