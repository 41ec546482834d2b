/* feed_view.h -- decides what a client may see of past changes. */
#ifndef ZK_REPLICA_FEED_FEED_VIEW_H
#define ZK_REPLICA_FEED_FEED_VIEW_H

#include "feed/batch.h"
#include "replica/replica.h"

/* Append the changes of BATCH, which was collected for PATH, to BYTES as far as IDENTITIES may see them; returns how
 * many were appended. */
uint32_t zk_feed_view_encode(zk_replica_t *replica, const zk_identities_t *identities,
                             zk_str_t path, const zk_feed_batch_t *batch, zk_buffer_t *bytes);

#endif
