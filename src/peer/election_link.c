/* election_link.c -- connects two servers for votes, with a queue of one message.
 *
 * A message replaces the queued one only while the link is down or blocked.  Messages of one pass may have different
 * purposes, such as a question and a heartbeat, and timers would repeat that collision forever.
 *
 * The connection that is kept is always opened by the server with the larger id:
 *
 *   we have a message, no link    connect, send our message; if our id is smaller, end the link:
 *                                 the other server connects to us now; else the link is up
 *   accepted, smaller id          end all links with it, and connect to the address that
 *                                 its message contains
 *   accepted, larger id           the link is up and replaces an older one
 *   accepted, our own id          a configuration error: end it
 *
 * After a link ends, a new one is made only when there is a message to send.  When a link comes up,
 * the queued message is sent, or else the last one again, since it may not have arrived.  The votes of an election
 * that has ended are not sent again; if we have connected, the handler `waiting` supplies the current vote.
 *
 * After a partition, TCP may not retransmit for minutes.  So a link is replaced when a vote is repeated that has had no
 * response for connect_timeout_ms.  The old link stays in use meanwhile.  A timer would not do: the last vote of an
 * election gets no response.
 *
 * Connecting is in election_connect.c, the handling of input in election_input.c.
 *
 * Facts: QuorumCnxManager.java; docs/developing/quorum-protocol.md. */
#include "peer/election_internal.h"

#include <string.h>

#include "base/log.h"
#include "base/plat_connect.h"

enum { OUTPUT_BYTES_MAX = 16 * 1024 }; /* of a link, plus one message */

void zk_election_link_close(zk_election_link_t *link)
{
    if (link->dead)
        return;
    link->dead = true;
    if (link->remote == NULL)
        link->base.peers->newcomers--;
    else if (link->remote->link == link)
        link->remote->link = NULL;
    else if (link->remote->pending == link)
        link->remote->pending = NULL;
    zk_peer_link_close(&link->base);
}

/* ---- output ---- */

static void queue_frame(zk_election_link_t *link, const zk_buffer_t *message)
{
    zk_write_int(&link->base.out, (int32_t)zk_buffer_size(message));
    zk_write_raw(&link->base.out, zk_buffer_bytes(message), zk_buffer_size(message));
    link->base.peers->election_dirty = true;
}

/* Send the queued message to REMOTE if its link can take it. */
static void take_queued(zk_remote_t *remote)
{
    if (!remote->has_queued || remote->link == NULL || remote->link->base.is_blocked ||
        zk_buffer_size(&remote->link->base.out) > OUTPUT_BYTES_MAX)
        return;
    queue_frame(remote->link, &remote->queued);
    zk_buffer_clear(&remote->last);
    zk_buffer_append(&remote->last, zk_buffer_bytes(&remote->queued),
                     zk_buffer_size(&remote->queued));
    remote->has_last = true;
    remote->has_queued = false;
}

/* The initial message, all that we send on LINK, is written.  The other server reads it and closes the
 * connection.  If we closed it first, bytes of a layer that we have not read would turn that into a reset,
 * which can destroy the message on its way. */
static void end_hello(zk_election_link_t *link)
{
    apr_status_t rv = zk_stream_end(&link->base.stream);

    link->base.is_blocked = APR_STATUS_IS_EAGAIN(rv);
    if (!link->base.is_blocked && !link->is_ending) {
        link->is_ending = true;
        zk_debug("Have smaller server identifier, so dropping the connection: (myId:%" PRId64
                 " --> sid:%" PRId64 ")",
                 link->base.peers->options.self, link->remote->sid);
    }
    zk_net_guest_want(link->base.guest,
                      ZK_NET_GUEST_READ |
                          (link->base.is_blocked ? (unsigned)ZK_NET_GUEST_WRITE : 0));
}

