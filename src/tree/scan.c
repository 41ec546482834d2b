/* scan.c -- visits znodes of a live tree in bounded steps.  See scan.h.
 *
 * The cursor is the next znode.  A bitmap with one bit per slot marks the znodes that are done: visited, or created
 * after the start.  New children are added to the front of lists, and new ephemerals to the end of their set.
 *
 * Invariants
 *   1. The cursor is 0 (end) or a znode of the tree; before its znode is deleted it moves to the successor.
 *   2. `left` is the number of children or ephemerals that are not done. */
#include "tree/scan.h"

#include "base/compiler.h"
#include "tree/znode.h"

#define FETCHED_AHEAD 32u
#define NEIGHBOURS_AHEAD 16u

typedef enum scan_kind { SCAN_CHILDREN, SCAN_DESCENDANTS, SCAN_EPHEMERALS } scan_kind_t;

struct zk_scan {
    zk_tree_t *tree;
    zk_scan_t *next; /* the next running scan */
    scan_kind_t kind;
    uint32_t top;        /* children, descendants: of the znode in this slot */
    int64_t session_id;  /* ephemerals: its */
    uint32_t cursor;     /* slot */
    uint32_t entry_next; /* ephemerals: cursor of the set, after the entry of `cursor` */
    uint32_t left;       /* children, ephemerals */
    uint8_t *done;       /* a bit per slot below slots_count; slots above are newer than the scan */
    uint32_t slots_count;
    zk_scan_visit_t *visit;
    void *baton;
};

static bool is_done(const zk_scan_t *scan, uint32_t slot)
{
    return slot >= scan->slots_count || (scan->done[slot / 8] >> slot % 8 & 1) != 0;
}

static void set_done(zk_scan_t *scan, uint32_t slot)
{
    if (slot < scan->slots_count)
        scan->done[slot / 8] = (uint8_t)(scan->done[slot / 8] | 1U << slot % 8);
}

static void visit(zk_scan_t *scan, uint32_t slot)
{
    if (is_done(scan, slot))
        return;
    set_done(scan, slot);
    if (scan->kind != SCAN_DESCENDANTS)
        scan->left--;
    scan->visit(scan->baton, zk_znode_at(scan->tree, slot));
}

/* ---- the order of each kind ---- */

static const zk_map64_t *ephemerals_of(const zk_scan_t *scan)
{
    const zk_ephemeral_set_t *set = zk_map64_get(&scan->tree->owners, (uint64_t)scan->session_id);

    return set == NULL ? NULL : &set->znodes;
}

/* The slot after the cursor; without the descendants of its znode where SKIP_CHILDREN. */
static uint32_t next_of(zk_scan_t *scan, bool skip_children)
{
    const zk_tree_t *tree = scan->tree;
    const zk_znode_t *znode = zk_znode_at(tree, scan->cursor);
    const zk_map64_entry_t *entry;

    if (scan->kind == SCAN_CHILDREN)
        return znode->body->next;
    if (scan->kind == SCAN_DESCENDANTS) {
        znode = zk_znode_preorder(tree, znode, zk_znode_at(tree, scan->top), skip_children);
        return znode == NULL ? 0 : zk_znode_slot(znode);
    }
    if (ephemerals_of(scan) == NULL)
        return 0; /* zk_tree_remove_session has dissolved the set */
    zk_map64_resume(ephemerals_of(scan), scan->cursor, &scan->entry_next);
    entry = zk_map64_next(ephemerals_of(scan), &scan->entry_next);
    return entry == NULL ? 0 : (uint32_t)entry->key;
}

static bool covers(const zk_scan_t *scan, const zk_znode_t *znode)
{
    if (scan->kind == SCAN_EPHEMERALS)
        return zk_znode_owner(znode) == scan->session_id;
    if (scan->kind == SCAN_CHILDREN)
        return znode->body->parent == scan->top;
    while (znode->body->parent != 0 && znode->body->parent != scan->top)
        znode = zk_znode_at(scan->tree, znode->body->parent);
    return znode->body->parent != 0;
}

/* ---- changes of the tree ---- */

void zk_scan_before_removal(zk_tree_t *tree, const zk_znode_t *znode)
{
    uint32_t slot = zk_znode_slot(znode);
    zk_scan_t *scan;

    for (scan = tree->scans; scan != NULL; scan = scan->next) {
        if (scan->cursor == slot)
            scan->cursor = next_of(scan, true);
        if (!is_done(scan, slot) && covers(scan, znode))
            visit(scan, slot);
        set_done(scan, slot);
    }
}

