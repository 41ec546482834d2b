/* shedding.h -- moves clients to other servers: lets them go a few at a time, and refuses those that would come. */
#ifndef ZK_REPLICA_SESSIONS_SHEDDING_H
#define ZK_REPLICA_SESSIONS_SHEDDING_H

#include "replica/sessions/clients.h"

typedef struct zk_shedding zk_shedding_t;

zk_shedding_t *zk_shedding_create(void);
void zk_shedding_destroy(zk_shedding_t *shedding);

/* Take no clients and let all go, or end that. */
void zk_shedding_drain(zk_replica_t *replica, bool is_drained);

/* Take sessions that move only while there are fewer than CLIENTS_MAX, for ZK_LIMIT_MS. */
void zk_shedding_limit(zk_replica_t *replica, int64_t clients_max);
/* Let go as many as there are above the limit. */
void zk_shedding_to_limit(zk_replica_t *replica);
void zk_shedding_keep_limit(zk_replica_t *replica);
void zk_shedding_end_limit(zk_replica_t *replica);

/* Let go COUNT clients at once. */
void zk_shedding_now(zk_replica_t *replica, int32_t count);

/* May CLIENT have the session that REQUEST asks for? */
bool zk_shedding_admits(zk_replica_t *replica, zk_replica_client_t *client, const zk_connect_request_t *request);

void zk_shedding_tick(zk_replica_t *replica);
/* The ms until the next tick is needed; INT64_MAX: none is. */
int64_t zk_shedding_wait_ms(const zk_replica_t *replica, int64_t mono_ms);

/* Fill `is_drained`, `clients`, `leaving` and `staying` of STATUS. */
void zk_shedding_describe(const zk_replica_t *replica, zk_maintenance_status_t *status);

#endif
