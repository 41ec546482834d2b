/* feed.c -- follows the changes below a path in the shell's session, which it replaces when that expires.
 *
 * client/feed.h decides what to ask; this file sends it, and prints why it cannot go on. */
#include "zkcli/history/feed.h"

#include <inttypes.h>
#include <stdio.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "client/path.h"
#include "client/requests.h"
#include "tree/path.h"
#include "wire/code.h"
#include "wire/opcode.h"
#include "zkcli/superuser.h"
#include "zkcli/tools.h"

enum { STEP_MS = 100, POLL_MS = 500 };
enum { NO_SERVER = -7100 }; /* a CONNECTION_LOSS after which the consumer does not try again */

/* ---- what client/feed.h asks for ---- */

static bool on_event(void *baton, const zk_client_event_t *event)
{
    zk_cli_feed_t *feed = baton;

    if (event->type == ZK_EVENT_TYPE_NONE)
        return true;
    if (!zk_path_is_within(event->path, zk_str(feed->path)))
        return false;
    feed->has_news = true;
    return true;
}

static bool is_over(const zk_cli_feed_t *feed)
{
    return plat_interrupt_seen() || (feed->until_ms != 0 && plat_monotonic_ms() >= feed->until_ms);
}

/* Wait for a session, which is a new one if the last has expired. */
static int32_t await_session(void *owner, bool is_retry)
{
    zk_cli_feed_t *feed = owner;
    zk_shell_t *shell = feed->shell;
    int64_t since_ms = plat_monotonic_ms();

    (void)is_retry;
    if (feed->has_no_server)
        return NO_SERVER;
    while (!is_over(feed)) {
        zk_client_state_t state = zk_client_state(shell->client);
        /* Servers whose data was restored refuse a session that has seen later changes, and never say that it has
         * expired. */
        bool has_expired = !zk_client_is_alive(shell->client) ||
                           (zk_client_session_id(shell->client) != 0 &&
                            plat_monotonic_ms() - since_ms > zk_client_timeout_ms(shell->client));

        if (state == ZK_CLIENT_CONNECTED || state == ZK_CLIENT_CONNECTED_READ_ONLY)
            return ZK_CODE_OK;
        if (state == ZK_CLIENT_AUTH_FAILED)
            break;
        if (!feed->is_following && !has_expired && zk_client_session_id(shell->client) == 0) {
            int32_t code = zk_client_sync(shell->client, zk_str("/"), shell->arena);

            if (zk_client_session_id(shell->client) != 0)
                continue;
            feed->has_no_server = code == ZK_CODE_CONNECTION_LOSS;
            return feed->has_no_server ? NO_SERVER : code;
        }
        if (has_expired) {
            feed->consumer.has_watch = false;
            feed->consumer.lacking = 0; /* a new client has the servers in another order */
            if (!zk_shell_connect(shell, apr_pstrdup(shell->scratch, shell->connect)))
                break;
            zk_cli_begin_superuser(shell);
        }
        if (zk_client_session_id(shell->client) == 0) /* a new session has a whole timeout to authenticate */
            since_ms = plat_monotonic_ms();
        zk_client_step(shell->client, STEP_MS);
    }
    return is_over(feed) ? ZK_CODE_OPERATION_TIMEOUT : ZK_CODE_AUTH_FAILED;
}

static zk_shell_t *begin_request(zk_cli_feed_t *feed)
{
    zk_arena_reset(feed->shell->arena);
    feed->has_news = false;
    return feed->shell;
}

/* An expired session is replaced, so it is no worse than a lost connection. */
static int32_t end_request(int32_t code)
{
    return code == ZK_CODE_SESSION_EXPIRED ? ZK_CODE_CONNECTION_LOSS : code;
}

static int32_t get_changes(void *owner, int64_t after_zxid, zk_changes_response_t *response)
{
    zk_cli_feed_t *feed = owner;
    zk_shell_t *shell = begin_request(feed);

    return end_request(
        zk_client_get_changes(shell->client, zk_str(feed->path), !feed->is_single, after_zxid, response, shell->arena));
}

static int32_t sync_server(void *owner, int64_t *last_zxid)
{
    zk_shell_t *shell = begin_request(owner);
    int32_t code = zk_client_sync(shell->client, zk_str("/"), shell->arena);

    *last_zxid = zk_client_last_zxid(shell->client);
    return end_request(code);
}

static int32_t add_watch(void *owner)
{
    zk_cli_feed_t *feed = owner;
    zk_shell_t *shell = begin_request(feed);

    shell->tap = on_event;
    shell->tap_baton = feed;
    return end_request(zk_client_add_watch(shell->client, zk_str(feed->path), ZK_ADD_WATCH_RECURSIVE, shell->arena));
}

static void await_event(void *owner, int64_t timeout_ms)
{
    const zk_cli_feed_t *feed = owner;
    int64_t until_ms = plat_monotonic_ms() + timeout_ms;
    int64_t left_ms;

    while (!feed->has_news && zk_client_is_alive(feed->shell->client) && !is_over(feed) &&
           (left_ms = until_ms - plat_monotonic_ms()) > 0)
        zk_client_step(feed->shell->client, left_ms < STEP_MS ? left_ms : STEP_MS);
}

