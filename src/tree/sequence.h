/* sequence.h -- tells which parent is nearest to the end of its sequence numbers. */
#ifndef ZK_TREE_SEQUENCE_H
#define ZK_TREE_SEQUENCE_H

#include "tree/tree.h"

/* Above this, less than a quarter of the numbers is left, and operators are warned. */
#define ZK_SEQUENCE_HIGH (INT32_MAX / 4 * 3)

/* The highest sequence counter of TREE.  The path of its znode is appended to PATH, which may be NULL.  After that
 * znode was deleted, only znodes that have been created or changed since are considered, so the result may be 0. */
int32_t zk_tree_highest_sequence(const zk_tree_t *tree, zk_buffer_t *path);

#endif
