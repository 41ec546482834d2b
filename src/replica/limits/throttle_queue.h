/* throttle_queue.h -- admits requests in arrival order while the server has too much work. */
#ifndef ZK_REPLICA_LIMITS_THROTTLE_QUEUE_H
#define ZK_REPLICA_LIMITS_THROTTLE_QUEUE_H

#include "replica/sessions/clients.h"

typedef struct zk_throttle_queue zk_throttle_queue_t;

zk_throttle_queue_t *zk_throttle_queue_create(void);
void zk_throttle_queue_destroy(zk_throttle_queue_t *queue);

/* Whether FRAME, which has just arrived from a CLIENT without throttled frames, is admitted at once. */
bool zk_throttle_queue_admits(zk_replica_t *replica, const zk_replica_client_t *client, zk_str_t frame);
/* Append a ticket for the newest throttled frame of CLIENT. */
void zk_throttle_queue_add(zk_replica_t *replica, zk_replica_client_t *client);
/* Admit as many frames as the limits allow.  Returns whether there were any. */
bool zk_throttle_queue_run(zk_replica_t *replica);
/* Admit all frames regardless of the limits, because the server is shutting down. */
void zk_throttle_queue_empty(zk_replica_t *replica);
/* CLIENT has disconnected.  Execute its throttled writes, unless the configuration says to drop stale requests. */
void zk_throttle_queue_client_gone(zk_replica_t *replica, zk_replica_client_t *client);

/* Whether zk_throttle_queue_run has work left for the next step. */
bool zk_throttle_queue_has_more(const zk_replica_t *replica);
/* Milliseconds until the next check for stale requests; INT64_MAX if the queue is empty. */
int64_t zk_throttle_queue_wait_ms(const zk_replica_t *replica, int64_t mono_ms);

/* Return a description of a violated invariant, or NULL. */
const char *zk_throttle_queue_check(const zk_replica_t *replica);

#endif
