/* past_tree.h -- builds a subtree as it was, from this server's files. */
#ifndef ZK_CONSOLE_PAST_TREE_H
#define ZK_CONSOLE_PAST_TREE_H

#include "console/console_internal.h"
#include "history/past.h"
#include "history/subtree.h"

/* The past that a visitor asks for. */
typedef struct zk_console_past {
    const char *path;
    const char *at; /* a zxid or a time */
    bool is_single; /* without the znodes below the path */
    /* The results. */
    int64_t zxid;        /* of the last transaction up to then */
    int64_t time_ms;     /* the time that was asked for, or else that of the transaction; 0: unknown */
    int64_t intact_zxid; /* the last transaction before the deletion in which the moment lies; 0: there is none */
} zk_console_past_t;

/* List in PUT the znodes of ASKED.  Returns 0, or the status of HTTP with which to refuse it, and a NOTE.  The znodes
 * of PUT live in POOL; PUT is zeroed by the caller, and freed in any case.  SESSION is kept alive.  It must be the
 * superuser's, because no ACL is checked. */
int zk_console_list_past(zk_console_t *console, zk_console_session_t *session, zk_console_past_t *asked,
                         zk_subtree_t *put, apr_pool_t *pool, zk_note_t *note);

#endif