void zk_election_link_write(zk_election_link_t *link)
{
    zk_remote_t *remote = link->remote;
    int rounds = 2; /* the queued message, and one that was queued meanwhile */

    while (!link->dead && rounds-- > 0) {
        apr_status_t rv = zk_peer_link_write(&link->base);

        if (rv != APR_SUCCESS) {
            zk_election_link_broke(link, rv);
            return;
        }
        if (link->base.is_blocked)
            break;
        if (link->only_hello && link->base.login == NULL) {
            end_hello(link);
            return;
        }
        if (remote == NULL || remote->link != link || !remote->has_queued)
            break;
        take_queued(remote);
    }
    if (!link->dead && !zk_peer_origin_is_pending(&link->base))
        zk_net_guest_want(link->base.guest,
                          ZK_NET_GUEST_READ |
                              (link->base.is_blocked ? (unsigned)ZK_NET_GUEST_WRITE : 0));
}

void zk_election_link_settle(zk_election_link_t *link, zk_remote_t *remote)
{
    const zk_peers_handlers_t *handlers = &link->base.peers->handlers;

    if (remote->link != NULL && remote->link != link)
        zk_election_link_close(remote->link);
    if (link->remote == NULL)
        link->base.peers->newcomers--;
    link->remote = remote;
    link->deadline_ms = 0;
    remote->link = link;
    if (remote->unreachable)
        zk_info("Channel to %" PRId64 " is open", remote->sid);
    remote->unreachable = false;
    remote->wanted = false;
    if (remote->asked_ms != 0)
        remote->asked_ms = link->base.peers->now_ms;
    link->base.peers->election_dirty = true;
    if (remote->has_queued)
        return;
    if (remote->has_last)
        queue_frame(link, &remote->last);
    else if (link->base.dialled && handlers->waiting != NULL)
        handlers->waiting(handlers->baton, remote->sid);
}

/* ---- events ---- */

static void log_broken(const zk_election_link_t *link, apr_status_t rv)
{
    char reason[128];

    if (zk_peer_link_log_refusal(&link->base, link->remote != NULL ? link->remote->sid : -1,
                                 "election"))
        return;
    if (link->remote != NULL && link->base.login != NULL)
        zk_peer_link_refuse(&link->base, link->remote->sid, "election", false,
                            "it has ended the connection during our login by SASL: set "
                            "quorum.auth.enableSasl=true there");
    else if (link->remote == NULL)
        zk_log_limited(&link->base.peers->log_limits.no_hello, link->base.peers->now_ms, ZK_LOG_WARN,
                       "Exception reading or writing challenge: /%s:%u: %s", link->base.ip, (unsigned)link->base.port,
                       zk_status_text(rv, reason, sizeof(reason)));
    else if (!link->only_hello)
        zk_log_limited(link->remote->member == NULL ? &link->base.peers->log_limits.broken : NULL,
                       link->base.peers->now_ms, ZK_LOG_WARN,
                       "Connection broken for id %" PRId64 ", my id = %" PRId64 ": %s%s", link->remote->sid,
                       link->base.peers->options.self, zk_status_text(rv, reason, sizeof(reason)),
                       link->base.has_received || link->base.stream.layer != NULL ? "" :
                       ". It has sent nothing: it may accept only TLS (sslQuorum)");
}

void zk_election_link_broke(zk_election_link_t *link, apr_status_t rv)
{
    bool is_refused = zk_stream_failure(&link->base.stream) != NULL || link->base.login != NULL;

    zk_election_link_welcome_silent(link);
    if (!link->dead)
        log_broken(link, rv);
    zk_election_link_close(link);
    if (link->only_hello && link->remote != NULL && !APR_STATUS_IS_EOF(rv))
        zk_remote_went_down(link->remote);
    else
        zk_election_link_reconnect(link, is_refused);
}

