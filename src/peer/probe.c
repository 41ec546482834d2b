/* probe.c -- tests whether a new connection to another server would succeed, without disturbing existing links.
 *
 * A probe connects to the election port like a link for votes: DNS lookup, TLS, initial message, SASL.  The initial
 * message is marked, so the target applies its usual checks, responds, and closes the connection.
 *
 * Only a leader listens on its quorum port, so a follower opens that port for the duration of a probe, and closes each
 * connection at once.  If the target does not, a refused connection at least shows that no firewall drops packets.  For
 * the leader, a member that cannot join reports the failure of its last real connection.
 *
 * Protocol: docs/developing/quorum-protocol.md, "Probes". */
#include "peer/probe.h"

#include <string.h>

#include "base/plat.h"
#include "base/plat_service.h"
#include "peer/peer_internal.h"

enum { RESPONSE_BYTES = 9 };

/* The last byte of the response: the state of the target's quorum port. */
enum { PORT_UNTESTED = 0, PORT_CLOSED = 1, PORT_OPEN = 2, PORT_UNUSABLE = 3 };

typedef enum peer_probe_phase { IDLE, CONNECTING, HANDSHAKE, QUORUM_PORT } peer_probe_phase_t;

struct zk_peer_probe {
    zk_peers_t *peers;
    int64_t sid;
    peer_probe_phase_t phase;
    int64_t deadline_ms;
    zk_dial_t *dial;
    zk_peer_link_t link; /* in HANDSHAKE */
    zk_buffer_t in;
    uint8_t port_state;
    char host[ZK_PEER_HOST_BYTES];
    /* Of the last finished probe. */
    int64_t finished_ms;
    zk_probe_result_t result;
    zk_note_t detail;
    struct zk_peer_probe *next;
};

/* zk_peers_probe_tick follows each pass, and does the work. */
static void ignore_dial(void *baton)
{
    (void)baton;
}

static void ignore_ready(void *baton, unsigned what)
{
    (void)baton;
    (void)what;
}

static void disconnect(zk_peer_probe_t *probe)
{
    if (probe->dial != NULL)
        zk_dial_drop(probe->dial);
    if (probe->phase == HANDSHAKE) {
        zk_peer_link_close(&probe->link);
        zk_peer_link_free(&probe->link);
    }
    zk_buffer_free(&probe->in);
    probe->dial = NULL;
    probe->phase = IDLE;
}

static void finish(zk_peer_probe_t *probe, zk_probe_result_t result, const char *detail)
{
    zk_note(&probe->detail, APR_SUCCESS, "%s", detail);
    probe->result = result;
    probe->finished_ms = probe->peers->now_ms;
    probe->peers->has_probe_results = true;
    disconnect(probe);
}

static void succeed(zk_peer_probe_t *probe)
{
    const zk_lookup_cache_t *cache = zk_hostnames_find(probe->peers, probe->host);

    if (cache != NULL && cache->status != APR_SUCCESS)
        finish(probe, ZK_PROBE_CACHED_ADDRESS, probe->host);
    else
        finish(probe, ZK_PROBE_OK, "");
}

static void fail_dial(zk_peer_probe_t *probe, zk_probe_result_t result)
{
    apr_status_t rv = zk_dial_status(probe->dial);
    const char *why = zk_dial_refusal(probe->dial);
    char shown[ZK_PEER_SHOWN_BYTES], text[128];
    zk_note_t note;

    if (*why == '\0')
        why = rv == ZK_E_NOT_FOUND ? "DNS lookup failed"
              : rv == APR_TIMEUP   ? "timed out"
                                   : zk_status_text(rv, text, sizeof(text));
    zk_note(&note, APR_SUCCESS, "%s: %s", zk_dial_show(probe->dial, shown), why);
    finish(probe, result, note.text);
}

static void start_dial(zk_peer_probe_t *probe, zk_port_kind_t kind)
{
    zk_endpoint_t targets[ZK_PEER_ADDRESSES_MAX];
    int count = zk_endpoints_of(probe->peers, targets, zk_peers_find(probe->peers, probe->sid), kind);

    disconnect(probe);
    if (count == 0) {
        finish(probe, ZK_PROBE_UNKNOWN, "");
        return;
    }
    probe->phase = kind == ZK_PORT_ELECTION ? CONNECTING : QUORUM_PORT;
    probe->dial = zk_dial_start(probe->peers, probe->sid, targets, count, false, probe->deadline_ms, ignore_dial, NULL);
}

