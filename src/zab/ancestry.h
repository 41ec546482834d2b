/* ancestry.h -- describes a tree, so that unrelated histories are recognized without the leader's logs.
 *
 * A tree that descends from another one either has its oldest znode from that tree, or has deleted all top-level znodes
 * that were ever created in that tree.
 *
 * Histories that began with the same data pass that test.  But each znode also records the zxid and time of its
 * creation and last change, so the tree names transactions whose logs are gone. */
#ifndef ZK_ZAB_ANCESTRY_H
#define ZK_ZAB_ANCESTRY_H

#include "zab/history.h"
#include "zab/zab.h"

/* The top-level znodes that clients have created. */
typedef struct zk_ancestry {
    zk_mark_t oldest; /* czxid and the low bits of ctime; zxid 0: there is none */
    zk_mark_t oldest_persistent; /* the same, without ephemerals */
    uint32_t created, deleted, ephemerals;
    uint32_t znodes; /* of the whole tree */
    bool is_empty;   /* the tree has only the built-in znodes, and no client's data in them */
} zk_ancestry_t;

/* In these functions, a change is a zxid with the low bits of its time. */
typedef struct zk_ancestry_source {
    /* Describe the present tree, with the oldest znode whose czxid is at least FROM.  False if that is not possible. */
    bool (*describe)(void *tree, int64_t from, zk_ancestry_t *ancestry);
    /* The latest change up to ZXID that the first ZNODES_MAX znodes show; zxid 0: there is none. */
    zk_mark_t (*find_change)(void *tree, int64_t zxid, int64_t znodes_max);
    /* True if the logs reach back before CHANGE, and do not have it.  *IS_LOGGED is true if they have it. */
    bool (*lacks_change)(const void *logs, zk_mark_t change, bool *is_logged);
    void *tree;
    const void *logs;
} zk_ancestry_source_t;

/* From now on, ZAB also compares histories with a copy of SOURCE. */
void zk_zab_set_ancestry(zk_zab_t *zab, const zk_ancestry_source_t *source);

#endif
