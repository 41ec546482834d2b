/* expire_sessions.h -- expires all sessions in data that may lack acknowledged writes.
 *
 * A client whose session continued would read older data, and could rely on a lock whose znode no longer exists. */
#ifndef ZK_ZKTOOL_RESTORE_EXPIRE_SESSIONS_H
#define ZK_ZKTOOL_RESTORE_EXPIRE_SESSIONS_H

#include "history/past.h"
#include "zktool/tool.h"

/* False if the operator has passed --keep-sessions. */
bool zk_expire_sessions_is_wanted(const zk_arguments_t *arguments);

/* Remove all sessions and ephemerals from PAST, which is about to be restored.  Returns a line for the operator. */
const char *zk_expire_sessions_in_tree(zk_past_t *past, apr_pool_t *pool);

/* Close all sessions of the opened STORE with the first transactions of EPOCH, which no server has used.  *LOG_PATH (in
 * POOL) is the new log, even after a failure; it is NULL if there is no session. */
apr_status_t zk_expire_sessions_in_log(const char **log_path, zk_store_t *store, int64_t epoch, apr_pool_t *pool,
                                       zk_note_t *note);

/* Remove the log at LOG_PATH (may be NULL) again, before any server has read it. */
void zk_expire_sessions_undo(const char *log_path, const zk_store_t *store, apr_pool_t *pool);

#endif
