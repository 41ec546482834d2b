/* reply_estimate.h -- estimates the sizes of replies to reads that wait for writes. */
#ifndef ZK_REPLICA_LIMITS_REPLY_ESTIMATE_H
#define ZK_REPLICA_LIMITS_REPLY_ESTIMATE_H

#include "replica/sessions/clients.h"

/* Estimate the bytes that a read of TYPE will be answered with once all pending changes are
 * applied; READER is at its body. */
int64_t zk_reply_estimate(zk_replica_t *replica, const zk_replica_client_t *client, int32_t type,
                          zk_reader_t reader);

#endif
