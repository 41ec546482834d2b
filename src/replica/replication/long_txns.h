/* long_txns.h -- announces to the learners that a large txn will block the leader. */
#ifndef ZK_REPLICA_REPLICATION_LONG_TXNS_H
#define ZK_REPLICA_REPLICATION_LONG_TXNS_H

#include "replica/replica.h"
#include "wire/txn.h"

/* On a leader: announce how long preparing a closeSession may take, at once or with the next heartbeat. */
void zk_long_txns_begin_role(zk_replica_t *replica);
void zk_long_txns_tick(zk_replica_t *replica);

/* Announce how long applying TXN, a multi or a closeSession, may take, unless that is short.  Call before it is
 * proposed. */
void zk_long_txns_announce(zk_replica_t *replica, const zk_txn_decoded_t *txn);

#endif
