/* learner_link.c -- opens, writes and ends the links of the quorum port: those that learners open, and ours to the
 * leader.
 *
 * Output is collected and written once per pass.
 *
 *   OPEN -> CLOSING      we want it closed, output may be waiting   [zk_peers_close]
 *   CLOSING -> LINGER    output written, sending side shut down     [write_link]
 *   any -> BROKEN        end of input, error, bad bytes, timeout    [zk_learner_link_break]
 *   BROKEN -> freed      `gone` was called                          [zk_peers_learner_tick]
 *
 * A link is shut down before it is closed, because unread input would turn the close into a reset,
 * which can destroy our last packet on its way. */
#include "peer/learner_internal.h"

#include "base/log.h"

static zk_learner_link_t *find_link(const zk_peers_t *peers, uint64_t number)
{
    zk_learner_link_t *link;

    for (link = peers->learners; link != NULL && link->number != number; link = link->next)
        ;
    return link;
}

static zk_learner_link_t *find_open(const zk_peers_t *peers, uint64_t number)
{
    zk_learner_link_t *link = find_link(peers, number);

    return link != NULL && link->state == ZK_LEARNER_OPEN ? link : NULL;
}

static void watch(zk_learner_link_t *link)
{
    unsigned want = 0;

    if (link->state == ZK_LEARNER_BROKEN)
        return;
    if (link->state == ZK_LEARNER_LINGER || link->state == ZK_LEARNER_CLOSING ||
        (!link->paused && !zk_peer_origin_is_pending(&link->base)))
        want |= ZK_NET_GUEST_READ;
    if (link->base.is_blocked)
        want |= ZK_NET_GUEST_WRITE;
    zk_net_guest_want(link->base.guest, want);
}

void zk_learner_link_break(zk_learner_link_t *link)
{
    if (link->state == ZK_LEARNER_BROKEN)
        return;
    link->state = ZK_LEARNER_BROKEN;
    link->base.peers->learner_dirty = true;
    if (link->base.peers->leader.pending == link) {
        link->base.peers->leader.pending = NULL;
        link->base.peers->leader.failed = true;
    }
    zk_peer_link_close(&link->base);
    zk_buffer_free(&link->base.out);
}

void zk_learner_link_refuse(zk_learner_link_t *link, const char *why)
{
    zk_log_limited(link->sid < 0 ? &link->base.peers->log_limits.bad_packet : NULL,
                   link->base.peers->now_ms, ZK_LOG_WARN,
                   "Closing the connection with /%s:%u (quorum port): %s", link->base.ip, (unsigned)link->base.port,
                   why);
    zk_learner_link_break(link);
}

/* ---- output ---- */

/* All output of LINK, which is closing, is written: shut down sending. */
static void end_output(zk_learner_link_t *link)
{
    apr_status_t rv = zk_stream_end(&link->base.stream);

    link->base.is_blocked = APR_STATUS_IS_EAGAIN(rv);
    if (link->base.is_blocked)
        return;
    link->state = ZK_LEARNER_LINGER;
    link->base.peers->learner_dirty = true;
}

static void write_link(zk_learner_link_t *link)
{
    if (link->state == ZK_LEARNER_BROKEN || link->state == ZK_LEARNER_LINGER)
        return;
    if (zk_peer_link_write(&link->base) != APR_SUCCESS) {
        if (link->state == ZK_LEARNER_OPEN)
            zk_info("The connection with /%s:%u (quorum port) takes no more", link->base.ip,
                    (unsigned)link->base.port);
        zk_learner_link_break(link);
        return;
    }
    if (!link->base.is_blocked && link->state == ZK_LEARNER_CLOSING)
        end_output(link);
    watch(link);
}

static bool is_drained(const zk_learner_link_t *link)
{
    return link->awaited && link->state == ZK_LEARNER_OPEN && zk_buffer_size(&link->base.out) == 0;
}

