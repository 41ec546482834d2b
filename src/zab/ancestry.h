/* ancestry.h -- describes a tree, so that unrelated histories are recognized without any log.
 *
 * A tree that descends from another one either has its oldest znode from that tree, or has deleted all top-level znodes
 * that were ever created in that tree. */
#ifndef ZK_ZAB_ANCESTRY_H
#define ZK_ZAB_ANCESTRY_H

#include "zab/history.h"
#include "zab/zab.h"

/* The top-level znodes that clients have created. */
typedef struct zk_ancestry {
    zk_mark_t oldest; /* czxid and the low bits of ctime; zxid 0: there is none */
    uint32_t created, deleted;
} zk_ancestry_t;

/* Describe the present tree, with the oldest znode whose czxid is at least FROM.  False if that is not possible. */
typedef bool zk_ancestry_fn(void *baton, int64_t from, zk_ancestry_t *ancestry);

/* From now on, ZAB also compares histories with DESCRIBE. */
void zk_zab_set_ancestry(zk_zab_t *zab, zk_ancestry_fn *describe, void *baton);

#endif
