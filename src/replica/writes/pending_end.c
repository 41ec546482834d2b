/* pending_end.c -- deletes a session's ephemerals in the pending state, of which there may be a million.
 *
 * An entry for each would cost more than applying the txn does.  So an ephemeral that no proposed txn has touched gets
 * none: its session is listed as ended, and whatever the tree then finds of it counts as deleted.  A parent with many
 * children gets an entry, because their number changes.  A parent with few gets none, as there may be as many parents
 * as ephemerals: a lookup checks its children instead. */
#include "replica/writes/pending_internal.h"

#include "tree/digest.h"
#include "tree/path.h"

enum { LENGTH_BYTES = 4 }; /* before each path in a record */

/* ---- sessions that have ended ---- */

bool zk_pending_has_ended(const zk_pending_t *pending, const zk_znode_t *znode)
{
    return zk_map64_get(&pending->ends, (uint64_t)zk_znode_owner(znode)) != NULL;
}

/* An entry contains the path, so a longer path needs more children to justify one. */
static bool has_few_children(const zk_znode_t *znode, zk_str_t path)
{
    return zk_znode_num_children(znode) <= 32 + path.length / 8;
}

void zk_pending_subtract_ended(const zk_pending_t *pending, const zk_znode_t *parent, zk_str_t path,
                               zk_pending_znode_t *state)
{
    if (!has_few_children(parent, path))
        return;
    for (const zk_znode_t *child = zk_znode_first_child(parent); child != NULL; child = zk_znode_next_sibling(child)) {
        const zk_session_end_t *end = zk_map64_get(&pending->ends, (uint64_t)zk_znode_owner(child));

        if (end == NULL)
            continue;
        state->num_children--;
        if (end->zxid > state->stat.pzxid)
            state->stat.pzxid = end->zxid;
    }
}

static void add_end(zk_pending_t *pending, int64_t session_id, int64_t listed_bytes)
{
    zk_session_end_t *end = zk_malloc(sizeof(*end));

    *end = (zk_session_end_t){NULL, session_id, pending->zxid, listed_bytes};
    pending->listed_bytes += listed_bytes;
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
        pending->listed_bytes -= end->listed_bytes;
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
    pending->listed_bytes -= end->listed_bytes;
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
    zk_str_vector_t listed;
    int64_t bytes, bytes_max; /* of `listed` when encoded */
    bool is_truncated;
    const zk_znode_t *parent;          /* of the last ephemeral deleted; NULL: none was */
    zk_pending_change_t *parent_entry; /* NULL: it has none */
} session_ending_t;

/* The result is valid until the next call. */
static zk_str_t path_of(session_ending_t *ending, const zk_znode_t *znode)
{
    zk_buffer_clear(&ending->path);
    zk_znode_path(znode, &ending->path);
    return zk_buffer_str(&ending->path);
}

static void list_path(session_ending_t *ending, zk_str_t path)
{
    ending->is_truncated |= ending->bytes + LENGTH_BYTES + path.length > ending->bytes_max;
    if (ending->is_truncated)
        return;
    ending->bytes += LENGTH_BYTES + path.length;
    ending->listed.items[ending->listed.count++] =
        zk_str_n(zk_arena_copy(ending->arena, path.data, zk_str_size(path)), zk_str_size(path));
}

/* Record in STATE, the znode at PATH, and in the digest that the current txn changes its children. */
static void advance_pzxid(zk_pending_t *pending, zk_str_t path, zk_pending_znode_t *state)
{
    zk_stat_persisted_t before = state->stat;

    if (pending->zxid <= before.pzxid)
        return;
    state->stat.pzxid = pending->zxid;
    if (!pending->digest_enabled || !state->exists || !zk_digest_counts(path))
        return;
    pending->digest -= zk_digest_znode(state->digest_base, &before);
    pending->digest += zk_digest_znode(state->digest_base, &state->stat);
}

static bool is_first_sibling_of_its_owner(const zk_znode_t *znode)
{
    const zk_znode_t *sibling = zk_znode_first_child(zk_znode_parent(znode));

    while (zk_znode_owner(sibling) != zk_znode_owner(znode))
        sibling = zk_znode_next_sibling(sibling);
    return sibling == znode;
}

