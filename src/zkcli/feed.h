/* feed.h -- follows the changes below a path over lost connections and several servers. */
#ifndef ZK_ZKCLI_FEED_H
#define ZK_ZKCLI_FEED_H

#include "zkcli/shell.h"

typedef struct zk_cli_feed {
    zk_shell_t *shell;
    const char *command; /* its name, for messages */
    const char *path;    /* of the subtree */
    bool is_single;      /* only of the znode itself */
    int64_t zxid;        /* to go on after */
    bool
        may_begin_later; /* where the log no longer reaches back to `zxid`, begin with the oldest change */
    int64_t skipped_zxid; /* then: up to which one changes are missing; 0: none */
    bool is_end;         /* the server had nothing newer */
    bool has_watch;         /* of the session that is in use: a change is told by an event */
    bool has_news;          /* such an event came since the last request */
    const zk_host_t *lacks; /* the first server whose log did not lead on; NULL: none */
    int64_t oldest_zxid;    /* the lowest one from which any of them does; -1: none */
    int64_t until_ms;    /* when to stop waiting for a server, by the monotonic clock; 0: never */
    bool has_complained; /* an error was printed */
} zk_cli_feed_t;

/* Wait until the server has every change up to ZXID, which another one may have told: a member lags for a moment.
 * *LAST, unless it is NULL, is the server's last zxid then.  Goes on after lost connections.  OK also after Ctrl+C and
 * at feed->until_ms.  BAD_ARGUMENTS, after printing an error: the ensemble has not come so far. */
int32_t zk_cli_feed_reach(zk_cli_feed_t *feed, int64_t zxid, int64_t *last);

/* Get the next changes, in the shell's arena, and move feed->zxid.  Goes on after lost connections.  OK with no
 * changes after Ctrl+C and at feed->until_ms.  BAD_ARGUMENTS, after printing an error: no server can go on from
 * there. */
int32_t zk_cli_feed_next(zk_cli_feed_t *feed, zk_changes_response_t *response);

/* The exit code for CODE of zk_cli_feed_next, after printing why it is not OK. */
int zk_cli_feed_finish(zk_cli_feed_t *feed, int32_t code);

/* Wait until there may be new changes, or for TIMEOUT_MS. */
void zk_cli_feed_wait(zk_cli_feed_t *feed, int64_t timeout_ms);

/* End the watch, if there is one. */
void zk_cli_feed_end(zk_cli_feed_t *feed);

#endif
