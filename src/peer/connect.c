/* connect.c -- connects to a server, at any of its addresses.
 *
 * Each name is looked up by itself, so that one without an answer does not hold up the others.
 * A dialer (transport/dialer.h) tries the addresses as they become known.
 *
 * If a lookup fails or is slow, the last known addresses are tried.  They may be outdated, so lookups are repeated
 * while the dial lasts, and new addresses are added.  When all addresses have failed, the dial does not wait for
 * such a lookup: the next dial uses its result. */
#include "peer/peer_internal.h"

#include "base/log.h"
#include "transport/dialer.h"
#include "transport/socket.h"

struct zk_dial {
    zk_peers_t *peers;
    int64_t sid;
    zk_endpoint_t targets[ZK_PEER_ADDRESSES_MAX]; /* the index is the tag in the dialer */
    int targets_count;
    int64_t deadline_ms;
    apr_pool_t *pool; /* of the dialer and its sockets; NULL: zk_dial_take has handed it over */
    zk_lookup_cache_t unlisted[ZK_PEER_ADDRESSES_MAX]; /* by target, for hosts that hostnames.c does not keep */
    unsigned taken[ZK_PEER_ADDRESSES_MAX]; /* by target: the cache generation that the dialer has; 0: none */
    zk_dialer_t *dialer;
    zk_net_guest_t *guests[ZK_DIALER_ATTEMPTS_MAX]; /* of the attempts in progress */
    int guests_count;
    zk_stream_t stream; /* once connected */
    zk_dial_state_t state;
    apr_status_t status; /* once failed */
    void (*done)(void *baton);
    void *baton;
};

static zk_lookup_cache_t *cache_of(zk_dial_t *dial, int target)
{
    zk_lookup_cache_t *cache = zk_hostnames_find(dial->peers, dial->targets[target].host);

    return cache != NULL ? cache : &dial->unlisted[target];
}

/* Add the addresses that are available now; returns whether a target still waits for its first ones. */
static bool take_lookups(zk_dial_t *dial)
{
    apr_sockaddr_t *addresses;
    bool any_left = false;
    int i;

    for (i = 0; i < dial->targets_count; i++) {
        zk_lookup_cache_t *cache = cache_of(dial, i);

        if (!zk_lookup_cache_is_ready(cache, dial->peers->now_ms)) {
            any_left = any_left || dial->taken[i] == 0;
            continue;
        }
        if (dial->taken[i] != cache->generation &&
            zk_lookup_cache_copy(cache, dial->targets[i].port, &addresses, dial->pool) == APR_SUCCESS) {
            dial->taken[i] = cache->generation;
            zk_dialer_add_all(dial->dialer, addresses, dial->targets[i].host, i);
        }
        if (dial->taken[i] != 0 && dial->peers->now_ms - cache->started_ms >= ZK_PEER_RESOLVE_DIAL_MS)
            zk_hostnames_resolve(dial->peers, dial->targets[i].host, cache);
    }
    return any_left;
}

/* Rejects a certificate that is for another server. */
static bool accepts(void *baton, const zk_stream_t *stream, int target, zk_note_t *why)
{
    zk_dial_t *dial = baton;

    return !dial->peers->options.checks_dialled ||
           zk_peer_is_server(dial->peers, stream, dial->sid, dial->targets[target].host, why);
}

static void remove_guests(zk_dial_t *dial)
{
    while (dial->guests_count > 0)
        zk_net_guest_remove(dial->guests[--dial->guests_count]);
}

static void attempt_ready(void *baton, unsigned what);

/* As zk_dialer_continue, and polls the attempts.  If an attempt cannot be polled, the ticks still check it. */
static apr_status_t continue_dialer(zk_dial_t *dial)
{
    const zk_stream_t *stream;
    apr_status_t rv;

    remove_guests(dial);
    rv = zk_dialer_continue(dial->dialer, dial->peers->now_ms, &dial->stream);
    for (int i = 0; (stream = zk_dialer_stream(dial->dialer, i)) != NULL; i++)
        if (zk_net_guest_add(&dial->guests[dial->guests_count], dial->peers->net, stream, ZK_NET_GUEST_WRITE,
                             attempt_ready, dial, NULL) == APR_SUCCESS)
            dial->guests_count++;
    return rv;
}

static void end(zk_dial_t *dial, apr_status_t rv)
{
    dial->state = rv == APR_SUCCESS ? ZK_DIAL_CONNECTED : ZK_DIAL_FAILED;
    dial->status = rv;
    dial->done(dial->baton); /* may free the dial */
}

/* Add new addresses, and continue the dialer if it is due or an attempt IS_READY. */
static void advance(zk_dial_t *dial, bool is_ready)
{
    bool looks_up = take_lookups(dial);
    apr_status_t rv = is_ready || dial->peers->now_ms >= dial->dialer->due_ms ? continue_dialer(dial) : APR_EAGAIN;

    if (rv == APR_SUCCESS || (!APR_STATUS_IS_EAGAIN(rv) && !looks_up))
        end(dial, rv);
}

