/* sync.c -- brings a learner to this leader's history: by a difference, a truncation or a snapshot.
 *
 *   [DIFF | TRUNC | SNAP and stream] {PROPOSAL x, COMMIT x}* {PROPOSAL outstanding}* NEWLEADER
 *        ... ACK of NEWLEADER ... UPTODATE, and then what was held back
 *
 * From NEWLEADER on the learner is part of the broadcast.  Packets of the broadcast are held back
 * until UPTODATE, because learners before 3.9.3 fail on a COMMIT in between.  What follows DIFF or the
 * stream of a snapshot is sent by catch_up.c.
 *
 * Beyond upstream
 *   - A learner whose last zxid is the beginning of an epoch (counter 0) gets a DIFF only when that
 *     epoch is known to be in our history: it may have taken over a history that was never
 *     confirmed.
 *   - A learner that holds clients gets a DIFF of any size, because a snapshot hides events from them.
 *   - SNAP instead of TRUNC unless trunc_peers says that all learners truncate correctly.
 *   - SNAP and TRUNC remove txns that the learner acked: those acks stop counting first, and a
 *     snapshot waits until it holds all txns that were committed with them.
 *
 * Facts: upstream LearnerHandler.java (syncFollower, queueCommittedProposals), Leader.java
 * (startForwarding); docs/developing/quorum-protocol.md. */
#include <inttypes.h>

#include "base/mutation.h"
#include "base/log.h"
#include "base/status.h"
#include "zab/machine.h"

/* Size of our packets without their data: type, zxid, the two lengths. */
enum { PACKET_FIXED_BYTES = 20 };

/* ---- sending ---- */

void zk_sync_send(zk_zab_t *zab, zk_peer_t *peer, zk_span_t span, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(peer->stage >= ZK_PEER_WAIT_NEWLEADER);
    if (peer->is_gone)
        return;
    if (peer->stage == ZK_PEER_SERVED) {
        zk_machine_send(peer->link, span, outputs);
        return;
    }
    zk_buffer_append(&peer->held, outputs->bytes->data + span.offset, span.length);
    if ((int64_t)zk_buffer_size(&peer->held) <= zab->options.link_bytes_max)
        return;
    zk_warn("learner sid %" PRId64 " is too slow: more than %" PRId64 " bytes wait for it",
            peer->sid, zab->options.link_bytes_max);
    zk_leader_drop(zab, peer, outputs);
}

/* Send a packet of the synchronisation itself. */
static void queue(const zk_peer_t *peer, int32_t type, int64_t zxid, zk_str_t data, zk_zab_outputs_t *outputs)
{
    if (!peer->is_gone)
        zk_machine_send(peer->link, zk_machine_encode(outputs, type, zxid, data), outputs);
}

/* Send the packets in BUFFER one by one.  Ours have no authinfo, so their length follows from that
 * of the data. */
static void flush(const zk_peer_t *peer, zk_buffer_t *buffer, zk_zab_outputs_t *outputs)
{
    enum { DATA_AT = 12 };

    while (zk_buffer_size(buffer) > 0) {
        const uint8_t *at = zk_buffer_bytes(buffer);
        int32_t data = (int32_t)zk_get_u32(at + DATA_AT);
        zk_span_t span = {outputs->bytes->length,
                          PACKET_FIXED_BYTES + (data > 0 ? (size_t)data : 0)};

        ZK_ASSERT(span.length <= zk_buffer_size(buffer));
        zk_buffer_append(outputs->bytes, at, span.length);
        zk_buffer_consume(buffer, span.length);
        zk_machine_send(peer->link, span, outputs);
    }
    zk_buffer_free(buffer);
}

void zk_sync_send_committed(const zk_peer_t *peer, int64_t zxid, const zk_blob_t *payload, zk_zab_outputs_t *outputs)
{
    queue(peer, ZK_PACKET_PROPOSAL, zxid, zk_zab_history_bytes(payload), outputs);
    queue(peer, ZK_PACKET_COMMIT, zxid, ZK_STR_NULL, outputs);
}

