/* dispatch.h -- passes a session's request to the code that executes it. */
#ifndef ZK_REPLICA_REQUESTS_DISPATCH_H
#define ZK_REPLICA_REQUESTS_DISPATCH_H

#include "replica/requests/reply_order.h"

/* Dispatch a request of an open session.  READER is positioned behind the header; FRAME_BYTES includes the header. */
void zk_dispatch(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, int32_t type, zk_reader_t *reader,
                 size_t frame_bytes);
/* Dispatch REQUEST, which was lost in a failover, again with its original identities and arrival time. */
void zk_dispatch_again(zk_replica_t *replica, zk_replica_client_t *client, const zk_request_t *request);

#endif