static void link_ready(void *baton, unsigned what)
{
    zk_learner_link_t *link = baton;

    if ((what & ZK_NET_GUEST_WRITE) != 0)
        write_link(link);
    if (link->state != ZK_LEARNER_BROKEN && (what & ZK_NET_GUEST_READ) != 0)
        zk_learner_link_read(link);
}

/* ---- opening links ---- */

zk_learner_link_t *zk_learner_link_make(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool,
                                        bool dialled)
{
    zk_learner_link_t *link = zk_calloc(1, sizeof(*link));

    link->base.dialled = dialled;
    link->sid = dialled ? peers->leader.sid : -1;
    link->base.checks_host =
        dialled ? peers->options.checks_dialled : peers->options.checks_accepted;
    link->kind = peers->leader.kind;
    link->quiet_ms = link->opened_ms = peers->now_ms;
    link->needed = 1;
    if (zk_peer_link_open(&link->base, peers, stream, pool, link_ready, link) != APR_SUCCESS) {
        zk_free(link);
        return NULL;
    }
    link->number = peers->next_number++;
    link->next = peers->learners;
    peers->learners = link;
    peers->learners_count++;
    return link;
}

/* End the oldest of the links that have not said who they are, if there are too many. */
static void limit_newcomers(zk_peers_t *peers)
{
    zk_learner_link_t *oldest = NULL;
    int32_t count = 0;

    for (zk_learner_link_t *link = peers->learners; link != NULL; link = link->next)
        if (link->sid < 0 && link->received == 0 && link->state != ZK_LEARNER_BROKEN) {
            oldest = link;
            count++;
        }
    if (oldest != NULL && count >= ZK_PEER_NEWCOMERS_MAX)
        zk_learner_link_break(oldest);
}

void zk_peers_learner_enter(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool)
{
    zk_learner_link_t *link = NULL;

    limit_newcomers(peers);
    if (peers->learners_count < ZK_PEER_LEARNERS_MAX) {
        link = zk_learner_link_make(peers, stream, pool, false);
    } else {
        zk_stream_close(&stream);
        apr_pool_destroy(pool);
    }
    if (link == NULL)
        return;
    zk_peer_login_begin(&link->base, NULL);
    peers->handlers.opened(peers->handlers.baton, link->number, zk_str(link->base.ip));
}

static void listen_on(zk_peers_t *peers, zk_peer_port_t **ports)
{
    zk_peer_port_t *port;

    peers->listening = ports;
    for (port = *ports; port != NULL; port = port->next) {
        if (port->is_tested)
            zk_peer_port_close(port);
        port->is_tested = false;
        port->next_try_ms = 0;
        zk_peer_port_open(port, peers->now_ms);
    }
}

void zk_peers_listen(zk_peers_t *peers)
{
    listen_on(peers, &peers->quorum_ports);
}

void zk_peers_listen_for_observers(zk_peers_t *peers)
{
    listen_on(peers, &peers->observer_ports);
}

void zk_peers_unlisten(zk_peers_t *peers)
{
    zk_peer_port_t *port;

    for (port = peers->listening != NULL ? *peers->listening : NULL; port != NULL;
         port = port->next)
        zk_peer_port_close(port);
    peers->listening = NULL;
}

/* ---- interface ---- */

/* What waits for LINK beside its largest piece: a single record may be larger than any limit. */
static size_t backlog_of(const zk_learner_link_t *link)
{
    size_t size = zk_buffer_size(&link->base.out);

    return size > link->largest_bytes ? size - link->largest_bytes : 0;
}

/* End the link for which most waits, if too much waits for all. */
static void relieve(zk_peers_t *peers)
{
    zk_learner_link_t *worst = peers->learners;
    size_t all = 0;

    for (zk_learner_link_t *link = peers->learners; link != NULL; link = link->next) {
        all += backlog_of(link);
        if (backlog_of(link) > backlog_of(worst))
            worst = link;
    }
    if (peers->options.outputs_bytes_max > 0 && all > peers->options.outputs_bytes_max)
        zk_learner_link_refuse(worst, "it does not read what it is sent, and the memory for that is used up");
}