static void link_ready(void *baton, unsigned what)
{
    zk_election_link_t *link = baton;

    if ((what & ZK_NET_GUEST_WRITE) != 0)
        zk_election_link_write(link);
    if (!link->dead && (what & ZK_NET_GUEST_READ) != 0) {
        size_t size;
        apr_status_t rv = zk_peer_link_receive(&link->base, &size);

        if (APR_STATUS_IS_EAGAIN(rv) || APR_STATUS_IS_EINTR(rv))
            return;
        if (rv != APR_SUCCESS) {
            zk_election_link_broke(link, rv);
            return;
        }
        if (link->remote != NULL)
            link->remote->asked_ms = 0;
        if (link->only_hello && link->base.login == NULL)
            return;
        zk_buffer_append(&link->in, link->base.peers->input, size);
        zk_election_link_continue(link);
    }
}

/* ---- opening links ---- */

/* Make a link of STREAM in POOL; NULL when it cannot be polled. */
zk_election_link_t *zk_election_link_make(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool)
{
    zk_election_link_t *link = zk_calloc(1, sizeof(*link));

    if (zk_peer_link_open(&link->base, peers, stream, pool, link_ready, link) != APR_SUCCESS) {
        zk_free(link);
        return NULL;
    }
    plat_socket_limit_backoff(stream.socket); /* after a short partition, heartbeats on this link renew the leases */
    peers->newcomers++;
    link->next = peers->election_links;
    peers->election_links = link;
    return link;
}

/* Close the oldest link that has not said who it is, so that idle connections cannot keep a member out. */
static void evict_newcomer(zk_peers_t *peers)
{
    zk_election_link_t *oldest = NULL;

    for (zk_election_link_t *link = peers->election_links; link != NULL; link = link->next)
        if (!link->dead && link->remote == NULL)
            oldest = link;
    if (oldest != NULL)
        zk_election_link_close(oldest);
}

void zk_peers_election_enter(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool)
{
    zk_election_link_t *link;

    if (peers->newcomers >= ZK_PEER_NEWCOMERS_MAX)
        evict_newcomer(peers);
    link = zk_election_link_make(peers, stream, pool);
    if (link == NULL)
        return;
    link->base.checks_host = peers->options.checks_accepted;
    link->deadline_ms = peers->now_ms + peers->options.handshake_timeout_ms;
    zk_info("Received connection request from /%s:%u", link->base.ip, (unsigned)link->base.port);
}

/* ---- messages ---- */

/* Does the server with this vote look for a leader?  Others answer only such votes. */
static bool asks(const void *bytes, size_t size)
{
    enum { LOOKING = 0 };

    return size >= sizeof(int32_t) && zk_get_u32(bytes) == LOOKING;
}

static bool is_repeated(const zk_remote_t *remote, const void *bytes, size_t size)
{
    return size == zk_buffer_size(&remote->queued) && memcmp(bytes, zk_buffer_bytes(&remote->queued), size) == 0;
}

void zk_peers_notify(zk_peers_t *peers, int64_t sid, const void *bytes, size_t size)
{
    zk_remote_t *remote;

    ZK_ASSERT(sid != peers->options.self);
    ZK_ASSERT(size > 0 && size <= ZK_PEER_FRAME_BYTES_MAX);
    remote = zk_remote_get(peers, sid);
    if (remote == NULL)
        return;
    remote->is_asked = asks(bytes, size);
    if (remote->is_asked && (remote->asked_ms == 0 || !is_repeated(remote, bytes, size)))
        remote->asked_ms = peers->now_ms;
    take_queued(remote);
    zk_buffer_clear(&remote->queued);
    zk_buffer_append(&remote->queued, bytes, size);
    remote->has_queued = true;
    remote->notified_ms = peers->now_ms;
    peers->election_dirty = true;
    if (remote->link == NULL ||
        (remote->is_asked && peers->now_ms - remote->asked_ms >= peers->options.connect_timeout_ms))
        zk_remote_want_link(remote);
}

