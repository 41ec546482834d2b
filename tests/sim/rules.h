/* rules.h -- gives simulated servers subtree rules, and lets clients send requests that the rules deny. */
#ifndef ZK_TESTS_SIM_RULES_H
#define ZK_TESTS_SIM_RULES_H

#include "auth/subtree_rules.h"
#include "sim/sim.h"

/* Rules that allow all other requests of the clients. */
zk_subtree_rules_t *sim_rules_create(void);

/* Is it time for a denied request? */
bool sim_rules_asks(sim_t *sim);

/* Draw OP, and append its opcode and body to FRAME. */
void sim_rules_draw(sim_t *sim, sim_op_t *op, zk_buffer_t *frame);

/* OP has got the response ERR with BODY. */
void sim_rules_answered(sim_t *sim, const sim_client_t *client, const sim_op_t *op, int32_t err, zk_reader_t *body);

#endif
