/* history_files.h -- finds the logs and snapshots that a command about the past reads, and the zxid
 * of a moment in them. */
#ifndef ZK_ZKTOOL_HISTORY_HISTORY_FILES_H
#define ZK_ZKTOOL_HISTORY_HISTORY_FILES_H

#include "base/moment.h"
#include "history/history.h"
#include "zktool/tool.h"

/* The configuration that a server of this installation reads; NULL if there is none. */
const char *zk_tool_find_config(apr_pool_t *pool);

/* True if WORD names a backup.  A file with the name of a server's snapshot is none, because it needs its logs. */
bool zk_tool_is_backup(const char *word, apr_pool_t *pool);

/* Open the history that the COUNT arguments WORDS name: data directories, other folders with logs
 * and snapshots, and configurations, which stand for their dataDir, dataLogDir and archive.  The
 * archive of a data directory belongs to it.  Without arguments: the configuration of this
 * installation (ZOOCFGDIR and ZOOCFG, else the zoo.cfg beside the program).  A backup must be the
 * only argument. */
apr_status_t zk_tool_open_history(zk_history_t **history, const char *const *words, int count,
                                  apr_pool_t *pool, zk_note_t *note);

/* The highest zxid that the directories of HISTORY record as logged (store/logged.h); -1 if there is none.  Call this
 * before reading the logs, because a server may be writing. */
int64_t zk_tool_logged_zxid(const zk_history_t *history, apr_pool_t *scratch);

/* True if HISTORY has a data directory without the directory of its logs.  *IS_CERTAIN is false if the server has left
 * no record of a dataLogDir, so that there may be no logs at all. */
bool zk_tool_lacks_logs(const zk_history_t *history, bool *is_certain, apr_pool_t *pool);

#define ZK_TOOL_NO_LOGS                                                                                                \
    "no transaction logs were found in this data directory, so later writes may be missing; if the server has a "      \
    "dataLogDir, that directory must be among the sources"

/* As zk_tool_open_history, and print ZK_TOOL_NO_LOGS as a warning if the history lacks its logs. */
apr_status_t zk_tool_open_and_warn(zk_history_t **history, const zk_tool_t *tool, const char *const *words, int count,
                                   zk_note_t *note);

/* As zk_tool_open_and_warn, for a command that searches the logs: ZK_E_USAGE for a backup. */
apr_status_t zk_tool_open_changes(zk_history_t **history, const zk_tool_t *tool, const char *const *words, int count,
                                  zk_note_t *note);

/* What may have the transactions before those of HISTORY, as the end of a message: "; the archive
 * '...' is missing".  Empty if nothing may. */
const char *zk_tool_describe_rest(const zk_history_t *history, apr_pool_t *pool);

/* The zxid of the last transaction at the moment TEXT (moment.h), which OPTION gave.  ZK_E_USAGE if
 * TEXT is none, is in the future, or is before all records.
 * ZK_E_CORRUPT for a time in a gap of the logs; ZXID is the last one before the gap then. */
apr_status_t zk_tool_find_moment(int64_t *zxid, const zk_history_t *history, const char *option,
                                 const char *text, apr_pool_t *pool, zk_note_t *note);

/* Put the same behind the sentence in NOTE, and return RV. */
apr_status_t zk_tool_add_rest(const zk_history_t *history, apr_status_t rv, apr_pool_t *pool,
                              zk_note_t *note);

/* Read a moment for OPTION; ZK_E_USAGE if TEXT is none or is in the future. */
apr_status_t zk_tool_read_moment(zk_moment_t *moment, const char *option, const char *text,
                                 zk_note_t *note);

/* Remove a slash at the end of *PATH, as typed.  ZK_E_USAGE if it cannot be a znode's. */
apr_status_t zk_tool_take_path(const char **path, apr_pool_t *pool, zk_note_t *note);

/* Print NOTE for the subcommand NAME, and return the exit code for RV. */
int zk_tool_fail(const zk_tool_t *tool, const char *name, apr_status_t rv, const zk_note_t *note);

#endif
