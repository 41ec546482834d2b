/* receive.h -- decodes the header of a client's frame and dispatches the request. */
#ifndef ZK_REPLICA_RECEIVE_H
#define ZK_REPLICA_RECEIVE_H

#include "replica/clients.h"

/* Handle a CLIENT_FRAME. */
void zk_receive_frame(zk_replica_t *replica, uint64_t handle, zk_str_t frame);
/* Handle FRAME of CLIENT, which may have waited in throttle_queue.c. */
void zk_receive_waited(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame);
/* Handle FRAME of CLIENT, which is connected and may have waited in held_frames.c. */
void zk_receive_request(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame);
/* Dispatch once more what REQUEST of CLIENT, which is LOST, asked for, with the identities of that time. */
void zk_receive_again(zk_replica_t *replica, zk_replica_client_t *client, const struct zk_request *request);

#endif
