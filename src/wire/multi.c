/* multi.c -- decodes and encodes the list of operations in a multi, which is not a jute record.
 *
 * A MultiHeader before each record has its opcode; one with `done` set ends the list, whatever its
 * other fields are.  The number of operations is not known before the end, so the list grows by
 * doubling in the arena: with at least 17 bytes per operation, memory stays within a fixed multiple
 * of the input.
 *
 * Reads and writes never mix.  A list of writes under multiRead decodes to its end, because
 * upstream refuses it only when it executes the first of them; so INVALID_AT is 0 or -1, and a list
 * that mixes both fails.
 *
 * Facts: upstream MultiOperationRecord.java, Op.java, CreateMode.java at 3.9.5. */
#include "wire/multi.h"

#include <string.h>

#include "base/status.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/keeper.h"

enum { FIRST_CAPACITY = 8 };

static bool flags_have_ttl(int32_t flags)
{
    return flags == ZK_CREATE_TTL || flags == ZK_CREATE_TTL_SEQUENTIAL;
}

static bool flags_are_known(int32_t flags)
{
    return flags >= ZK_CREATE_PERSISTENT && flags <= ZK_CREATE_TTL_SEQUENTIAL;
}

static bool decode_create(zk_multi_op_t *op, zk_reader_t *reader, zk_arena_t *arena)
{
    zk_create_request_t *create = &op->request.create;

    if (!zk_record_decode(&zk_record_create_request, create, reader, arena))
        return false;
    if (!flags_are_known(create->flags) || flags_have_ttl(create->flags) || create->acl.count < 0)
        return false;
    if (create->flags == ZK_CREATE_CONTAINER)
        op->type = ZK_OP_CREATE_CONTAINER;
    return true;
}

static bool decode_create_ttl(zk_multi_op_t *op, zk_reader_t *reader, zk_arena_t *arena)
{
    zk_create_ttl_request_t ttl;
    zk_create_request_t create;

    if (!zk_record_decode(&zk_record_create_ttl_request, &ttl, reader, arena))
        return false;
    if (!flags_are_known(ttl.flags))
        return false;
    if (flags_have_ttl(ttl.flags)) {
        op->request.create_ttl = ttl;
        return true;
    }
    create.path = ttl.path;
    create.data = ttl.data;
    create.acl = ttl.acl;
    create.flags = ttl.flags;
    op->type = ttl.flags == ZK_CREATE_CONTAINER ? ZK_OP_CREATE_CONTAINER : ZK_OP_CREATE;
    op->request.create = create;
    return true;
}

/* The same as decode_op for an operation that only ClickHouse Keeper allows in a list. */
static bool decode_keeper_op(zk_multi_op_t *op, zk_multi_kind_t *kind, zk_reader_t *reader, zk_arena_t *arena)
{
    switch (op->type) {
    case ZK_OP_CHECK_NOT_EXISTS:
        return zk_record_decode(&zk_record_check_version_request, &op->request.check, reader, arena);
    case ZK_OP_CREATE_IF_NOT_EXISTS:
        return zk_record_decode(&zk_record_create_request, &op->request.create, reader, arena);
    case ZK_OP_REMOVE_RECURSIVE:
        return zk_record_decode(&zk_record_delete_request, &op->request.delete_, reader, arena);
    case ZK_OP_EXISTS:
    case ZK_OP_GET_CHILDREN2:
    case ZK_OP_FILTERED_LIST:
        *kind = ZK_MULTI_READ;
        op->request.get_data = (zk_get_data_request_t){zk_read_str(reader), false};
        (void)zk_read_bool(reader);
        if (op->type == ZK_OP_FILTERED_LIST)
            op->filter = zk_keeper_read_filter(reader);
        return !reader->failed;
    default:
        return false;
    }
}

/* Decode the record of OP->type.  *KIND receives which of the two opcodes allows the operation. */
static bool decode_op(zk_multi_op_t *op, bool is_keeper, zk_multi_kind_t *kind, zk_reader_t *reader,
                      zk_arena_t *arena)
{
    *kind = ZK_MULTI_WRITE;
    op->filter = ZK_FILTER_ALL;
    switch (op->type) {
    case ZK_OP_CREATE:
    case ZK_OP_CREATE2:
    case ZK_OP_CREATE_CONTAINER:
        return decode_create(op, reader, arena);
    case ZK_OP_CREATE_TTL:
        return decode_create_ttl(op, reader, arena);
    case ZK_OP_DELETE:
        return zk_record_decode(&zk_record_delete_request, &op->request.delete_, reader, arena);
    case ZK_OP_SET_DATA:
        return zk_record_decode(&zk_record_set_data_request, &op->request.set_data, reader, arena);
    case ZK_OP_CHECK:
        return zk_record_decode(&zk_record_check_version_request, &op->request.check, reader,
                                arena);
    case ZK_OP_GET_DATA:
        *kind = ZK_MULTI_READ;
        if (!zk_record_decode(&zk_record_get_data_request, &op->request.get_data, reader, arena))
            return false;
        op->request.get_data.watch = false; /* multiRead sets no watches */
        return true;
    case ZK_OP_GET_CHILDREN:
        *kind = ZK_MULTI_READ;
        if (!zk_record_decode(&zk_record_get_children_request, &op->request.get_children, reader,
                              arena))
            return false;
        op->request.get_children.watch = false;
        return true;
    default:
        return is_keeper && decode_keeper_op(op, kind, reader, arena);
    }
}

/* Upstream reads the paths of all writes before it checks the first, and fails the whole multi for
 * a null one.  Every write's record begins with its path. */
