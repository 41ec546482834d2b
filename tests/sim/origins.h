/* origins.h -- traces each transaction back to the client request that caused it. */
#ifndef SIM_ORIGINS_H
#define SIM_ORIGINS_H

#include "sim/sim.h"

/* If FRAME is a write, mark it as the latest request of CLIENT. */
void sim_origin_append(const sim_client_t *client, zk_buffer_t *frame);
/* SERVER receives FRAME from a client, or PACKET from the server with the index SENDER. */
void sim_origin_client_frame(sim_t *sim, const sim_server_t *server, const zk_blob_t *frame);
void sim_origin_packet(sim_t *sim, const sim_server_t *server, int sender, const zk_blob_t *packet);
/* The number of the request for which LEADER is proposing TXN; 0 if no client asked for it. */
int32_t sim_origin_of(const sim_t *sim, const sim_server_t *leader, const zk_blob_t *txn);

#endif
