/* pending_end.c -- deletes a session's ephemerals in the pending state, of which there may be a million.
 *
 * An entry for each would cost more than applying the txn does.  So an ephemeral that no proposed txn has touched gets
 * none: its session is listed as ended, and whatever the tree then finds of it counts as deleted.  The parents get
 * entries, because the number of their children changes. */
#include "replica/pending_internal.h"

#include "tree/digest.h"
#include "tree/path.h"

/* ---- sessions that have ended ---- */

bool zk_pending_has_ended(const zk_pending_t *pending, const zk_znode_t *znode)
{
    return zk_map64_get(&pending->ends, (uint64_t)zk_znode_owner(znode)) != NULL;
}

static void add_end(zk_pending_t *pending, int64_t session_id)
{
    zk_session_end_t *end = zk_malloc(sizeof(*end));

    *end = (zk_session_end_t){NULL, session_id, pending->zxid};
    if (pending->ends_last == NULL)
        pending->ends_first = end;
    else
        pending->ends_last->next = end;
    pending->ends_last = end;
    (void)zk_map64_set(&pending->ends, (uint64_t)session_id, end);
}

void zk_pending_drop_ends(zk_pending_t *pending, int64_t zxid)
{
    while (pending->ends_first != NULL && pending->ends_first->zxid <= zxid) {
        zk_session_end_t *end = pending->ends_first;

        pending->ends_first = end->next;
        if (pending->ends_first == NULL)
            pending->ends_last = NULL;
        (void)zk_map64_remove(&pending->ends, (uint64_t)end->session_id);
        zk_free(end);
    }
}

void zk_pending_take_back_end(zk_pending_t *pending)
{
    zk_session_end_t *before = NULL;
    zk_session_end_t *end = pending->ends_first;

    if (end == NULL || pending->ends_last->zxid != pending->zxid)
        return;
    for (; end->next != NULL; end = end->next)
        before = end;
    (void)zk_map64_remove(&pending->ends, (uint64_t)end->session_id);
    zk_free(end);
    pending->ends_last = before;
    if (before == NULL)
        pending->ends_first = NULL;
    else
        before->next = NULL;
}

/* ---- the txn that ends a session ---- */

typedef struct session_ending {
    zk_pending_t *pending;
    int64_t session_id;
    zk_arena_t *arena;
    zk_buffer_t path;
    zk_str_vector_t all, left;
    bool has_deleted;
    const zk_znode_t *parent; /* of the last one deleted */
    zk_str_t parent_path;
    int32_t siblings; /* deleted below it, and not yet subtracted from its children */
} session_ending_t;

static zk_str_t add_path(session_ending_t *ending, zk_str_t path)
{
    zk_str_t copy = zk_str_n(zk_arena_copy(ending->arena, path.data, zk_str_size(path)), zk_str_size(path));

    ending->all.items[ending->all.count++] = copy;
    return copy;
}

/* Subtract the znodes deleted below the last parent, all at once because they mostly have the same one. */
static void subtract_siblings(session_ending_t *ending)
{
    zk_pending_t *pending = ending->pending;
    zk_pending_change_t *parent;

    if (ending->siblings == 0)
        return;
    parent = zk_pending_edit(pending, ending->parent_path);
    zk_pending_leave_digest(pending, parent);
    parent->now.num_children -= ending->siblings;
    if (pending->zxid > parent->now.stat.pzxid)
        parent->now.stat.pzxid = pending->zxid;
    zk_pending_enter_digest(pending, parent);
    ending->siblings = 0;
}

static void delete_untouched(session_ending_t *ending, const zk_znode_t *znode, zk_str_t path)
{
    zk_stat_persisted_t stat;

    if (zk_znode_parent(znode) != ending->parent) {
        subtract_siblings(ending);
        ending->parent = zk_znode_parent(znode);
        ending->parent_path = zk_path_parent(path);
    }
    ending->siblings++;
    ending->has_deleted = true;
    if (!ending->pending->digest_enabled || !zk_digest_counts(path))
        return;
    zk_znode_stat_persisted(znode, &stat);
    ending->pending->digest -= zk_digest_znode(zk_znode_digest_base(znode), &stat);
}

static void end_in_tree(void *baton, zk_znode_t *znode)
{
    session_ending_t *ending = baton;
    zk_str_t path;

    zk_buffer_clear(&ending->path);
    zk_znode_path(znode, &ending->path);
    path = zk_str_n((const char *)zk_buffer_bytes(&ending->path), zk_buffer_size(&ending->path));
    if (zk_pending_find(ending->pending, path) != NULL)
        return; /* if it will exist, it is in the list of its owner */
    path = add_path(ending, path);
    if (zk_znode_num_children(znode) == 0 && zk_znode_owner(zk_znode_parent(znode)) != ending->session_id) {
        delete_untouched(ending, znode, path);
        return;
    }
    ending->left.items[ending->left.count++] = path;
    (void)zk_pending_edit(ending->pending, path); /* else it would count as deleted already */
}

zk_str_vector_t zk_pending_end_session(zk_pending_t *pending, int64_t session_id, zk_str_vector_t *left,
                                       zk_arena_t *arena)
{
    session_ending_t ending = {.pending = pending, .session_id = session_id, .arena = arena, .path = ZK_BUFFER_INIT};
    bool has_ended = zk_map64_get(&pending->ends, (uint64_t)session_id) != NULL;
    size_t count = has_ended ? 0 : (size_t)zk_tree_session_ephemerals_count(pending->tree, session_id);
    const zk_pending_change_t *change = zk_map64_get(&pending->owners, (uint64_t)session_id);
    const zk_pending_change_t *at;

    ZK_ASSERT(pending->zxid != 0);
    for (at = change; at != NULL; at = at->owner_next)
        count++;
    if (count > 0) {
        ending.all.items = zk_arena_calloc(arena, count, sizeof(zk_str_t));
        ending.left.items = zk_arena_calloc(arena, count, sizeof(zk_str_t));
    }
    for (; change != NULL; change = change->owner_next)
        ending.left.items[ending.left.count++] = add_path(&ending, zk_pending_change_path(change));
    if (!has_ended)
        zk_tree_visit_ephemerals(pending->tree, session_id, end_in_tree, &ending);
    subtract_siblings(&ending);
    if (ending.has_deleted)
        add_end(pending, session_id);
    zk_buffer_free(&ending.path);
    *left = ending.left;
    return ending.all;
}
