/* stats.h -- counts what the replica does, and how long its answers take. */
#ifndef ZK_REPLICA_DIAGNOSTICS_STATS_H
#define ZK_REPLICA_DIAGNOSTICS_STATS_H

#include "replica/requests/reply_order.h"

/* A request of TYPE that came at RECEIVED_US is answered. */
void zk_stats_answered(zk_replica_t *replica, int32_t type, int64_t received_us);

/* A txn that this server proposed, or forwarded to the leader, at PROPOSED_US is applied. */
void zk_stats_applied(zk_replica_t *replica, int64_t proposed_us);

/* Free the memory of the figures. */
void zk_stats_free(zk_replica_t *replica);

#endif
