/* rules.c -- gives simulated servers subtree rules, and lets clients send requests that the rules deny.
 *
 * A denied write is answered by the client's own server, between writes that wait for the leader.  The checks of every
 * response find one that is out of order, also during a failover.  The first operation of a denied multi is allowed,
 * and would succeed, so the checks of the tree find it if it is applied. */
#include "sim/rules.h"

#include "wire/codec.h"
#include "wire/multi.h"
#include "wire/opcode.h"

enum { DENIED_PERCENT = 15 };

zk_subtree_rules_t *sim_rules_create(void)
{
    const char *text = "/ cdrwa world:anyone\n/s cdrwa world:anyone\ntry /e none\n/closed cdrwa sasl:nobody\n", *fault;
    int32_t number;

    return zk_subtree_rules_parse(zk_str(text), &number, &fault);
}

bool sim_rules_asks(sim_t *sim)
{
    return sim->config.has_rules && sim_percent(&sim->client_random, DENIED_PERCENT);
}

void sim_rules_draw(sim_t *sim, sim_op_t *op, zk_buffer_t *frame)
{
    static const int32_t opcodes[] = {ZK_OP_GET_DATA, ZK_OP_SET_DATA, ZK_OP_MULTI};
    const zk_set_data_request_t denied = {zk_str("/closed/a"), zk_str("x"), -1};

    op->mode = opcodes[zk_random_below(&sim->client_random, sizeof(opcodes) / sizeof(opcodes[0]))];
    zk_write_int(frame, op->mode);
    if (op->mode == ZK_OP_GET_DATA) {
        zk_record_encode(&zk_record_get_data_request, &(zk_get_data_request_t){denied.path, true}, frame);
    } else if (op->mode == ZK_OP_SET_DATA) {
        zk_record_encode(&zk_record_set_data_request, &denied, frame);
    } else {
        zk_multi_header_encode(frame, ZK_OP_SET_DATA, false, -1);
        zk_record_encode(&zk_record_set_data_request, &(zk_set_data_request_t){zk_str("/r0"), denied.data, -1}, frame);
        zk_multi_header_encode(frame, ZK_OP_SET_DATA, false, -1);
        zk_record_encode(&zk_record_set_data_request, &denied, frame);
        zk_multi_end_encode(frame);
    }
}

void sim_rules_answered(sim_t *sim, const sim_client_t *client, const sim_op_t *op, int32_t err, zk_reader_t *body)
{
    size_t cause = 1;

    if (err == ZK_CODE_SESSION_EXPIRED || err == ZK_CODE_SESSION_MOVED)
        return;
    if (err == ZK_CODE_OK && op->mode == ZK_OP_MULTI)
        err = zk_multi_code(zk_str_n((const char *)body->at, zk_reader_left(body)), &cause);
    if (err != ZK_CODE_NO_AUTH || cause != 1)
        sim_fail(sim, "client %d gets %d for a request that a subtree rule denies", client->index, err);
}
