/* client_outbox.h -- buffers the output that a client must not receive yet. */
#ifndef ZK_REPLICA_REQUESTS_CLIENT_OUTBOX_H
#define ZK_REPLICA_REQUESTS_CLIENT_OUTBOX_H

#include "replica/sessions/clients.h"

/* Append LENGTH bytes that have to follow the response to the client's newest long read. */
void zk_client_outbox_queue(zk_client_outbox_t *outbox, const uint8_t *bytes, size_t length);
/* Move the oldest LENGTH queued bytes to the end of OUT.  If OUT is NULL, they are discarded. */
void zk_client_outbox_take_queued(zk_client_outbox_t *outbox, size_t length, zk_buffer_t *out);

/* Append LENGTH bytes to the output that waits only for the end of a failover, or for a lease. */
void zk_client_outbox_hold(zk_client_outbox_t *outbox, const uint8_t *bytes, size_t length);
/* Move all held bytes to the end of OUT, or discard them if OUT is NULL.  Returns their number. */
size_t zk_client_outbox_take_held(zk_client_outbox_t *outbox, zk_buffer_t *out);

/* Return a description of a violated invariant, or NULL. */
const char *zk_client_outbox_check(const zk_replica_client_t *client);

#endif
