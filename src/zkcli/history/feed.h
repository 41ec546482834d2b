/* feed.h -- follows the changes below a path in the shell's session. */
#ifndef ZK_ZKCLI_HISTORY_FEED_H
#define ZK_ZKCLI_HISTORY_FEED_H

#include "client/feed.h"
#include "zkcli/shell/shell.h"

typedef struct zk_cli_feed {
    zk_shell_t *shell;
    const char *command; /* its name, for messages */
    const char *path;    /* of the subtree */
    bool is_single;      /* only of the znode itself */
    bool is_following;   /* it waits for a server; else it tries each once, as other commands do */
    zk_client_feed_t consumer;
    bool has_news;    /* an event of its watch came since the last request */
    bool has_no_server; /* the first connection has failed */
    int64_t until_ms; /* when to stop waiting for a server, by the monotonic clock; 0: never */
} zk_cli_feed_t;

/* Follow PATH and everything below it from the first change, for COMMAND.  Sends nothing yet. */
void zk_cli_feed_begin(zk_cli_feed_t *feed, zk_shell_t *shell, const char *command, const char *path);

/* Wait until the server has every change up to ZXID, which another one may have told: a member lags for a moment.
 * *LAST, unless it is NULL, is the server's last zxid then.  Goes on after lost connections.  OK also after Ctrl+C and
 * at feed->until_ms.  ZK_CLIENT_FEED_AHEAD, after printing an error: the ensemble has not come so far. */
int32_t zk_cli_feed_reach(zk_cli_feed_t *feed, int64_t zxid, int64_t *last);

/* As zk_client_search_log, once there is a session.  A failure gives 0, and the next request reports it. */
int64_t zk_cli_feed_search(zk_cli_feed_t *feed, zk_log_search_t search);

/* Get the next changes, in the shell's arena.  OK with no changes after Ctrl+C and at feed->until_ms.
 * ZK_CLIENT_FEED_GONE or _AHEAD, after printing an error: no server can go on from there. */
int32_t zk_cli_feed_next(zk_cli_feed_t *feed, zk_changes_response_t *response);

/* The exit code for CODE of zk_cli_feed_next, after printing why it is not OK. */
int zk_cli_feed_finish(zk_cli_feed_t *feed, int32_t code);

/* Wait until there may be new changes, or for TIMEOUT_MS. */
void zk_cli_feed_wait(zk_cli_feed_t *feed, int64_t timeout_ms);

/* End the watch, if there is one. */
void zk_cli_feed_end(zk_cli_feed_t *feed);

#endif