static void queue_new_leader(const zk_zab_t *zab, const zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    queue(peer, ZK_PACKET_NEWLEADER, zab->lead.epoch << 32, zk_reconfig_announced(zab)->text,
          outputs);
}

void zk_sync_send_rest(zk_zab_t *zab, zk_peer_t *peer, size_t position, zk_zab_outputs_t *outputs)
{
    const zk_zab_history_t *history = &zab->history;

    ZK_ASSERT(peer->stage >= ZK_PEER_WAIT_SYNC && peer->stage <= ZK_PEER_CATCHING_UP);
    ZK_ASSERT(position >= history->first && position <= history->tail);
    if (ZK_MUTATION(newleader_before_history))
        queue_new_leader(zab, peer, outputs);
    for (; position < history->committed; position++) {
        const zk_proposal_t *proposal = zk_zab_history_at(history, position);

        zk_sync_send_committed(peer, proposal->zxid, proposal->payload, outputs);
    }
    for (; position < history->tail && !peer->is_observer; position++) {
        const zk_proposal_t *proposal = zk_zab_history_at(history, position);

        queue(peer, ZK_PACKET_PROPOSAL, proposal->zxid, zk_zab_history_bytes(proposal->payload), outputs);
        peer->sent_zxid = proposal->zxid;
    }
    if (!ZK_MUTATION(newleader_before_history))
        queue_new_leader(zab, peer, outputs);
    peer->stage = ZK_PEER_WAIT_NEWLEADER;
    peer->heard_ms = zab->now_ms;
}

/* ---- choosing between DIFF, TRUNC and SNAP ---- */

static zk_str_t describe(const zk_zab_t *zab, const zk_peer_t *peer, zk_points_t *points)
{
    return zk_common_points(zab, peer->last_zxid, &peer->logged, peer->features, points);
}

/* How a difference begins: a learner that has surplus txns removes them first. */
static void queue_start(zk_zab_t *zab, const zk_peer_t *peer, int64_t last, zk_str_t points, zk_zab_outputs_t *outputs)
{
    zab->counts.diffs_sent++;
    if (!peer->has_surplus) {
        queue(peer, ZK_PACKET_DIFF, last, points, outputs);
        return;
    }
    zk_info("Sending TRUNC zxid to truncate to 0x%" PRIx64 " for peer sid: %" PRId64, (uint64_t)peer->last_zxid,
            peer->sid);
    queue(peer, ZK_PACKET_TRUNC, peer->last_zxid, points, outputs);
}

static void send_diff(zk_zab_t *zab, zk_peer_t *peer, size_t position, zk_zab_outputs_t *outputs)
{
    int64_t last = zk_zab_last_committed(zab);
    zk_points_t points;

    zk_info("Sending DIFF zxid=0x%" PRIx64 " for peer sid: %" PRId64, (uint64_t)last, peer->sid);
    queue_start(zab, peer, last > peer->last_zxid ? last : peer->last_zxid, describe(zab, peer, &points), outputs);
    peer->heard_ms = zab->now_ms;
    zk_catch_up_from_memory(zab, peer, position, 0, outputs);
}

/* The learner has no txn above ZXID, or will remove them: its acks of those no longer count. */
static void forget_acks(zk_zab_t *zab, const zk_peer_t *peer, int64_t zxid)
{
    int32_t place = zk_voters_place(&zab->voters, peer->sid);

    if (place >= 0 && zab->lead.acked[place] > zxid && !ZK_MUTATION(acks_kept_over_snap))
        zab->lead.acked[place] = zxid;
}

/* The learner has connected again.  Its acks on an earlier link were for a disk that it may have
 * lost since: only what it reports now counts. */
static void begin_anew(zk_zab_t *zab, const zk_peer_t *peer)
{
    int32_t place = zk_voters_place(&zab->voters, peer->sid);

    forget_acks(zab, peer, peer->last_zxid);
    if (place >= 0 && zab->phase == ZK_ZAB_SYNCHRONIZATION)
        zab->lead.newleader[place] = false;
}

