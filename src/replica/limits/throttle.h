/* throttle.h -- limits requests under way and large requests. */
#ifndef ZK_REPLICA_LIMITS_THROTTLE_H
#define ZK_REPLICA_LIMITS_THROTTLE_H

#include "replica/requests/reply_order.h"

typedef struct zk_throttle zk_throttle_t;

zk_throttle_t *zk_throttle_create(void);
void zk_throttle_destroy(zk_throttle_t *throttle);

/* May a frame of BYTES be taken?  Counts large_rejected. */
bool zk_throttle_admits(zk_replica_t *replica, size_t bytes);
/* The same for a frame that is only to wait. */
bool zk_throttle_has_memory(zk_replica_t *replica, size_t bytes);
/* Are so many bytes of writes in process that the next one has to wait? */
bool zk_throttle_holds_writes(const zk_replica_t *replica);
/* REQUEST, from a frame of BYTES, begins: pause its client if too much is in process. */
void zk_throttle_begin(zk_replica_t *replica, zk_request_t *request, size_t bytes);
/* A frame of CLIENT begins to wait in throttle_queue.c, or one of BYTES no longer waits. */
void zk_throttle_wait_begins(zk_replica_t *replica, zk_replica_client_t *client, size_t bytes);
void zk_throttle_wait_ends(zk_replica_t *replica, size_t bytes);
/* The same for inbox.c.  Only their bytes count: a few slowed clients must not pause all others. */
void zk_throttle_hold_begins(zk_replica_t *replica, zk_replica_client_t *client, size_t bytes);
void zk_throttle_hold_ends(zk_replica_t *replica, size_t bytes);
/* REQUEST, a read that waits, will answer with about BYTES: they count as in process. */
void zk_throttle_expect(zk_replica_t *replica, zk_request_t *request, int64_t bytes);
/* REQUEST is no longer in process. */
void zk_throttle_end(zk_replica_t *replica, const zk_request_t *request);
/* A request of CLIENT (NULL: it is gone) was answered: resume clients as far as the limits
 * allow. */
void zk_throttle_eased(zk_replica_t *replica, zk_replica_client_t *client);

/* CLIENT is closed or gone: remove it from the paused ones. */
void zk_throttle_forget(zk_replica_t *replica, zk_replica_client_t *client);

/* Has a request of TYPE that came at RECEIVED_MONO_MS waited too long to be carried out? */
bool zk_throttle_is_overdue(const zk_replica_t *replica, int32_t type, int64_t received_mono_ms);

#endif
