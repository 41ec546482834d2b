/* past_tree.h -- builds a subtree as it was, from this server's files, for a visitor who may know all of it. */
#ifndef ZK_CONSOLE_PAST_TREE_H
#define ZK_CONSOLE_PAST_TREE_H

#include "console/console_internal.h"
#include "history/past.h"
#include "history/subtree.h"

/* List in PUT what was at and below PATH at the moment AT, a zxid or a time; *ZXID is the last transaction up to then.
 * Returns 0, or the status of HTTP with which to refuse it, and a NOTE.  The znodes of PUT live in POOL; PUT is zeroed
 * by the caller, and freed in any case.  SESSION is the visitor's, and is kept alive.  If the moment lies inside a
 * deletion, *INTACT_ZXID is set to the last transaction before that. */
int zk_console_list_past(zk_console_t *console, zk_console_session_t *session, const char *path, const char *at,
                         zk_subtree_t *put, int64_t *zxid, int64_t *intact_zxid, apr_pool_t *pool, zk_note_t *note);

#endif
