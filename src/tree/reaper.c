/* reaper.c -- finds empty containers and expired TTL znodes.
 *
 * A container may be deleted once it had children and has none; one that never had any only after
 * the configured time.  A TTL znode may be deleted when it has no children and was not written for
 * its TTL. The conditions are checked again when the deletion is prepared, so a candidate is only a
 * suggestion.
 *
 * Facts: upstream ContainerManager.java at 3.9.5. */
#include "tree/reaper.h"

#include "tree/znode.h"

/* Entries checked in one call, so that it takes about 0.2 ms however many there are. */
#define LOOKED_AT_MAX 2048

/* The wall-clock time from which ZNODE may be deleted: INT64_MIN: now, INT64_MAX: not before it
 * changes. */
static int64_t due_ms(const zk_tree_t *tree, const zk_reaper_limits_t *limits,
                      const zk_znode_t *znode)
{
    int64_t wait_ms = 0;
    zk_stat_persisted_t stat;
    zk_znode_kind_t kind;

    if (zk_znode_first_child(znode) != NULL)
        return INT64_MAX;
    zk_znode_stat_persisted(znode, &stat);
    kind = zk_tree_owner_kind(tree, stat.ephemeral_owner, &wait_ms);
    if (kind == ZK_ZNODE_CONTAINER) {
        if (stat.cversion > 0)
            return INT64_MIN;
        wait_ms = limits->never_used_ms;
    }
    if (wait_ms == 0 || stat.mtime > INT64_MAX - 1 - wait_ms) /* mtime comes from a txn and may
                                                                 * have any value */
        return INT64_MAX;
    return stat.mtime + wait_ms + 1;
}

int32_t zk_reaper_candidates(const zk_tree_t *tree, const zk_reaper_limits_t *limits,
                             int64_t now_ms, zk_reaper_cursor_t *cursor, int64_t *next_ms, int32_t max,
                             void (*visit)(void *baton, const zk_znode_t *znode), void *baton)
{
    int looks = LOOKED_AT_MAX;
    int32_t visited = 0;

    if (tree->reaped.capacity < cursor->capacity) /* the map has shrunk, which moves its entries */
        cursor->entry = 0;
    cursor->capacity = tree->reaped.capacity;
    while (visited < max && looks-- > 0) {
        const zk_map64_entry_t *entry = zk_map64_next(&tree->reaped, &cursor->entry);
        int64_t due;

        if (entry == NULL) {
            cursor->entry = 0;
            break;
        }
        due = due_ms(tree, limits, entry->value);
        if (due < *next_ms)
            *next_ms = due;
        if (due <= now_ms) {
            visit(baton, entry->value);
            visited++;
        }
    }
    return visited;
}

bool zk_reaper_has_work(const zk_tree_t *tree)
{
    return zk_map64_count(&tree->reaped) > 0;
}
