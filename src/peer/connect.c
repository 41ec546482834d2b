/* connect.c -- connects to a server, at any of its addresses.
 *
 * Each name is looked up by itself, so that one without an answer does not hold up the others.
 * Addresses are tried one after the other, the next one when the last failed or has not answered for
 * a quarter of a second; the first that answers is used and the others are abandoned.  Mostly the
 * first address works, so trying all at once would open connections that are closed unused.
 *
 * If a lookup fails or is slow, the last known addresses are tried.  They may be outdated, so lookups are repeated
 * while the dial lasts, and new addresses are added.  When all addresses have failed, the dial does not wait for
 * such a lookup: the next dial uses its result. */
#include "peer/peer_internal.h"

#include "base/log.h"
#include "transport/socket.h"

typedef struct attempt {
    struct zk_dial *dial;
    const apr_sockaddr_t *address; /* in the pool of the dial */
    int target;
    apr_pool_t *pool; /* NULL: not begun, or abandoned */
    zk_stream_t stream;
    zk_net_guest_t *guest;
} attempt_t;

struct zk_dial {
    zk_peers_t *peers;
    int64_t sid;
    zk_endpoint_t targets[ZK_PEER_ADDRESSES_MAX];
    int targets_count;
    bool keepalive;
    int64_t deadline_ms;
    int64_t first_ms; /* when the first address was tried */
    apr_pool_t *pool;
    zk_lookup_cache_t unlisted[ZK_PEER_ADDRESSES_MAX]; /* by target, for hosts that hostnames.c does not keep */
    unsigned taken[ZK_PEER_ADDRESSES_MAX]; /* by target: the cache generation among the attempts; 0: none */
    attempt_t attempts[ZK_PEER_ADDRESSES_MAX];
    int attempts_count; /* known addresses */
    int begun;          /* number of addresses already tried */
    int64_t begun_ms;
    int shown; /* the attempt that zk_dial_show describes; -1: none */
    zk_dial_state_t state;
    apr_status_t status;
    bool has_reached_host; /* in an attempt that failed */
    zk_note_t refusal; /* why a layer or a certificate made an attempt fail; "": none did */
    void (*done)(void *baton);
    void *baton;
};

static void give_up(attempt_t *one)
{
    if (one->pool == NULL)
        return;
    if (one->guest != NULL)
        zk_net_guest_remove(one->guest);
    one->guest = NULL;
    zk_stream_close(&one->stream);
    apr_pool_destroy(one->pool);
    one->pool = NULL;
}

static void end(zk_dial_t *dial, zk_dial_state_t state)
{
    int i;

    if (dial->state != ZK_DIAL_UNDER_WAY)
        return;
    dial->state = state;
    for (i = 0; i < dial->attempts_count; i++)
        if (state != ZK_DIAL_CONNECTED || i != dial->shown)
            give_up(&dial->attempts[i]);
    dial->done(dial->baton); /* may free the dial */
}

static void fail(attempt_t *one, apr_status_t rv)
{
    zk_dial_t *dial = one->dial;
    const char *why = zk_stream_failure(&one->stream);

    dial->shown = (int)(one - dial->attempts);
    dial->status = rv;
    dial->has_reached_host |= APR_STATUS_IS_ECONNREFUSED(rv) || APR_STATUS_IS_ECONNRESET(rv) ||
                              APR_STATUS_IS_EOF(rv) || why != NULL;
    if (why != NULL)
        zk_note(&dial->refusal, APR_SUCCESS, "%s", why);
    give_up(one);
    dial->begun_ms = 0; /* start the next one now */
}

/* Continue to connect; fails too if the certificate shown is for another server. */
static apr_status_t go_on(attempt_t *one, apr_int16_t events)
{
    zk_dial_t *dial = one->dial;
    apr_status_t rv = zk_stream_continue(&one->stream, events);

    if (rv == APR_SUCCESS && dial->peers->options.checks_dialled &&
        !zk_peer_is_server(dial->peers, &one->stream, dial->sid, &dial->targets[one->target], 1,
                           &dial->refusal))
        return APR_EACCES;
    return rv;
}

