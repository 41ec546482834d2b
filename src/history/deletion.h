/* deletion.h -- finds the deletes that removed a subtree, and builds the subtree as it would be without them.
 *
 * A log has only single deletes, so the extent of a deletion is inferred, and the caller must show it before writing.
 * A *run* is a session's deletes of persistent znodes in the subtree, without a create there or a pause in between.
 * A deletion is one run and the runs of other sessions that precede it without a pause, as those of a script do.  The
 * runs of applications do not count: they also create znodes there, or mostly delete znodes that arrive meanwhile. */
#ifndef ZK_HISTORY_DELETION_H
#define ZK_HISTORY_DELETION_H

#include <apr_tables.h>

#include "history/past.h"

enum { ZK_DELETION_PAUSE_MS = 60000 };

typedef struct zk_delete_run {
    int64_t session_id; /* of the last delete */
    int64_t first_zxid, last_zxid;
    int64_t first_ms, last_ms;
    int64_t count; /* 0: there is no such run */
} zk_delete_run_t;

typedef struct zk_deletion {
    zk_delete_run_t whole;
    apr_array_header_t *runs;       /* of zk_delete_run_t */
    zk_delete_run_t earlier, later; /* the sums of the other deletes that were read */
    int64_t top_czxid, top_ctime_ms; /* the creation of PATH; the zxid is 0 if the deletion removed PATH */
    bool may_begin_earlier;         /* the files lack the transactions just before it */
} zk_deletion_t;

/* Find the most recent deletion at or below PATH, up to the zxid UNTIL.  The runs of applications count only if the
 * history has no others.  ZK_E_NOT_FOUND if there is none.  DELETION lives in POOL. */
apr_status_t zk_deletion_find(zk_deletion_t *deletion, const zk_history_t *history, zk_str_t path, int64_t until,
                              apr_pool_t *pool, zk_note_t *note);

/* True if a deletion at or below PATH has deletes both up to ZXID and after it.  DELETION then has its beginning. */
bool zk_deletion_spans(zk_deletion_t *deletion, const zk_history_t *history, zk_str_t path, int64_t zxid,
                       apr_pool_t *pool);

/* The subtree of PATH before DELETION, with the changes that other sessions made while it went on, and without the
 * znodes that survived it and were deleted later. */
apr_status_t zk_deletion_undo(zk_past_t **past, const zk_history_t *history, const zk_deletion_t *deletion,
                              zk_str_t path, apr_pool_t *pool, zk_note_t *note);

#endif
