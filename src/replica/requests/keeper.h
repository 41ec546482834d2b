/* keeper.h -- decides whether the operations of ClickHouse Keeper are announced to clients, and may be used. */
#ifndef ZK_REPLICA_REQUESTS_KEEPER_H
#define ZK_REPLICA_REQUESTS_KEEPER_H

#include "replica/sessions/clients.h"
#include "wire/keeper.h"
#include "wire/multi.h"

typedef struct zk_keeper zk_keeper_t;

zk_keeper_t *zk_keeper_create(void);
void zk_keeper_destroy(zk_keeper_t *keeper);

/* This server has begun to lead or to follow. */
void zk_keeper_begin_role(zk_replica_t *replica);
void zk_keeper_tick(zk_replica_t *replica);
/* A ZK_PACKET_KEEPER came on LINK; 0: from the server that this one follows. */
void zk_keeper_packet(zk_replica_t *replica, uint64_t link, zk_str_t data);

/* Is PATH read from here and not from the tree?  Then *DATA is its content; null: it does not exist. */
bool zk_keeper_serves(zk_replica_t *replica, zk_str_t path, zk_str_t *data);
/* Is PATH kept for that, so that no znode may be created there? */
bool zk_keeper_reserves(const zk_replica_t *replica, zk_str_t path);

/* KIND, with Keeper's operations if this server has them. */
zk_multi_kind_t zk_keeper_multi_kind(const zk_replica_t *replica, zk_multi_kind_t kind);

/* Learner: can the leader carry out this write of CLIENT?  If not, the connection is closed. */
bool zk_keeper_admit(zk_replica_t *replica, zk_replica_client_t *client, const zk_write_request_t *write);
/* Leader: could learner SID, which has forwarded this write, make a reply of its txn? */
bool zk_keeper_suits_learner(zk_replica_t *replica, int64_t sid, const zk_write_request_t *write);

#endif
