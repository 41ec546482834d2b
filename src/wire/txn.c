/* txn.c -- decodes and encodes header, body and digest of a logged transaction.
 *
 * opcodes.def has the record for each type.  Two types need special handling:
 *
 *   create (1)          logs older than 3.4 lack the last int; the record then ends right there
 * (V0). closeSession (-11)  may have no body at all.  If upstream is configured not to write the
 * body, a digest can follow the header directly: exactly 12 bytes are left and the first int is the
 * digest's version.  Upstream misreads that as a vector; we read it correctly and never write it.
 *
 * Bytes after the digest are ignored, as are fewer bytes than a digest. Facts: upstream
 * SerializeUtils.deserializeTxn, Util.marshallTxnEntry; golden log files. */
#include "wire/txn.h"

#include "wire/codec.h"
#include "wire/opcode.h"

enum { DIGEST_BYTES = 12, DIGEST_VERSION = 2 };

static void set_no_body(zk_txn_body_t *body)
{
    body->close_session.paths2_delete.count = -1;
    body->close_session.paths2_delete.items = NULL;
}

/* Does a closeSession end after its header, or with a digest only? */
static bool close_session_has_no_body(const zk_reader_t *reader)
{
    size_t left = zk_reader_left(reader);

    return left == 0 || (left == DIGEST_BYTES && zk_get_u32(reader->at) == DIGEST_VERSION);
}

bool zk_txn_decode_body(zk_txn_body_t *body, int32_t type, zk_reader_t *reader, zk_arena_t *arena)
{
    const zk_record_desc_t *desc = zk_opcode(type)->txn;

    if (desc == NULL)
        reader->failed = true;
    if (reader->failed)
        return false;
    if (type == ZK_OP_CLOSE_SESSION && close_session_has_no_body(reader)) {
        set_no_body(body);
        return true;
    }
    return zk_record_decode(desc, body, reader, arena);
}

static bool decode_create_v0(zk_txn_body_t *body, zk_reader_t *reader, zk_arena_t *arena)
{
    zk_create_txn_v0_t old;

    if (!zk_record_decode(&zk_record_create_txn_v0, &old, reader, arena) ||
        zk_reader_left(reader) != 0)
        return false;
    body->create.path = old.path;
    body->create.data = old.data;
    body->create.acl = old.acl;
    body->create.ephemeral = old.ephemeral;
    body->create.parent_cversion = -1;
    return true;
}

bool zk_txn_decode(zk_txn_decoded_t *txn, const void *data, size_t size, zk_arena_t *arena)
{
    zk_reader_t reader = zk_reader(data, size);
    zk_reader_t body;

    txn->has_digest = false;
    if (!zk_record_decode(&zk_record_txn_header, &txn->header, &reader, arena))
        return false;
    body = reader;
    if (!zk_txn_decode_body(&txn->body, txn->header.type, &reader, arena)) {
        reader = body;
        if (txn->header.type != ZK_OP_CREATE || !decode_create_v0(&txn->body, &reader, arena))
            return false;
    }
    if (zk_reader_left(&reader) >= DIGEST_BYTES)
        txn->has_digest = zk_record_decode(&zk_record_txn_digest, &txn->digest, &reader, arena);
    return true;
}

void zk_txn_encode_body(const zk_txn_body_t *body, int32_t type, zk_buffer_t *buffer)
{
    const zk_record_desc_t *desc = zk_opcode(type)->txn;

    ZK_ASSERT(desc != NULL);
    if (type == ZK_OP_CLOSE_SESSION && body->close_session.paths2_delete.count < 0)
        return;
    zk_record_encode(desc, body, buffer);
}

void zk_txn_encode(const zk_txn_decoded_t *txn, zk_buffer_t *buffer)
{
    zk_record_encode(&zk_record_txn_header, &txn->header, buffer);
    if (txn->header.type == ZK_OP_CLOSE_SESSION && txn->has_digest &&
        txn->body.close_session.paths2_delete.count < 0)
        zk_write_int(buffer, 0); /* an empty list means the same and all releases read it
                                  * correctly */
    else
        zk_txn_encode_body(&txn->body, txn->header.type, buffer);
    if (txn->has_digest)
        zk_record_encode(&zk_record_txn_digest, &txn->digest, buffer);
}

bool zk_txn_multi_failed(const zk_multi_txn_t *multi)
{
    for (int32_t i = 0; i < multi->txns.count; i++)
        if (multi->txns.items[i].type == ZK_OP_ERROR)
            return true;
    return false;
}

/* Fill OP from BODY of TYPE; false if that type changes no znode. */
static bool describe(zk_txn_op_t *op, int32_t type, const zk_txn_body_t *body)
{
    *op = (zk_txn_op_t){.type = type, .kind = zk_opcode(type)->family, .body = body, .data = ZK_STR_NULL};
    if (type == ZK_OP_RECONFIG)
        op->kind = ZK_OP_SET_DATA;
    switch (op->kind) {
    case ZK_OP_CREATE: /* all its bodies begin with the same three fields */
        op->data = body->create.data;
        op->acl = &body->create.acl;
        if (type == ZK_OP_CREATE_CONTAINER)
            op->flags = ZK_CREATE_CONTAINER;
        else if (type == ZK_OP_CREATE_TTL)
            op->flags = ZK_CREATE_TTL;
        else if (body->create.ephemeral)
            op->flags = ZK_CREATE_EPHEMERAL;
        break;
    case ZK_OP_SET_DATA:
        op->data = body->set_data.data;
        op->version = body->set_data.version;
        break;
    case ZK_OP_SET_ACL:
        op->acl = &body->set_acl.acl;
        op->version = body->set_acl.version;
        break;
    case ZK_OP_DELETE:
        break;
    default:
        return false;
    }
    op->path = body->delete_.path; /* each of these bodies begins with its path */
    return true;
}

void zk_txn_ops_begin(zk_txn_ops_t *ops, const zk_txn_decoded_t *txn, zk_arena_t *arena)
{
    ops->txn = txn;
    ops->arena = arena;
    ops->next = 0;
    ops->count = 1;
    if (txn->header.type == ZK_OP_MULTI)
        ops->count = zk_txn_multi_failed(&txn->body.multi) ? 0 : txn->body.multi.txns.count;
}

bool zk_txn_ops_next(zk_txn_ops_t *ops, zk_txn_op_t *op)
{
    const zk_txn_decoded_t *txn = ops->txn;

    if (txn->header.type != ZK_OP_MULTI)
        return ops->next++ == 0 && describe(op, txn->header.type, &txn->body);
    while (ops->next < ops->count) {
        const zk_txn_t *entry = &txn->body.multi.txns.items[ops->next++];
        zk_reader_t reader = zk_reader(entry->data.data, zk_str_size(entry->data));

        if (zk_txn_decode_body(&ops->entry, entry->type, &reader, ops->arena) && describe(op, entry->type, &ops->entry))
            return true;
    }
    return false;
}

bool zk_txn_is_client_write(zk_str_t payload)
{
    enum { TYPE_OFFSET = 28 }; /* after session, cxid, zxid and time */
    int32_t type = zk_str_size(payload) >= TYPE_OFFSET + 4 ? (int32_t)zk_get_u32(payload.data + TYPE_OFFSET) : 0;

    return type != ZK_OP_CREATE_SESSION && type != ZK_OP_CLOSE_SESSION && type != ZK_OP_ERROR &&
           type != ZK_OP_DELETE_CONTAINER;
}
