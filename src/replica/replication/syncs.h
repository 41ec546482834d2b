/* syncs.h -- answers a sync when everything committed before it is applied here. */
#ifndef ZK_REPLICA_REPLICATION_SYNCS_H
#define ZK_REPLICA_REPLICATION_SYNCS_H

#include "replica/sessions/clients.h"

typedef struct zk_syncs zk_syncs_t;

zk_syncs_t *zk_syncs_create(void);
void zk_syncs_destroy(zk_syncs_t *syncs);

/* Does a sync have to wait on this server? */
bool zk_syncs_wait(const zk_replica_t *replica);
/* Append a sync of CLIENT to its queue. */
void zk_syncs_ask(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                  zk_reader_t *reader, size_t frame_bytes);
/* Ask for a sync of the observer itself, before CLIENT, which renews a session here, gets its
 * ConnectResponse. */
void zk_syncs_ask_to_renew(zk_replica_t *replica, zk_replica_client_t *client);
/* Ask for a sync of the learner itself, in the name of CLIENT, before the held clients go on. */
void zk_syncs_ask_for_hold(zk_replica_t *replica, zk_replica_client_t *client);
/* Begin a sync of this leader or learner, for CLIENT, which has no session.  It ends with zk_stuck_clients_synced. */
void zk_syncs_ask_for_stuck_client(zk_replica_t *replica, zk_replica_client_t *client);
/* Begin a sync for a learner, to be answered on LINK. */
void zk_syncs_ask_for(zk_replica_t *replica, uint64_t link);

/* The leader was asked for a sync by an observer that follows this follower, on LINK. */
void zk_syncs_expect(zk_replica_t *replica, uint64_t link);

/* A step, or a role, begins: the next sync asks the quorum again. */
void zk_syncs_begin_step(zk_replica_t *replica);
void zk_syncs_begin_role(zk_replica_t *replica);
/* Leader: a quorum has confirmed since TICKET was given that it still follows. */
void zk_syncs_confirmed(zk_replica_t *replica, int64_t ticket);
/* Learner: the leader has answered our oldest sync. */
void zk_syncs_answered(zk_replica_t *replica);
/* Answer the syncs that are done. */
void zk_syncs_run(zk_replica_t *replica);
/* The txn of CLIENT's WRITE is applied next: respond to its earlier syncs and reads.  False if it has no such sync. */
bool zk_syncs_complete_before(zk_replica_t *replica, zk_replica_client_t *client, const struct zk_request *write);

/* A commit of ZXID goes out on LINK next: returns how many syncs of that learner have to be answered
 * before it, and takes them as answered. */
size_t zk_syncs_take_before(zk_replica_t *replica, uint64_t link, int64_t zxid);

/* LINK is gone: nothing is answered on it any more. */
void zk_syncs_forget(zk_replica_t *replica, uint64_t link);
/* The role ends: drop all syncs.  Those of held clients are LOST. */
void zk_syncs_drop(zk_replica_t *replica);

/* For checks: the number of syncs, of those for LINK, and of those whose client is gone. */
size_t zk_syncs_count(const zk_replica_t *replica);
size_t zk_syncs_count_for(const zk_replica_t *replica, uint64_t link);
size_t zk_syncs_count_abandoned(const zk_replica_t *replica);

#endif
