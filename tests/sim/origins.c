/* origins.c -- traces each transaction back to the client request that caused it.
 *
 * The cxid of a transaction cannot do that: clients may restart their xids on each connection, and learners replace
 * them.  So a client appends its session and a request number to each write.  Servers ignore this trailer and forward
 * it, and the simulator reads it whenever a server receives the request. */
#include "sim/origins.h"

#include "wire/opcode.h"
#include "wire/packet.h"

enum {
    TRAILER_BYTES = 12,
    PACKET_DATA_AT = 16,
    LATEST_CLOSE = 0 /* in place of a cxid; a closeSession is forwarded without its trailer */
};

static bool has_trailer(const uint8_t *frame)
{
    int32_t type = (int32_t)zk_get_u32(frame + 4);

    return (int32_t)zk_get_u32(frame) > 0 && (zk_opcode_is_write(type) || type == ZK_OP_CLOSE_SESSION);
}

static uint64_t request_key(int server, uint64_t session_id, uint32_t cxid)
{
    return zk_hash_u64(zk_hash_u64(session_id) ^ ((uint64_t)server << 32 | cxid)) | 1;
}

static void record_request(sim_t *sim, int server, uint64_t session_id, uint32_t cxid, uint32_t number)
{
    if (number != 0)
        zk_map64_set(&sim->history.requests, request_key(server, session_id, cxid), (void *)(uintptr_t)number);
}

static uint32_t find_request(const sim_t *sim, int server, uint64_t session_id, uint32_t cxid)
{
    uintptr_t request = (uintptr_t)zk_map64_get(&sim->history.requests, request_key(server, session_id, cxid));

    return (uint32_t)request;
}

void sim_origin_append(const sim_client_t *client, zk_buffer_t *frame)
{
    if (!has_trailer(zk_buffer_bytes(frame)))
        return;
    zk_write_long(frame, client->session_id);
    zk_write_int(frame, client->requests);
}

void sim_origin_client_frame(sim_t *sim, const sim_server_t *server, const zk_blob_t *frame)
{
    const uint8_t *trailer;

    if (!has_trailer(frame->bytes))
        return;
    trailer = frame->bytes + frame->size - TRAILER_BYTES;
    record_request(sim, server->index, zk_get_u64(trailer), zk_get_u32(frame->bytes), zk_get_u32(trailer + 8));
    if ((int32_t)zk_get_u32(frame->bytes + 4) == ZK_OP_CLOSE_SESSION)
        record_request(sim, server->index, zk_get_u64(trailer), LATEST_CLOSE, zk_get_u32(trailer + 8));
}

void sim_origin_packet(sim_t *sim, const sim_server_t *server, int sender, const zk_blob_t *packet)
{
    const uint8_t *data = packet->bytes + PACKET_DATA_AT;
    uint32_t cxid, number = 0;
    uint64_t session_id;
    int32_t type;

    if (zk_get_u32(packet->bytes) != ZK_PACKET_REQUEST)
        return;
    session_id = zk_get_u64(data);
    cxid = zk_get_u32(data + 8);
    type = (int32_t)zk_get_u32(data + 12);
    if (zk_opcode_is_write(type)) {
        number = zk_get_u32(data + zk_get_u32(data - 4) - 4);
    } else if (type == ZK_OP_CLOSE_SESSION && cxid != 0) {
        number = find_request(sim, sender, session_id, cxid); /* relayed for an observer */
        if (number == 0)
            number = find_request(sim, sender, session_id, LATEST_CLOSE);
    }
    record_request(sim, server->index, session_id, cxid, number);
}

int32_t sim_origin_of(const sim_t *sim, const sim_server_t *leader, const zk_blob_t *txn)
{
    uint32_t cxid = zk_get_u32(txn->bytes + 8);

    return cxid == 0 ? 0 : (int32_t)find_request(sim, leader->index, zk_get_u64(txn->bytes), cxid);
}
