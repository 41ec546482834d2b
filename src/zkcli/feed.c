/* feed.c -- follows the changes below a path over lost connections and several servers.
 *
 * The server keeps nothing about a follower: each request names the zxid to go on after, so after a loss the same
 * request is sent again, to any server.  Where a server's log does not reach back that far, the others are asked.
 *
 * New changes are told by the events of a recursive watch.  Changes of ACLs have no event, and the zxid has to move on
 * with what happens elsewhere, so that it does not fall behind the log: therefore REFRESH_MS. */
#include "zkcli/feed.h"

#include <inttypes.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "client/path.h"
#include "client/requests.h"
#include "wire/code.h"
#include "wire/opcode.h"
#include "zkcli/tools.h"

enum { STEP_MS = 100, REFRESH_MS = 10000, LAG_MS = 5000, LAG_PAUSE_MS = 500 };

/* ---- sessions and servers ---- */

static bool on_event(void *baton, const zk_client_event_t *event)
{
    zk_cli_feed_t *feed = baton;

    if (event->type == ZK_EVENT_TYPE_NONE)
        return true;
    if (!zk_cli_is_below(event->path, zk_str(feed->path)))
        return false;
    feed->has_news = true;
    return true;
}

static bool is_over(const zk_cli_feed_t *feed)
{
    return plat_interrupt_seen() || (feed->until_ms != 0 && plat_monotonic_ms() >= feed->until_ms);
}

/* Wait for a session, which is a new one if the last has expired; false when it is over, or if there can be none. */
static bool await_session(zk_cli_feed_t *feed)
{
    zk_shell_t *shell = feed->shell;
    int64_t since_ms = plat_monotonic_ms();

    while (!is_over(feed)) {
        zk_client_state_t state = zk_client_state(shell->client);
        /* Servers whose data was restored refuse a session that has seen later changes, and never say that it has
         * expired. */
        bool has_expired = !zk_client_is_alive(shell->client) ||
                           (zk_client_session_id(shell->client) != 0 &&
                            plat_monotonic_ms() - since_ms > zk_client_timeout_ms(shell->client));

        if (state == ZK_CLIENT_CONNECTED || state == ZK_CLIENT_CONNECTED_READ_ONLY)
            return true;
        if (state == ZK_CLIENT_AUTH_FAILED)
            return false;
        if (has_expired) {
            feed->has_watch = false;
            feed->lacks = NULL;
            if (!zk_shell_connect(shell, apr_pstrdup(shell->scratch, shell->connect)))
                return false;
        }
        zk_client_step(shell->client, STEP_MS);
    }
    return false;
}

/* ---- where the servers are ---- */

static void tell_ahead(zk_cli_feed_t *feed, int64_t zxid, int64_t last)
{
    zk_buffer_printf(&feed->shell->err,
                     "%s: the servers have not reached zxid 0x%" PRIx64
                     ", their last one is 0x%" PRIx64
                     "; after a restore from a backup, zxids from before it do not count\n",
                     feed->command, (uint64_t)zxid, (uint64_t)last);
    feed->has_complained = true;
}

int32_t zk_cli_feed_reach(zk_cli_feed_t *feed, int64_t zxid, int64_t *last)
{
    zk_shell_t *shell = feed->shell;
    int64_t lag_ends_ms = plat_monotonic_ms() + LAG_MS;

    while (await_session(feed)) {
        int64_t reached;
        int64_t pause_ends_ms;
        int32_t code;

        zk_arena_reset(shell->arena);
        code = zk_client_sync(shell->client, zk_str("/"), shell->arena);
        if (code == ZK_CODE_CONNECTION_LOSS || code == ZK_CODE_SESSION_EXPIRED) {
            lag_ends_ms = plat_monotonic_ms() + LAG_MS;
            continue;
        }
        if (code != ZK_CODE_OK)
            return code;
        reached = zk_client_last_zxid(shell->client);
        if (last != NULL)
            *last = reached;
        if (reached >= zxid)
            return ZK_CODE_OK;
        if (plat_monotonic_ms() >= lag_ends_ms) {
            tell_ahead(feed, zxid, reached);
            return ZK_CODE_BAD_ARGUMENTS;
        }
        pause_ends_ms = plat_monotonic_ms() + LAG_PAUSE_MS;
        while (zk_client_is_alive(shell->client) && !is_over(feed) &&
               plat_monotonic_ms() < pause_ends_ms)
            zk_client_step(shell->client, STEP_MS);
    }
    return is_over(feed) ? ZK_CODE_OK : ZK_CODE_AUTH_FAILED;
}

/* ---- changes ---- */

