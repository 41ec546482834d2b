/* pending.h -- the tree as it will be when everything proposed is applied.
 *
 * A write is checked against this state, not against the tree, so writes need not wait for one
 * another.  It is an overlay: paths that a proposed txn touches, with what the znode will be; all
 * other paths are read from the tree.  The digest that the tree will have is kept as well, because
 * a log record carries it.
 *
 * One txn at a time is prepared: zk_pending_begin, edits, then zk_pending_keep (it is proposed) or
 * zk_pending_rollback (it failed; everything is as before, digest included).  zk_pending_applied
 * drops entries whose changes are now in the tree.
 *
 * A session may own a million ephemerals when it ends.  Those that no proposed txn touches get no entry: while the end
 * of their owner is proposed, they count as deleted.
 *
 * Invariants (zk_pending_check)
 *   1. An entry's zxid is that of the newest proposed txn that touched it, and is not yet applied.
 *   2. Without outstanding proposals the overlay is empty and its digest is the tree's.
 *   3. Session-owned entries that exist are in their owner's list.
 *   4. `ends` lists the sessions whose closeSession is proposed and not applied yet. */
#ifndef ZK_REPLICA_WRITES_PENDING_H
#define ZK_REPLICA_WRITES_PENDING_H

#include "base/arena.h"
#include "base/map.h"
#include "tree/tree.h"

/* A znode as it will be.  Fields but `exists` mean nothing where it does not exist. */
typedef struct zk_pending_znode {
    bool exists;
    int32_t num_children;
    int32_t data_length;  /* 0 for null */
    uint32_t digest_base; /* CRC over path and data */
    zk_stat_persisted_t stat;
    const zk_acl_list_t *acl;
} zk_pending_znode_t;

typedef struct zk_pending_change zk_pending_change_t;

typedef struct zk_session_end zk_session_end_t;

typedef struct zk_touch {
    zk_pending_change_t *change;
    int64_t zxid;
} zk_touch_t;

typedef struct zk_undo {
    zk_pending_change_t *change;
    bool was_absent;
    int64_t zxid;
    zk_pending_znode_t before; /* holds a reference on its ACL */
} zk_undo_t;

typedef struct zk_pending {
    zk_tree_t *tree;
    bool digest_enabled;
    uint64_t digest; /* of the tree when all that is proposed is applied */
    /* the txn being prepared */
    int64_t zxid;
    int64_t time_ms;
    uint64_t digest_before;
    zk_undo_t *undo;
    size_t undo_count, undo_capacity;
    /* the overlay */
    zk_pending_change_t **buckets;
    uint32_t mask;
    uint32_t count;
    zk_touch_t *touches; /* ring in zxid order */
    size_t touches_capacity, touches_head, touches_tail;
    zk_map64_t owners;  /* session id -> first zk_pending_change_t of its list */
    zk_pending_change_t *spare; /* freed entries with short paths */
    zk_map64_t ends;    /* session id -> zk_session_end_t */
    zk_session_end_t *ends_first, *ends_last; /* in zxid order */
    int64_t listed_bytes;                     /* of the paths in their records */
} zk_pending_t;

void zk_pending_init(zk_pending_t *pending, zk_tree_t *tree, bool digest_enabled);
void zk_pending_free(zk_pending_t *pending);

/* Look up what will be at PATH ("" and "/" are the root).  Returns ZNODE->exists. */
bool zk_pending_look(const zk_pending_t *pending, zk_str_t path, zk_pending_znode_t *znode);

/* Visit the paths of the COUNT children that PATH, which is not the root, will have; TEXT is scratch memory.  False:
 * VISIT has ended it by returning false. */
bool zk_pending_visit_children(const zk_pending_t *pending, zk_str_t path, int32_t count, zk_buffer_t *text,
                               bool (*visit)(void *baton, zk_str_t path), void *baton);

void zk_pending_begin(zk_pending_t *pending, int64_t zxid, int64_t time_ms);
void zk_pending_keep(zk_pending_t *pending);
void zk_pending_rollback(zk_pending_t *pending);

/* Edits of the current txn; the caller has checked that they are allowed.  They have the same
 * effects as tree/apply.c. */
void zk_pending_create(zk_pending_t *pending, zk_str_t path, zk_str_t data,
                       const zk_acl_vector_t *acl, int64_t owner, int32_t parent_cversion);
void zk_pending_delete(zk_pending_t *pending, zk_str_t path);
void zk_pending_set_data(zk_pending_t *pending, zk_str_t path, zk_str_t data, int32_t version);
void zk_pending_set_acl(zk_pending_t *pending, zk_str_t path, const zk_acl_vector_t *acl,
                        int32_t aversion);

/* The checksum (zk_digest_base) of the data that the txn ZXID sets at PATH; false: it is not known, for example
 * because a later txn sets other data. */
bool zk_pending_digest_base(const zk_pending_t *pending, zk_str_t path, int64_t zxid, uint32_t *base);

/* Everything up to ZXID has been applied to the tree. */
void zk_pending_applied(zk_pending_t *pending, int64_t zxid);

typedef struct zk_ended_ephemerals {
    zk_str_vector_t listed; /* the paths for the record, with space for one more */
    bool is_truncated;      /* not all of them fit */
    zk_str_vector_t left;   /* touched by proposed txns, or nested; valid until the txn is applied or rolled back */
} zk_ended_ephemerals_t;

/* Delete the ephemerals of SESSION_ID in the current txn, except those `left`, which the caller deletes.  The listed
 * paths take at most BYTES_MAX when encoded.  Both vectors are in ARENA. */
zk_ended_ephemerals_t zk_pending_end_session(zk_pending_t *pending, int64_t session_id, int64_t bytes_max,
                                             zk_arena_t *arena);

const char *zk_pending_check(const zk_pending_t *pending, char *text, size_t size);

#endif
