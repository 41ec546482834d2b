/* new_dirs.h -- makes the data directory of a new server, or those of a new ensemble, from a tree.
 *
 * The calls come in the order of this file.  Everything is written below tmp-restore, and version-2 gets its place when
 * all is complete and durable.  Only an existing dataDir is written in place. */
#ifndef ZK_ZKTOOL_RESTORE_NEW_DIRS_H
#define ZK_ZKTOOL_RESTORE_NEW_DIRS_H

#include "history/past.h"
#include "zktool/tool.h"

#define ZK_NEW_DIRS_MAX 32

typedef struct zk_new_dirs {
    const zk_tool_t *tool;
    const char *to;
    int id_list[ZK_NEW_DIRS_MAX];
    int ids_count; /* 0: one server without an id */
    bool dry_run;  /* set by the caller: TO is only looked at */
    bool expires_sessions; /* set by the caller, for zk_candidate_restore */
    bool may_be_data_dir;  /* set by the caller: TO may have other files than snapshots and logs */
    bool is_in_place;      /* it has such files */
    bool made_dir; /* TO did not exist */
    bool is_blocked;
    int64_t epoch;        /* of --above, until the new one is chosen */
    const char *snapshot; /* one of those that were written, until they are finished */
} zk_new_dirs_t;

/* Read the options --to, --ids and --above; returns ZK_TOOL_OK, or the exit code after rejecting them. */
int zk_new_dirs_parse(zk_new_dirs_t *dirs, const zk_tool_t *tool, const zk_arguments_t *arguments);

/* TO must be empty, or not exist; then it is created.  See also `may_be_data_dir`. */
apr_status_t zk_new_dirs_take(zk_new_dirs_t *dirs, zk_note_t *note);

/* Optional: put a plain file in the place of each version-2.  If the process is killed, no server starts there with an
 * empty tree. */
apr_status_t zk_new_dirs_block(zk_new_dirs_t *dirs, zk_note_t *note);

/* Choose the epoch of the new data, above the epoch KNOWN. */
int64_t zk_new_dirs_choose_epoch(zk_new_dirs_t *dirs, int64_t known);

/* Write PAST as the beginning of EPOCH, as private as the file SOURCE (NULL: for this user alone). */
[[nodiscard]] apr_status_t zk_new_dirs_write(zk_new_dirs_t *dirs, zk_past_t *past, int64_t epoch, const char *source,
                                             zk_note_t *note);

[[nodiscard]] apr_status_t zk_new_dirs_finish(const zk_new_dirs_t *dirs, zk_note_t *note);

/* Print the dataDir of each server. */
void zk_new_dirs_print(const zk_new_dirs_t *dirs);

/* After a failure that follows zk_new_dirs_take: remove all that was made. */
void zk_new_dirs_remove(const zk_new_dirs_t *dirs);

#endif
