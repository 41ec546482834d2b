/* batch.c -- collects the changes below a path from transactions.
 *
 * A change is described by what the log holds: the new value, never the old one.  Kinds of create and delete
 * differ only in flags, so that a consumer has four operations to handle. */
#include "feed/batch.h"

#include <string.h>

#include "base/status.h"
#include "wire/opcode.h"

enum {
    FIRST_CHANGES = 16,
    CHANGE_BYTES = 45 /* of an encoded change without path and data */
};

void zk_feed_batch_init(zk_feed_batch_t *batch, int64_t after_zxid)
{
    memset(batch, 0, sizeof(*batch));
    batch->arena = zk_arena_create();
    batch->zxid = after_zxid;
    batch->oldest_zxid = -1;
}

void zk_feed_batch_free(zk_feed_batch_t *batch)
{
    if (batch->arena != NULL)
        zk_arena_destroy(batch->arena);
    zk_free(batch->changes);
    zk_map64_free(&batch->empty_sessions);
    memset(batch, 0, sizeof(*batch));
}

int32_t zk_feed_bytes_max(const zk_changes_request_t *request)
{
    if (request->bytes_max <= 0)
        return ZK_FEED_BYTES_DEFAULT;
    return request->bytes_max < ZK_FEED_BYTES_MAX ? request->bytes_max : ZK_FEED_BYTES_MAX;
}

bool zk_feed_covers(const zk_changes_request_t *request, zk_str_t path)
{
    size_t size = zk_str_size(request->path);

    if (zk_str_is_null(path) || zk_str_size(path) < size ||
        memcmp(path.data, request->path.data, size) != 0)
        return false;
    if (zk_str_size(path) == size)
        return true;
    return request->subtree && (size == 1 || path.data[size] == '/');
}

/* ---- adding ---- */

static const zk_acl_vector_t *copy_acl(zk_feed_batch_t *batch, const zk_acl_vector_t *acl)
{
    zk_acl_vector_t *made = zk_arena_calloc(batch->arena, 1, sizeof(*made));
    int32_t i;

    made->count = acl->count;
    if (acl->count <= 0)
        return made;
    made->items = zk_arena_calloc(batch->arena, (size_t)acl->count, sizeof(*made->items));
    for (i = 0; i < acl->count; i++) {
        made->items[i].perms = acl->items[i].perms;
        made->items[i].id.scheme = zk_arena_copy_str(batch->arena, acl->items[i].id.scheme);
        made->items[i].id.id = zk_arena_copy_str(batch->arena, acl->items[i].id.id);
    }
    return made;
}

/* Keep the operation TYPE if PATH is above that of REQUEST.  ACL may be NULL. */
static void add_above(zk_feed_batch_t *batch, const zk_changes_request_t *request, int32_t type,
                      zk_str_t path, const zk_acl_vector_t *acl, int32_t aversion)
{
    const zk_changes_request_t below = {.path = path, .subtree = true};
    zk_feed_above_t *above;

    if (path.length <= 0 || path.length >= request->path.length ||
        !zk_feed_covers(&below, request->path))
        return;
    above = zk_arena_calloc(batch->arena, 1, sizeof(*above));
    above->change.record.type = type;
    above->change.record.version = aversion;
    above->change.record.path = zk_arena_copy_str(batch->arena, path);
    above->change.acl = acl != NULL ? copy_acl(batch, acl) : NULL;
    above->place = batch->count;
    *(batch->last_above != NULL ? &batch->last_above->next : &batch->above) = above;
    batch->last_above = above;
    batch->above_bytes += (int64_t)(sizeof(*above) + zk_str_size(path));
    for (int32_t i = 0; acl != NULL && i < acl->count; i++)
        batch->above_bytes += (int64_t)(sizeof(zk_acl_t) + zk_str_size(acl->items[i].id.scheme) +
                                        zk_str_size(acl->items[i].id.id));
}