void zk_peers_set_output_max(zk_peers_t *peers, size_t each_bytes, size_t all_bytes)
{
    peers->options.output_bytes_max = each_bytes;
    peers->options.outputs_bytes_max = all_bytes;
}

void zk_peers_send(zk_peers_t *peers, uint64_t number, const void *bytes, size_t size)
{
    zk_learner_link_t *link = find_open(peers, number);

    if (link == NULL || size == 0)
        return;
    if (size > link->largest_bytes || zk_buffer_size(&link->base.out) == 0)
        link->largest_bytes = size;
    if (zk_buffer_size(&link->base.out) + size > peers->options.output_bytes_max + link->largest_bytes) {
        zk_learner_link_refuse(link, "it does not read what it is sent");
        return;
    }
    link->queued = zk_buffer_size(&link->base.out) > 0 ? link->queued + 1 : 1;
    zk_buffer_append(&link->base.out, bytes, size);
    link->sent++;
    peers->learner_dirty = true;
}

void zk_peers_send_packed(zk_peers_t *peers, uint64_t number, const void *bytes, size_t size)
{
    zk_buffer_t frames = ZK_BUFFER_INIT;

    zk_peer_frames_pack(bytes, size, &frames);
    zk_peers_send(peers, number, zk_buffer_bytes(&frames), zk_buffer_size(&frames));
    zk_buffer_free(&frames);
}

size_t zk_peers_output_bytes(const zk_peers_t *peers, uint64_t number)
{
    const zk_learner_link_t *link = find_open(peers, number);

    return link != NULL ? zk_buffer_size(&link->base.out) : 0;
}

bool zk_peers_is_open(const zk_peers_t *peers, uint64_t number)
{
    return find_open(peers, number) != NULL;
}

bool zk_peers_link_matches(const zk_peers_t *peers, uint64_t number, const zk_member_t *member, zk_note_t *note)
{
    const zk_learner_link_t *link = find_open(peers, number);

    if (link == NULL)
        zk_note(note, APR_SUCCESS, "its connection has been closed");
    return link != NULL && zk_peer_link_matches(&link->base, member, note);
}

void zk_peers_await_drained(zk_peers_t *peers, uint64_t number)
{
    zk_learner_link_t *link = find_open(peers, number);

    if (link == NULL)
        return;
    link->awaited = true;
    peers->learner_dirty = true;
}

void zk_peers_close(zk_peers_t *peers, uint64_t number)
{
    zk_learner_link_t *link;

    if (number == 0) {
        zk_leader_dial_end(&peers->leader);
        peers->leader.failed = false;
        return;
    }
    link = find_open(peers, number);
    if (link == NULL)
        return;
    link->state = ZK_LEARNER_CLOSING;
    link->deadline_ms = peers->now_ms + ZK_PEER_CLOSE_MS;
    peers->learner_dirty = true;
    watch(link);
}

void zk_peers_pause(zk_peers_t *peers, uint64_t number)
{
    zk_learner_link_t *link = find_open(peers, number);

    if (link == NULL)
        return;
    link->paused = true;
    watch(link);
}

void zk_peers_resume(zk_peers_t *peers, uint64_t number)
{
    zk_learner_link_t *link = find_open(peers, number);

    if (link == NULL || !link->paused)
        return;
    link->paused = false;
    link->waiting = true;
    link->needed = 1;
    peers->learner_dirty = true;
    watch(link);
}

/* ---- flush and timers ---- */

