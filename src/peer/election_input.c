/* election_input.c -- handles what other servers send to the election port: initial messages, logins and votes.
 *
 * A server that is in no list is answered like any other: a new member needs answers before the
 * others have it in their lists.  It is logged as a warning, because different lists can split an
 * ensemble. */
#include "peer/election_internal.h"

#include "base/log.h"

/* The server that sent HELLO over LINK is in no list. */
static void log_unlisted(const zk_election_link_t *link, const zk_hello_t *hello)
{
    if (hello->from_count > 0 && hello->from[0].port == 0)
        zk_info("Server %" PRId64 " at /%s:%u observes this ensemble, and is in no list",
                hello->sid, link->base.ip, (unsigned)link->base.port);
    else
        zk_log_limited(&link->base.peers->log_limits.unlisted, link->base.peers->now_ms, ZK_LOG_WARN,
                       "Server %" PRId64 " at /%s:%u is not in the server list of this server; lists that "
                       "differ can split an ensemble", hello->sid, link->base.ip, (unsigned)link->base.port);
}

/* Handle the initial message of an accepted connection. */
static void welcome(zk_election_link_t *link, const zk_hello_t *hello)
{
    zk_peers_t *peers = link->base.peers;
    zk_remote_t *remote;
    int i;

    if (hello->sid == peers->options.self) {
        zk_log_limited(&peers->log_limits.own_id, peers->now_ms, ZK_LOG_WARN,
                       "We got a connection request from a server with our own ID. This should be either "
                       "a configuration error, or a bug. It comes from /%s:%u; compare the myid files of both servers",
                       link->base.ip, (unsigned)link->base.port);
        zk_election_link_close(link);
        return;
    }
    if (!zk_peer_link_is_with(&link->base, hello->sid, "election")) {
        zk_election_link_close(link);
        return;
    }
    if (hello->is_probe) {
        zk_peer_probe_respond(&link->base);
        zk_election_link_close(link);
        return;
    }
    remote = zk_remote_find(peers, hello->sid);
    if (remote == NULL) {
        zk_remotes_make_room(peers);
        remote = zk_remote_get(peers, hello->sid);
    }
    if (remote == NULL) {
        zk_log_limited(&peers->log_limits.too_many, peers->now_ms, ZK_LOG_WARN,
                       "Too many servers that are in no list: %" PRId64 " at /%s:%u is not heard", hello->sid,
                       link->base.ip, (unsigned)link->base.port);
        zk_election_link_close(link);
        return;
    }
    if (remote->member == NULL)
        log_unlisted(link, hello);
    else
        zk_hostnames_resolve_member(peers, remote->member); /* it may have restarted at another address */
    remote->is_told_anew = true;
    remote->told_count = hello->from_count;
    for (i = 0; i < hello->from_count; i++)
        remote->told[i] = hello->from[i];
    if (hello->sid > peers->options.self) {
        zk_election_link_settle(link, remote);
        return;
    }
    if (remote->link != NULL)
        zk_election_link_close(remote->link);
    (void)zk_peer_link_write(&link->base); /* the end of its login, which it waits for */
    zk_election_link_close(link);
    zk_remote_connect(remote);
}

/* Cut input of LINK into frames and deliver them; returns the number of bytes used. */
static size_t deliver(zk_election_link_t *link, const uint8_t *data, size_t size)
{
    zk_peers_t *peers = link->base.peers;
    size_t used = 0;

    while (!link->dead && size - used >= sizeof(int32_t)) {
        int32_t length = (int32_t)zk_get_u32(data + used);

        if (length < 1 || length > ZK_PEER_FRAME_BYTES_MAX) {
            if (!zk_peer_link_log_tls(&link->base, link->remote->sid, "election", data + used,
                                      size - used))
                zk_log_limited(&peers->log_limits.bad_length, peers->now_ms, ZK_LOG_WARN,
                               "Received packet with invalid length %" PRId32 " from server %" PRId64
                               ": connection closed", length, link->remote->sid);
            zk_election_link_close(link);
            break;
        }
        if (size - used - sizeof(int32_t) < (size_t)length)
            break;
        peers->handlers.notification(
            peers->handlers.baton, link->remote->sid,
            zk_str_n((const char *)data + used + sizeof(int32_t), (size_t)length));
        used += sizeof(int32_t) + (size_t)length;
    }
    return used;
}

