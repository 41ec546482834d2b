/* memory.c -- measures the memory of the znodes, and compacts it.
 *
 * A compaction makes two passes over the slots.  The first fills the gaps in pages, and the second empties the blocks
 * that are no longer needed.  Neither needs additional memory. */
#include "tree/znode.h"

enum {
    STEP_SLOTS = 2048,                   /* a step of the compaction takes less than a millisecond */
    OPEN_PAGES_BYTES = 1024 * 1024,      /* each size of cells has a page that is being filled */
    SLOT_BYTES = sizeof(zk_znode_t) + 8, /* and its part of the index */
    ENTRY_BYTES = 64                     /* in the map of a session's ephemerals, or of the reaper */
};

zk_tree_memory_t zk_tree_memory(const zk_tree_t *tree)
{
    const zk_cells_t *cells = &tree->slab.bodies;
    int64_t entries = tree->ephemerals_count + (int64_t)zk_map64_count(&tree->reaped);

    return (zk_tree_memory_t){
        .used_bytes = cells->cells_bytes + cells->large_bytes + zk_tree_count(tree) * SLOT_BYTES +
                      entries * ENTRY_BYTES + zk_acl_table_bytes(tree->acls) + tree->sorted_bytes,
        .idle_bytes = zk_cells_idle_bytes(cells)};
}

int64_t zk_znode_memory(const zk_znode_t *znode)
{
    return zk_body_memory(znode->body) + SLOT_BYTES + (zk_body_owner(znode->body) != 0 ? ENTRY_BYTES : 0);
}

int64_t zk_tree_counted_bytes(const zk_tree_t *tree, int64_t bytes_max)
{
    zk_tree_memory_t memory = zk_tree_memory(tree);
    int64_t excess = memory.idle_bytes - OPEN_PAGES_BYTES - bytes_max / 8;

    return memory.used_bytes + (excess > 0 && bytes_max > 0 ? excess : 0);
}

bool zk_tree_has_room(const zk_tree_t *tree, int64_t bytes_max)
{
    return zk_tree_counted_bytes(tree, bytes_max) < bytes_max;
}

/* Full pages waste less than a sixteenth of their cells, so a compaction always gets below this threshold. */
bool zk_tree_needs_compaction(const zk_tree_t *tree, int64_t bytes_max)
{
    const zk_cells_t *cells = &tree->slab.bodies;
    int64_t bytes = cells->cells_bytes > bytes_max ? cells->cells_bytes : bytes_max;

    return tree->slab.next_moved != 0 || (bytes_max > 0 && zk_cells_idle_bytes(cells) > OPEN_PAGES_BYTES + bytes / 16);
}

void zk_tree_compact(zk_tree_t *tree)
{
    zk_znode_slab_t *slab = &tree->slab;

    for (int i = 0; i < STEP_SLOTS && slab->next_moved < slab->used; i++, slab->next_moved++) {
        zk_znode_t *znode = zk_znode_at(tree, slab->next_moved);

        if (slab->next_moved % ZK_CHUNK_ZNODES != 0 && znode->body != NULL)
            znode->body = zk_body_move(&slab->bodies, znode->body);
    }
    if (slab->next_moved < slab->used)
        return;
    if (slab->bodies.retired_count == 0)
        zk_cells_retire(&slab->bodies);
    else
        zk_cells_free_retired(&slab->bodies);
    slab->next_moved = slab->bodies.retired_count > 0 ? 1 : 0;
}