void zk_scan_after_birth(zk_tree_t *tree, const zk_znode_t *znode)
{
    zk_scan_t *scan;

    for (scan = tree->scans; scan != NULL; scan = scan->next)
        set_done(scan, zk_znode_slot(znode));
}

/* ---- begin, step, end ---- */

static zk_scan_t *begin(zk_tree_t *tree, scan_kind_t kind, const zk_znode_t *top,
                        zk_scan_visit_t *visit_one, void *baton)
{
    zk_scan_t *scan = zk_calloc(1, sizeof(*scan));

    scan->tree = tree;
    scan->kind = kind;
    scan->top = top == NULL ? 0 : zk_znode_slot(top);
    scan->visit = visit_one;
    scan->baton = baton;
    scan->slots_count = tree->slab.used;
    scan->done = zk_calloc((size_t)scan->slots_count / 8 + 1, 1);
    scan->next = tree->scans;
    tree->scans = scan;
    return scan;
}

zk_scan_t *zk_scan_children(zk_tree_t *tree, const zk_znode_t *parent, zk_scan_visit_t *visit_one,
                            void *baton)
{
    zk_scan_t *scan = begin(tree, SCAN_CHILDREN, parent, visit_one, baton);

    scan->cursor = zk_body_first_child(parent->body);
    scan->left = (uint32_t)zk_znode_num_children(parent);
    return scan;
}

zk_scan_t *zk_scan_descendants(zk_tree_t *tree, const zk_znode_t *top, zk_scan_visit_t *visit_one,
                               void *baton)
{
    zk_scan_t *scan = begin(tree, SCAN_DESCENDANTS, top, visit_one, baton);

    scan->cursor = zk_body_first_child(top->body);
    scan->left = 1;
    return scan;
}

zk_scan_t *zk_scan_ephemerals(zk_tree_t *tree, int64_t session_id, zk_scan_visit_t *visit_one,
                              void *baton)
{
    zk_scan_t *scan = begin(tree, SCAN_EPHEMERALS, NULL, visit_one, baton);
    const zk_map64_t *set;
    const zk_map64_entry_t *first;

    scan->session_id = session_id;
    set = ephemerals_of(scan);
    first = set == NULL ? NULL : zk_map64_next(set, &scan->entry_next);
    scan->cursor = first == NULL ? 0 : (uint32_t)first->key;
    scan->left = set == NULL ? 0 : zk_map64_count(set);
    return scan;
}

/* The scan went from slot BEFORE to SLOT: begin to fetch the body of a znode that it probably reaches soon.  Siblings
 * that were created one after the other are neighbours. */
static void fetch_neighbour(const zk_tree_t *tree, uint32_t slot, uint32_t before)
{
    uint32_t guess = slot + (slot - before) * NEIGHBOURS_AHEAD;

    const zk_body_t *body = guess == 0 || guess >= tree->slab.used ? NULL : zk_znode_at(tree, guess)->body;

    if (body == NULL)
        return;
    zk_prefetch(body);
    zk_prefetch((const uint8_t *)body + ZK_CACHE_LINE_BYTES); /* long names */
}

/* Take the next slots, up to SLOTS_MAX, and fetch the names of their znodes into the cache. */
static uint32_t take_slots(zk_scan_t *scan, uint32_t *slots, uint32_t slots_max)
{
    uint32_t before = scan->cursor;
    uint32_t count = 0;

    while (count < slots_max && scan->cursor != 0) {
        uint32_t slot = scan->cursor;

        fetch_neighbour(scan->tree, slot, before);
        before = slot;
        zk_prefetch(zk_znode_at(scan->tree, slot)->body->bytes);
        slots[count++] = slot;
        /* What is below a znode that was created later is newer as well. */
        scan->cursor = next_of(scan, is_done(scan, slot));
    }
    return count;
}

bool zk_scan_step(zk_scan_t *scan, uint32_t znodes_max)
{
    uint32_t slots[FETCHED_AHEAD];
    uint32_t count;
    uint32_t i;

    while (znodes_max > 0 && scan->cursor != 0 && scan->left > 0) {
        count = take_slots(scan, slots, znodes_max < FETCHED_AHEAD ? znodes_max : FETCHED_AHEAD);
        for (i = 0; i < count; i++)
            visit(scan, slots[i]);
        znodes_max -= count;
    }
    return scan->cursor != 0 && scan->left > 0;
}

void zk_scan_end(zk_scan_t *scan)
{
    zk_scan_t **link;

    if (scan == NULL)
        return;
    for (link = &scan->tree->scans; *link != scan; link = &(*link)->next)
        ZK_ASSERT(*link != NULL);
    *link = scan->next;
    zk_free(scan->done);
    zk_free(scan);
}
