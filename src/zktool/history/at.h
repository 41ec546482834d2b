/* at.h -- opens the tree as it was at a moment, and visits a subtree of it by name. */
#ifndef ZK_ZKTOOL_HISTORY_AT_H
#define ZK_ZKTOOL_HISTORY_AT_H

#include "history/past.h"
#include "zktool/history/history_files.h"

/* The tree below PATH at the moment TEXT, which OPTION gave; NULL: the last state.  ZK_E_NOT_FOUND,
 * with a note, when HISTORY ends before a zxid that is asked for, or when logs that may reach up to a time that is
 * asked for were deleted. */
apr_status_t zk_tool_open_past(zk_past_t **past, const zk_history_t *history, const char *option,
                               const char *text, const char *path, apr_pool_t *pool,
                               zk_note_t *note);

/* Warn if TEXT asked for the last state, and PAST ends before LOGGED, which is from zk_tool_logged_zxid. */
void zk_tool_warn_if_outdated(const zk_tool_t *tool, const zk_past_t *past, const char *text, int64_t logged);

/* Call VISIT(BATON, znode, path) for TOP and everything below it, siblings in the order of their
 * names, parents first.  VISIT returns whether to go on below that znode. */
void zk_tool_visit(const zk_znode_t *top,
                   bool (*visit)(void *baton, const zk_znode_t *znode, zk_str_t path), void *baton);

#endif
