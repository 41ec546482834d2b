/* changes.h -- answers clients that follow the changes below a path. */
#ifndef ZK_REPLICA_FEED_CHANGES_H
#define ZK_REPLICA_FEED_CHANGES_H

#include "replica/requests/reply_order.h"

/* Answer REQUEST, the head of CLIENT's queue.  False: the log is being read for it. */
bool zk_changes_answer(zk_replica_t *replica, zk_replica_client_t *client, zk_request_t *request);
/* Handle a CHANGES_READ. */
void zk_changes_read(zk_replica_t *replica, uint64_t handle, zk_feed_batch_t batch);

#endif
