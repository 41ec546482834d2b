/* feed.c -- follows the changes below a path, each once and in order, over lost connections and several servers.
 *
 * New changes are told by the events of a recursive watch.  Changes of ACLs have no event, and the zxid has to move on
 * with what happens elsewhere, so that it does not fall behind the log: therefore REFRESH_MS. */
#include "client/feed.h"

#include <string.h>

#include "base/plat.h"
#include "wire/code.h"

enum { REFRESH_MS = 10000, LAG_MS = 5000, LAG_PAUSE_MS = 500, FIRST_ROUND_SERVERS = 8 };

void zk_client_feed_init(zk_client_feed_t *feed, const zk_client_feed_calls_t *calls, void *owner)
{
    *feed = (zk_client_feed_t){.calls = calls, .owner = owner, .oldest_zxid = -1};
}

/* The log of this server does not lead on: have all been asked?  The server with which a round began may go down, so
 * rounds begin again, each twice as long as the last. */
static bool has_asked_all(zk_client_feed_t *feed)
{
    char server[ZK_CLIENT_FEED_SERVER_BYTES];
    uint32_t count = feed->lacking;

    feed->calls->name_server(feed->owner, server);
    if (count > 0 && strcmp(server, feed->round_begins) == 0)
        return true;
    if (count == 0 || (count >= FIRST_ROUND_SERVERS && (count & (count - 1)) == 0))
        memcpy(feed->round_begins, server, strlen(server) + 1);
    feed->lacking++;
    return false;
}

/* The log of this server begins after OLDEST_ZXID (-1: it does not say).  OK: ask it again. */
static int32_t go_round(zk_client_feed_t *feed, int64_t oldest_zxid)
{
    if (oldest_zxid >= 0 && (feed->oldest_zxid < 0 || oldest_zxid < feed->oldest_zxid))
        feed->oldest_zxid = oldest_zxid;
    if (feed->may_begin_later && oldest_zxid >= 0) {
        feed->zxid = feed->skipped_zxid = oldest_zxid;
        return ZK_CODE_OK;
    }
    if (has_asked_all(feed))
        return ZK_CLIENT_FEED_GONE;
    feed->calls->leave_server(feed->owner);
    return ZK_CODE_CONNECTION_LOSS;
}

int32_t zk_client_feed_next(zk_client_feed_t *feed, zk_changes_response_t *response)
{
    int32_t code = ZK_CODE_OK;

    while (code == ZK_CODE_OK || code == ZK_CODE_CONNECTION_LOSS) {
        code = feed->calls->await_server(feed->owner, code != ZK_CODE_OK);
        if (code == ZK_CODE_OK)
            code = feed->calls->get_changes(feed->owner, feed->zxid, response);
        if (code == ZK_CODE_OK && response->zxid >= 0) {
            feed->zxid = response->zxid;
            feed->is_end = response->is_end;
            feed->may_begin_later = false;
            feed->lacking = 0;
            feed->oldest_zxid = -1;
            return ZK_CODE_OK;
        }
        if (code == ZK_CODE_OK)
            code = go_round(feed, response->oldest_zxid);
    }
    response->changes.count = 0;
    feed->is_end = false; /* an event may have come, and none will tell of that change again */
    return code;
}

int32_t zk_client_feed_wait(zk_client_feed_t *feed, int64_t timeout_ms)
{
    int32_t code;

    if (feed->has_watch) {
        feed->calls->await_event(feed->owner, timeout_ms < REFRESH_MS ? timeout_ms : REFRESH_MS);
        return ZK_CODE_OK;
    }
    code = feed->calls->add_watch(feed->owner);
    feed->has_watch = code == ZK_CODE_OK;
    feed->is_end = false; /* what came before the watch is asked for first */
    return code == ZK_CODE_CONNECTION_LOSS ? ZK_CODE_OK : code;
}

int32_t zk_client_feed_reach(zk_client_feed_t *feed, int64_t zxid, int64_t *last_zxid)
{
    int64_t lag_ends_ms = plat_monotonic_ms() + LAG_MS;
    int32_t code = ZK_CODE_OK;

    for (;;) {
        code = feed->calls->await_server(feed->owner, code != ZK_CODE_OK);
        if (code == ZK_CODE_OK)
            code = feed->calls->sync(feed->owner, last_zxid);
        if (code == ZK_CODE_CONNECTION_LOSS)
            lag_ends_ms = plat_monotonic_ms() + LAG_MS;
        else if (code != ZK_CODE_OK || *last_zxid >= zxid)
            return code;
        else if (plat_monotonic_ms() >= lag_ends_ms)
            return ZK_CLIENT_FEED_AHEAD;
        else
            feed->calls->await_event(feed->owner, LAG_PAUSE_MS);
    }
}
