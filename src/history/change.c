/* change.c -- applies a transaction to a tree of the past, and reports each znode that it changes.
 *
 * Only operations on the kept subtree, and on the znodes on the way to it, are applied.  In a
 * partial tree a znode that a record names and the tree lacks is created first, with zxid 0 as the
 * mark that its content is unknown. */
#include "history/past.h"

#include "tree/digest.h"
#include "tree/path.h"
#include "wire/opcode.h"

typedef struct applying {
    zk_past_t *past;
    const zk_txn_header_t *header;
    zk_change_fn_t *changed;
    void *baton;
} applying_t;

/* The znode that an operation changes; null for other operations. */
static zk_str_t path_of(int32_t type, const zk_txn_body_t *body)
{
    switch (type) {
    case ZK_OP_CREATE:
    case ZK_OP_CREATE2:
        return body->create.path;
    case ZK_OP_CREATE_CONTAINER:
        return body->create_container.path;
    case ZK_OP_CREATE_TTL:
        return body->create_ttl.path;
    case ZK_OP_DELETE:
    case ZK_OP_DELETE_CONTAINER:
        return body->delete_.path;
    case ZK_OP_SET_DATA:
    case ZK_OP_RECONFIG:
        return body->set_data.path;
    case ZK_OP_SET_ACL:
        return body->set_acl.path;
    default:
        return ZK_STR_NULL;
    }
}

static bool is_create(int32_t type)
{
    return type == ZK_OP_CREATE || type == ZK_OP_CREATE2 || type == ZK_OP_CREATE_CONTAINER ||
           type == ZK_OP_CREATE_TTL;
}

/* ---- partial trees ---- */

/* Create PATH, of which only the name is known, and what is missing above it.  OWNER: the session
 * whose ephemeral it is, else 0. */
static void assume(zk_past_t *past, zk_str_t path, int64_t owner)
{
    zk_txn_header_t header = {.client_id = owner};
    zk_txn_body_t body = {.create = {.path = path, .acl = {.count = -1}, .ephemeral = owner != 0}};
    size_t i;

    body.create.data = ZK_STR_NULL;
    for (i = 1; i < zk_str_size(path); i++) {
        zk_txn_body_t above = body;

        above.create.path = zk_str_n(path.data, i);
        above.create.ephemeral = false;
        if (path.data[i] == '/' && zk_tree_find(past->tree, above.create.path) == NULL)
            zk_tree_apply_op(past->tree, &header, ZK_OP_CREATE, &above, past->arena);
    }
    if (zk_tree_find(past->tree, path) == NULL)
        zk_tree_apply_op(past->tree, &header, ZK_OP_CREATE, &body, past->arena);
}

/* ---- reports ---- */

static void report(const applying_t *applying, zk_change_t *change)
{
    const zk_past_t *past = applying->past;
    const zk_znode_t *znode = zk_tree_find(past->tree, change->path);
    bool is_creation = change->kind == ZK_CHANGE_CREATE;

    if ((znode != NULL) == is_creation || !zk_past_covers(past, change->path))
        return;
    change->header = applying->header;
    change->before = znode;
    change->is_before_known = znode == NULL || !past->is_partial || zk_znode_mzxid(znode) != 0;
    applying->changed(applying->baton, change);
}

static void report_create(const applying_t *applying, int32_t type, const zk_txn_body_t *body)
{
    zk_change_t change = {.kind = ZK_CHANGE_CREATE, .type = type, .path = path_of(type, body)};

    if (type == ZK_OP_CREATE_CONTAINER) {
        change.data = body->create_container.data;
        change.acl = &body->create_container.acl;
        change.znode_kind = ZK_ZNODE_CONTAINER;
    } else if (type == ZK_OP_CREATE_TTL) {
        change.data = body->create_ttl.data;
        change.acl = &body->create_ttl.acl;
        change.znode_kind = ZK_ZNODE_TTL;
    } else {
        change.data = body->create.data;
        change.acl = &body->create.acl;
        change.znode_kind = body->create.ephemeral ? ZK_ZNODE_EPHEMERAL : ZK_ZNODE_PERSISTENT;
    }
    report(applying, &change);
}