void zk_peers_learner_flush(zk_peers_t *peers)
{
    zk_learner_link_t *link;

    if (!peers->learner_dirty)
        return;
    relieve(peers);
    peers->learner_dirty = false;
    for (link = peers->learners; link != NULL; link = link->next) {
        if (!link->base.is_blocked &&
            (zk_buffer_size(&link->base.out) > 0 || link->state == ZK_LEARNER_CLOSING))
            write_link(link);
        if (link->waiting || is_drained(link) || (link->state >= ZK_LEARNER_LINGER && !link->told))
            zk_net_wake(peers->net); /* the next tick has a callback to make */
    }
}

/* Call `gone` for links that have ended, and free them. */
static void bury_broken(zk_peers_t *peers)
{
    zk_learner_link_t *link;
    zk_learner_link_t **at = &peers->learners;

    for (link = peers->learners; link != NULL; link = link->next) {
        if (link->state < ZK_LEARNER_LINGER || link->told)
            continue;
        link->told = true;
        peers->handlers.gone(peers->handlers.baton, link->number);
    }
    while (*at != NULL) {
        link = *at;
        if (link->state != ZK_LEARNER_BROKEN || !link->told) {
            at = &link->next;
            continue;
        }
        *at = link->next;
        peers->learners_count--;
        zk_peer_snapshot_end(&link->snapshot);
        zk_buffer_free(&link->in);
        zk_peer_link_free(&link->base);
        zk_free(link);
    }
}

bool zk_peers_learner_tick(zk_peers_t *peers)
{
    zk_learner_link_t *link;
    zk_peer_port_t *port;
    bool busy;

    busy = zk_leader_dial_tick(peers);
    for (port = peers->listening != NULL ? *peers->listening : NULL; port != NULL;
         port = port->next)
        busy = !zk_peer_port_open(port, peers->now_ms) || busy;
    for (link = peers->learners; link != NULL; link = link->next) {
        if (link->base.login != NULL && link->state == ZK_LEARNER_OPEN) {
            busy = true;
            zk_learner_link_continue_login(link);
        }
        if (zk_peer_origin_is_pending(&link->base)) {
            busy = true;
            link->waiting = zk_peer_origin_continue(&link->base);
            watch(link);
        }
        if (link->waiting)
            zk_learner_link_deliver_waiting(link);
        if (is_drained(link)) {
            link->awaited = false;
            peers->handlers.drained(peers->handlers.baton, link->number);
        }
        if (link->base.dialled && link->state == ZK_LEARNER_OPEN)
            busy = zk_address_check_tick(peers, link) || busy;
        if (link->state != ZK_LEARNER_CLOSING && link->state != ZK_LEARNER_LINGER)
            continue;
        busy = true;
        if (peers->now_ms >= link->deadline_ms)
            zk_learner_link_break(link);
    }
    bury_broken(peers);
    return busy;
}

bool zk_peers_learner_is_idle(const zk_peers_t *peers)
{
    const zk_learner_link_t *link;

    for (link = peers->learners; link != NULL; link = link->next)
        if (link->state == ZK_LEARNER_CLOSING || link->state == ZK_LEARNER_LINGER ||
            (link->state == ZK_LEARNER_OPEN && zk_buffer_size(&link->base.out) > 0))
            return false;
    return true;
}

void zk_peers_learner_refresh(zk_peers_t *peers)
{
    zk_learner_link_t *link;

    for (link = peers->learners; link != NULL; link = link->next)
        if (link->state == ZK_LEARNER_OPEN && zk_peers_find(peers, link->sid) != NULL &&
            !zk_peer_link_is_with(&link->base, link->sid, "quorum"))
            zk_learner_link_break(link);
}

void zk_peers_learner_destroy(zk_peers_t *peers)
{
    zk_learner_link_t *link;

    zk_leader_dial_end(&peers->leader);
    zk_address_check_end(&peers->check);
    for (link = peers->learners; link != NULL; link = link->next) {
        zk_learner_link_break(link);
        link->told = true;
    }
    bury_broken(peers);
}