void zk_peers_set_settled(zk_peers_t *peers, bool is_settled)
{
    if (is_settled && !peers->is_settled)
        for (zk_remote_t *remote = peers->remotes; remote != NULL; remote = remote->next)
            remote->has_last = remote->has_last && !remote->is_asked;
    if (is_settled)
        peers->leader_failure.text[0] = '\0';
    peers->is_settled = is_settled;
    zk_peers_limit_port_test(peers);
}

/* ---- another list ---- */

void zk_peers_election_refresh(zk_peers_t *peers)
{
    zk_election_link_t *link;
    zk_remote_t *remote;

    peers->strangers = 0;
    for (remote = peers->remotes; remote != NULL; remote = remote->next) {
        remote->member = zk_peers_find(peers, remote->sid);
        peers->strangers += remote->member == NULL;
    }
    for (link = peers->election_links; link != NULL; link = link->next)
        if (!link->dead && link->remote != NULL && link->remote->member != NULL &&
            !zk_peer_link_is_with(&link->base, link->remote->sid, "election"))
            zk_election_link_close(link);
}

/* ---- flush and timers ---- */

void zk_peers_election_flush(zk_peers_t *peers)
{
    zk_election_link_t *link;

    if (!peers->election_dirty)
        return;
    peers->election_dirty = false;
    for (link = peers->election_links; link != NULL; link = link->next)
        if (!link->dead && !link->base.is_blocked)
            zk_election_link_write(link);
}

static void free_link(zk_election_link_t *link)
{
    zk_peer_link_free(&link->base);
    zk_buffer_free(&link->in);
    zk_free(link->hello);
    zk_free(link);
}

static void bury_dead(zk_peers_t *peers)
{
    zk_election_link_t **at = &peers->election_links;

    while (*at != NULL) {
        zk_election_link_t *link = *at;

        if (!link->dead) {
            at = &link->next;
            continue;
        }
        *at = link->next;
        free_link(link);
    }
}

/* A server that can be reached at one of its addresses goes on trying the others: a network may come
 * later than the server. */
static void keep_trying(zk_peers_t *peers)
{
    zk_peer_port_t *port = peers->election_ports;

    while (port != NULL && port->listener.socket == NULL)
        port = port->next;
    if (port == NULL)
        return;
    for (port = peers->election_ports; port != NULL; port = port->next)
        if (zk_peer_port_gave_up(port))
            port->tries_left = 1;
}

bool zk_peers_election_tick(zk_peers_t *peers)
{
    zk_election_link_t *link;
    zk_remote_t *remote;
    zk_peer_port_t *port;
    bool busy = false;

    for (port = peers->election_ports; port != NULL; port = port->next)
        busy = !zk_peer_port_open(port, peers->now_ms) || busy;
    keep_trying(peers);
    for (remote = peers->remotes; remote != NULL; remote = remote->next)
        busy = zk_remote_tick(remote) || busy;
    for (link = peers->election_links; link != NULL; link = link->next) {
        if (!link->dead && (link->base.login != NULL || zk_peer_origin_is_pending(&link->base))) {
            zk_election_link_end_silence(link);
            zk_election_link_continue(link);
        }
        if (link->dead || link->deadline_ms == 0)
            continue;
        busy = true;
        if (peers->now_ms < link->deadline_ms)
            continue;
        log_broken(link, APR_TIMEUP);
        zk_election_link_close(link);
    }
    bury_dead(peers);
    return busy;
}

bool zk_peers_election_is_idle(const zk_peers_t *peers)
{
    const zk_election_link_t *link;

    for (link = peers->election_links; link != NULL; link = link->next)
        if (!link->dead && zk_buffer_size(&link->base.out) > 0)
            return false;
    return true;
}

void zk_peers_election_destroy(zk_peers_t *peers)
{
    zk_election_link_t *link;

    for (link = peers->election_links; link != NULL; link = link->next)
        zk_election_link_close(link);
    bury_dead(peers);
    while (peers->remotes != NULL) {
        zk_remote_t *remote = peers->remotes;

        peers->remotes = remote->next;
        zk_remote_free(remote);
    }
}
