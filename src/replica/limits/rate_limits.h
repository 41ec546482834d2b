/* rate_limits.h -- slows down clients whose address or identity has used up its rate. */
#ifndef ZK_REPLICA_LIMITS_RATE_LIMITS_H
#define ZK_REPLICA_LIMITS_RATE_LIMITS_H

#include "replica/sessions/clients.h"

typedef struct zk_rate_limits zk_rate_limits_t;

zk_rate_limits_t *zk_rate_limits_create(const zk_replica_options_t *options);
/* After all clients were forgotten. */
void zk_rate_limits_destroy(zk_rate_limits_t *limits);

/* May FRAME, the next request of CLIENT, be handled?  If not, CLIENT is slowed: the caller holds FRAME, and asks again
 * after zk_inbox_wake. */
bool zk_rate_limits_admit(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame);
/* CLIENT, whose `rate` is set, gets an answer of BYTES. */
void zk_rate_limits_answered(zk_replica_t *replica, zk_replica_client_t *client, int64_t bytes);
/* CLIENT is slowed and was active: send it a ping response, unless it has had a response recently. */
void zk_rate_limits_keep_connected(zk_replica_t *replica, zk_replica_client_t *client);
/* CLIENT is closed or gone. */
void zk_rate_limits_forget(zk_replica_t *replica, zk_replica_client_t *client);

/* Let slowed clients go on as far as their rates allow. */
void zk_rate_limits_tick(zk_replica_t *replica);
/* The ms until that is due; INT64_MAX: no client is slowed. */
int64_t zk_rate_limits_wait_ms(const zk_replica_t *replica, int64_t mono_ms);

#endif
