/* receive.h -- decodes the header of a client's frame and enforces authentication. */
#ifndef ZK_REPLICA_REQUESTS_RECEIVE_H
#define ZK_REPLICA_REQUESTS_RECEIVE_H

#include "replica/sessions/clients.h"

/* An xid and an opcode. */
enum { ZK_REQUEST_HEADER_BYTES = 8 };

/* Handle FRAME now.  Only inbox.c calls this; it decides when a frame may be handled. */
void zk_receive(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame);

#endif
