/* reply.c -- encodes replies, and counts them.
 *
 * A reply is written once, straight into the bytes to send.  The record of a write's reply is
 * written by hand: the two or three fields are always the same, and a codec driven by descriptors
 * would cost more than the write itself. */
#include "replica/requests/reply.h"

#include "replica/actions.h"
#include "replica/diagnostics/stats.h"
#include "replica/diagnostics/stuck_clients.h"
#include "replica/diagnostics/traffic.h"
#include "replica/limits/rate_limits.h"
#include "replica/replica_internal.h"
#include "replica/requests/reply_order.h"
#include "replica/writes/prepare.h"
#include "wire/codec.h"
#include "wire/frame.h"

/* ---- any reply ---- */

size_t zk_reply_begin(zk_replica_t *replica, int32_t xid, int64_t zxid, int32_t err)
{
    zk_buffer_t *bytes = &replica->actions->bytes;
    size_t mark = zk_buffer_size(bytes);
    uint8_t *at = zk_buffer_extend(bytes, ZK_FRAME_PREFIX_BYTES + 16);

    zk_put_u32(at + 4, (uint32_t)xid);
    zk_put_u64(at + 8, (uint64_t)zxid);
    zk_put_u32(at + 16, (uint32_t)err);
    replica->reply_code = err;
    return mark;
}

void zk_reply_end(zk_replica_t *replica, zk_replica_client_t *client, size_t mark)
{
    zk_buffer_t *bytes = &replica->actions->bytes;
    size_t length = zk_buffer_size(bytes) - mark;

    zk_frame_end(bytes, mark);
    zk_action_send(replica, client, mark, length);
    zk_action_note_response(replica, client);
    zk_reply_count_bytes(replica, client, (int64_t)length);
}

void zk_reply_end_around(zk_replica_t *replica, zk_replica_client_t *client, size_t mark, size_t at,
                         const zk_blobs_t *middle)
{
    zk_buffer_t *bytes = &replica->actions->bytes;
    size_t length = zk_buffer_size(bytes) - mark + middle->bytes;

    zk_put_u32(zk_buffer_bytes(bytes) + mark, (uint32_t)(length - ZK_FRAME_PREFIX_BYTES));
    zk_action_send(replica, client, mark, at - mark);
    for (uint32_t i = 0; i < middle->count; i++)
        zk_action_send_blob(replica, client, middle->items[i]);
    if (zk_buffer_size(bytes) > at)
        zk_action_send_part(replica, client, at, zk_buffer_size(bytes) - at);
    client->answered_ms = replica->mono_ms;
    zk_reply_count_bytes(replica, client, (int64_t)length);
}

void zk_reply_count_bytes(zk_replica_t *replica, zk_replica_client_t *client, int64_t length)
{
    zk_replica_stats_t *stats = &replica->stats;

    stats->response_last_bytes = length - ZK_FRAME_PREFIX_BYTES;
    stats->response_bytes += stats->response_last_bytes;
    if (stats->response_min_bytes < 0 || stats->response_last_bytes < stats->response_min_bytes)
        stats->response_min_bytes = stats->response_last_bytes;
    if (stats->response_last_bytes > stats->response_max_bytes)
        stats->response_max_bytes = stats->response_last_bytes;
    if (client->rate != NULL)
        zk_rate_limits_answered(replica, client, stats->response_last_bytes);
}

void zk_reply_plain(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, int64_t zxid,
                    int32_t err)
{
    zk_reply_end(replica, client, zk_reply_begin(replica, xid, zxid, err));
}

static void count_client(zk_replica_client_t *client, int32_t latency_ms)
{
    client->last_latency_ms = latency_ms;
    if (client->latency_count == 0 || latency_ms < client->min_latency_ms)
        client->min_latency_ms = latency_ms;
    if (latency_ms > client->max_latency_ms)
        client->max_latency_ms = latency_ms;
    client->total_latency_ms += latency_ms;
    client->latency_count++;
}

/* Whether requests of TYPE go through the log: their latency is counted apart from that of reads.
 */
static bool is_logged(int32_t type)
{
    return zk_opcode(type)->request != NULL || (zk_opcode(type)->txn != NULL && type != ZK_OP_ERROR);
}