static void send_trunc(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    int64_t last = zk_zab_last_committed(zab);
    zk_points_t points;

    forget_acks(zab, peer, last);
    zk_info("Sending TRUNC zxid to truncate to 0x%" PRIx64 " for peer sid: %" PRId64,
            (uint64_t)last, peer->sid);
    zab->counts.diffs_sent++;
    queue(peer, ZK_PACKET_TRUNC, last, describe(zab, peer, &points), outputs);
    zk_sync_send_rest(zab, peer, zab->history.committed, outputs);
}

static void want_snap(zk_zab_t *zab, zk_peer_t *peer)
{
    forget_acks(zab, peer, zk_zab_last_committed(zab));
    peer->stage = ZK_PEER_WAIT_SNAP;
}

/* Called when everything committed is delivered, so the tree is that of the last commit until the
 * next step. */
static void send_snap(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    int64_t zxid = zk_zab_last_delivered(zab);
    zk_points_t points;
    zk_zab_output_t *output;

    ZK_ASSERT(peer->stage == ZK_PEER_WAIT_SNAP && zab->history.delivered == zab->history.committed);
    /* The name that a learner of upstream's gives its snapshot must be above any that it has. */
    if (zxid < zab->lead.epoch << 32)
        zxid = zab->lead.epoch << 32;
    zk_info("Sending snapshot last zxid of peer is 0x%" PRIx64 ", zxid of leader is 0x%" PRIx64
            " for peer sid: %" PRId64,
            (uint64_t)peer->last_zxid, (uint64_t)zxid, peer->sid);
    zab->counts.snapshots_sent++;
    queue(peer, ZK_PACKET_SNAP, zxid, describe(zab, peer, &points), outputs);
    output = zk_zab_output(outputs, ZK_ZAB_SEND_SNAPSHOT);
    output->link = peer->link;
    output->sid = peer->sid;
    output->zxid = zxid;
    output->is_packed = (peer->features & ZK_ZAB_FEATURE_JOIN) != 0;
    peer->stage = ZK_PEER_SNAPSHOT;
    peer->last_zxid = zxid;
    peer->heard_ms = zab->now_ms;
}

/* Does the learner hold exactly our history up to its last zxid, and is that in memory?  *POSITION
 * is then the first one that it lacks. */
static bool find_place(const zk_zab_t *zab, const zk_peer_t *peer, size_t *position)
{
    const zk_zab_history_t *history = &zab->history;
    int64_t zxid = peer->last_zxid;

    *position = zk_zab_history_above(history, zxid);
    if (zxid < history->base)
        return false;
    /* After the beginning of an epoch without txns a Paddock learner expects a snapshot. */
    if (zk_zab_history_before(history, *position) == zxid)
        return zxid == 0 || zk_zxid_counter(zxid) != 0 || *position == history->committed ||
               zk_zxid_epoch(zxid) == zk_zxid_epoch(zk_zab_history_at(history, *position)->zxid);
    if (zk_zxid_counter(zxid) != 0)
        return false;
    /* The beginning of an epoch: this leader's own, or one that has a proposal in our history. */
    return zk_zxid_epoch(zxid) == zab->lead.epoch ||
           (*position < history->committed &&
            zk_zxid_epoch(zk_zab_history_at(history, *position)->zxid) == zk_zxid_epoch(zxid));
}

/* Has the learner logged txns that are not committed yet, as a follower in this leader's epoch?  If
 * so, its log is as good as an ack.  The zxid alone does not prove that, because a standalone run
 * continues the epoch. */
static bool holds_outstanding(zk_zab_t *zab, const zk_peer_t *peer)
{
    int32_t place = zk_voters_place(&zab->voters, peer->sid);

    return place >= 0 && !peer->is_observer && zab->lead.newleader[place] &&
           (peer->has_our_txn || ZK_MUTATION(foreign_txn_is_ack)) &&
           peer->last_zxid > zk_zab_last_committed(zab) && zk_zxid_counter(peer->last_zxid) != 0 &&
           zk_zxid_epoch(peer->last_zxid) == zab->lead.epoch &&
           peer->last_zxid <= zab->lead.last_proposed;
}

