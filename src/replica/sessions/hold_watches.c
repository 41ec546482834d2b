/* hold_watches.c -- fires the watches of held clients for the difference that a leader's snapshot makes.
 *
 * A snapshot has no txns, so the watched znodes are noted before it replaces the tree, and compared afterwards.
 * That suffices for a one-time watch.  A persistent watch promises every change in order, so its client is closed if
 * anything that it watches has changed.  A znode that came and went leaves a trace: its parent counts more creations
 * than it has new children.  A client whose watch may have missed such a znode is closed, and so is one whose watches
 * need more notes than there is memory for. */
#include "replica/sessions/hold_internal.h"

#include <stdlib.h>

#include "base/map.h"
#include "base/mutation.h"
#include "replica/requests/watches.h"

enum { NOTE_BYTES = 96 }; /* with its place in the map, and without its path */

typedef struct note {
    int64_t czxid, mzxid, pzxid;
    const zk_acl_list_t *acl; /* decides who is told of its deletion */
    int32_t creations;        /* of children */
    bool existed;
    bool is_walked;    /* its subtree in the new tree is examined, and ... */
    bool has_changes;  /* ... has changed */
    bool is_counted;   /* the children of the new tree are, and ... */
    bool hides_child;  /* ... one of them may have come and gone */
} note_t;

typedef struct zk_hold_notes {
    zk_map_str_t by_path;
    zk_acl_table_t *acls;
    int64_t bytes;
} notes_t;

void zk_hold_watches_end(zk_hold_t *hold)
{
    const zk_map_str_entry_t *entry;
    uint32_t cursor = 0;

    if (hold->notes == NULL)
        return;
    while ((entry = zk_map_str_next(&hold->notes->by_path, &cursor)) != NULL)
        zk_free(entry->value);
    zk_map_str_free(&hold->notes->by_path);
    zk_acl_table_destroy(hold->notes->acls);
    zk_free(hold->notes);
    hold->notes = NULL;
}

/* ---- notes ---- */

static int32_t creations_of(const zk_znode_t *znode)
{
    zk_stat_persisted_t stat;

    zk_znode_stat_persisted(znode, &stat);
    return stat.cversion;
}

static int64_t czxid_of(const zk_znode_t *znode)
{
    zk_stat_t stat;

    zk_znode_stat(znode, &stat);
    return stat.czxid;
}

/* The note of PATH; a new one describes ZNODE, or with NULL its absence.  NULL: there is no room. */
static note_t *note_at(zk_replica_t *replica, zk_str_t path, const zk_znode_t *znode)
{
    notes_t *notes = replica->hold->notes;
    note_t *note = zk_map_str_get(&notes->by_path, path);

    if (note != NULL || notes->bytes + zk_acl_table_bytes(notes->acls) > replica->options.limits.in_process_bytes)
        return note;
    notes->bytes += NOTE_BYTES + path.length;
    note = zk_calloc(1, sizeof(*note));
    if (znode != NULL)
        *note = (note_t){.czxid = czxid_of(znode),
                         .mzxid = zk_znode_mzxid(znode),
                         .pzxid = zk_znode_pzxid(znode),
                         .acl = zk_acl_intern(notes->acls, &zk_znode_acl(znode)->acl),
                         .creations = creations_of(znode),
                         .existed = true};
    zk_map_str_set(&notes->by_path, path, note);
    return note;
}

/* Also for the paths that no znode can have, but a watch. */
static zk_str_t parent_of(zk_str_t path)
{
    size_t size = zk_str_size(path);

    while (size > 0 && path.data[size - 1] != '/')
        size--;
    return size <= 1 ? zk_str("/") : zk_str_n(path.data, size - 1);
}

/* Note what a watch on PATH depends on; false: there is no room. */
static bool note_watched(zk_replica_t *replica, zk_str_t path)
{
    const zk_znode_t *top = zk_tree_find(replica->tree, path);
    note_t *note = note_at(replica, path, top);

    if (note == NULL)
        return false;
    if (top == NULL) {
        while ((top = zk_tree_find(replica->tree, path)) == NULL)
            path = parent_of(path);
        return note_at(replica, path, top) != NULL;
    }
    return true;
}

static void note_watch(void *baton, uint32_t slot, zk_str_t path, unsigned modes)
{
    zk_replica_t *replica = baton;
    zk_held_client_t *held = zk_replica_client_by_slot(replica, slot)->held;

    (void)modes;
    held->is_lost = held->is_lost || !note_watched(replica, path);
}

void zk_hold_watches_note(zk_replica_t *replica)
{
    replica->hold->notes = zk_calloc(1, sizeof(notes_t));
    replica->hold->notes->acls = zk_acl_table_create();
    zk_watch_visit_all(replica->watches, note_watch, replica);
}

/* ---- changes that a snapshot hides ---- */

static bool is_noted(const note_t *note, const zk_znode_t *znode)
{
    return note->existed && znode != NULL && note->czxid == czxid_of(znode);
}

