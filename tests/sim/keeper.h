/* keeper.h -- lets simulated clients use the operations of ClickHouse Keeper, and checks each answer by a model. */
#ifndef ZK_TESTS_SIM_KEEPER_H
#define ZK_TESTS_SIM_KEEPER_H

#include "sim/sim.h"

/* Has server SID the key keeper.extensions? */
bool sim_keeper_has_key(const sim_t *sim, int64_t sid);

/* Is the next request of CLIENT one of these? */
bool sim_keeper_asks(sim_t *sim, const sim_client_t *client);
/* Draw OP, whose kind becomes SIM_OP_KEEPER_WRITE or SIM_OP_KEEPER_READ, and append its opcode and body to FRAME. */
void sim_keeper_draw(sim_t *sim, sim_op_t *op, zk_buffer_t *frame);

/* OP was answered as of ZXID with ERR and BODY. */
void sim_keeper_written(sim_t *sim, const sim_op_t *op, int64_t zxid, int32_t err, zk_reader_t *body);
void sim_keeper_read(sim_t *sim, const sim_op_t *op, int64_t zxid, int32_t err, zk_reader_t *body);

#endif