static void start_handshake(zk_peer_probe_t *probe)
{
    zk_peers_t *peers = probe->peers;
    apr_pool_t *pool;
    zk_stream_t stream;

    apr_cpystrn(probe->host, zk_dial_host(probe->dial), sizeof(probe->host));
    stream = zk_dial_take(probe->dial, &pool);
    disconnect(probe);
    probe->link = (zk_peer_link_t){.dialled = true};
    if (zk_peer_link_open(&probe->link, peers, stream, pool, ignore_ready, NULL) != APR_SUCCESS) {
        finish(probe, ZK_PROBE_FAILED, "the connection cannot be polled");
        return;
    }
    probe->phase = HANDSHAKE;
    zk_write_long(&probe->link.out, ZK_HELLO_PROBE);
    zk_buffer_append(&probe->link.out, zk_buffer_bytes(&peers->hello), zk_buffer_size(&peers->hello));
    zk_peer_login_begin(&probe->link, probe->host);
}

static void read_response(zk_peer_probe_t *probe)
{
    zk_reader_t reader = zk_reader(zk_buffer_bytes(&probe->in), RESPONSE_BYTES);

    probe->port_state = zk_buffer_bytes(&probe->in)[RESPONSE_BYTES - 1];
    if (zk_read_long(&reader) != probe->sid)
        finish(probe, ZK_PROBE_FAILED, "another server responds at its address");
    else if (probe->port_state == PORT_UNUSABLE)
        finish(probe, ZK_PROBE_NO_QUORUM_PORT, "that server cannot listen on it; see its log");
    else if (probe->port_state != PORT_UNTESTED)
        start_dial(probe, ZK_PORT_QUORUM);
    else if (probe->peers->unreached_leader == probe->sid && probe->peers->leader_failure.text[0] != '\0')
        finish(probe, ZK_PROBE_NO_QUORUM_PORT, probe->peers->leader_failure.text);
    else
        succeed(probe);
}

static void continue_handshake(zk_peer_probe_t *probe)
{
    zk_peer_link_t *link = &probe->link;
    apr_status_t rv = APR_EAGAIN;
    zk_peer_login_state_t login;
    bool is_open;
    size_t size;

    /* While a thread computes a SASL step, the rest of the input and its end have to wait. */
    if (!zk_peer_login_is_busy(link) && (rv = zk_peer_link_receive(link, &size)) == APR_SUCCESS)
        zk_buffer_append(&probe->in, probe->peers->input, size);
    login = zk_peer_login_continue(link, &probe->in, probe->sid, "election");
    is_open = (rv == APR_SUCCESS || APR_STATUS_IS_EAGAIN(rv) || APR_STATUS_IS_EINTR(rv)) &&
              zk_peer_link_write(link) == APR_SUCCESS;
    if (login == ZK_PEER_LOGIN_FAILED)
        finish(probe, ZK_PROBE_FAILED, "SASL authentication failed");
    else if (login == ZK_PEER_LOGIN_OVER && zk_buffer_size(&probe->in) >= RESPONSE_BYTES)
        read_response(probe);
    else if (zk_stream_failure(&link->stream) != NULL)
        finish(probe, ZK_PROBE_FAILED, zk_stream_failure(&link->stream));
    else if (!is_open)
        finish(probe, ZK_PROBE_FAILED, "the connection was rejected during the handshake");
    else if (probe->peers->now_ms >= probe->deadline_ms)
        finish(probe, ZK_PROBE_FAILED, "the handshake timed out");
    else
        zk_net_guest_want(link->guest, zk_peer_login_is_busy(link) ? 0 : (unsigned)ZK_NET_GUEST_READ);
}

static bool has_reached_port(const zk_peer_probe_t *probe)
{
    return probe->port_state == PORT_OPEN ? zk_dial_was_accepted(probe->dial) : zk_dial_has_reached_host(probe->dial);
}

static void continue_dial(zk_peer_probe_t *probe)
{
    zk_dial_tick(probe->dial, probe->peers->now_ms);
    if (probe->phase == QUORUM_PORT && has_reached_port(probe))
        succeed(probe);
    else if (zk_dial_state(probe->dial) == ZK_DIAL_FAILED)
        fail_dial(probe, probe->phase == QUORUM_PORT ? ZK_PROBE_NO_QUORUM_PORT : ZK_PROBE_FAILED);
    else if (zk_dial_state(probe->dial) == ZK_DIAL_CONNECTED)
        start_handshake(probe);
}

static void remove_probe(zk_peer_probe_t **at)
{
    zk_peer_probe_t *probe = *at;

    *at = probe->next;
    disconnect(probe);
    zk_free(probe);
}

/* An election or a proposed server list can make this server the leader.  Learners that know so first must find the
 * port closed, because they retry only a refused connection. */
static bool may_test_port(const zk_peers_t *peers)
{
    return peers->is_settled && peers->options.next_servers == NULL;
}