/* May a child of ZNODE, whose path has NOTE, have been created and deleted since? */
static bool hides_child(const zk_replica_t *replica, const zk_znode_t *znode, note_t *note)
{
    bool is_old = is_noted(note, znode);
    int32_t created = creations_of(znode) - (is_old ? note->creations : 0);

    if (note->is_counted)
        return note->hides_child;
    for (const zk_znode_t *at = zk_znode_first_child(znode); at != NULL && created > 0; at = zk_znode_next_sibling(at))
        created -= !is_old || czxid_of(at) > note->pzxid ? 1 : 0;
    note->is_counted = true;
    /* With a later pzxid the note counts txns that may never have been committed. */
    note->hides_child = created != 0 || note->pzxid > replica->hold->zxid;
    return note->hides_child;
}

/* The same for PATH, which has no znode, and had none. */
static bool hides_absent(zk_replica_t *replica, zk_str_t path)
{
    note_t *note;

    do {
        const zk_znode_t *znode;

        path = parent_of(path);
        znode = zk_tree_find(replica->tree, path);
        note = note_at(replica, path, NULL);
        if (note == NULL || (note->existed && !is_noted(note, znode)) ||
            (znode != NULL && hides_child(replica, znode, note)))
            return true;
    } while (!note->existed);
    return false;
}

/* Has TOP, whose path has NOTE, or any znode below it changed since the hold began? */
static bool has_changes_below(const zk_hold_t *hold, const zk_znode_t *top, note_t *note)
{
    for (const zk_znode_t *at = top; at != NULL && !note->is_walked && !note->has_changes;
         at = zk_znode_next_below(top, at))
        note->has_changes = zk_znode_mzxid(at) > hold->zxid || zk_znode_pzxid(at) > hold->zxid;
    note->is_walked = true;
    return note->has_changes;
}

static void judge_watch(void *baton, uint32_t slot, zk_str_t path, unsigned modes)
{
    zk_replica_t *replica = baton;
    zk_held_client_t *held = zk_replica_client_by_slot(replica, slot)->held;
    const zk_znode_t *znode = zk_tree_find(replica->tree, path);
    note_t *note = zk_map_str_get(&replica->hold->notes->by_path, path);

    if (held->is_lost || ZK_MUTATION(snapshot_hides_znodes))
        return;
    if (znode == NULL && !note->existed)
        held->is_lost = hides_absent(replica, path);
    else if (!is_noted(note, znode))
        held->is_lost = (modes & (ZK_WATCH_PERSISTENT_DATA | ZK_WATCH_PERSISTENT_CHILD | ZK_WATCH_RECURSIVE)) != 0;
    else
        held->is_lost = ((modes & ZK_WATCH_PERSISTENT_DATA) != 0 && zk_znode_mzxid(znode) != note->mzxid) ||
                        ((modes & ZK_WATCH_PERSISTENT_CHILD) != 0 && zk_znode_pzxid(znode) != note->pzxid) ||
                        ((modes & ZK_WATCH_RECURSIVE) != 0 && has_changes_below(replica->hold, znode, note));
}

/* ---- events ---- */

static void fire(zk_replica_t *replica, int type, zk_str_t path, const zk_acl_list_t *acl)
{
    zk_replica_watch_changed(replica, type, path, acl, zk_replica_last_zxid(replica));
}

static void fire_deleted(zk_replica_t *replica, zk_str_t path, const note_t *note)
{
    if (note->existed && !is_noted(note, zk_tree_find(replica->tree, path)))
        fire(replica, ZK_EVENT_TYPE_DELETED, path, note->acl);
}

static void fire_changed(zk_replica_t *replica, zk_str_t path, const note_t *note)
{
    const zk_znode_t *znode = zk_tree_find(replica->tree, path);
    bool is_old = is_noted(note, znode);

    if (znode == NULL)
        return;
    if (!is_old)
        fire(replica, ZK_EVENT_TYPE_CREATED, path, zk_znode_acl(znode));
    else if (zk_znode_mzxid(znode) != note->mzxid)
        fire(replica, ZK_EVENT_TYPE_DATA_CHANGED, path, zk_znode_acl(znode));
    if (zk_znode_pzxid(znode) != (is_old ? note->pzxid : czxid_of(znode)))
        fire(replica, ZK_EVENT_TYPE_CHILDREN_CHANGED, path, zk_znode_acl(znode));
}

static zk_str_t key_of(const zk_map_str_entry_t *entry)
{
    return zk_str_n(entry->key, (size_t)entry->key_length);
}

static int by_path(const void *a, const void *b)
{
    return zk_str_compare(key_of(*(const zk_map_str_entry_t *const *)a), key_of(*(const zk_map_str_entry_t *const *)b));
}

/* As txns would: children are deleted before their parents, and created after them. */
void zk_hold_watches_compare(zk_replica_t *replica)
{
    const zk_map_str_t *notes = &replica->hold->notes->by_path;
    const zk_map_str_entry_t **sorted;
    uint32_t cursor = 0;
    size_t count, i;

    zk_watch_visit_all(replica->watches, judge_watch, replica);
    count = zk_map_str_count(notes);
    sorted = zk_calloc(count + 1, sizeof(*sorted));
    for (i = 0; i < count; i++)
        sorted[i] = zk_map_str_next(notes, &cursor);
    qsort(sorted, count, sizeof(*sorted), by_path);
    for (i = count; i > 0; i--)
        fire_deleted(replica, key_of(sorted[i - 1]), sorted[i - 1]->value);
    for (i = 0; i < count; i++)
        fire_changed(replica, key_of(sorted[i]), sorted[i]->value);
    zk_free(sorted);
}
