/* subtree_nodes.h -- private to auth/: declares the tree in which subtree rules are kept.
 *
 * The paths of the rules and all their ancestors are nodes.  A search goes down one name at a time, and ends where the
 * nodes end.  So its cost depends neither on the number of rules nor on the depth of a client's path. */
#ifndef ZK_AUTH_SUBTREE_NODES_H
#define ZK_AUTH_SUBTREE_NODES_H

#include "auth/subtree_rules.h"
#include "base/map.h"

typedef struct zk_subtree_node {
    struct zk_subtree_node *parent, *first_child, *next_sibling;
    zk_str_t path;
    const zk_subtree_line_t *enforced, *tried; /* the first line of each; NULL: this path has none */
} zk_subtree_node_t;

struct zk_subtree_rules {
    zk_arena_t *arena;
    zk_map_str_t nodes; /* by path, without the root */
    zk_subtree_node_t root;
    const zk_subtree_line_t *lines;
    uint32_t checksum;
    bool has_trials, needs_users;
};

/* The node with the longest path that contains PATH, which may be any text. */
const zk_subtree_node_t *zk_subtree_node_nearest(const zk_subtree_rules_t *rules, zk_str_t path);

/* The first line of the rule at NODE; NULL if it has none.  WITH_TRIALS: its trial comes first. */
static inline const zk_subtree_line_t *zk_subtree_node_rule(const zk_subtree_node_t *node, bool with_trials)
{
    return with_trials && node->tried != nullptr ? node->tried : node->enforced;
}

/* The same for the nearest rule at or above NODE. */
static inline const zk_subtree_line_t *zk_subtree_node_covering(const zk_subtree_node_t *node, bool with_trials)
{
    while (node->parent != nullptr && zk_subtree_node_rule(node, with_trials) == nullptr)
        node = node->parent;
    return zk_subtree_node_rule(node, with_trials);
}

#endif
