/* kept_list.h -- keeps the children of parents that are listed often, encoded as a reply has them.
 *
 * A list is kept from its second listing on.  Creates and deletes then update it, until it is unused, takes longer to
 * update than to encode again, or finds no room.  It is a cache: it has the names in the order of the siblings, so a
 * reply does not depend on who has asked before. */
#ifndef ZK_TREE_KEPT_LIST_H
#define ZK_TREE_KEPT_LIST_H

#include "base/blob.h"
#include "tree/tree.h"

#define ZK_KEPT_PART_BYTES (16 * 1024)
#define ZK_KEPT_CHILDREN_MIN 16 /* fewer are encoded as fast as they are looked up */
#define ZK_KEPT_LISTS_MAX 16384

/* Every child of PARENT as length and name, without their number; valid until the tree changes, a blob for as long as
 * it is held.  NULL: the list is not kept, or not complete although up to STEP more children were added. */
const zk_blobs_t *zk_kept_list_of(zk_tree_t *tree, const zk_znode_t *parent, int32_t step);

/* All lists together may take BYTES; 0, as at first: none is kept. */
void zk_kept_lists_limit(zk_tree_t *tree, int64_t bytes);
int64_t zk_kept_lists_bytes(const zk_tree_t *tree);

/* Is a list kept only in part? */
bool zk_kept_lists_has_more(const zk_tree_t *tree);

/* Add up to STEP more children to such a list. */
void zk_kept_lists_step(zk_tree_t *tree, int32_t step);

/* Free the lists that were not asked for since the last call. */
void zk_kept_lists_drop_unused(zk_tree_t *tree);

#endif
