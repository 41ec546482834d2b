/* prepare_multi.c -- prepares several operations as one txn: all or nothing, and each sees the
 * effects of those before it.
 *
 * A failed multi is a txn as well, of the same type: the operations before the failure as if they
 * had succeeded, then the error, then -2 for the rest.  Readers apply nothing of a multi that holds
 * an error.  create2 is logged as create, which has the same body and which old readers know; the
 * reply is built from what the client asked.
 *
 * Each operation has one entry, but a recursive remove has its deletes before that.  In a failed multi they would be
 * logged for nothing, so there all operations before the failure are errors of code 0, as upstream rewrites them.
 *
 * Facts: upstream PrepRequestProcessor.pRequest (multi), DataTree.processTxn. */
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/writes/prepare.h"

/* What a record has besides the entries: header, their number, digest. */
enum { RECORD_FRAME_BYTES = 32 + 4 + 12 };

/* The entries so far; their bodies are in replica->parts. */
typedef struct multi_entries {
    zk_txn_t *items;
    int32_t count, capacity;
} multi_entries_t;

void zk_prepare_keep_operations(zk_request_t *request, const zk_write_request_t *write)
{
    if (write->txn_type != ZK_OP_MULTI || write->list.count == 0)
        return;
    request->frame_bytes = write->list.count;
    request->frame = zk_malloc((size_t)write->list.count);
    for (int32_t i = 0; i < write->list.count; i++)
        request->frame[i] = zk_opcode_row(write->list.ops[i].type);
}

static zk_txn_t *add_entry(zk_replica_t *replica, multi_entries_t *entries)
{
    if (entries->count == entries->capacity) {
        zk_txn_t *items = zk_arena_calloc(replica->arena, (size_t)entries->capacity * 2, sizeof(*items));

        entries->items = memcpy(items, entries->items, (size_t)entries->count * sizeof(*items));
        entries->capacity *= 2;
    }
    return &entries->items[entries->count++];
}

static void append_error(zk_replica_t *replica, multi_entries_t *entries, int32_t err)
{
    zk_txn_t *entry = add_entry(replica, entries);

    entry->type = ZK_OP_ERROR;
    entry->data.length = 4;
    zk_write_int(&replica->parts, err);
}

static void append_body(zk_replica_t *replica, multi_entries_t *entries, int32_t type, const zk_txn_body_t *body)
{
    zk_txn_t *entry = add_entry(replica, entries);
    size_t before = zk_buffer_size(&replica->parts);

    entry->type = type == ZK_OP_CREATE2 ? ZK_OP_CREATE : type;
    zk_txn_encode_body(body, type, &replica->parts);
    entry->data.length = (int32_t)(zk_buffer_size(&replica->parts) - before);
}

/* Append the deletes of a recursive remove; its last entry goes to BODY and TXN_TYPE. */
static zk_code_t prepare_removal(zk_replica_t *replica, const zk_requester_t *requester, multi_entries_t *entries,
                                 const zk_delete_request_t *request, zk_txn_body_t *body, int32_t *txn_type)
{
    int64_t limit = replica->options.record_bytes_max > 0 ? replica->options.record_bytes_max : INT32_MAX;
    int64_t used =
        RECORD_FRAME_BYTES + (int64_t)entries->count * ZK_MULTI_ENTRY_BYTES + (int64_t)zk_buffer_size(&replica->parts);
    zk_str_vector_t deleted;
    zk_code_t code = zk_prepare_remove_recursive(replica, requester, request, limit - used, &deleted, body, txn_type);

    while (code == ZK_CODE_OK && deleted.count > 0)
        append_body(replica, entries, ZK_OP_DELETE, &(zk_txn_body_t){.delete_ = {deleted.items[--deleted.count]}});
    return code;
}

/* The parts lie one after the other; point each entry at its own, now that the buffer no longer
 * moves.
 */
static void point_at_parts(zk_replica_t *replica, zk_txn_t *entries, int32_t count)
{
    const char *at = (const char *)zk_buffer_bytes(&replica->parts);
    int32_t i;

    for (i = 0; i < count; i++) {
        entries[i].data.data = at;
        at += entries[i].data.length;
    }
}

/* ACLs grow when `auth` is expanded: stop before the record is larger than any reader accepts. */
static bool is_too_much(const zk_replica_t *replica)
{
    int64_t limit = zk_prepare_record_bytes_max(replica);

    return limit > 0 && zk_buffer_size(&replica->parts) > (size_t)limit;
}

/* Do the operations one by one; stops at the first that fails and returns its code, with the number
 * of those before it in *DONE. */
static zk_code_t prepare_ops(zk_replica_t *replica, const zk_requester_t *requester,
                             const zk_multi_request_t *multi, multi_entries_t *entries, int32_t *done)
{
    for (*done = 0; *done < multi->count; (*done)++) {
        const zk_multi_op_t *op = &multi->ops[*done];
        zk_txn_body_t body;
        int32_t type = op->type;
        zk_code_t code = type == ZK_OP_REMOVE_RECURSIVE
                             ? prepare_removal(replica, requester, entries, &op->request.delete_, &body, &type)
                             : zk_prepare_operation(replica, requester, op, &body, &type);

        if (code != ZK_CODE_OK)
            return code;
        append_body(replica, entries, type, &body);
        if (is_too_much(replica)) {
            replica->parts.length -= zk_str_size(entries->items[--entries->count].data);
            return ZK_CODE_BAD_ARGUMENTS;
        }
    }
    return ZK_CODE_OK;
}

/* Operation DONE of COUNT has failed with CODE: complete the entries, and take back what the others did. */
static void fail_at(zk_replica_t *replica, multi_entries_t *entries, int32_t done, int32_t count, zk_code_t code)
{
    int64_t zxid = replica->pending.zxid;
    int64_t time_ms = replica->pending.time_ms;

    if (entries->count > done) {
        zk_buffer_clear(&replica->parts);
        for (entries->count = 0; entries->count < done;)
            append_error(replica, entries, ZK_CODE_OK);
    }
    append_error(replica, entries, (int32_t)code);
    while (entries->count < count)
        append_error(replica, entries, ZK_CODE_RUNTIME_INCONSISTENCY);
    zk_pending_rollback(&replica->pending);
    zk_pending_begin(&replica->pending, zxid, time_ms);
}

zk_code_t zk_prepare_multi(zk_replica_t *replica, const zk_requester_t *requester, const zk_write_request_t *write,
                           zk_txn_decoded_t *txn)
{
    const zk_multi_request_t *multi = &write->list;
    size_t count = (size_t)multi->count;
    multi_entries_t entries = {zk_arena_calloc(replica->arena, count + 1, sizeof(zk_txn_t)), 0, multi->count + 1};
    int32_t done;
    zk_code_t code;

    txn->header.type = ZK_OP_MULTI;
    zk_buffer_clear(&replica->parts);
    code = prepare_ops(replica, requester, multi, &entries, &done);
    if (code == ZK_CODE_MARSHALLING_ERROR || (code != ZK_CODE_OK && write->type != ZK_OP_MULTI))
        return code;
    if (code != ZK_CODE_OK) {
        /* all its requests begin with the path */
        zk_log_message_multi_failed(replica, &txn->header, multi->ops[done].request.create.path,
                                    code);
        fail_at(replica, &entries, done, multi->count, code);
    }
    point_at_parts(replica, entries.items, entries.count);
    txn->body.multi.txns.count = entries.count;
    txn->body.multi.txns.items = entries.items;
    return ZK_CODE_OK;
}
