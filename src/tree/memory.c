/* memory.c -- tells how much memory the znodes take. */
#include "tree/znode.h"

enum {
    OPEN_PAGES_BYTES = 1024 * 1024,      /* each size of cells has a page that is being filled */
    SLOT_BYTES = sizeof(zk_znode_t) + 8, /* and its part of the index */
    ENTRY_BYTES = 64                     /* in the map of a session's ephemerals, or of the reaper */
};

zk_tree_memory_t zk_tree_memory(const zk_tree_t *tree)
{
    const zk_cells_t *cells = &tree->slab.bodies;
    int64_t entries = tree->ephemerals_count + (int64_t)zk_map64_count(&tree->reaped);
    int64_t spare_bytes;

    return (zk_tree_memory_t){
        .used_bytes = cells->cells_bytes + cells->large_bytes + zk_tree_count(tree) * SLOT_BYTES +
                      entries * ENTRY_BYTES + zk_acl_table_bytes(tree->acls) + tree->sorted_bytes,
        .idle_bytes = zk_cells_pages_bytes(cells, &spare_bytes) - cells->cells_bytes};
}

int64_t zk_znode_memory(const zk_znode_t *znode)
{
    return zk_body_memory(znode->body) + SLOT_BYTES + (zk_body_owner(znode->body) != 0 ? ENTRY_BYTES : 0);
}

bool zk_tree_has_room(const zk_tree_t *tree, int64_t bytes_max, size_t size)
{
    zk_tree_memory_t memory = zk_tree_memory(tree);
    int64_t spare_bytes = 0;

    if (size <= ZK_BODY_DATA_MAX)
        (void)zk_cells_pages_bytes(&tree->slab.bodies, &spare_bytes);
    return memory.used_bytes < bytes_max &&
           memory.used_bytes + memory.idle_bytes - spare_bytes - OPEN_PAGES_BYTES - bytes_max / 8 < bytes_max;
}
