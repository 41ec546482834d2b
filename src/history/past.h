/* past.h -- builds the tree as it was after a transaction, and carries it forward while it reports
 * each change.
 *
 * The tree comes from the newest snapshot that is not above that transaction, and from the records
 * after it.  For one subtree, only that and the znodes on the way to it are kept in memory.
 *
 * A Java server writes its snapshots while transactions go on, so that they hold a part of the next
 * ones.  Such a snapshot is right only from the last of those on, its `settled` zxid; for an earlier
 * moment an older snapshot is used. */
#ifndef ZK_HISTORY_PAST_H
#define ZK_HISTORY_PAST_H

#include "base/map.h"
#include "history/history.h"
#include "store/store.h"
#include "tree/tree.h"

typedef struct zk_past {
    zk_tree_t *tree;
    zk_map64_t sessions; /* id -> timeout in ms + 1, as a pointer */
    zk_str_t top;        /* of the subtree that is kept; "/" for all */
    int64_t zxid;        /* the last record that was applied */
    int64_t time_ms;     /* its time; 0: none was applied */
    int64_t settled;     /* the tree is right from this zxid on */
    bool is_partial;     /* znodes may be missing, see zk_past_create */
    bool omits_values;   /* as in zk_history_t */
    bool has_digest;     /* DIGEST is what the log says of the whole tree at `zxid` */
    uint64_t digest;
    zk_snapshot_tail_t tail; /* a format that the server which wrote the loaded snapshot can read */
    zk_arena_t *arena;
    /* NULL, or set by the caller: true for an operation that is not to be applied */
    bool (*skips)(void *baton, const zk_txn_header_t *header, const zk_txn_op_t *op);
    void *skips_baton;
} zk_past_t;

/* One change of a znode, at the moment before it.  Everything is valid during the call. */
typedef struct zk_change {
    int32_t kind;                  /* as in zk_txn_op_t */
    const zk_txn_header_t *header; /* of the transaction: zxid, time, session */
    int32_t
        type; /* of the operation, an opcode; ZK_OP_CLOSE_SESSION when a session's end deletes */
    zk_str_t path;
    const zk_znode_t *before;   /* NULL for a creation */
    bool is_before_known;       /* false: BEFORE stands for a znode whose content no file has */
    zk_str_t data;              /* new, of CREATE and SET_DATA */
    const zk_acl_vector_t *acl; /* new, of CREATE and SET_ACL */
    int32_t version;            /* new, of SET_DATA and SET_ACL */
    zk_znode_kind_t znode_kind; /* of CREATE */
} zk_change_t;

typedef void zk_change_fn_t(void *baton, const zk_change_t *change);

/* A new tree before the first transaction.  With IS_PARTIAL it stands for one that had more znodes,
 * which appear when a record names them.  PAST and a copy of TOP live in POOL. */
zk_past_t *zk_past_create(zk_str_t top, bool is_partial, apr_pool_t *pool);

/* Load SNAPSHOT of HISTORY, as far as it concerns TOP.  ZK_E_NOT_FOUND, before all is read, when it
 * has transactions above ZXID_MAX. */
apr_status_t zk_past_load(zk_past_t **past, const zk_history_t *history,
                          const zk_history_file_t *snapshot, int64_t zxid_max, zk_str_t top,
                          apr_pool_t *pool, zk_note_t *note);

/* The tree below TOP after the transaction ZXID, or after the last one if that is lower. */
apr_status_t zk_past_open(zk_past_t **past, const zk_history_t *history, int64_t zxid, zk_str_t top,
                          apr_pool_t *pool, zk_note_t *note);

/* Apply the transactions of HISTORY that follow PAST, up to ZXID.  After a failure, PAST ends before the gap. */
apr_status_t zk_past_replay(zk_past_t *past, const zk_history_t *history, int64_t zxid, apr_pool_t *pool,
                            zk_note_t *note);

/* Does the log's digest, if it has one, agree with the tree?  Always true for a subtree. */
bool zk_past_agrees(const zk_past_t *past);

/* Apply TXN, the one after `zxid`, and first call CHANGED (may be NULL) for each znode at or below
 * TOP that it changes, in order. */
void zk_past_apply(zk_past_t *past, const zk_txn_decoded_t *txn, zk_change_fn_t *changed,
                   void *baton);

/* Is PATH equal to TOP or below it? */
bool zk_past_covers(const zk_past_t *past, zk_str_t path);

/* DATA of PATH as PAST keeps it. */
zk_str_t zk_past_value(const zk_past_t *past, zk_str_t path, zk_str_t data);

/* Free what PAST holds outside its pool. */
void zk_past_close(zk_past_t *past);

#endif