/* Read the initial message, after which the other server may log in. */
static void read_hello(zk_election_link_t *link)
{
    zk_hello_t hello;

    if (zk_peer_link_log_tls(&link->base, -1, "election", zk_buffer_bytes(&link->in),
                             zk_buffer_size(&link->in))) {
        zk_election_link_close(link);
        return;
    }
    switch (zk_hello_read(&hello, zk_buffer_bytes(&link->in), zk_buffer_size(&link->in))) {
    case ZK_HELLO_PARTIAL:
        return;
    case ZK_HELLO_REFUSED:
        zk_log_limited(&link->base.peers->log_limits.bad_hello, link->base.peers->now_ms, ZK_LOG_ERROR,
                       "Initial message parsing error! From /%s:%u: connection closed", link->base.ip,
                       (unsigned)link->base.port);
        zk_election_link_close(link);
        return;
    case ZK_HELLO_WHOLE:
        zk_buffer_consume(&link->in, hello.bytes);
        link->hello = zk_malloc(sizeof(hello));
        *link->hello = hello;
        zk_peer_login_begin(&link->base, NULL);
    }
}

/* LINK is not read during the lookups, because a server with a smaller id closes it after its initial message. */
static bool is_origin_known(zk_election_link_t *link)
{
    bool is_known = zk_peer_origin_continue(&link->base);

    zk_net_guest_want(link->base.guest, is_known ? (unsigned)ZK_NET_GUEST_READ : 0);
    return is_known;
}

/* We are connected with the server of LINK, and logged in if that is needed. */
static void settle_dialled(zk_election_link_t *link)
{
    zk_remote_t *remote = link->remote;

    remote->pending = NULL;
    if (link->only_hello)
        zk_remote_await(remote);
    else
        zk_election_link_settle(link, remote);
    zk_election_link_write(link);
}

void zk_election_link_continue(zk_election_link_t *link)
{
    int64_t sid;
    size_t used;

    if (link->remote == NULL && link->hello == NULL && is_origin_known(link))
        read_hello(link);
    if (link->dead || (link->remote == NULL && link->hello == NULL))
        return;
    sid = link->hello != NULL ? link->hello->sid : link->remote->sid;
    switch (zk_peer_login_continue(&link->base, &link->in, sid, "election")) {
    case ZK_PEER_LOGIN_UNDER_WAY:
        link->base.peers->election_dirty = true;
        return;
    case ZK_PEER_LOGIN_FAILED:
        (void)zk_peer_link_write(&link->base); /* the other side learns of it */
        zk_election_link_close(link);
        return;
    case ZK_PEER_LOGIN_OVER:
        break;
    }
    if (link->remote == NULL)
        welcome(link, link->hello);
    else if (link->remote->pending == link)
        settle_dialled(link);
    if (link->dead || link->only_hello)
        return;
    used = deliver(link, zk_buffer_bytes(&link->in), zk_buffer_size(&link->in));
    zk_buffer_consume(&link->in, used);
    zk_buffer_shrink(&link->in, 4096);
}

void zk_election_link_end_silence(zk_election_link_t *link)
{
    const zk_peers_options_t *options = &link->base.peers->options;
    int32_t most_ms = options->handshake_timeout_ms / 2;
    int64_t begun_ms = link->deadline_ms - options->handshake_timeout_ms;

    most_ms = most_ms < ZK_PEER_SILENCE_MS ? most_ms : ZK_PEER_SILENCE_MS;
    if (link->hello != NULL && !options->sasl.is_required && zk_buffer_size(&link->in) == 0 &&
        zk_peer_login_is_awaited(&link->base) && link->base.peers->now_ms - begun_ms >= most_ms)
        zk_peer_login_drop(&link->base);
}

void zk_election_link_welcome_silent(zk_election_link_t *link)
{
    const zk_peers_options_t *options = &link->base.peers->options;

    if (link->hello != NULL && link->remote == NULL && link->hello->sid < options->self &&
        !options->sasl.is_required)
        welcome(link, link->hello);
}