static void count_answer(zk_replica_t *replica, zk_replica_client_t *client, int32_t type, int32_t xid,
                         int64_t zxid, zk_arrival_t received)
{
    zk_replica_stats_t *stats = &replica->stats;
    int64_t latency_ms = replica->mono_ms - received.ms;

    if (latency_ms < 0)
        latency_ms = 0;
    if (stats->latency_count == 0 || latency_ms < stats->latency_min_ms)
        stats->latency_min_ms = latency_ms;
    if (latency_ms > stats->latency_max_ms)
        stats->latency_max_ms = latency_ms;
    stats->latency_total_ms += latency_ms;
    stats->latency_count++;
    zk_reservoir_add(is_logged(type) ? &stats->update_latency : &stats->read_latency, latency_ms);
    zk_stats_answered(replica, type, received.us);
    if (type == ZK_OP_AUTH || type == ZK_OP_SASL)
        return; /* upstream answers them past the figures of the connection */
    client->last_op = type;
    client->last_cxid = xid;
    if (zxid != 0)
        client->last_zxid = zxid;
    client->last_response_mono_ms = replica->mono_ms;
    count_client(client, latency_ms < INT32_MAX ? (int32_t)latency_ms : INT32_MAX);
}

void zk_reply_count_executed(zk_replica_t *replica, zk_replica_client_t *client, int32_t type, int32_t xid,
                             int64_t zxid, zk_arrival_t received)
{
    int32_t family = zk_opcode(type)->family;

    if (family >= ZK_EXECUTED_FIRST && family <= ZK_EXECUTED_LAST)
        replica->stats.executed[family - ZK_EXECUTED_FIRST]++;
    count_answer(replica, client, type, xid, zxid, received);
}

void zk_reply_count(zk_replica_t *replica, zk_replica_client_t *client, int32_t type, int32_t xid,
                    int64_t zxid, zk_arrival_t received)
{
    zk_traffic_count_reply(replica, client, type, received.us, zk_str(""));
    zk_reply_count_executed(replica, client, type, xid, zxid, received);
}

void zk_reply_error(zk_replica_t *replica, zk_replica_client_t *client, const zk_request_t *request, zk_code_t code)
{
    int64_t zxid = zk_replica_last_zxid(replica);

    zk_reply_plain(replica, client, request->xid, zxid, (int32_t)code);
    zk_reply_count(replica, client, request->type, request->xid, zxid, request->received);
}

void zk_reply_count_refused(zk_replica_t *replica, const zk_request_t *request, int64_t zxid)
{
    zk_str_t body = {(const char *)request->frame, request->kind == ZK_REQUEST_READ ? request->frame_bytes : 0};

    zk_traffic_count_reply(replica, request->client, request->type, request->received.us, body);
    count_answer(replica, request->client, request->type, request->xid, zxid, request->received);
}

/* ---- replies to writes ---- */

void zk_reply_put_stat(zk_buffer_t *buffer, const zk_stat_t *stat)
{
    uint8_t *at = zk_buffer_extend(buffer, 68);

    zk_put_u64(at, (uint64_t)stat->czxid);
    zk_put_u64(at + 8, (uint64_t)stat->mzxid);
    zk_put_u64(at + 16, (uint64_t)stat->ctime);
    zk_put_u64(at + 24, (uint64_t)stat->mtime);
    zk_put_u32(at + 32, (uint32_t)stat->version);
    zk_put_u32(at + 36, (uint32_t)stat->cversion);
    zk_put_u32(at + 40, (uint32_t)stat->aversion);
    zk_put_u64(at + 44, (uint64_t)stat->ephemeral_owner);
    zk_put_u32(at + 52, (uint32_t)stat->data_length);
    zk_put_u32(at + 56, (uint32_t)stat->num_children);
    zk_put_u64(at + 60, (uint64_t)stat->pzxid);
}

void zk_reply_put_znode(zk_buffer_t *buffer, const zk_znode_t *znode)
{
    zk_stat_t stat;

    zk_znode_stat(znode, &stat);
    zk_reply_put_stat(buffer, &stat);
}

/* Encode the record after the header of a write that succeeded. */
static void put_record(zk_replica_t *replica, int32_t type, const zk_txn_decoded_t *txn)
{
    zk_buffer_t *bytes = &replica->actions->bytes;
    zk_str_t path = txn->body.create.path; /* every body here begins with its path */
    const zk_znode_t *znode = NULL;

    if (zk_opcode(type)->returns_stat) {
        znode = zk_tree_find(replica->tree, path);
        ZK_ASSERT(znode != NULL);
    }
    if (type == ZK_OP_RECONFIG)
        zk_write_str(bytes, zk_znode_data(znode));
    else if (zk_opcode(type)->returns_path)
        zk_write_str(bytes, path);
    if (znode != NULL)
        zk_reply_put_znode(bytes, znode);
}