/* A voter that lost its disk does not know which epochs it accepted.  It could complete a quorum
 * for a leader that was replaced with its vote, so the other voters must first confirm this leader,
 * after the voter has connected. */
static void admit_forgetful(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    if (peer->ticket == 0)
        peer->ticket = zk_zab_confirm(zab, outputs);
    if (zab->lead.confirmed < peer->ticket)
        return;
    peer->forgot_epochs = false;
    zk_sync_begin(zab, peer, outputs);
}

void zk_sync_admit(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zab->lead.is_elected && peer->stage == ZK_PEER_WAIT_SYNC);
    if (ZK_MUTATION(lost_disk_counts_at_once) ||
        (zab->lead.is_by_all && zab->phase == ZK_ZAB_SYNCHRONIZATION))
        peer->forgot_epochs = false;
    if (peer->forgot_epochs)
        begin_anew(zab, peer);
    else
        zk_sync_begin(zab, peer, outputs);
}

/* Has an observer followed a server that was ahead of this follower?  Only txns of the current epoch
 * are still to come.  Older ones were never committed: the observer logged them as a voter. */
static bool is_ahead_of_master(const zk_zab_t *zab, const zk_peer_t *peer)
{
    return zab->is_observer_master && peer->last_zxid > zk_zab_last_committed(zab) &&
           (peer->last_zxid > zab->lead.epoch << 32 || ZK_MUTATION(master_awaits_old_epoch));
}

/* A voter may have more txns of the epoch before than this leader began with, as a replaced leader does.  A snapshot
 * would cost it its whole log, with what is not archived yet, so one that truncates soundly is treated as if its log
 * ended there.  Returns its last zxid. */
static int64_t cut_surplus(const zk_zab_t *zab, zk_peer_t *peer)
{
    int64_t common = zab->lead.summary_zxid;

    if (peer->features != 0 && !peer->is_observer && peer->last_zxid > common && zk_zxid_counter(common) != 0 &&
        zk_zxid_epoch(peer->last_zxid) == zk_zxid_epoch(common) && !ZK_MUTATION(surplus_needs_snapshot)) {
        peer->last_zxid = common;
        peer->has_surplus = true;
    }
    return peer->last_zxid;
}

void zk_sync_begin(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    int64_t last = zk_zab_last_committed(zab);
    int64_t zxid = cut_surplus(zab, peer);
    size_t position;

    ZK_ASSERT(zab->phase == ZK_ZAB_SYNCHRONIZATION || zab->phase == ZK_ZAB_BROADCAST);
    ZK_ASSERT(peer->stage == ZK_PEER_WAIT_SYNC || peer->stage == ZK_PEER_WAIT_COMMIT);
    zk_info("Synchronizing with Learner sid: %" PRId64 " maxCommittedLog=0x%" PRIx64
            " minCommittedLog=0x%" PRIx64 " lastProcessedZxid=0x%" PRIx64
            " peerLastZxid=0x%" PRIx64,
            peer->sid, (uint64_t)last, (uint64_t)zab->history.base,
            (uint64_t)zk_zab_last_delivered(zab), (uint64_t)zxid);
    begin_anew(zab, peer);
    if (is_ahead_of_master(zab, peer) &&
        !(zab->options.force_snapshot_sync && ZK_MUTATION(master_sends_old_snapshot))) {
        peer->stage = ZK_PEER_WAIT_COMMIT;
    } else if (zab->options.force_snapshot_sync || zxid < 0) {
        want_snap(zab, peer);
    } else if (holds_outstanding(zab, peer)) {
        zk_broadcast_ack(zab, peer->sid, zxid);
        peer->stage = ZK_PEER_WAIT_COMMIT;
    } else if (zxid > last && zk_zxid_counter(zxid) != 0 && ZK_MUTATION(diff_instead_of_trunc)) {
        send_diff(zab, peer, zab->history.committed, outputs);
    } else if (zxid > last && zk_zxid_counter(zxid) != 0) {
        if (zab->options.trunc_peers)
            send_trunc(zab, peer, outputs);
        else
            want_snap(zab, peer);
    } else if (find_place(zab, peer, &position)) {
        send_diff(zab, peer, position, outputs);
    } else if (zxid < zab->history.base) {
        zk_catch_up_read(zab, peer, zk_zxid_counter(zxid) == 0 ? zxid : zxid - 1, outputs); /* its last, to compare */
        peer->stage = ZK_PEER_READING_LOG;
        peer->heard_ms = zab->now_ms;
    } else {
        want_snap(zab, peer);
    }
}