static void remove_from_parent(session_ending_t *ending, const zk_znode_t *znode, zk_str_t parent_path)
{
    zk_pending_t *pending = ending->pending;
    zk_pending_znode_t state;

    if (zk_znode_parent(znode) != ending->parent) {
        ending->parent = zk_znode_parent(znode);
        ending->parent_entry = NULL;
        if (!has_few_children(ending->parent, parent_path) || zk_pending_find(pending, parent_path) != NULL)
            ending->parent_entry = zk_pending_edit(pending, parent_path);
    }
    if (ending->parent_entry != NULL) {
        ending->parent_entry->now.num_children--;
        advance_pzxid(pending, parent_path, &ending->parent_entry->now);
    } else if (is_first_sibling_of_its_owner(znode) && zk_pending_look(pending, parent_path, &state)) {
        advance_pzxid(pending, parent_path, &state); /* only the digest changes, once for each parent */
    }
}

static void delete_if_untouched(void *baton, zk_znode_t *znode)
{
    session_ending_t *ending = baton;
    zk_str_t path = path_of(ending, znode);
    zk_stat_persisted_t stat;

    if (zk_pending_find(ending->pending, path) != NULL)
        return; /* if it will exist, it is in the list of its owner */
    list_path(ending, path);
    remove_from_parent(ending, znode, zk_path_parent(path));
    if (!ending->pending->digest_enabled || !zk_digest_counts(path))
        return;
    zk_znode_stat_persisted(znode, &stat);
    ending->pending->digest -= zk_digest_znode(zk_znode_digest_base(znode), &stat);
}

/* Nested ephemerals get an entry, which leaves them to the caller. */
static void touch_if_nested(void *baton, zk_znode_t *znode)
{
    session_ending_t *ending = baton;

    if (zk_znode_num_children(znode) > 0 || zk_znode_owner(zk_znode_parent(znode)) == ending->session_id)
        (void)zk_pending_edit(ending->pending, path_of(ending, znode));
}

/* The paths of the ephemerals of SESSION_ID that have entries. */
static zk_str_vector_t touched_paths(const zk_pending_t *pending, int64_t session_id, zk_arena_t *arena)
{
    const zk_pending_change_t *first = zk_map64_get(&pending->owners, (uint64_t)session_id);
    zk_str_vector_t paths = {0, NULL};
    size_t count = 0;

    for (const zk_pending_change_t *at = first; at != NULL; at = at->owner_next)
        count++;
    paths.items = zk_arena_calloc(arena, count + 1, sizeof(zk_str_t));
    for (const zk_pending_change_t *at = first; at != NULL; at = at->owner_next)
        paths.items[paths.count++] = zk_pending_change_path(at);
    return paths;
}

zk_ended_ephemerals_t zk_pending_end_session(zk_pending_t *pending, int64_t session_id, int64_t bytes_max,
                                             zk_arena_t *arena)
{
    session_ending_t ending = {
        .pending = pending, .session_id = session_id, .arena = arena, .path = ZK_BUFFER_INIT, .bytes_max = bytes_max};
    bool has_ended = zk_map64_get(&pending->ends, (uint64_t)session_id) != NULL;
    zk_str_vector_t left;
    int64_t count;

    ZK_ASSERT(pending->zxid != 0 && bytes_max >= 0);
    if (!has_ended)
        zk_tree_visit_ephemerals(pending->tree, session_id, touch_if_nested, &ending);
    left = touched_paths(pending, session_id, arena);
    count = (int64_t)left.count + zk_tree_session_ephemerals_count(pending->tree, session_id);
    if (count > bytes_max / LENGTH_BYTES)
        count = bytes_max / LENGTH_BYTES;
    ending.listed.items = zk_arena_calloc(arena, (size_t)count + 1, sizeof(zk_str_t));
    for (int32_t i = 0; i < left.count; i++) {
        list_path(&ending, left.items[i]);
        /* An entry made after add_end would already lack the child that the caller deletes. */
        (void)zk_pending_edit(pending, zk_path_parent(left.items[i]));
    }
    if (!has_ended)
        zk_tree_visit_ephemerals(pending->tree, session_id, delete_if_untouched, &ending);
    if (ending.parent != NULL)
        add_end(pending, session_id, ending.bytes);
    zk_buffer_free(&ending.path);
    return (zk_ended_ephemerals_t){ending.listed, ending.is_truncated, left};
}