/* Move the reply that begins at MARK into REQUEST, to be sent later. */
static void keep_reply(zk_replica_t *replica, zk_request_t *request, size_t mark)
{
    zk_buffer_t *bytes = &replica->actions->bytes;
    size_t size = zk_buffer_size(bytes) - mark;

    zk_free(request->frame);
    request->frame = zk_malloc(size);
    request->frame_bytes = (int32_t)size;
    memcpy(request->frame, zk_buffer_bytes(bytes) + mark, size);
    bytes->length = mark;
}

void zk_reply_end_slow(zk_replica_t *replica, zk_request_t *request, size_t mark)
{
    zk_replica_client_t *client = request->client;

    zk_reply_end(replica, client, mark);
    zk_reply_count(replica, client, request->type, request->xid, zk_replica_last_zxid(replica), request->received);
    zk_reply_order_done(replica, request);
    zk_reply_order_run(replica, client);
}

/* The reply to REQUEST, begun at MARK: sent, or kept until the earlier requests are answered. */
static void end_reply(zk_replica_t *replica, zk_request_t *request, size_t mark)
{
    if (request->client->first == request) {
        zk_reply_end(replica, request->client, mark);
        return;
    }
    keep_reply(replica, request, mark);
    request->kind = ZK_REQUEST_ANSWERED;
}

void zk_reply_write(zk_replica_t *replica, zk_request_t *request, const zk_txn_decoded_t *txn,
                    int32_t err)
{
    bool has_path = txn->header.type != ZK_OP_ERROR && txn->header.type != ZK_OP_CLOSE_SESSION;
    size_t mark;

    if (txn->header.type == ZK_OP_ERROR)
        err = txn->body.error.err;
    mark = zk_reply_begin(replica, request->xid, txn->header.zxid, err);
    if (err == ZK_CODE_OK)
        put_record(replica, request->type, txn);
    zk_traffic_count_write(replica, request, mark, err, has_path ? &txn->body.create.path : NULL);
    end_reply(replica, request, mark);
    if (txn->header.type == ZK_OP_ERROR)
        count_answer(replica, request->client, request->type, request->xid, txn->header.zxid, request->received);
    else
        zk_reply_count_executed(replica, request->client, request->type, request->xid, txn->header.zxid,
                                request->received);
}

static void put_result(zk_buffer_t *bytes, const zk_opcode_desc_t *desc, const zk_op_result_t *result)
{
    if (desc->returns_path)
        zk_write_str(bytes, result->path);
    if (desc->returns_stat) {
        ZK_ASSERT(result->has_stat);
        zk_reply_put_stat(bytes, &result->stat);
    }
}

/* The RESULT of the operation ASKED in a multi.  It has the type of its entry in the txn, but Keeper's operations keep
 * their own type, and every create that returns a stat is a create2. */
static void put_op(zk_buffer_t *bytes, const zk_op_result_t *result, const zk_opcode_desc_t *asked)
{
    const zk_opcode_desc_t *desc = zk_opcode(result->type);

    if (result->err != ZK_CODE_OK || result->type == ZK_OP_ERROR) {
        zk_multi_error_encode(bytes, result->err);
        return;
    }
    if (asked->is_keeper)
        desc = asked;
    else if (desc->family == ZK_OP_CREATE)
        desc = zk_opcode(asked->returns_stat ? ZK_OP_CREATE2 : ZK_OP_CREATE);
    zk_multi_header_encode(bytes, desc->number, false, 0);
    put_result(bytes, desc, result);
}

void zk_reply_multi(zk_replica_t *replica, zk_request_t *request, int64_t zxid,
                    const zk_op_result_t *results, int32_t count)
{
    zk_buffer_t *bytes = &replica->actions->bytes;
    size_t mark = zk_reply_begin(replica, request->xid, zxid, ZK_CODE_OK);
    int32_t code = ZK_CODE_OK;
    int64_t length;

    if (request->type == ZK_OP_MULTI) {
        for (int32_t i = 0, done = 0; i < count; i++) {
            if (zk_prepare_ends_operation(request->frame[done], results[i].type))
                put_op(bytes, &results[i], &zk_opcodes[request->frame[done++]]);
            code = code == ZK_CODE_OK ? results[i].err : code;
        }
        zk_multi_end_encode(bytes);
    } else {
        put_result(bytes, zk_opcode(request->type), &results[0]);
    }
    length = (int64_t)(zk_buffer_size(bytes) - mark) - ZK_FRAME_PREFIX_BYTES;
    if (length > replica->large_response_bytes)
        zk_stuck_clients_large_response(replica, request->client, request->type, zk_traffic_path_of(request), length);
    zk_traffic_count_write(replica, request, mark, code, NULL);
    end_reply(replica, request, mark);
    zk_reply_count_executed(replica, request->client, request->type, request->xid, zxid, request->received);
}