/* The bytes of a proposal of PAYLOAD and its commit on the link. */
static int64_t bytes_sent(const zk_blob_t *payload)
{
    return 2 * PACKET_FIXED_BYTES + (int64_t)payload->size;
}

static int64_t history_bytes_sent(const zk_zab_history_t *history)
{
    int64_t bytes = 0;
    size_t position;

    for (position = history->first; position < history->tail; position++)
        bytes += bytes_sent(zk_zab_history_at(history, position)->payload);
    return bytes;
}

/* Records at the beginning of PART that the learner has: its last one, unless it has none of that
 * epoch. */
static size_t known_part(const zk_peer_t *peer, const zk_zab_log_part_t *part)
{
    return part->count > 0 && part->zxids[0] == peer->last_zxid ? 1 : 0;
}

/* Number of records in PART that lead from the learner's last zxid without a gap to the history in
 * memory; 0: there is a gap, or they do not fit the link's limit.  All must be sent in one step, so
 * a larger part would end the link, and the next one in the same way.  Half of the limit is
 * reserved for packets that are added meanwhile.  For a learner that prefers the log, PART is only the
 * first one, and need not reach the history. */
static size_t usable_part(const zk_zab_t *zab, const zk_peer_t *peer, const zk_zab_log_part_t *part)
{
    int64_t bytes_max = zab->options.link_bytes_max / 2;
    int64_t before = peer->last_zxid;
    int64_t bytes = history_bytes_sent(&zab->history);
    size_t i;

    for (i = known_part(peer, part);
         part->usable && i < part->count && part->zxids[i] <= zab->history.base; i++) {
        int64_t zxid = part->zxids[i];
        bool is_first = zk_zxid_counter(zxid) == zab->options.first_counter;
        bool begins_epoch =
            zk_zxid_epoch(zxid) > zk_zxid_epoch(before) && is_first && zk_zxid_counter(before) != 0;

        bytes += bytes_sent(part->payloads[i]);
        if ((zxid != before + 1 && !begins_epoch && !ZK_MUTATION(snap_keeps_old_log)) ||
            (bytes > bytes_max && !peer->prefers_log))
            return 0;
        before = zxid;
    }
    return before == zab->history.base || peer->prefers_log ? i : 0;
}

/* If the log lacks the learner's last transaction, it needs a snapshot.  Our latest transaction before that one is read
 * first, because it shows the learner what the snapshot would discard. */
static bool handle_divergence(zk_zab_t *zab, zk_peer_t *peer, const zk_zab_log_part_t *part, zk_zab_outputs_t *outputs)
{
    if (peer->common_zxid > 0) {
        if (part->count > 0 && part->zxids[0] == peer->common_zxid)
            peer->logged = zk_common_point_of_record(peer->common_zxid, part->payloads[0], zab->arena);
        want_snap(zab, peer);
    } else if (part->epoch_end > 0 && part->epoch_end < peer->last_zxid && zk_zxid_counter(peer->last_zxid) != 0 &&
               !ZK_MUTATION(epoch_end_not_read)) {
        peer->common_zxid = part->epoch_end;
        zk_catch_up_read(zab, peer, peer->common_zxid - 1, outputs);
    }
    return peer->common_zxid > 0;
}

