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

static zk_str_t copy(zk_feed_batch_t *batch, zk_str_t text)
{
    if (zk_str_is_null(text))
        return text;
    return zk_str_n(
        zk_arena_copy(batch->arena, text.length > 0 ? text.data : "", zk_str_size(text)),
        zk_str_size(text));
}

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
        made->items[i].id.scheme = copy(batch, acl->items[i].id.scheme);
        made->items[i].id.id = copy(batch, acl->items[i].id.id);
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
    above->change.record.path = copy(batch, path);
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
    change->record.path = copy(batch, path);
    change->record.data = ZK_STR_NULL;
    batch->bytes += CHANGE_BYTES + (int64_t)zk_str_size(path);
    return change;
}

static void put_data(zk_feed_batch_t *batch, zk_feed_change_t *change, zk_str_t data)
{
    change->record.data = copy(batch, data);
    batch->bytes += (int64_t)zk_str_size(data);
}

/* The four bodies of a create begin alike, and differ in what follows. */
static void add_create(zk_feed_batch_t *batch, const zk_changes_request_t *request,
                       const zk_txn_header_t *header, int32_t flags, zk_str_t path, zk_str_t data,
                       const zk_acl_vector_t *acl)
{
    zk_feed_change_t *change = begin(batch, request, header, ZK_OP_CREATE, path);

    if (flags == ZK_CREATE_EPHEMERAL) /* on any path, or a gap notice would reveal a hidden name */
        (void)zk_map64_remove(&batch->empty_sessions, (uint64_t)header->client_id);
    add_above(batch, request, ZK_OP_CREATE, path, acl, 0);
    if (change == NULL)
        return;
    change->record.flags = flags;
    put_data(batch, change, data);
    change->acl = copy_acl(batch, acl);
}

static void add_delete(zk_feed_batch_t *batch, const zk_changes_request_t *request,
                       const zk_txn_header_t *header, zk_str_t path)
{
    (void)begin(batch, request, header, ZK_OP_DELETE, path);
    add_above(batch, request, ZK_OP_DELETE, path, NULL, 0);
}

static void add_operation(zk_feed_batch_t *batch, const zk_changes_request_t *request,
                          const zk_txn_header_t *header, int32_t type, const zk_txn_body_t *body)
{
    zk_feed_change_t *change;

    switch (type) {
    case ZK_OP_CREATE:
    case ZK_OP_CREATE2:
        add_create(batch, request, header,
                   body->create.ephemeral ? ZK_CREATE_EPHEMERAL : ZK_CREATE_PERSISTENT,
                   body->create.path, body->create.data, &body->create.acl);
        break;
    case ZK_OP_CREATE_CONTAINER:
        add_create(batch, request, header, ZK_CREATE_CONTAINER, body->create_container.path,
                   body->create_container.data, &body->create_container.acl);
        break;
    case ZK_OP_CREATE_TTL:
        add_create(batch, request, header, ZK_CREATE_TTL, body->create_ttl.path,
                   body->create_ttl.data, &body->create_ttl.acl);
        break;
    case ZK_OP_DELETE:
    case ZK_OP_DELETE_CONTAINER:
        add_delete(batch, request, header, body->delete_.path);
        break;
    case ZK_OP_SET_DATA:
    case ZK_OP_RECONFIG:
        change = begin(batch, request, header, ZK_OP_SET_DATA, body->set_data.path);
        if (change != NULL) {
            change->record.version = body->set_data.version;
            put_data(batch, change, body->set_data.data);
        }
        break;
    case ZK_OP_SET_ACL:
        add_above(batch, request, ZK_OP_SET_ACL, body->set_acl.path, &body->set_acl.acl,
                  body->set_acl.version);
        change = begin(batch, request, header, ZK_OP_SET_ACL, body->set_acl.path);
        if (change != NULL) {
            change->record.version = body->set_acl.version;
            change->acl = copy_acl(batch, &body->set_acl.acl);
        }
        break;
    default: /* a session, an error, a check: no znode changes */
        break;
    }
}

static bool has_failed(const zk_multi_txn_t *multi)
{
    int32_t i;

    for (i = 0; i < multi->txns.count; i++)
        if (multi->txns.items[i].type == ZK_OP_ERROR)
            return true;
    return false;
}

static void add_multi(zk_feed_batch_t *batch, const zk_changes_request_t *request,
                      const zk_txn_decoded_t *txn)
{
    const zk_multi_txn_t *multi = &txn->body.multi;
    int32_t i;

    if (has_failed(multi))
        return;
    for (i = 0; i < multi->txns.count; i++) {
        const zk_txn_t *entry = &multi->txns.items[i];
        zk_reader_t reader = zk_reader(entry->data.data, zk_str_size(entry->data));
        zk_txn_body_t body;

        if (zk_txn_decode_body(&body, entry->type, &reader, batch->arena))
            add_operation(batch, request, &txn->header, entry->type, &body);
    }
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
            add_delete(batch, request, &txn->header, paths->items[i]);
    notice = has_gap ? begin(batch, request, &txn->header, ZK_OP_SET_ACL, request->path) : NULL;
    if (notice != NULL) {
        notice->record.version = -1;
        notice->record.withheld = true;
    }
}

bool zk_feed_batch_add(zk_feed_batch_t *batch, const zk_changes_request_t *request,
                       const zk_txn_decoded_t *txn)
{
    if (txn->header.type == ZK_OP_MULTI) {
        add_multi(batch, request, txn);
    } else if (txn->header.type == ZK_OP_CLOSE_SESSION) {
        add_close(batch, request, txn);
    } else if (txn->header.type == ZK_OP_CREATE_SESSION) {
        (void)zk_map64_set(&batch->empty_sessions, (uint64_t)txn->header.client_id, batch->arena /* any pointer */);
    } else {
        add_operation(batch, request, &txn->header, txn->header.type, &txn->body);
    }
    if (batch->first_zxid == 0) {
        batch->first_zxid = txn->header.zxid;
        batch->first_time = txn->header.time;
    }
    batch->zxid = txn->header.zxid;
    return batch->bytes < zk_feed_bytes_max(request) && batch->above_bytes < ZK_FEED_BYTES_DEFAULT;
}