static bool has_null_path(const zk_multi_request_t *request)
{
    int32_t i;

    for (i = 0; i < request->count; i++)
        if (zk_str_is_null(request->ops[i].request.delete_.path))
            return true;
    return false;
}

/* Make room for one more operation; returns it, not yet counted. */
static zk_multi_op_t *next_op(zk_multi_request_t *request, int32_t *capacity, zk_arena_t *arena)
{
    if (request->count == *capacity) {
        int32_t larger = *capacity == 0 ? FIRST_CAPACITY : *capacity * 2;
        zk_multi_op_t *ops = zk_arena_alloc(arena, (size_t)larger * sizeof(*ops));

        if (request->count > 0)
            memcpy(ops, request->ops, (size_t)request->count * sizeof(*ops));
        request->ops = ops;
        *capacity = larger;
    }
    return &request->ops[request->count];
}

/* Decode all operations, and keep them unless IS_CHECK. */
static bool decode_list(zk_multi_request_t *request, bool is_check, bool is_keeper, zk_multi_kind_t *kind,
                        zk_reader_t *reader, zk_arena_t *arena)
{
    zk_multi_op_t checked;
    int32_t capacity = 0;

    for (;;) {
        int32_t type = zk_read_int(reader);
        bool done = zk_read_bool(reader);
        zk_multi_kind_t op_kind;
        zk_multi_op_t *op;

        zk_read_int(reader);
        if (reader->failed)
            return false;
        if (done)
            return true;
        op = is_check ? &checked : next_op(request, &capacity, arena);
        op->type = type;
        if (!decode_op(op, is_keeper, &op_kind, reader, arena))
            return false;
        if (request->count > 0 && op_kind != *kind)
            return false;
        *kind = op_kind;
        request->count++;
    }
}

bool zk_multi_decode(zk_multi_request_t *request, zk_multi_kind_t kind, int32_t *invalid_at,
                     zk_reader_t *reader, zk_arena_t *arena)
{
    bool is_keeper = kind == ZK_MULTI_KEEPER_WRITE || kind == ZK_MULTI_KEEPER_READ;
    zk_multi_kind_t found;

    if (is_keeper)
        kind = kind == ZK_MULTI_KEEPER_READ ? ZK_MULTI_READ : ZK_MULTI_WRITE;
    found = kind;
    request->count = 0;
    request->ops = NULL;
    if (invalid_at != NULL)
        *invalid_at = -1;
    if (decode_list(request, false, is_keeper, &found, reader, arena)) {
        if (found == kind && (kind == ZK_MULTI_READ || !has_null_path(request)))
            return true;
        if (kind == ZK_MULTI_READ && invalid_at != NULL) {
            *invalid_at = 0;
            request->count = 0;
            return true;
        }
    }
    reader->failed = true;
    return false;
}

bool zk_multi_decode_one(zk_multi_request_t *request, int32_t type, zk_reader_t *reader, zk_arena_t *arena)
{
    zk_multi_kind_t kind;

    request->count = 1;
    request->ops = zk_arena_alloc(arena, sizeof(*request->ops));
    request->ops->type = type;
    return decode_op(request->ops, true, &kind, reader, arena) && kind == ZK_MULTI_WRITE && !has_null_path(request);
}

bool zk_multi_check_reads(int32_t *count, zk_multi_kind_t kind, int32_t *invalid_at, zk_reader_t reader,
                          zk_arena_t *arena)
{
    zk_multi_request_t request = {0, NULL};
    zk_multi_kind_t found = ZK_MULTI_READ;

    if (!decode_list(&request, true, kind == ZK_MULTI_KEEPER_READ, &found, &reader, arena))
        return false;
    *invalid_at = found == ZK_MULTI_READ ? -1 : 0;
    *count = found == ZK_MULTI_READ ? request.count : 0;
    return true;
}

void zk_multi_next_read(zk_multi_op_t *op, zk_reader_t *reader)
{
    zk_multi_kind_t kind;

    op->type = zk_read_int(reader);
    (void)zk_read_bool(reader);
    (void)zk_read_int(reader);
    ZK_ASSERT(decode_op(op, true, &kind, reader, NULL) && kind == ZK_MULTI_READ); /* it was checked */
}

void zk_multi_header_encode(zk_buffer_t *buffer, int32_t type, bool done, int32_t err)
{
    uint8_t *at = zk_buffer_extend(buffer, 9);

    zk_put_u32(at, (uint32_t)type);
    at[4] = done ? 1 : 0;
    zk_put_u32(at + 5, (uint32_t)err);
}

void zk_multi_end_encode(zk_buffer_t *buffer)
{
    zk_multi_header_encode(buffer, -1, true, -1);
}

void zk_multi_error_encode(zk_buffer_t *buffer, int32_t err)
{
    zk_multi_header_encode(buffer, ZK_OP_ERROR, false, err);
    zk_write_int(buffer, err);
}

/* The entries of a failed multi are all errors, those before the failed operation with code 0. */
int32_t zk_multi_code(zk_str_t body)
{
    zk_reader_t reader = zk_reader(body.data, zk_str_size(body));
    zk_multi_header_t header;
    int32_t at_end = ZK_CODE_OK;

    while (zk_record_decode(&zk_record_multi_header, &header, &reader, NULL)) {
        if (header.done || header.type != ZK_OP_ERROR)
            return at_end;
        if (zk_read_int(&reader) != ZK_CODE_OK)
            return header.err;
        at_end = ZK_CODE_RUNTIME_INCONSISTENCY;
    }
    return ZK_CODE_MARSHALLING_ERROR;
}