static void tell_lost(zk_cli_feed_t *feed)
{
    zk_buffer_t *err = &feed->shell->err;

    zk_buffer_printf(err, "%s: no server's log leads on from zxid 0x%" PRIx64, feed->command,
                     (uint64_t)feed->zxid);
    if (feed->oldest_zxid >= 0)
        zk_buffer_printf(err, "; the oldest zxid to go on from is 0x%" PRIx64,
                         (uint64_t)feed->oldest_zxid);
    zk_buffer_printf(err, "\n");
    feed->has_complained = true;
}

/* The log of this server begins at OLDEST_ZXID: ask another one, until all were asked.  False: give up. */
static bool try_another(zk_cli_feed_t *feed, int64_t oldest_zxid)
{
    const zk_host_t *server = zk_client_server(feed->shell->client);

    if (oldest_zxid >= 0 && (feed->oldest_zxid < 0 || oldest_zxid < feed->oldest_zxid))
        feed->oldest_zxid = oldest_zxid;
    if (feed->may_begin_later && feed->oldest_zxid >= 0) {
        feed->zxid = feed->skipped_zxid = oldest_zxid;
        return true;
    }
    if (feed->lacks == server) {
        tell_lost(feed);
        return false;
    }
    if (feed->lacks == NULL)
        feed->lacks = server;
    zk_client_leave_server(feed->shell->client, "its log does not reach back far enough");
    return true;
}

int32_t zk_cli_feed_next(zk_cli_feed_t *feed, zk_changes_response_t *response)
{
    zk_shell_t *shell = feed->shell;
    int32_t code;

    response->changes.count = 0;
    while (await_session(feed)) {
        zk_arena_reset(shell->arena);
        feed->has_news = false;
        code = zk_client_get_changes(shell->client, zk_str(feed->path), !feed->is_single,
                                     feed->zxid, response, shell->arena);
        if (code == ZK_CODE_CONNECTION_LOSS || code == ZK_CODE_SESSION_EXPIRED)
            continue;
        if (code != ZK_CODE_OK)
            return code;
        if (response->zxid >= 0) {
            feed->zxid = response->zxid;
            feed->is_end = response->is_end;
            feed->may_begin_later = false;
            feed->lacks = NULL;
            feed->oldest_zxid = -1;
            if (zk_client_last_zxid(shell->client) >= feed->zxid)
                return ZK_CODE_OK;
            code = zk_cli_feed_reach(feed, feed->zxid, NULL);
            if (code != ZK_CODE_OK)
                return code;
            continue;
        }
        if (!try_another(feed, response->oldest_zxid))
            return ZK_CODE_BAD_ARGUMENTS;
    }
    response->changes.count = 0;
    return is_over(feed) ? ZK_CODE_OK : ZK_CODE_AUTH_FAILED;
}

int zk_cli_feed_finish(zk_cli_feed_t *feed, int32_t code)
{
    if (code == ZK_CODE_UNIMPLEMENTED)
        return zk_cli_complain(
            feed->shell,
            "this server cannot tell past changes: it is ZooKeeper's, or an older Paddock, or it has "
            "feed.enabled=false");
    if (feed->has_complained)
        return ZK_CLI_FAILED;
    return zk_cli_finish(feed->shell, code, feed->path);
}

/* ---- waiting ---- */

void zk_cli_feed_wait(zk_cli_feed_t *feed, int64_t timeout_ms)
{
    zk_shell_t *shell = feed->shell;
    int64_t until_ms = plat_monotonic_ms() + (timeout_ms < REFRESH_MS ? timeout_ms : REFRESH_MS);
    int64_t left_ms;

    if (!feed->has_watch) { /* what came before it is asked for first */
        shell->tap = on_event;
        shell->tap_baton = feed;
        zk_arena_reset(shell->arena);
        feed->has_watch = zk_client_add_watch(shell->client, zk_str(feed->path),
                                              ZK_ADD_WATCH_RECURSIVE, shell->arena) == ZK_CODE_OK;
        return;
    }
    while (!feed->has_news && zk_client_is_alive(shell->client) && !plat_interrupt_seen() &&
           (left_ms = until_ms - plat_monotonic_ms()) > 0)
        zk_client_step(shell->client, left_ms < STEP_MS ? left_ms : STEP_MS);
}

void zk_cli_feed_end(zk_cli_feed_t *feed)
{
    zk_shell_t *shell = feed->shell;

    if (feed->has_watch && zk_client_state(shell->client) == ZK_CLIENT_CONNECTED) {
        zk_arena_reset(shell->arena);
        zk_client_remove_watches(shell->client, zk_str(feed->path), ZK_WATCHER_PERSISTENT_RECURSIVE,
                                 true, shell->arena);
    }
    shell->tap = NULL;
}
