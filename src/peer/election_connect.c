/* election_connect.c -- connects to other servers for votes, when there is a message for them.
 *
 * The server with the smaller id does not connect twice in a row: its second message would end the
 * link that resulted from the first; it would treat that link as broken and connect again, and so
 * on. */
#include "peer/election_internal.h"

#include "base/log.h"

static void log_unreachable(zk_remote_t *remote)
{
    char shown[ZK_PEER_SHOWN_BYTES];
    char reason[128];

    if (remote->unreachable && !remote->is_asked)
        return; /* a leader calls an absent member again and again */
    remote->unreachable = true;
    if (zk_dial_log_refusal(remote->dial))
        return;
    zk_warn("Cannot open channel to %" PRId64 " at election address %s: %s", remote->sid,
            zk_dial_show(remote->dial, shown),
            zk_status_text(zk_dial_status(remote->dial), reason, sizeof(reason)));
}

static void dial_done(void *baton)
{
    zk_remote_t *remote = baton;
    zk_peers_t *peers = remote->peers;
    zk_election_link_t *link;
    char host[ZK_PEER_HOST_BYTES];
    zk_stream_t stream;
    apr_pool_t *pool;
    apr_status_t rv;

    if (zk_dial_state(remote->dial) != ZK_DIAL_CONNECTED) {
        rv = zk_dial_status(remote->dial);
        log_unreachable(remote);
        zk_dial_drop(remote->dial);
        remote->dial = NULL;
        if (APR_STATUS_IS_ECONNREFUSED(rv) && peers->handlers.refused != NULL)
            peers->handlers.refused(peers->handlers.baton, remote->sid);
        else if (APR_STATUS_IS_ECONNRESET(rv))
            zk_remote_went_down(remote);
        return;
    }
    apr_cpystrn(host, zk_dial_host(remote->dial), sizeof(host));
    stream = zk_dial_take(remote->dial, &pool);
    zk_dial_drop(remote->dial);
    remote->dial = NULL;
    link = zk_election_link_make(peers, stream, pool);
    if (link == NULL)
        return;
    link->base.dialled = true;
    link->base.checks_host = peers->options.checks_dialled;
    link->deadline_ms = peers->now_ms + peers->options.handshake_timeout_ms;
    link->only_hello = remote->sid > peers->options.self;
    link->remote = remote;
    remote->pending = link;
    peers->newcomers--;
    zk_buffer_append(&link->base.out, zk_buffer_bytes(&peers->hello),
                     zk_buffer_size(&peers->hello));
    /* The initial message is sent alone and in one piece: upstream reads it with one read. */
    rv = zk_peer_link_write(&link->base);
    if (rv != APR_SUCCESS) {
        zk_election_link_broke(link, rv);
        return;
    }
    zk_peer_login_begin(&link->base, host);
    zk_election_link_continue(link);
}

void zk_remote_connect(zk_remote_t *remote)
{
    zk_peers_t *peers = remote->peers;
    zk_endpoint_t targets[ZK_PEER_ADDRESSES_MAX];
    int count = 0;
    int i;

    remote->wanted = false;
    if (remote->dial != NULL || remote->pending != NULL)
        return;
    for (i = 0; (remote->is_told_anew || remote->member == NULL) && i < remote->told_count; i++)
        if (remote->told[i].port != 0)
            targets[count++] = remote->told[i];
    remote->is_told_anew = false;
    if (remote->member != NULL && count == 0)
        count = zk_endpoints_of(peers, targets, remote->member, ZK_PORT_ELECTION);
    if (count == 0) {
        zk_warn("Invalid server id: %" PRId64, remote->sid);
        return;
    }
    remote->dialled_ms = peers->now_ms;
    remote->dial =
        zk_dial_start(peers, remote->sid, targets, count, peers->options.tcp_keepalive,
                      peers->now_ms + peers->options.connect_timeout_ms, dial_done, remote);
}

/* Was REMOTE, with a larger id, just asked to connect to us? */
static bool will_dial_us(const zk_remote_t *remote)
{
    return remote->peers->now_ms < remote->awaited_until_ms;
}

/* REMOTE's connection to us needs about as long as ours did, and our initial message is still in flight. */
void zk_remote_await(zk_remote_t *remote)
{
    int64_t now_ms = remote->peers->now_ms;

    remote->awaited_until_ms = now_ms + ZK_PEER_ANSWER_MS + 2 * (now_ms - remote->dialled_ms);
}

void zk_remote_want_link(zk_remote_t *remote)
{
    if (will_dial_us(remote))
        remote->wanted = true;
    else
        zk_remote_connect(remote);
}

void zk_election_link_reconnect(zk_election_link_t *link, bool is_refused)
{
    zk_remote_t *remote = link->remote;

    if (remote == NULL || remote->link != NULL || link->only_hello || is_refused ||
        link->base.peers->now_ms - remote->notified_ms >= ZK_PEER_REDIAL_MS)
        return;
    if (!link->base.has_received)
        remote->notified_ms -= ZK_PEER_REDIAL_MS;
    zk_remote_want_link(remote);
}

void zk_remote_went_down(zk_remote_t *remote)
{
    remote->awaited_until_ms = 0;
    if (remote->link != NULL || remote->peers->now_ms - remote->notified_ms >= ZK_PEER_REDIAL_MS)
        return;
    remote->notified_ms -= ZK_PEER_REDIAL_MS; /* once, as above */
    zk_remote_connect(remote);
}

/* A network between us and REMOTE may be cut, on which its link hangs: connect again, at any of its
 * addresses, when a vote has no answer.  The new link replaces the old one.  The server with the
 * smaller id waits longer, so that mostly one of the two connects. */
static void leave_silent_address(zk_remote_t *remote)
{
    const zk_peers_t *peers = remote->peers;
    int64_t wait_ms =
        remote->sid < peers->options.self ? ZK_PEER_UNANSWERED_MS : 2 * ZK_PEER_UNANSWERED_MS;

    if (remote->asked_ms == 0 || remote->link == NULL || remote->dial != NULL ||
        remote->member == NULL || remote->member->addresses_count < 2 ||
        peers->now_ms - remote->asked_ms < wait_ms)
        return;
    remote->asked_ms = 0;
    zk_remote_connect(remote);
}

bool zk_remote_tick(zk_remote_t *remote)
{
    if (remote->dial != NULL)
        zk_dial_tick(remote->dial, remote->peers->now_ms);
    if (remote->wanted && !will_dial_us(remote))
        zk_remote_connect(remote);
    leave_silent_address(remote);
    return remote->dial != NULL || remote->wanted;
}