static void attempt_ready(void *baton, unsigned what)
{
    attempt_t *one = baton;
    zk_dial_t *dial = one->dial;
    apr_status_t rv = go_on(one, (what & ZK_NET_GUEST_WRITE) != 0 ? APR_POLLOUT : APR_POLLIN);

    dial->shown = (int)(one - dial->attempts);
    if (rv == APR_SUCCESS) {
        zk_net_guest_remove(one->guest);
        one->guest = NULL;
        end(dial, ZK_DIAL_CONNECTED);
        return;
    }
    if (APR_STATUS_IS_EAGAIN(rv))
        return;
    fail(one, rv);
    zk_dial_tick(dial, dial->peers->now_ms);
}

/* Try the next address; false when there is none left. */
static bool begin_next(zk_dial_t *dial)
{
    while (dial->begun < dial->attempts_count) {
        attempt_t *one = &dial->attempts[dial->begun++];
        apr_status_t rv;

        if (dial->begun == 1)
            dial->first_ms = dial->peers->now_ms;
        dial->shown = dial->begun - 1;
        one->pool = zk_peers_subpool(dial->peers);
        rv = zk_stream_connect(&one->stream, one->address, dial->peers->options.dial_layer,
                               dial->targets[one->target].host, one->pool);
        if (rv == APR_SUCCESS)
            rv = zk_socket_tune(one->stream.socket, dial->keepalive);
        if (rv == APR_SUCCESS)
            rv = zk_net_guest_add(&one->guest, dial->peers->net, &one->stream, ZK_NET_GUEST_WRITE,
                                  attempt_ready, one, NULL);
        if (rv == APR_SUCCESS)
            return true;
        dial->status = rv;
        dial->has_reached_host |= APR_STATUS_IS_ECONNREFUSED(rv);
        give_up(one);
    }
    return false;
}

static bool has_attempt(const zk_dial_t *dial, int target, const apr_sockaddr_t *address)
{
    for (int i = 0; i < dial->attempts_count; i++)
        if (dial->attempts[i].target == target && apr_sockaddr_equal(dial->attempts[i].address, address))
            return true;
    return false;
}

/* Add the new addresses of TARGET that are of IPv4, or the others. */
static void add_addresses(zk_dial_t *dial, int target, const apr_sockaddr_t *address, bool v4)
{
    for (; address != NULL && dial->attempts_count < ZK_PEER_ADDRESSES_MAX; address = address->next)
        if ((address->family == APR_INET) == v4 && !has_attempt(dial, target, address))
            dial->attempts[dial->attempts_count++] =
                (attempt_t){.dial = dial, .address = address, .target = target};
}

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
            add_addresses(dial, i, addresses, true);
            add_addresses(dial, i, addresses, false);
        }
        if (dial->taken[i] != 0 && dial->peers->now_ms - cache->started_ms >= ZK_PEER_RESOLVE_DIAL_MS)
            zk_hostnames_resolve(dial->peers, dial->targets[i].host, cache);
    }
    if (!any_left && dial->attempts_count == 0)
        dial->status = ZK_E_NOT_FOUND;
    return any_left;
}

static bool any_under_way(const zk_dial_t *dial)
{
    int i;

    for (i = 0; i < dial->begun; i++)
        if (dial->attempts[i].pool != NULL)
            return true;
    return false;
}

/* End the attempts whose failure poll does not report. */
static void find_failed(zk_dial_t *dial)
{
    apr_status_t rv;
    int i;

    for (i = 0; i < dial->begun; i++) {
        if (dial->attempts[i].pool == NULL || !dial->attempts[i].stream.is_connecting)
            continue;
        rv = zk_stream_continue(&dial->attempts[i].stream, 0);
        if (!APR_STATUS_IS_EAGAIN(rv))
            fail(&dial->attempts[i], rv);
    }
}

