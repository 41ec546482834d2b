/* pages.h -- lets simulated clients list children by pages, and checks each page. */
#ifndef ZK_TESTS_SIM_PAGES_H
#define ZK_TESTS_SIM_PAGES_H

#include "sim/sim.h"

/* Is OP, a listing, one for a page?  Then fill REQUEST, which goes on where CLIENT has come in that parent. */
bool sim_pages_ask(const sim_client_t *client, sim_op_t *op, zk_children_page_request_t *request);

/* OP was answered as of ZXID with BODY. */
void sim_pages_answered(sim_t *sim, sim_client_t *client, const sim_op_t *op, int64_t zxid, zk_reader_t *body);

#endif