void zk_sync_log_read(zk_zab_t *zab, zk_peer_t *peer, const zk_zab_log_part_t *part,
                      zk_zab_outputs_t *outputs)
{
    zk_points_t points;
    size_t count, i;

    if (peer->stage != ZK_PEER_READING_LOG || (part != NULL && handle_divergence(zab, peer, part, outputs)))
        return;
    count = part == NULL ? 0 : usable_part(zab, peer, part);
    i = part == NULL ? 0 : known_part(peer, part);
    if (i > 0)
        peer->logged = zk_common_point_of_record(peer->last_zxid, part->payloads[0], zab->arena);
    if (peer->prefers_log && i == 1 && count == 1) { /* that record may have filled the part */
        zk_catch_up_read(zab, peer, peer->last_zxid, outputs);
        return;
    }
    if (count <= i || (peer->logged.mark.zxid != peer->last_zxid && zk_zxid_counter(peer->last_zxid) != 0)) {
        want_snap(zab, peer);
        return;
    }
    zk_info("Sending DIFF zxid=0x%" PRIx64 " for peer sid: %" PRId64 ", %" PRIu64
            " proposals of it from the log",
            (uint64_t)zk_zab_last_committed(zab), peer->sid, (uint64_t)(count - i));
    queue_start(zab, peer, zk_zab_last_committed(zab), describe(zab, peer, &points), outputs);
    peer->heard_ms = zab->now_ms;
    zk_catch_up_from_log(zab, peer, part, i, count, outputs);
}

/* ---- progress ---- */

void zk_sync_up_to_date(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(peer->stage == ZK_PEER_ACKED && zab->is_serving);
    zk_heartbeat_count(zab);
    zk_heartbeat_send(zab, peer, outputs); /* so that it has a lease when it begins to serve */
    zk_machine_send(peer->link, zk_machine_encode(outputs, ZK_PACKET_UPTODATE, -1, ZK_STR_NULL),
                    outputs);
    peer->stage = ZK_PEER_SERVED;
    /* It may have waited for this for a long time without sending anything. */
    peer->heard_ms = zab->now_ms;
    peer->deadline_tick = zab->lead.tick + zab->options.sync_limit;
    flush(peer, &peer->held, outputs);
    if (peer->sent_zxid > peer->early_acked) {
        peer->watched_zxid = peer->sent_zxid;
        peer->watched_ms = zab->now_ms;
    }
}

/* How long a learner waits for the log to be read: its snapshot must still begin within initLimit. */
static int64_t log_patience_ms(const zk_zab_t *zab)
{
    int64_t sync_ms = zk_machine_ms(zab, zab->options.sync_limit);
    int64_t half_init_ms = zk_machine_ms(zab, zab->options.init_limit) / 2;

    return sync_ms < half_init_ms ? sync_ms : half_init_ms;
}

void zk_sync_progress(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    size_t i;

    for (i = 0; i < zab->lead.count; i++) {
        zk_peer_t *peer = zab->lead.peers[i];

        if (peer->is_gone)
            continue;
        if (peer->stage == ZK_PEER_WAIT_SYNC && peer->forgot_epochs &&
            zab->phase == ZK_ZAB_BROADCAST)
            admit_forgetful(zab, peer, outputs);
        if (peer->stage == ZK_PEER_WAIT_EPOCH && peer->is_foreign)
            zk_discovery_refuse(zab, peer, outputs);
        if (peer->stage == ZK_PEER_READING_LOG && !ZK_MUTATION(log_read_awaited_for_ever) &&
            zab->now_ms - peer->heard_ms > log_patience_ms(zab))
            want_snap(zab, peer); /* which needs no disk */
        if (peer->stage == ZK_PEER_WAIT_COMMIT && peer->last_zxid <= zk_zab_last_committed(zab))
            zk_sync_begin(zab, peer, outputs);
        if (peer->stage == ZK_PEER_WAIT_SNAP && zab->history.delivered == zab->history.committed)
            send_snap(zab, peer, outputs);
    }
}