/* The change that the operation with HEADER makes to PATH, if REQUEST asks for it; else NULL. */
static zk_feed_change_t *begin(zk_feed_batch_t *batch, const zk_changes_request_t *request,
                               const zk_txn_header_t *header, int32_t type, zk_str_t path)
{
    zk_feed_change_t *change;

    if (!zk_feed_covers(request, path))
        return NULL;
    if (batch->count == batch->capacity) {
        batch->capacity = batch->capacity == 0 ? FIRST_CHANGES : batch->capacity * 2;
        batch->changes = zk_realloc(batch->changes, batch->capacity * sizeof(*batch->changes));
    }
    change = &batch->changes[batch->count++];
    memset(change, 0, sizeof(*change));
    change->record.zxid = header->zxid;
    change->record.time = header->time;
    change->record.session_id = header->client_id;
    change->record.type = type;
    change->record.path = zk_arena_copy_str(batch->arena, path);
    change->record.data = ZK_STR_NULL;
    batch->bytes += CHANGE_BYTES + (int64_t)zk_str_size(path);
    return change;
}

static void add_operation(zk_feed_batch_t *batch, const zk_changes_request_t *request,
                          const zk_txn_header_t *header, const zk_txn_op_t *op)
{
    zk_feed_change_t *change = begin(batch, request, header, op->kind, op->path);

    if (op->flags == ZK_CREATE_EPHEMERAL) /* on any path, or a gap notice would reveal a hidden name */
        (void)zk_map64_remove(&batch->empty_sessions, (uint64_t)header->client_id);
    if (op->kind != ZK_OP_SET_DATA)
        add_above(batch, request, op->kind, op->path, op->acl, op->version);
    if (change == NULL)
        return;
    change->record.flags = op->flags;
    change->record.version = op->version;
    change->record.data = zk_arena_copy_str(batch->arena, op->data);
    change->acl = op->acl != NULL ? copy_acl(batch, op->acl) : NULL;
    batch->bytes += (int64_t)zk_str_size(op->data);
}

/* Add the deletes that the closeSession TXN lists, and a gap notice if there may be others.  ZooKeeper before 3.6
 * writes no list. */
static void add_close(zk_feed_batch_t *batch, const zk_changes_request_t *request, const zk_txn_decoded_t *txn)
{
    const zk_str_vector_t *paths = &txn->body.close_session.paths2_delete;
    bool was_empty = zk_map64_remove(&batch->empty_sessions, (uint64_t)txn->header.client_id) != NULL;
    bool has_gap = paths->count < 0 && !was_empty;
    zk_feed_change_t *notice;

    for (int32_t i = 0; i < paths->count; i++)
        if (zk_str_equal_c(paths->items[i], ZK_TXN_MORE_PATHS))
            has_gap = true;
        else
            add_operation(batch, request, &txn->header,
                          &(zk_txn_op_t){.kind = ZK_OP_DELETE, .path = paths->items[i], .data = ZK_STR_NULL});
    notice = has_gap ? begin(batch, request, &txn->header, ZK_OP_SET_ACL, request->path) : NULL;
    if (notice != NULL) {
        notice->record.version = -1;
        notice->record.withheld = true;
    }
}

bool zk_feed_batch_add(zk_feed_batch_t *batch, const zk_changes_request_t *request,
                       const zk_txn_decoded_t *txn)
{
    zk_txn_ops_t ops;
    zk_txn_op_t op;

    if (txn->header.type == ZK_OP_CLOSE_SESSION)
        add_close(batch, request, txn);
    else if (txn->header.type == ZK_OP_CREATE_SESSION)
        (void)zk_map64_set(&batch->empty_sessions, (uint64_t)txn->header.client_id, batch->arena /* any pointer */);
    for (zk_txn_ops_begin(&ops, txn, batch->arena); zk_txn_ops_next(&ops, &op);)
        add_operation(batch, request, &txn->header, &op);
    if (batch->first_zxid == 0) {
        batch->first_zxid = txn->header.zxid;
        batch->first_time = txn->header.time;
    }
    batch->zxid = txn->header.zxid;
    return batch->bytes < zk_feed_bytes_max(request) && batch->above_bytes < ZK_FEED_BYTES_DEFAULT;
}
