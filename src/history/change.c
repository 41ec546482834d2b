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
    bool is_creation = change->kind == ZK_OP_CREATE;

    if ((znode != NULL) == is_creation || !zk_past_covers(past, change->path))
        return;
    change->header = applying->header;
    change->before = znode;
    change->is_before_known = znode == NULL || !past->is_partial || zk_znode_mzxid(znode) != 0;
    applying->changed(applying->baton, change);
}

static void report_operation(const applying_t *applying, const zk_txn_op_t *op)
{
    static const zk_znode_kind_t kinds[] = {[ZK_CREATE_PERSISTENT] = ZK_ZNODE_PERSISTENT,
                                            [ZK_CREATE_EPHEMERAL] = ZK_ZNODE_EPHEMERAL,
                                            [ZK_CREATE_CONTAINER] = ZK_ZNODE_CONTAINER,
                                            [ZK_CREATE_TTL] = ZK_ZNODE_TTL};
    zk_change_t change = {.kind = op->kind, .type = op->type, .path = op->path, .data = op->data, .acl = op->acl,
                          .version = op->version, .znode_kind = kinds[op->flags]};

    report(applying, &change);
}

static void report_ephemeral(void *baton, zk_znode_t *znode)
{
    zk_change_t change = {.kind = ZK_OP_DELETE, .type = ZK_OP_CLOSE_SESSION};
    zk_buffer_t path = ZK_BUFFER_INIT;

    zk_znode_path(znode, &path);
    change.path = zk_buffer_str(&path);
    change.data = ZK_STR_NULL;
    report(baton, &change);
    zk_buffer_free(&path);
}

/* ---- transactions ---- */

static void apply_operation(applying_t *applying, const zk_txn_op_t *op)
{
    zk_past_t *past = applying->past;
    zk_str_t path = op->path;
    zk_txn_body_t body = *op->body;

    if (zk_str_size(path) == 0 ||
        (!zk_path_is_within(path, past->top) && !zk_path_is_within(past->top, path)))
        return;
    if (past->skips != NULL && past->skips(past->skips_baton, applying->header, op))
        return;
    if (past->is_partial && zk_path_has_parent_form(path))
        assume(past, op->kind == ZK_OP_CREATE ? zk_path_parent(path) : path, 0);
    if (applying->changed != NULL)
        report_operation(applying, op);
    if (op->kind == ZK_OP_CREATE) /* each kind of creation begins with the path and the data */
        body.create.data = zk_past_value(past, path, op->data);
    else if (op->kind == ZK_OP_SET_DATA)
        body.set_data.data = zk_past_value(past, path, op->data);
    zk_tree_apply_op(past->tree, applying->header, op->type, &body, past->arena);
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

void zk_past_apply(zk_past_t *past, const zk_txn_decoded_t *txn, zk_change_fn_t *changed,
                   void *baton)
{
    applying_t applying = {past, &txn->header, changed, baton};
    zk_txn_ops_t ops;
    zk_txn_op_t op;

    zk_arena_reset(past->arena);
    switch (txn->header.type) {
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
        for (zk_txn_ops_begin(&ops, txn, past->arena); zk_txn_ops_next(&ops, &op);)
            apply_operation(&applying, &op);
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