void zk_peers_limit_port_test(zk_peers_t *peers)
{
    if (peers->port_test_end_ms == 0 || (may_test_port(peers) && peers->now_ms < peers->port_test_end_ms))
        return;
    peers->port_test_end_ms = 0;
    for (zk_peer_port_t *port = peers->quorum_ports; port != NULL; port = port->next)
        if (port->is_tested)
            zk_peer_port_close(port);
}

bool zk_peers_probe_tick(zk_peers_t *peers)
{
    bool is_busy = false;

    zk_peers_limit_port_test(peers);
    peers->has_probe_results = false;
    for (zk_peer_probe_t **at = &peers->probes; *at != NULL;) {
        zk_peer_probe_t *probe = *at;

        if (zk_peers_find(peers, probe->sid) == NULL) {
            remove_probe(at);
            continue;
        }
        if (probe->dial != NULL)
            continue_dial(probe);
        if (probe->phase == HANDSHAKE)
            continue_handshake(probe);
        is_busy |= probe->phase != IDLE;
        at = &probe->next;
    }
    return is_busy;
}

void zk_peers_probe_destroy(zk_peers_t *peers)
{
    while (peers->probes != NULL)
        remove_probe(&peers->probes);
}

/* Members on one machine can share a quorum port, because only the leader needs it. */
static bool shares_quorum_port(const zk_peers_t *peers)
{
    const zk_server_list_t *servers = peers->options.servers;
    const zk_member_t *self = zk_server_list_find(servers, peers->options.self);

    for (int32_t i = 0; self != NULL && i < servers->count; i++) {
        const zk_member_address_t *other = &servers->members[i].addresses[0];

        if (&servers->members[i] != self && other->quorum_port == self->addresses[0].quorum_port &&
            strcmp(other->host, self->addresses[0].host) == 0)
            return true;
    }
    return self == NULL || self->addresses[0].quorum_port == peers->options.observer_port;
}

static uint8_t begin_port_test(zk_peers_t *peers)
{
    bool is_windows = plat_service_can_install(); /* its firewall drops packets to any port without a listener */
    bool is_open = false, has_failed = false;

    if (peers->listening == &peers->quorum_ports || is_windows)
        return PORT_UNTESTED;
    if (!may_test_port(peers) || shares_quorum_port(peers))
        return PORT_CLOSED;
    peers->port_test_end_ms = plat_monotonic_ms() + ZK_PEER_PROBE_MS;
    for (zk_peer_port_t *port = peers->quorum_ports; port != NULL; port = port->next) {
        port->is_tested = true;
        port->next_try_ms = 0;
        is_open |= zk_peer_port_open(port, peers->now_ms);
        has_failed |= port->warned;
        zk_peer_port_look_up(port); /* after a failure, for the next attempt */
    }
    return is_open ? PORT_OPEN : has_failed ? PORT_UNUSABLE : PORT_CLOSED;
}

void zk_peer_probe_respond(zk_peer_link_t *link)
{
    const uint8_t port_state = begin_port_test(link->peers);

    zk_write_long(&link->out, link->peers->options.self);
    zk_buffer_append(&link->out, &port_state, 1);
    (void)zk_peer_link_write(link);
}

/* ---- interface ---- */

static zk_peer_probe_t *find(const zk_peers_t *peers, int64_t sid)
{
    zk_peer_probe_t *probe = peers->probes;

    while (probe != NULL && probe->sid != sid)
        probe = probe->next;
    return probe;
}

void zk_peers_start_probe(zk_peers_t *peers, int64_t sid)
{
    zk_peer_probe_t *probe = find(peers, sid);

    if (sid == peers->options.self || zk_peers_find(peers, sid) == NULL || (probe != NULL && probe->phase != IDLE))
        return;
    if (probe == NULL) {
        probe = zk_malloc(sizeof(*probe));
        *probe = (zk_peer_probe_t){.peers = peers, .sid = sid, .next = peers->probes};
        peers->probes = probe;
    }
    probe->deadline_ms = plat_monotonic_ms() + ZK_PEER_PROBE_MS;
    start_dial(probe, ZK_PORT_ELECTION);
}

bool zk_peers_awaits_probe(const zk_peers_t *peers, int64_t sid, int64_t since_ms)
{
    const zk_peer_probe_t *probe = find(peers, sid);

    return probe != NULL && probe->phase != IDLE && probe->finished_ms <= since_ms;
}

zk_probe_result_t zk_peers_probe_result(const zk_peers_t *peers, int64_t sid, const char **detail)
{
    const zk_peer_probe_t *probe = find(peers, sid);

    *detail = probe != NULL ? probe->detail.text : "";
    return probe != NULL ? probe->result : ZK_PROBE_UNKNOWN;
}

bool zk_peers_has_probe_results(const zk_peers_t *peers)
{
    return peers->has_probe_results;
}
