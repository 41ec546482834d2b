/* learner_input.c -- cuts what comes to the quorum port into packets and parts of snapshots, and delivers them.
 *
 * Input is cut into whole QuorumPackets; after a SNAP on our link to the leader comes the raw
 * stream, which is delivered in parts until its end. */
#include "peer/learner_internal.h"

#include "base/log.h"
#include "wire/packet.h"

/* Deliver one part of the stream; returns the number of bytes used.  *AGAIN: there may be more. */
static size_t deliver_plain(zk_learner_link_t *link, const uint8_t *data, size_t size, bool *again)
{
    zk_peers_t *peers = link->base.peers;
    zk_note_t note = {""};
    size_t part;
    size_t used;
    zk_peer_snapshot_scan_t found =
        zk_peer_snapshot_feed(&link->snapshot, data, size, &part, &used, &note);
    bool last = found == ZK_PEER_SNAPSHOT_LAST;

    *again = last;
    if (found == ZK_PEER_SNAPSHOT_REFUSED) {
        zk_learner_link_refuse(link, note.text);
        return size;
    }
    link->in_snapshot = !last;
    if (part > 0)
        peers->handlers.stream(peers->handlers.baton, link->number,
                               zk_str_n((const char *)data, part), last);
    link->needed = size - used + 1;
    return used;
}

static size_t deliver_frame(zk_learner_link_t *link, const uint8_t *data, size_t size, bool *again)
{
    zk_buffer_t *unpacked = &link->snapshot.unpacked;
    size_t used;

    if (!zk_peer_frames_unpack(data, size, &used, unpacked)) {
        zk_learner_link_refuse(link, "the compressed snapshot is damaged");
        return size;
    }
    if (used > 0 && zk_buffer_size(unpacked) > 0)
        zk_buffer_consume(unpacked, deliver_plain(link, zk_buffer_bytes(unpacked), zk_buffer_size(unpacked), again));
    *again = used > 0;
    link->needed = used > 0 ? 1 : size + 1;
    return used;
}

static size_t deliver_snapshot(zk_learner_link_t *link, const uint8_t *data, size_t size, bool *again)
{
    zk_peer_snapshot_t *snapshot = &link->snapshot;
    size_t used;

    if (!snapshot->has_input)
        snapshot->is_packed = zk_peer_frames_begin(data);
    snapshot->has_input = true;
    used = (snapshot->is_packed ? deliver_frame : deliver_plain)(link, data, size, again);
    if (!link->in_snapshot)
        zk_peer_snapshot_end(snapshot);
    return used;
}

/* Log a packet whose length is not accepted; for one that is only too long, with the setting that
 * helps. */
static void refuse_packet(zk_learner_link_t *link, const uint8_t *data, size_t size)
{
    int64_t limit = link->base.peers->options.record_bytes_max;
    int32_t length = size >= 16 ? (int32_t)zk_get_u32(data + 12) : -1;
    zk_note_t note = {"a packet has an impossible length"};

    if (zk_peer_link_log_tls(&link->base, link->sid, "quorum", data, size)) {
        zk_learner_link_break(link);
        return;
    }
    if (length > limit)
        zk_note(&note, APR_SUCCESS,
                "a record of %" PRId32 " bytes is above this server's limit of %" PRId64
                "; give all servers the same jute.maxbuffer",
                length, limit);
    zk_learner_link_refuse(link, note.text);
}

/* A learner says in its first packet which server it is.  Returns whether its certificate is for that. */
static bool is_whom_it_claims(zk_learner_link_t *link, const uint8_t *packet, size_t size)
{
    enum { DATA_AT = 16, SID_BYTES = 8 }; /* after type, zxid and length */
    uint32_t type = zk_get_u32(packet);

    if (link->base.dialled || (type != ZK_PACKET_FOLLOWERINFO && type != ZK_PACKET_OBSERVERINFO) ||
        size < DATA_AT + SID_BYTES)
        return true;
    link->sid = (int64_t)zk_get_u64(packet + DATA_AT);
    return zk_peer_link_is_with(&link->base, link->sid, "quorum");
}

static bool deliver_run(zk_learner_link_t *link, const uint8_t *data, size_t size, size_t *used)
{
    zk_peers_t *peers = link->base.peers;
    zk_packet_run_t run = zk_packet_find_run(data, size, peers->options.record_bytes_max);

    if (run.count == 0)
        return false;
    link->received += run.count;
    *used = run.bytes;
    peers->handlers.packet(peers->handlers.baton, link->number, zk_str_n((const char *)data, run.bytes));
    return true;
}

