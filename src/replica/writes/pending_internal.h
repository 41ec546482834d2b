/* pending_internal.h -- the entries of the pending changes, shared by pending*.c. */
#ifndef ZK_REPLICA_WRITES_PENDING_INTERNAL_H
#define ZK_REPLICA_WRITES_PENDING_INTERNAL_H

#include "replica/writes/pending.h"

struct zk_pending_change {
    zk_pending_change_t *chain;
    zk_pending_change_t *owner_next;
    zk_pending_change_t *owner_prev;
    zk_pending_change_t *created;       /* the list of its children that proposed txns create */
    zk_pending_change_t *sibling_next;  /* in such a list */
    zk_pending_change_t **sibling_link; /* what points to it there; NULL: it is in none */
    int64_t linked_owner; /* the session in whose list it is; 0: none */
    int64_t zxid;
    zk_pending_znode_t now; /* holds a reference on its ACL while it exists */
    uint32_t hash;
    int32_t path_length;
    int32_t path_capacity;
    char path[];
};

/* The end of a session is proposed with `zxid`. */
struct zk_session_end {
    zk_session_end_t *next;
    int64_t session_id;
    int64_t zxid;
    int64_t listed_bytes; /* of the paths in its record */
};

static inline zk_str_t zk_pending_change_path(const zk_pending_change_t *change)
{
    return zk_str_n(change->path, (size_t)change->path_length);
}

/* ---- pending.c ---- */

/* The entry of PATH, or NULL. */
const zk_pending_change_t *zk_pending_find(const zk_pending_t *pending, zk_str_t path);
/* The entry of PATH, to be changed by the txn begun; its image is saved on the first touch. */
zk_pending_change_t *zk_pending_edit(zk_pending_t *pending, zk_str_t path);

/* ---- pending_children.c ---- */

/* Put CHANGE first into the list of PARENT; take it out of its list, if it is in one. */
void zk_pending_join_parent(zk_pending_change_t *change, zk_pending_change_t *parent);
void zk_pending_leave_parent(zk_pending_change_t *change);

/* ---- pending_end.c ---- */

/* Is ZNODE, which has no entry, deleted by the proposed end of its session? */
bool zk_pending_has_ended(const zk_pending_t *pending, const zk_znode_t *znode);
/* Remove such children from STATE, which was read from PARENT at PATH.  PARENT has no entry. */
void zk_pending_subtract_ended(const zk_pending_t *pending, const zk_znode_t *parent, zk_str_t path,
                               zk_pending_znode_t *state);
/* The ends of sessions up to ZXID are applied. */
void zk_pending_drop_ends(zk_pending_t *pending, int64_t zxid);
/* The current txn is rolled back: remove the end that it has proposed, if there is one. */
void zk_pending_take_back_end(zk_pending_t *pending);

#endif
