/* order.c -- keeps the children of each znode in an order that depends only on the history.
 *
 * The newest child comes first, so a create only adds to the front.  Children of one multi are ordered by name, because
 * a snapshot of another implementation or release does not show which of them was created first.  A parent whose list
 * is out of order is recorded, and sorted at the end of the transaction or load. */
#include "tree/znode.h"

#include <stdlib.h>

typedef struct sibling {
    int64_t czxid;
    zk_znode_t *znode;
} sibling_t;

static sibling_t sibling_of(zk_znode_t *znode)
{
    zk_stat_persisted_t stat;

    zk_body_stat(znode->body, &stat);
    return (sibling_t){stat.czxid, znode};
}

/* Older first.  Shorter names come before longer ones, so numbered names usually need no sorting. */
static int compare_siblings(const void *left, const void *right)
{
    const sibling_t *a = left, *b = right;
    zk_str_t a_name, b_name;

    if (a->czxid != b->czxid)
        return a->czxid < b->czxid ? -1 : 1;
    a_name = zk_body_name(a->znode->body);
    b_name = zk_body_name(b->znode->body);
    if (a_name.length != b_name.length)
        return a_name.length < b_name.length ? -1 : 1;
    return memcmp(a_name.data, b_name.data, zk_str_size(a_name));
}

static bool is_newer(sibling_t a, sibling_t b)
{
    return compare_siblings(&a, &b) > 0;
}

void zk_order_add(zk_tree_t *tree, zk_znode_t *parent, zk_znode_t *previous, zk_znode_t *child, int64_t czxid)
{
    const sibling_t added = {czxid, child};
    zk_znode_t *next;

    if (previous != NULL && is_newer(sibling_of(previous), added))
        zk_znode_link_after(tree, previous, child);
    else
        zk_znode_link(tree, parent, child);
    next = zk_znode_at(tree, child->body->next);
    if (next != NULL && !is_newer(added, sibling_of(next)))
        zk_map64_set(&tree->unordered, zk_znode_slot(parent), parent);
}

/* Sort the first children of PARENT, as far as they were created at FROM_ZXID or later. */
static void sort_children(zk_tree_t *tree, zk_znode_t *parent, int64_t from_zxid)
{
    zk_buffer_t buffer = ZK_BUFFER_INIT;
    sibling_t *siblings;
    zk_znode_t *first;
    size_t count = 0;

    for (; (first = zk_znode_first_child(parent)) != NULL; count++) {
        const sibling_t sibling = sibling_of(first);

        if (sibling.czxid < from_zxid)
            break;
        zk_buffer_append(&buffer, &sibling, sizeof(sibling));
        zk_kept_list_before_removal(tree, first);
        zk_znode_unlink(tree, first);
    }
    siblings = (void *)zk_buffer_bytes(&buffer);
    if (count > 1)
        qsort(siblings, count, sizeof(*siblings), compare_siblings);
    for (size_t i = 0; i < count; i++) {
        zk_znode_link(tree, parent, siblings[i].znode);
        zk_kept_list_after_birth(tree, siblings[i].znode);
    }
    zk_buffer_free(&buffer);
}

void zk_order_clear(zk_tree_t *tree)
{
    zk_map64_free(&tree->unordered);
    tree->unordered = ZK_MAP64_INIT;
}

void zk_order_sort(zk_tree_t *tree, int64_t from_zxid)
{
    const zk_map64_entry_t *entry;
    uint32_t cursor = 0;

    while ((entry = zk_map64_next(&tree->unordered, &cursor)) != NULL) {
        zk_znode_t *parent = entry->value;

        if (parent->body != NULL) /* unless it was deleted meanwhile */
            sort_children(tree, parent, from_zxid);
    }
    zk_order_clear(tree);
}

/* Walks, scans and sorted lists have cursors among the older children, so only those of ZXID may move under them.
 * ZooKeeper's snapshots can contain children of later transactions; their parents are sorted after the last of them. */
void zk_order_after_txn(zk_tree_t *tree, int64_t zxid)
{
    if (zk_map64_count(&tree->unordered) == 0 || zxid < tree->loaded_czxid)
        return;
    if (zxid > tree->loaded_czxid && zxid > tree->last_zxid)
        zk_order_sort(tree, zxid);
    else if (tree->walks == NULL && tree->scans == NULL && tree->sorting_count == 0)
        zk_order_sort(tree, INT64_MIN);
    else
        zk_order_clear(tree);
}
