/* pattern_nodes.h -- declares the tree that pattern_parse.c makes of an expression and pattern.c follows; private. */
#ifndef ZK_SASL_PATTERN_NODES_H
#define ZK_SASL_PATTERN_NODES_H

#include "sasl/pattern.h"

enum { PATTERN_OTHERS = 128 }; /* in a set: every letter beyond ASCII */

typedef struct pattern_set {
    bool has[PATTERN_OTHERS + 1];
} pattern_set_t;

typedef enum pattern_kind {
    PATTERN_SET,    /* one letter of SET */
    PATTERN_LETTER, /* LETTER, which is beyond ASCII */
    PATTERN_START,  /* of the text */
    PATTERN_END,
    PATTERN_BOUNDARY,  /* of a word */
    PATTERN_REFERENCE, /* what GROUP has matched */
    PATTERN_CHOICE,    /* INNER, or else OTHER */
    PATTERN_GROUP,     /* INNER; captured unless GROUP is 0 */
    PATTERN_ATOMIC,    /* the first match of INNER, and no other */
    PATTERN_AHEAD,     /* INNER follows */
    PATTERN_BEHIND,    /* INNER ends here */
    PATTERN_REPEAT     /* INNER from MIN to MAX times */
} pattern_kind_t;

/* A sequence is its first node; an empty one is NULL. */
typedef struct pattern_node {
    pattern_kind_t kind;
    struct pattern_node *next, *inner, *other;
    pattern_set_t set;
    const char *letter;
    int group, min, max;
    bool is_negated, is_lazy, ignores_case;
} pattern_node_t;

struct zk_pattern {
    pattern_node_t *first;
    int groups;
    const char *names[ZK_PATTERN_GROUPS_MAX];
};

#endif