static size_t deliver_packet(zk_learner_link_t *link, const uint8_t *data, size_t size, bool *again)
{
    zk_peers_t *peers = link->base.peers;
    size_t needed;

    *again = link->base.dialled && deliver_run(link, data, size, &needed);
    if (*again)
        return needed;
    switch (zk_packet_scan(data, size, peers->options.record_bytes_max, &needed)) {
    case ZK_PACKET_PARTIAL:
        link->needed = needed;
        return 0;
    case ZK_PACKET_REFUSED:
        refuse_packet(link, data, size);
        return size;
    case ZK_PACKET_WHOLE:
        break;
    }
    if (!is_whom_it_claims(link, data, needed)) {
        zk_learner_link_break(link);
        return size;
    }
    if (link->base.dialled && zk_get_u32(data) == ZK_PACKET_SNAP) {
        zk_peer_snapshot_begin(&link->snapshot, peers->options.record_bytes_max);
        link->in_snapshot = true;
    }
    if (zk_get_u32(data) == ZK_PACKET_UPTODATE)
        link->is_pinged = true;
    *again = true;
    link->received++;
    link->requests += zk_get_u32(data) == ZK_PACKET_REQUEST;
    peers->handlers.packet(peers->handlers.baton, link->number,
                           zk_str_n((const char *)data, needed));
    return needed;
}

/* Deliver the complete packets among SIZE bytes at DATA; returns the number of bytes used. */
static size_t deliver(zk_learner_link_t *link, const uint8_t *data, size_t size)
{
    size_t used = 0;
    bool again = zk_peer_origin_continue(&link->base);

    link->needed = 1;
    while (again && used < size && link->state == ZK_LEARNER_OPEN && !link->paused)
        used += link->in_snapshot ? deliver_snapshot(link, data + used, size - used, &again)
                                  : deliver_packet(link, data + used, size - used, &again);
    return used;
}

void zk_learner_link_deliver_waiting(zk_learner_link_t *link)
{
    size_t size = zk_buffer_size(&link->in);

    link->waiting = false;
    if (size < link->needed || link->paused || link->state != ZK_LEARNER_OPEN)
        return;
    zk_buffer_consume(&link->in, deliver(link, zk_buffer_bytes(&link->in), size));
    if (zk_buffer_size(&link->in) == 0)
        zk_buffer_shrink(&link->in, 0);
}

void zk_learner_link_continue_login(zk_learner_link_t *link)
{
    zk_peers_t *peers = link->base.peers;

    peers->learner_dirty = true;
    switch (zk_peer_login_continue(&link->base, &link->in, link->sid, "quorum")) {
    case ZK_PEER_LOGIN_UNDER_WAY:
        return;
    case ZK_PEER_LOGIN_FAILED:
        (void)zk_peer_link_write(&link->base); /* the other side learns of it */
        zk_learner_link_break(link);
        return;
    case ZK_PEER_LOGIN_OVER:
        break;
    }
    if (peers->leader.pending == link) {
        peers->leader.pending = NULL;
        link->told = false;
        peers->handlers.connected(peers->handlers.baton, link->number);
    }
    link->needed = 1;
    zk_learner_link_deliver_waiting(link);
}

static void take_input(zk_learner_link_t *link, const uint8_t *data, size_t size)
{
    size_t used;

    if (link->base.login != NULL) {
        zk_buffer_append(&link->in, data, size);
        zk_learner_link_continue_login(link);
        return;
    }
    if (zk_buffer_size(&link->in) > 0) {
        zk_buffer_append(&link->in, data, size);
        zk_learner_link_deliver_waiting(link);
        return;
    }
    used = deliver(link, data, size);
    if (used < size && link->state == ZK_LEARNER_OPEN)
        zk_buffer_append(&link->in, data + used, size - used);
}

void zk_learner_link_read(zk_learner_link_t *link)
{
    size_t size;
    apr_status_t rv = zk_peer_link_receive(&link->base, &size);
    char reason[128];

    if (APR_STATUS_IS_EAGAIN(rv) || APR_STATUS_IS_EINTR(rv))
        return;
    if (rv == APR_SUCCESS) {
        link->quiet_ms = link->base.peers->now_ms;
        if (link->state == ZK_LEARNER_OPEN)
            take_input(link, link->base.peers->input, size);
        return;
    }
    if (link->state == ZK_LEARNER_OPEN &&
        !zk_peer_link_log_refusal(&link->base, link->sid, "quorum"))
        zk_info("The connection with /%s:%u (quorum port) has ended: %s", link->base.ip,
                (unsigned)link->base.port, zk_status_text(rv, reason, sizeof(reason)));
    zk_learner_link_break(link);
}