static void attempt_ready(void *baton, unsigned what)
{
    (void)what;
    advance(baton, true);
}

void zk_dial_tick(zk_dial_t *dial, int64_t now_ms)
{
    if (dial->state != ZK_DIAL_UNDER_WAY)
        return;
    if (now_ms < dial->deadline_ms) {
        advance(dial, false);
        return;
    }
    remove_guests(dial);
    zk_dialer_abandon(dial->dialer);
    end(dial, dial->dialer->status != APR_SUCCESS ? dial->dialer->status : APR_TIMEUP);
}

zk_dial_t *zk_dial_start(zk_peers_t *peers, int64_t sid, const zk_endpoint_t *targets, int count,
                         bool keepalive, int64_t deadline_ms, void (*done)(void *baton),
                         void *baton)
{
    zk_dial_t *dial = zk_calloc(1, sizeof(*dial));
    const zk_dialer_options_t options = {.layer = peers->options.dial_layer,
                                         .keepalive = keepalive,
                                         .overlaps_handshakes = true,
                                         .accepts = accepts,
                                         .baton = dial};
    int i;

    ZK_ASSERT(count > 0);
    dial->peers = peers;
    dial->pool = zk_peers_subpool(peers);
    dial->sid = sid;
    dial->targets_count = count < ZK_PEER_ADDRESSES_MAX ? count : ZK_PEER_ADDRESSES_MAX;
    for (i = 0; i < dial->targets_count; i++) {
        dial->targets[i] = targets[i];
        zk_hostnames_resolve(peers, targets[i].host, cache_of(dial, i));
    }
    dial->dialer = zk_dialer_create(&options, dial->pool);
    dial->deadline_ms = deadline_ms;
    dial->done = done;
    dial->baton = baton;
    (void)take_lookups(dial);
    (void)continue_dialer(dial); /* the next tick reports a failure */
    return dial;
}

zk_dial_state_t zk_dial_state(const zk_dial_t *dial)
{
    return dial->state;
}

bool zk_dial_is_unanswered(const zk_dial_t *dial)
{
    const zk_dialer_t *dialer = dial->dialer;

    return dialer->started > 0 && !zk_dialer_has_untried(dialer) && !zk_dialer_is_in_handshake(dialer) &&
           dial->peers->now_ms - dialer->first_ms >= dial->peers->options.connect_timeout_ms;
}

zk_stream_t zk_dial_take(zk_dial_t *dial, apr_pool_t **pool)
{
    ZK_ASSERT(dial->state == ZK_DIAL_CONNECTED && dial->pool != NULL);
    *pool = dial->pool;
    dial->pool = NULL;
    return dial->stream;
}

const char *zk_dial_host(const zk_dial_t *dial)
{
    return dial->targets[dial->dialer->target.tag].host;
}

const char *zk_dial_show(const zk_dial_t *dial, char text[ZK_PEER_SHOWN_BYTES])
{
    const zk_dialer_target_t *shown = &dial->dialer->target;
    char ip[ZK_IP_BYTES] = "";

    if (shown->address != NULL)
        (void)apr_sockaddr_ip_getbuf(ip, sizeof(ip), shown->address);
    return zk_endpoint_show(text, dial->targets[shown->tag].host, ip, dial->targets[shown->tag].port);
}

apr_status_t zk_dial_status(const zk_dial_t *dial)
{
    return dial->status;
}

bool zk_dial_has_reached_host(const zk_dial_t *dial)
{
    return dial->dialer->progress != ZK_DIALER_NO_RESPONSE || dial->state == ZK_DIAL_CONNECTED;
}

bool zk_dial_was_accepted(const zk_dial_t *dial)
{
    return dial->state == ZK_DIAL_CONNECTED ||
           (zk_dial_has_reached_host(dial) && !APR_STATUS_IS_ECONNREFUSED(dial->dialer->status));
}

const char *zk_dial_refusal(const zk_dial_t *dial)
{
    return dial->dialer->rejection.text;
}

bool zk_dial_log_refusal(const zk_dial_t *dial)
{
    char shown[ZK_PEER_SHOWN_BYTES];
    char who[ZK_IP_BYTES];

    if (zk_dial_refusal(dial)[0] == '\0')
        return false;
    snprintf(who, sizeof(who), "server %" PRId64, dial->sid);
    zk_peers_log_refusal(dial->peers, who, true, zk_dial_show(dial, shown), false, zk_dial_refusal(dial));
    return true;
}

void zk_dial_drop(zk_dial_t *dial)
{
    remove_guests(dial);
    if (dial->pool != NULL) {
        zk_dialer_abandon(dial->dialer);
        zk_stream_close(&dial->stream);
        apr_pool_destroy(dial->pool);
    }
    for (int i = 0; i < dial->targets_count; i++)
        zk_lookup_cache_clear(&dial->unlisted[i]);
    zk_free(dial);
}