void zk_dial_tick(zk_dial_t *dial, int64_t now_ms)
{
    bool looks_up;

    if (dial->state != ZK_DIAL_UNDER_WAY)
        return;
    if (now_ms >= dial->deadline_ms) {
        dial->status = dial->status != APR_SUCCESS ? dial->status : APR_TIMEUP;
        end(dial, ZK_DIAL_FAILED);
        return;
    }
    looks_up = take_lookups(dial);
    find_failed(dial);
    if ((dial->begun == 0 || now_ms - dial->begun_ms >= ZK_PEER_STAGGER_MS) && begin_next(dial))
        dial->begun_ms = now_ms;
    if (!any_under_way(dial) && !begin_next(dial) && !looks_up)
        end(dial, ZK_DIAL_FAILED);
}

zk_dial_t *zk_dial_start(zk_peers_t *peers, int64_t sid, const zk_endpoint_t *targets, int count,
                         bool keepalive, int64_t deadline_ms, void (*done)(void *baton),
                         void *baton)
{
    zk_dial_t *dial = zk_calloc(1, sizeof(*dial));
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
    dial->keepalive = keepalive;
    dial->deadline_ms = deadline_ms;
    dial->shown = -1;
    dial->done = done;
    dial->baton = baton;
    (void)take_lookups(dial);
    dial->begun_ms = peers->now_ms;
    begin_next(dial); /* the next tick reports a failure */
    return dial;
}

zk_dial_state_t zk_dial_state(const zk_dial_t *dial)
{
    return dial->state;
}

bool zk_dial_is_unanswered(const zk_dial_t *dial)
{
    for (int i = 0; i < dial->begun; i++)
        if (dial->attempts[i].pool != NULL && !dial->attempts[i].stream.is_connecting)
            return false;
    return dial->begun > 0 && dial->begun == dial->attempts_count &&
           dial->peers->now_ms - dial->first_ms >= dial->peers->options.connect_timeout_ms;
}

zk_stream_t zk_dial_take(zk_dial_t *dial, apr_pool_t **pool)
{
    attempt_t *one = &dial->attempts[dial->shown];

    ZK_ASSERT(dial->state == ZK_DIAL_CONNECTED && one->pool != NULL);
    *pool = one->pool;
    one->pool = NULL;
    return one->stream;
}

const char *zk_dial_host(const zk_dial_t *dial)
{
    return dial->targets[dial->attempts[dial->shown].target].host;
}

const char *zk_dial_show(const zk_dial_t *dial, char text[ZK_PEER_SHOWN_BYTES])
{
    const attempt_t *one = dial->shown >= 0 ? &dial->attempts[dial->shown] : NULL;
    const zk_endpoint_t *target = &dial->targets[one != NULL ? one->target : 0];
    char ip[ZK_IP_BYTES] = "";

    if (one != NULL)
        (void)apr_sockaddr_ip_getbuf(ip, sizeof(ip), (apr_sockaddr_t *)one->address);
    return zk_endpoint_show(text, target->host, ip, target->port);
}

apr_status_t zk_dial_status(const zk_dial_t *dial)
{
    return dial->status;
}

bool zk_dial_has_reached_host(const zk_dial_t *dial)
{
    return dial->has_reached_host || dial->state == ZK_DIAL_CONNECTED;
}

const char *zk_dial_refusal(const zk_dial_t *dial)
{
    return dial->refusal.text;
}

bool zk_dial_log_refusal(const zk_dial_t *dial)
{
    char shown[ZK_PEER_SHOWN_BYTES];
    char who[ZK_IP_BYTES];

    if (dial->refusal.text[0] == '\0')
        return false;
    snprintf(who, sizeof(who), "server %" PRId64, dial->sid);
    zk_peers_log_refusal(dial->peers, who, true, zk_dial_show(dial, shown), false, dial->refusal.text);
    return true;
}

void zk_dial_drop(zk_dial_t *dial)
{
    int i;

    for (i = 0; i < dial->attempts_count; i++)
        give_up(&dial->attempts[i]);
    for (i = 0; i < dial->targets_count; i++)
        zk_lookup_cache_clear(&dial->unlisted[i]);
    apr_pool_destroy(dial->pool);
    zk_free(dial);
}
