/* candidate.h -- describes and ranks the sources from which data can be restored. */
#ifndef ZK_ZKTOOL_RESTORE_CANDIDATE_H
#define ZK_ZKTOOL_RESTORE_CANDIDATE_H

#include <apr_tables.h>

#include "archive/checkpoint.h"
#include "zktool/restore/new_dirs.h"

typedef struct zk_dated_zxid {
    int64_t zxid, time_ms; /* time 0: unknown */
} zk_dated_zxid_t;

/* The files of one server, or a backup.  Logs of different servers are not merged, because one may end in proposals
 * that were never committed, or belong to a history that a restore has undone. */
typedef struct zk_candidate {
    const char *name;
    zk_history_t *history; /* NULL: it cannot be opened */
    bool is_archive;
    zk_archive_checkpoint_t checkpoint; /* of an archive */
    int64_t restored_zxid; /* of a restore over HTTP, which starts no epoch; or 0 */
    int64_t logged_zxid;   /* its server had logged at least this much; 0 or -1: unknown */
    zk_note_t problem; /* why it cannot be read, or not to its end */
    /* set by zk_candidate_describe */
    bool is_usable;
    bool is_empty;       /* no client has ever created a znode */
    bool has_bad_digest; /* the tree differs from what the log says */
    zk_dated_zxid_t last;           /* the last transaction */
    zk_dated_zxid_t oldest, newest; /* changes that identify the history */
    zk_dated_zxid_t change;         /* the last transaction that changed a znode */
    apr_array_header_t *epoch_ends; /* of int64_t, ascending: the highest zxid of each epoch in the tree, and `last` */
    int64_t before_restore;         /* the last of those before a step that looks like a restore; or 0 */
    int64_t rank;        /* `last`, or `change` if nothing has changed since a restore */
    int64_t complete_ms; /* its server had no other changes up to this time */
    int64_t znodes;
    /* set by zk_lineage_compare */
    bool is_alternative;
    const struct zk_candidate *contained_in;
} zk_candidate_t;

/* Open the history of the COUNT arguments WORDS, as zk_tool_open_history does.  `problem` describes a failure. */
apr_status_t zk_candidate_open(zk_candidate_t *candidate, const char *const *words, int count, apr_pool_t *pool);

/* The highest epoch in its files, and at least KNOWN. */
int64_t zk_candidate_epoch(const zk_candidate_t *candidate, int64_t known, apr_pool_t *pool);

/* Record that restoring CANDIDATE yields PAST. */
void zk_candidate_describe(zk_candidate_t *candidate, const zk_past_t *past, apr_pool_t *pool);

/* The lowest of its `epoch_ends` that is at least ZXID; -1 if there is none. */
int64_t zk_candidate_end_from(const zk_candidate_t *candidate, int64_t zxid);

/* The highest of its `epoch_ends` below ZXID; 0 if there is none. */
int64_t zk_candidate_end_before(const zk_candidate_t *candidate, int64_t zxid);

/* Is A the better source if both are of one history?  lineage.h decides whether they are. */
bool zk_candidate_is_better(const zk_candidate_t *a, const zk_candidate_t *b);

/* A warning if it has a data directory without its transaction logs, or without the newest ones; otherwise NULL. */
const char *zk_candidate_missing_logs(const zk_candidate_t *candidate);

/* If it looks restored, print that the loss may begin at that restore. */
void zk_candidate_print_restore(FILE *out, const zk_candidate_t *candidate);

/* "zxid 0x5 (2026-12-24 03:29:50.679)" */
const char *zk_dated_zxid_text(zk_dated_zxid_t position, apr_pool_t *pool);

/* Write PAST, which CANDIDATE describes, to DIRS in an epoch above KNOWN_EPOCH, and print the result.
 * PAST loses its sessions and ephemerals if DIRS says so. */
apr_status_t zk_candidate_restore(const zk_candidate_t *candidate, zk_past_t *past, zk_new_dirs_t *dirs,
                                  int64_t known_epoch, zk_note_t *note);

#endif
