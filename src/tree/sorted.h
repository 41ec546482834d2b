/* sorted.h -- lists the children of a znode in the order of their names, from any name on.
 *
 * The tree has children in no useful order, and writes should not pay for one that nobody reads.  So a parent is sorted
 * when it is first asked for.  One that takes more than a step keeps its sorted list, which creates and deletes then
 * update, until the list is unused.  It is a cache: what a call returns does not depend on who has asked before. */
#ifndef ZK_TREE_SORTED_H
#define ZK_TREE_SORTED_H

#include "tree/tree.h"

/* Returns false to refuse NAME, which ends the visit. */
typedef bool zk_sorted_visit_t(void *baton, zk_str_t name);

/* Visit the names of PARENT's children that are greater than AFTER (null: all).  Returns how many of them VISIT has not
 * taken.  Sorts up to STEP more children first; if that is not enough, visits none and returns the number of all. */
int32_t zk_sorted_visit(zk_tree_t *tree, const zk_znode_t *parent, zk_str_t after, int32_t step,
                        zk_sorted_visit_t *visit, void *baton);

/* Is a parent sorted only in part? */
bool zk_sorted_has_more(const zk_tree_t *tree);

/* Sort up to STEP more children of such a parent. */
void zk_sorted_step(zk_tree_t *tree, int32_t step);

/* Free the lists that were not visited since the last call. */
void zk_sorted_drop_unused(zk_tree_t *tree);

#endif