static void name_server(void *owner, char name[ZK_CLIENT_FEED_SERVER_BYTES])
{
    const zk_host_t *host = zk_client_server(((zk_cli_feed_t *)owner)->shell->client);

    snprintf(name, ZK_CLIENT_FEED_SERVER_BYTES, "%s:%d", host != NULL ? host->name : "", host != NULL ? host->port : 0);
}

static void leave_server(void *owner)
{
    zk_client_leave_server(((zk_cli_feed_t *)owner)->shell->client, "its log does not reach back far enough");
}

/* ---- for the commands ---- */

void zk_cli_feed_begin(zk_cli_feed_t *feed, zk_shell_t *shell, const char *command, const char *path)
{
    static const zk_client_feed_calls_t calls = {await_session, get_changes, sync_server, add_watch,
                                                 await_event,   name_server, leave_server};

    *feed = (zk_cli_feed_t){.shell = shell, .command = command, .path = path};
    zk_client_feed_init(&feed->consumer, &calls, feed);
    zk_cli_begin_superuser(shell);
}

static int32_t ok_if_over(const zk_cli_feed_t *feed, int32_t code)
{
    return code == ZK_CODE_OPERATION_TIMEOUT && is_over(feed) ? ZK_CODE_OK : code;
}

int32_t zk_cli_feed_reach(zk_cli_feed_t *feed, int64_t zxid, int64_t *last)
{
    int64_t reached = 0;
    int32_t code = zk_client_feed_reach(&feed->consumer, zxid, &reached);

    if (code == ZK_CODE_OK && last != NULL)
        *last = reached;
    if (code == ZK_CLIENT_FEED_AHEAD)
        zk_buffer_printf(&feed->shell->err,
                         "%s: the servers have not reached zxid 0x%" PRIx64 ", their last one is 0x%" PRIx64
                         "; after a restore from a backup, zxids from before it do not count\n",
                         feed->command, (uint64_t)zxid, (uint64_t)reached);
    return ok_if_over(feed, code);
}

int64_t zk_cli_feed_search(zk_cli_feed_t *feed, zk_log_search_t search)
{
    if (await_session(feed, false) != ZK_CODE_OK)
        return 0;
    return zk_client_search_log(begin_request(feed)->client, search, feed->shell->arena);
}

static void tell_gone(const zk_cli_feed_t *feed)
{
    zk_buffer_t *err = &feed->shell->err;

    zk_buffer_printf(err, "%s: no server's log leads on from zxid 0x%" PRIx64, feed->command,
                     (uint64_t)feed->consumer.zxid);
    if (feed->consumer.oldest_zxid >= 0)
        zk_buffer_printf(err, "; the oldest zxid to go on from is 0x%" PRIx64, (uint64_t)feed->consumer.oldest_zxid);
    zk_buffer_printf(err, "\n");
}

int32_t zk_cli_feed_next(zk_cli_feed_t *feed, zk_changes_response_t *response)
{
    int32_t code;

    while ((code = zk_client_feed_next(&feed->consumer, response)) == ZK_CODE_OK &&
           zk_client_last_zxid(feed->shell->client) < feed->consumer.zxid) {
        code = zk_cli_feed_reach(feed, feed->consumer.zxid, NULL);
        if (code != ZK_CODE_OK)
            return code;
    }
    if (code == ZK_CLIENT_FEED_GONE)
        tell_gone(feed);
    return ok_if_over(feed, code);
}

int zk_cli_feed_finish(zk_cli_feed_t *feed, int32_t code)
{
    if (code == ZK_CODE_UNIMPLEMENTED)
        return zk_cli_complain(feed->shell,
                               "this server cannot tell past changes: it runs ZooKeeper");
    if (code == ZK_CODE_NO_AUTH)
        return zk_cli_deny(feed->shell, " With feed.enabled=true, a server shows past changes to all clients, unless "
                                        "a subtree rule denies reading the path or a part of it.");
    if (code == ZK_CLIENT_FEED_GONE || code == ZK_CLIENT_FEED_AHEAD)
        return ZK_CLI_FAILED;
    return zk_cli_finish(feed->shell, code == NO_SERVER ? ZK_CODE_CONNECTION_LOSS : code, feed->path);
}

void zk_cli_feed_wait(zk_cli_feed_t *feed, int64_t timeout_ms)
{
    if (zk_client_feed_wait(&feed->consumer, timeout_ms) != ZK_CODE_OK) /* the server refuses the watch */
        await_event(feed, POLL_MS);
}

void zk_cli_feed_end(zk_cli_feed_t *feed)
{
    zk_shell_t *shell = feed->shell;

    if (feed->consumer.has_watch && zk_client_state(shell->client) == ZK_CLIENT_CONNECTED) {
        zk_arena_reset(shell->arena);
        zk_client_remove_watches(shell->client, zk_str(feed->path), ZK_WATCHER_PERSISTENT_RECURSIVE,
                                 true, shell->arena);
    }
    shell->tap = NULL;
}