static void report_operation(const applying_t *applying, int32_t type, const zk_txn_body_t *body)
{
    zk_change_t change = {.type = type, .path = path_of(type, body), .data = ZK_STR_NULL};

    if (is_create(type)) {
        report_create(applying, type, body);
        return;
    }
    change.kind = ZK_CHANGE_DELETE;
    if (type == ZK_OP_SET_DATA || type == ZK_OP_RECONFIG) {
        change.kind = ZK_CHANGE_SET_DATA;
        change.data = body->set_data.data;
        change.version = body->set_data.version;
    } else if (type == ZK_OP_SET_ACL) {
        change.kind = ZK_CHANGE_SET_ACL;
        change.acl = &body->set_acl.acl;
        change.version = body->set_acl.version;
    }
    report(applying, &change);
}

static void report_ephemeral(void *baton, zk_znode_t *znode)
{
    zk_change_t change = {.kind = ZK_CHANGE_DELETE, .type = ZK_OP_CLOSE_SESSION};
    zk_buffer_t path = ZK_BUFFER_INIT;

    zk_znode_path(znode, &path);
    change.path = zk_str_n((const char *)zk_buffer_bytes(&path), zk_buffer_size(&path));
    change.data = ZK_STR_NULL;
    report(baton, &change);
    zk_buffer_free(&path);
}

/* ---- transactions ---- */

static void apply_operation(applying_t *applying, int32_t type, const zk_txn_body_t *body)
{
    zk_past_t *past = applying->past;
    zk_str_t path = path_of(type, body);

    if (zk_str_size(path) == 0 ||
        (!zk_path_is_within(path, past->top) && !zk_path_is_within(past->top, path)))
        return;
    if (past->is_partial && zk_path_has_parent_form(path))
        assume(past, is_create(type) ? zk_path_parent(path) : path, 0);
    if (applying->changed != NULL)
        report_operation(applying, type, body);
    zk_tree_apply_op(past->tree, applying->header, type, body, past->arena);
}

static void end_session(applying_t *applying, const zk_txn_body_t *body)
{
    zk_past_t *past = applying->past;
    const zk_str_vector_t *paths = &body->close_session.paths2_delete;
    int64_t session_id = applying->header->client_id;
    int32_t i;

    for (i = 0; past->is_partial && i < paths->count; i++)
        if (zk_past_covers(past, paths->items[i]) && zk_path_has_parent_form(paths->items[i]))
            assume(past, paths->items[i], session_id);
    if (applying->changed != NULL)
        zk_tree_visit_ephemerals(past->tree, session_id, report_ephemeral, applying);
    zk_tree_apply_op(past->tree, applying->header, ZK_OP_CLOSE_SESSION, body, past->arena);
    zk_map64_remove(&past->sessions, (uint64_t)session_id);
}

/* Apply the operations of MULTI, unless one of them failed: then none was carried out. */
static void apply_multi(applying_t *applying, const zk_multi_txn_t *multi)
{
    int32_t i;

    for (i = 0; i < multi->txns.count; i++)
        if (multi->txns.items[i].type == ZK_OP_ERROR)
            return;
    for (i = 0; i < multi->txns.count; i++) {
        const zk_txn_t *entry = &multi->txns.items[i];
        zk_reader_t reader = zk_reader(entry->data.data, zk_str_size(entry->data));
        zk_txn_body_t body;

        if (entry->type != ZK_OP_MULTI && entry->type != ZK_OP_CLOSE_SESSION &&
            zk_txn_decode_body(&body, entry->type, &reader, applying->past->arena))
            apply_operation(applying, entry->type, &body);
    }
}

void zk_past_apply(zk_past_t *past, const zk_txn_decoded_t *txn, zk_change_fn_t *changed,
                   void *baton)
{
    applying_t applying = {past, &txn->header, changed, baton};

    zk_arena_reset(past->arena);
    switch (txn->header.type) {
    case ZK_OP_MULTI:
        apply_multi(&applying, &txn->body.multi);
        break;
    case ZK_OP_CREATE_SESSION:
        zk_tree_add_session(past->tree, txn->header.client_id);
        if (txn->body.create_session.time_out >= 0)
            zk_map64_set(&past->sessions, (uint64_t)txn->header.client_id,
                         (void *)((uintptr_t)txn->body.create_session.time_out + 1));
        break;
    case ZK_OP_CLOSE_SESSION:
        end_session(&applying, &txn->body);
        break;
    default:
        apply_operation(&applying, txn->header.type, &txn->body);
        break;
    }
    zk_tree_applied(past->tree, txn->header.zxid);
    past->zxid = txn->header.zxid;
    past->time_ms = txn->header.time;
    if (txn->header.type != ZK_OP_ERROR) { /* whose record has none, and changes nothing */
        past->has_digest = txn->has_digest && txn->digest.version == ZK_DIGEST_VERSION;
        past->digest = (uint64_t)txn->digest.tree_digest;
    }
}
