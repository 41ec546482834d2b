/* roles.h -- starts and stops serving clients when this server's role changes. */
#ifndef ZK_REPLICA_REPLICATION_ROLES_H
#define ZK_REPLICA_REPLICATION_ROLES_H

#include "replica/replica_internal.h"

/* Delete ephemerals without a session, before a standalone server serves. */
void zk_role_drop_orphans(zk_replica_t *replica);
/* Serve clients, as zab's state says. */
void zk_role_comes(zk_replica_t *replica);
/* Hold or close all connections. */
void zk_role_ends(zk_replica_t *replica);
/* What is on disk was loaded; may it be read without a leader? */
void zk_role_state_loaded(zk_replica_t *replica, bool is_usable);
/* zab's state may have changed: end the read-only mode that it no longer allows. */
void zk_role_settle(zk_replica_t *replica);
/* Begin the read-only mode when there was no leader for long enough. */
void zk_role_tick(zk_replica_t *replica);
/* Are requests of clients accepted? */
static inline bool zk_role_takes_clients(const zk_replica_t *replica)
{
    return replica->role != ZK_ROLE_NONE &&
           (replica->role != ZK_ROLE_LEADER || !replica->options.in_ensemble ||
            replica->options.leader_serves);
}
/* The highest zxid that this server's state is known to have reached: a leader's epoch begins with
 * one of its own, which is no txn. */
int64_t zk_role_reached_zxid(const zk_replica_t *replica);

#endif
