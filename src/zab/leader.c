/* leader.c -- handles a leader's learners and timers, and checks that it still has a quorum.
 *
 *   a learner's stage   on                                             to          [where]
 *   OPENED              FOLLOWERINFO, OBSERVERINFO                     WAIT_EPOCH  [discovery.c]
 *   WAIT_EPOCH          the epoch is durable here: LEADERINFO          WAIT_ACK    [discovery.c]
 *   WAIT_ACK            ACKEPOCH                                       WAIT_SYNC   [discovery.c]
 *   WAIT_SYNC           discovery is over                       one of the next    [zk_sync_begin]
 *   WAIT_COMMIT, READING_LOG, WAIT_SNAP   SNAPSHOT, CATCHING_UP, WAIT_NEWLEADER    [sync.c]
 *   SNAPSHOT, LOADING, CATCHING_UP                               WAIT_NEWLEADER    [catch_up.c]
 *   WAIT_NEWLEADER      ACK of NEWLEADER                               ACKED       [take_ack]
 *   ACKED               this leader serves: UPTODATE                   SERVED      [sync.c]
 *
 * Confirmation of leadership: a round is one PING to every learner that is served; answers come in
 * order, so counting them shows which were sent after the request.  A learner that answers still
 * followed this leader at that time, and a newer leader would need a member of every quorum.
 * A request needs a round that begins after it, so its ticket is the number of the next round.  Rounds overlap: with N
 * in flight, the next one begins N ms after the last.  A request therefore takes little more than one round trip, and
 * requests still share rounds when the members are close or a quorum is slow.
 *
 * Facts: upstream Leader.java (lead), LearnerHandler.java (run, ping, SyncLimitCheck);
 * docs/developing/quorum-protocol.md. */
#include <inttypes.h>
#include <stdio.h>

#include "base/mutation.h"
#include "base/log.h"
#include "base/status.h"
#include "zab/machine.h"
#include "zab/session_reports.h"

enum { LEARNERS_MAX = 1024 };

/* From this counter on, before it overflows, a leader hands over.  If it cannot, it ends its epoch once it is idle. */
#define COUNTER_HIGH INT64_C(0xfffff000)

bool zk_leader_has_quorum(const zk_zab_t *zab, const bool *agrees)
{
    int32_t own = zk_voters_place(&zab->voters, zab->options.self);

    return own >= 0 && agrees[own] &&
           (zk_voters_reached(&zab->voters, agrees) || zk_sole_voter_decides(zab));
}

/* ---- learners ---- */

zk_peer_t *zk_leader_find(const zk_zab_t *zab, uint64_t link)
{
    size_t i;

    for (i = 0; i < zab->lead.count; i++)
        if (zab->lead.peers[i]->link == link && !zab->lead.peers[i]->is_gone)
            return zab->lead.peers[i];
    return NULL;
}

static void forget(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(!peer->is_gone);
    zk_heartbeat_lose(zab, peer);
    peer->is_gone = true;
    if (peer->stage == ZK_PEER_SERVED) {
        zk_zab_output_t *output = zk_zab_output(outputs, ZK_ZAB_LEARNER_GONE);

        output->sid = peer->sid;
        output->link = peer->link;
    }
}

void zk_leader_drop(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    if (peer->is_gone)
        return;
    zk_machine_close(peer->link, outputs);
    forget(zab, peer, outputs);
}

void zk_leader_sweep(zk_zab_t *zab)
{
    zk_leader_t *lead = &zab->lead;
    size_t i, left = 0;

    for (i = 0; i < lead->count; i++) {
        zk_peer_t *peer = lead->peers[i];

        if (!peer->is_gone) {
            lead->peers[left++] = peer;
            continue;
        }
        zk_buffer_free(&peer->held);
        zk_free(peer);
    }
    lead->count = left;
}

/* LIMIT, or none if PEER is in the server list: the loss of a member is always logged. */
static zk_log_limit_t *unless_member(const zk_zab_t *zab, const zk_peer_t *peer, zk_log_limit_t *limit)
{
    return zk_server_list_find(zab->voters.servers, peer->sid) != NULL ? NULL : limit;
}

static void open_peer(zk_zab_t *zab, uint64_t link, zk_zab_outputs_t *outputs)
{
    zk_leader_t *lead = &zab->lead;
    zk_peer_t *peer;

    if (lead->count == LEARNERS_MAX) {
        zk_log_limited(&zab->log_limits.too_many, zab->now_ms, ZK_LOG_WARN,
                       "%d learners are here already: one more is refused", LEARNERS_MAX);
        zk_machine_close(link, outputs);
        return;
    }
    if (lead->count == lead->capacity) {
        lead->capacity = lead->capacity == 0 ? 8 : lead->capacity * 2;
        lead->peers = zk_realloc(lead->peers, lead->capacity * sizeof(*lead->peers));
    }
    peer = zk_calloc(1, sizeof(*peer));
    peer->link = link;
    peer->sid = -1;
    peer->stage = ZK_PEER_OPENED;
    peer->early_acked = peer->acked = INT64_MIN;
    peer->heard_ms = zab->now_ms;
    peer->deadline_tick = lead->tick + zab->options.init_limit + zab->options.sync_limit;
    lead->peers[lead->count++] = peer;
}

/* ---- beginning and end of the role ---- */

void zk_leader_reset(zk_zab_t *zab)
{
    zk_leader_t *lead = &zab->lead;
    zk_peer_t **peers = lead->peers;
    size_t capacity = lead->capacity;
    int64_t asked = lead->confirm_asked;
    int32_t i;

    zk_leader_sweep(zab);
    ZK_ASSERT(lead->count == 0);
    *lead = (zk_leader_t){
        .peers = peers, .capacity = capacity, .confirm_asked = asked, .confirm_round = asked, .confirmed = asked};
    for (i = 0; i < zab->voters.count; i++)
        lead->acked[i] = INT64_MIN;
    lead->began_ms = lead->phase_ms = lead->called_ms = zab->now_ms;
    lead->next_tick_ms = zab->now_ms + zab->options.tick_ms;
    lead->next_ping_ms = zab->now_ms + zab->options.tick_ms / 2;
}

void zk_leader_begin(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zk_machine_leads(zab) && zab->phase == ZK_ZAB_DISCOVERY && !zab->is_serving);
    ZK_ASSERT(zab->history.delivered == zab->history.tail && zab->history.durable == zab->history.tail);
    zk_leader_reset(zab);
    zk_zab_output(outputs, ZK_ZAB_LISTEN);
    zk_discovery_begin(zab, outputs);
}

void zk_leader_begin_alone(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_leader_reset(zab);
    zab->state = ZK_SERVER_LEADING;
    zab->leader_sid = zab->options.self;
    zab->lead.last_proposed = zk_zab_last_logged(zab);
    zab->lead.epoch = zk_zxid_epoch(zab->lead.last_proposed);
    zk_broadcast_ack(zab, zab->options.self, zk_zab_last_durable(zab));
    zk_machine_serve(zab, zab->lead.epoch, outputs);
}

void zk_leader_end(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    size_t i;

    ZK_ASSERT(zk_machine_has_learners(zab));
    if (zab->options.is_alone)
        return;
    zk_zab_output(outputs, ZK_ZAB_UNLISTEN);
    for (i = 0; i < zab->lead.count; i++)
        zk_leader_drop(zab, zab->lead.peers[i], outputs);
    zab->lead.confirmed = zab->lead.confirm_round = zab->lead.confirm_asked; /* abandons the rounds */
}

/* ---- NEWLEADER ---- */

static void log_supporters(const zk_zab_t *zab)
{
    char text[512] = "";
    size_t used = 0;
    int32_t i;

    for (i = 0; i < zab->voters.count && used < sizeof(text) - 24; i++)
        if (zab->lead.newleader[i])
            used += (size_t)snprintf(text + used, sizeof(text) - used, "%s%" PRId64,
                                     used > 0 ? "," : "", zab->voters.sids[i]);
    zk_info("Have quorum of supporters, sids: [%s]; starting up and setting last processed zxid: "
            "0x%" PRIx64,
            text, (uint64_t)(zab->lead.epoch << 32));
}

void zk_leader_count_newleader(zk_zab_t *zab, int64_t sid, zk_zab_outputs_t *outputs)
{
    zk_leader_t *lead = &zab->lead;
    int32_t place = zk_voters_place(&zab->voters, sid);
    size_t i;

    ZK_ASSERT(zk_machine_leads(zab) && lead->is_elected && zab->current_epoch == lead->epoch);
    if (place >= 0)
        lead->newleader[place] = true;
    if (sid == zab->options.self)
        zk_broadcast_ack(zab, sid, zk_zab_last_durable(zab));
    if (zab->phase == ZK_ZAB_SYNCHRONIZATION && zk_leader_has_quorum(zab, lead->newleader)) {
        log_supporters(zab);
        zab->may_vote = true;
        zab->standalone_zxid = 0;
        zab->held_zxid = ZK_HELD_UNKNOWN;
        if (zab->voters.next != NULL)
            zk_reconfig_lead(zab, zk_reconfig_designated(zab), outputs);
        zk_machine_serve(zab, lead->epoch, outputs);
    }
    for (i = 0; zab->is_serving && i < lead->count; i++)
        if (!lead->peers[i]->is_gone && lead->peers[i]->stage == ZK_PEER_ACKED)
            zk_sync_up_to_date(zab, lead->peers[i], outputs);
}

/* The synchronisation of PEER progresses: restart the time that init_limit limits. */
static void stream_moves(zk_zab_t *zab, zk_peer_t *peer)
{
    peer->heard_ms = zab->now_ms;
    if (zab->phase == ZK_ZAB_SYNCHRONIZATION && !peer->is_observer &&
        zk_voters_place(&zab->voters, peer->sid) >= 0)
        zab->lead.phase_ms = zab->now_ms;
}

/* ---- packets ---- */

static void take_ack(zk_zab_t *zab, zk_peer_t *peer, int64_t zxid, zk_zab_outputs_t *outputs)
{
    zk_leader_t *lead = &zab->lead;

    ZK_ASSERT(lead->is_elected && peer->stage >= ZK_PEER_WAIT_NEWLEADER);
    if (zxid == lead->epoch << 32) {
        if (peer->stage != ZK_PEER_WAIT_NEWLEADER)
            return; /* the ack of UPTODATE */
        zk_info("Received NEWLEADER-ACK message from %" PRId64, peer->sid);
        peer->stage = ZK_PEER_ACKED;
        if (!peer->is_observer) {
            peer->acked = peer->early_acked;
            zk_broadcast_ack(zab, peer->sid, peer->early_acked);
            zk_leader_count_newleader(zab, peer->sid, outputs);
        } else if (zab->is_serving) {
            zk_sync_up_to_date(zab, peer, outputs);
        }
        return;
    }
    if (zxid > lead->last_proposed) {
        zk_error("learner sid %" PRId64 " acks 0x%" PRIx64 ", which was never proposed", peer->sid,
                 (uint64_t)zxid);
        zk_leader_drop(zab, peer, outputs);
        return;
    }
    if (zk_zxid_counter(zxid) == 0 || peer->is_observer)
        return;
    if (peer->stage < ZK_PEER_ACKED) {
        if (ZK_MUTATION(early_ack_ends_link))
            zk_leader_drop(zab, peer, outputs);
        if (zxid > peer->early_acked)
            peer->early_acked = zxid;
        return;
    }
    if (peer->watched_zxid != 0 && zxid >= peer->watched_zxid) {
        peer->watched_zxid = peer->sent_zxid > zxid ? peer->sent_zxid : 0;
        peer->watched_ms = peer->sent_ms;
    }
    if (zxid > peer->acked)
        peer->acked = zxid;
    zk_broadcast_ack(zab, peer->sid, zxid);
}

static bool is_confirmed(const zk_zab_t *zab, int64_t round)
{
    bool agrees[ZK_VOTERS_MAX] = {false};
    int32_t own = zk_voters_place(&zab->voters, zab->options.self);
    size_t i;

    if (own < 0)
        return false; /* it is about to leave its role */
    agrees[own] = true;
    for (i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];
        int32_t place = zk_voters_place(&zab->voters, peer->sid);
        uint64_t round_ping = peer->round_pings[round % ZK_CONFIRM_ROUNDS_MAX];

        if (place >= 0 && !peer->is_gone && !peer->is_observer && round_ping != 0 && peer->pings_answered >= round_ping)
            agrees[place] = true;
    }
    return zk_leader_has_quorum(zab, agrees);
}

static void ping(zk_zab_t *zab, zk_peer_t *peer, zk_span_t *span, zk_zab_outputs_t *outputs)
{
    if (span->length == 0)
        *span = zk_machine_encode(outputs, ZK_PACKET_PING, zab->lead.last_proposed, ZK_STR_NULL);
    zk_machine_send(peer->link, *span, outputs);
    if (peer->stage != ZK_PEER_SERVED)
        return; /* it does not answer pings yet */
    peer->pings_sent++;
    for (int64_t round = zab->lead.confirmed + 1; round <= zab->lead.confirm_round; round++)
        if (peer->round_pings[round % ZK_CONFIRM_ROUNDS_MAX] == 0)
            peer->round_pings[round % ZK_CONFIRM_ROUNDS_MAX] = peer->pings_sent;
}

static void begin_round(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_leader_t *lead = &zab->lead;
    zk_span_t span = {0, 0};

    ZK_ASSERT(zab->is_serving && lead->confirm_asked == lead->confirm_round + 1);
    lead->confirm_round++;
    lead->round_ms = zab->now_ms;
    for (size_t i = 0; i < lead->count; i++) {
        zk_peer_t *peer = lead->peers[i];

        peer->round_pings[lead->confirm_round % ZK_CONFIRM_ROUNDS_MAX] = 0;
        if (!peer->is_gone && peer->stage == ZK_PEER_SERVED && zk_voters_place(&zab->voters, peer->sid) >= 0)
            ping(zab, peer, &span, outputs);
    }
}

int64_t zk_zab_confirm_wait_ms(const zk_zab_t *zab, int64_t mono_ms)
{
    const zk_leader_t *lead = &zab->lead;
    int64_t in_flight = lead->confirm_round - lead->confirmed;

    if (lead->confirm_asked == lead->confirm_round || in_flight == ZK_CONFIRM_ROUNDS_MAX)
        return INT64_MAX;
    return lead->round_ms + in_flight > mono_ms ? lead->round_ms + in_flight - mono_ms : 0;
}

/* End the rounds that a quorum has confirmed, and begin the next one if it is due. */
static void run_rounds(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_leader_t *lead = &zab->lead;

    for (;;) {
        if (lead->confirmed < lead->confirm_round && is_confirmed(zab, lead->confirmed + 1))
            zk_zab_output(outputs, ZK_ZAB_CONFIRMED)->zxid = ++lead->confirmed;
        else if (zk_zab_confirm_wait_ms(zab, zab->now_ms) == 0)
            begin_round(zab, outputs);
        else
            return;
    }
}

int64_t zk_zab_confirm(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zab->state == ZK_SERVER_LEADING && zab->phase == ZK_ZAB_BROADCAST);
    zab->lead.confirm_asked = zab->lead.confirm_round + 1;
    run_rounds(zab, outputs);
    return zab->lead.confirm_asked;
}

static void served_packet(zk_zab_t *zab, zk_peer_t *peer, const zk_quorum_packet_t *packet,
                          zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zab->is_serving && peer->stage == ZK_PEER_SERVED);
    switch (packet->type) {
    case ZK_PACKET_PING:
        if (peer->pings_answered < peer->pings_sent)
            peer->pings_answered++;
        zk_session_reports_received(peer);
        zk_machine_upward(peer->sid, peer->link, packet, outputs);
        run_rounds(zab, outputs);
        break;
    case ZK_PACKET_HEARTBEAT:
        if (zk_heartbeat_take_answer(zab, peer, packet->data))
            break;
        zk_error("learner sid %" PRId64 " answers a heartbeat that was never sent", peer->sid);
        zk_leader_drop(zab, peer, outputs);
        break;
    case ZK_PACKET_REQUEST:
    case ZK_PACKET_MAINTENANCE:
    case ZK_PACKET_QUESTION:
    case ZK_PACKET_ANSWER:
    case ZK_PACKET_KEEPER:
    case ZK_PACKET_REVALIDATE:
        zk_machine_upward(peer->sid, peer->link, packet, outputs);
        break;
    case ZK_PACKET_PREFERENCE:
        zk_preference_take_report(zab, peer, packet->data);
        break;
    case ZK_PACKET_HANDOVER_READY:
        zk_handover_ready(zab, peer, packet);
        break;
    default:
        zk_log_limited(&zab->log_limits.unexpected, zab->now_ms, ZK_LOG_WARN,
                       "unexpected quorum packet of type %d from learner sid %" PRId64, packet->type, peer->sid);
        break;
    }
}

static void take_report(zk_zab_t *zab, zk_peer_t *peer, int64_t zxid, zk_zab_outputs_t *outputs)
{
    stream_moves(zab, peer);
    zk_catch_up_reported(zab, peer, zxid, outputs);
}

void zk_leader_packet(zk_zab_t *zab, zk_peer_t *peer, const zk_quorum_packet_t *packet,
                      zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zk_machine_has_learners(zab) && !peer->is_gone);
    peer->heard_ms = zab->now_ms;
    if (peer->stage != ZK_PEER_OPENED)
        peer->deadline_tick = zab->lead.tick + zab->options.sync_limit;
    if (peer->stage == ZK_PEER_OPENED)
        zk_discovery_info(zab, peer, packet, outputs);
    else if (peer->stage == ZK_PEER_WAIT_ACK)
        zk_discovery_ack_epoch(zab, peer, packet, outputs);
    else if (packet->type == ZK_PACKET_ACK && peer->stage >= ZK_PEER_WAIT_NEWLEADER)
        take_ack(zab, peer, packet->zxid, outputs);
    else if (peer->stage == ZK_PEER_SERVED)
        served_packet(zab, peer, packet, outputs);
    else if (packet->type == ZK_PACKET_PING && peer->stage >= ZK_PEER_SNAPSHOT &&
             (peer->features & ZK_ZAB_FEATURE_JOIN) != 0)
        take_report(zab, peer, packet->zxid, outputs);
    else
        zk_log_limited(&zab->log_limits.unexpected, zab->now_ms, ZK_LOG_WARN,
                       "packet of type %d from learner sid %" PRId64 " comes too early: ignored", packet->type,
                       peer->sid);
}

void zk_leader_event(zk_zab_t *zab, const zk_zab_event_t *event, zk_zab_outputs_t *outputs)
{
    zk_peer_t *peer = zk_leader_find(zab, event->link);
    const zk_quorum_packet_t *packet;
    zk_reader_t reader;

    ZK_ASSERT(zk_machine_has_learners(zab));
    if (event->type == ZK_ZAB_PEER_OPENED) {
        open_peer(zab, event->link, outputs);
        return;
    }
    if (peer == NULL)
        return;
    switch (event->type) {
    case ZK_ZAB_PEER_PACKET:
        reader = zk_reader(event->bytes.data, zk_str_size(event->bytes));
        packet = zk_machine_decode(zab, &reader);
        if (packet != NULL) {
            zk_leader_packet(zab, peer, packet, outputs);
            break;
        }
        zk_log_limited(unless_member(zab, peer, &zab->log_limits.malformed), zab->now_ms, ZK_LOG_ERROR,
                       "a packet of learner sid %" PRId64 " does not decode", peer->sid);
        zk_leader_drop(zab, peer, outputs);
        break;
    case ZK_ZAB_PEER_GONE:
        zk_log_limited(unless_member(zab, peer, &zab->log_limits.gone), zab->now_ms, ZK_LOG_WARN,
                       "learner sid %" PRId64 " is gone", peer->sid);
        forget(zab, peer, outputs);
        break;
    case ZK_ZAB_STREAM_PART:
        if (peer->stage == ZK_PEER_SNAPSHOT)
            stream_moves(zab, peer);
        zk_catch_up_drained(zab, peer, outputs);
        break;
    case ZK_ZAB_SNAPSHOT_SENT:
        stream_moves(zab, peer);
        zk_catch_up_snapshot_sent(zab, peer, outputs);
        break;
    case ZK_ZAB_LOG_READ:
        (peer->stage == ZK_PEER_CATCHING_UP ? zk_catch_up_log_read : zk_sync_log_read)(zab, peer, event->log, outputs);
        break;
    default:
        break;
    }
}

/* The follower has closed its link, but after a partition TCP can take seconds to deliver that. */
void zk_leader_hear(zk_zab_t *zab, int64_t sid, zk_str_t bytes, zk_zab_outputs_t *outputs)
{
    zk_notification_t notification;

    if (!zk_notification_decode(&notification, bytes) || notification.state == ZK_SERVER_LOOKING ||
        notification.vote.leader == zab->options.self || notification.vote.peer_epoch <= zab->lead.epoch ||
        ZK_MUTATION(replaced_leader_waits_for_links))
        return;
    for (size_t i = 0; i < zab->lead.count; i++) {
        zk_peer_t *peer = zab->lead.peers[i];

        if (peer->is_gone || peer->sid != sid || peer->stage != ZK_PEER_SERVED)
            continue;
        zk_warn("Closing the connection to server %" PRId64 ": it is in a later epoch, with leader %" PRId64, sid,
                notification.vote.leader);
        zk_leader_drop(zab, peer, outputs);
    }
}

/* ---- timers ---- */

/* Does the leader wait for this learner?  During a snapshot it does, because each part must be read
 * before the next is encoded; progress of the snapshot counts as a packet of the learner.  After the snapshot it
 * waits for a learner that sends reports.  Any other has data in flight, so TCP notices its loss. */
static bool waits_for_learner(const zk_peer_t *peer)
{
    if (peer->stage == ZK_PEER_LOADING || peer->stage == ZK_PEER_CATCHING_UP)
        return (peer->features & ZK_ZAB_FEATURE_JOIN) != 0;
    return peer->stage == ZK_PEER_OPENED || peer->stage == ZK_PEER_WAIT_ACK ||
           peer->stage == ZK_PEER_SNAPSHOT || peer->stage == ZK_PEER_WAIT_NEWLEADER ||
           peer->stage == ZK_PEER_SERVED;
}

static void drop_silent(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    size_t i;

    for (i = 0; i < zab->lead.count; i++) {
        zk_peer_t *peer = zab->lead.peers[i];
        bool is_synced = peer->stage == ZK_PEER_SERVED;
        int64_t limit_ms =
            zk_machine_ms(zab, is_synced ? zab->options.sync_limit : zab->options.init_limit);

        if (peer->is_gone || !waits_for_learner(peer) || zab->now_ms - peer->heard_ms <= limit_ms)
            continue;
        zk_log_limited(unless_member(zab, peer, &zab->log_limits.timeout), zab->now_ms, ZK_LOG_WARN,
                       "learner sid %" PRId64 " was not heard for %" PRId64 " ms: its connection ends", peer->sid,
                       zab->now_ms - peer->heard_ms);
        zk_leader_drop(zab, peer, outputs);
    }
}

static void ping_all(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    int64_t limit_ms = zk_machine_ms(zab, zab->options.sync_limit);
    zk_span_t span = {0, 0};
    size_t i;

    for (i = 0; i < zab->lead.count; i++) {
        zk_peer_t *peer = zab->lead.peers[i];

        if (peer->is_gone || peer->stage < ZK_PEER_WAIT_NEWLEADER)
            continue;
        if (peer->watched_zxid != 0 && zab->now_ms - peer->watched_ms > limit_ms) {
            zk_warn("Closing connection to peer due to transaction timeout: sid %" PRId64
                    " has not acked 0x%" PRIx64,
                    peer->sid, (uint64_t)peer->watched_zxid);
            zk_leader_drop(zab, peer, outputs);
            continue;
        }
        ping(zab, peer, &span, outputs);
    }
}

/* Has a quorum sent packets lately? */
static bool is_followed(const zk_zab_t *zab)
{
    bool agrees[ZK_VOTERS_MAX] = {false};
    size_t i;

    agrees[zk_voters_place(&zab->voters, zab->options.self)] = true;
    for (i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];
        int32_t place = zk_voters_place(&zab->voters, peer->sid);

        if (place >= 0 && !peer->is_gone && !peer->is_observer && !peer->forgot_epochs &&
            !peer->is_foreign && peer->deadline_tick >= zab->lead.tick)
            agrees[place] = true;
    }
    return zk_leader_has_quorum(zab, agrees);
}

/* Are enough learners connected to begin? */
static bool has_enough_learners(const zk_zab_t *zab)
{
    bool agrees[ZK_VOTERS_MAX] = {false};
    size_t i;

    agrees[zk_voters_place(&zab->voters, zab->options.self)] = true;
    for (i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];
        int32_t place = zk_voters_place(&zab->voters, peer->sid);

        if (place >= 0 && !peer->is_gone && !peer->is_observer && peer->stage > ZK_PEER_OPENED)
            agrees[place] = true;
    }
    return zk_leader_has_quorum(zab, agrees);
}

static void end_epoch_if_used_up(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    if (zab->lead.is_ending || zab->phase != ZK_ZAB_BROADCAST ||
        zk_zxid_counter(zab->lead.last_proposed) < COUNTER_HIGH ||
        (ZK_MUTATION(no_early_handover) && zk_zab_next_zxid(zab) >= 0))
        return;
    zab->lead.is_ending = true;
    zk_info("The zxids of epoch 0x%" PRIx64 " are nearly used up: a new epoch begins", (uint64_t)zab->lead.epoch);
    if (zk_handover_refusal(zab, ZK_HANDOVER_ANY) == ZK_HANDOVER_POSSIBLE)
        zk_handover_begin(zab, ZK_HANDOVER_ANY, ZK_HANDOVER_REQUIRED, outputs);
}

static const char voter_left[] = "a voter looks for another leader while this one waits for a quorum";

/* Returns why the role must end now, or NULL. */
static const char *reason_to_leave(const zk_zab_t *zab)
{
    const zk_leader_t *lead = &zab->lead;
    int64_t init_ms = zk_machine_ms(zab, zab->options.init_limit);
    bool is_idle = zab->history.delivered == zab->history.tail;

    if (zk_disk_watch_ends_lead(zab))
        return "The disk of this server has finished no write within syncLimit: it steps down, and "
               "takes part again when the disk answers";
    if (zab->phase == ZK_ZAB_BROADCAST) {
        if (zk_heartbeat_is_overdue(zab) && !is_followed(zab) && !ZK_MUTATION(deserted_leader_waits_for_tick))
            return "Not sufficient followers synced: no quorum can be reached, this leader steps down at once";
        if (is_idle && lead->is_ending && zab->handover.view.state != ZK_HANDOVER_UNDER_WAY)
            return "zxid lower 32 bits have rolled over, forcing re-election, and therefore new "
                   "epoch start";
        return NULL;
    }
    if (lead->voter_left && zab->options.epoch_wait_max_ms >= 0 &&
        !ZK_MUTATION(epoch_wait_for_ever) &&
        zab->now_ms - lead->began_ms > zab->options.epoch_wait_max_ms &&
        (!lead->is_epoch_chosen || !has_enough_learners(zab)))
        return voter_left;
    if (zab->now_ms - lead->phase_ms <= init_ms)
        return NULL;
    if (zab->phase == ZK_ZAB_SYNCHRONIZATION)
        return "Waiting for a quorum of followers, only synced with too few of them";
    return lead->is_epoch_fixed ? "Timeout while waiting for epoch to be acked by quorum"
                                : "Timeout while waiting for epoch from quorum";
}

void zk_leader_tend(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    drop_silent(zab, outputs);
    if (zab->now_ms >= zab->lead.next_ping_ms) {
        zab->lead.next_ping_ms = zab->now_ms + zab->options.tick_ms / 2;
        ping_all(zab, outputs);
    }
}

void zk_leader_tick(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_leader_t *lead = &zab->lead;
    const char *reason;

    ZK_ASSERT(zk_machine_leads(zab) && zab->is_serving == (zab->phase == ZK_ZAB_BROADCAST));
    if (zab->options.is_alone)
        return;
    if (zk_zab_confirm_wait_ms(zab, zab->now_ms) == 0)
        run_rounds(zab, outputs);
    if (lead->replaced_ms != 0) {
        zk_reconfig_hand_over(zab);
        return;
    }
    end_epoch_if_used_up(zab, outputs);
    reason = reason_to_leave(zab);
    if (reason == NULL && zab->now_ms >= lead->next_tick_ms) {
        lead->next_tick_ms = zab->now_ms + zab->options.tick_ms;
        lead->tick++;
        if (zab->phase == ZK_ZAB_BROADCAST && !is_followed(zab))
            reason = "Not sufficient followers synced: no quorum can be reached, this leader steps "
                     "down";
    }
    if (reason != NULL) {
        zk_warn("Shutdown called. %s", reason);
        zab->counts.epochs_abandoned += reason == voter_left;
        zab->was_not_followed = zab->phase == ZK_ZAB_SYNCHRONIZATION && !zk_disk_watch_ends_lead(zab);
        if (zab->was_not_followed)
            zk_warn("This server " ZK_NOT_FOLLOWED);
        zab->withdraws = zab->is_serving && !is_followed(zab) && zab->voters.next == NULL &&
                         !zab->options.has_oracle && !ZK_MUTATION(deserted_leader_applies_proposals);
        zk_machine_leave(zab, outputs);
        return;
    }
    zk_leader_tend(zab, outputs);
    zk_reconfig_call_absent(zab, outputs);
}

void zk_leader_progress(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zk_machine_leads(zab));
    if (zab->lead.replaced_ms != 0) {
        zk_reconfig_hand_over(zab);
        return;
    }
    if (zab->phase == ZK_ZAB_BROADCAST)
        zk_broadcast_commit(zab, outputs);
    zk_sync_progress(zab, outputs);
}

/* ---- queries ---- */

static int32_t count_peers(const zk_zab_t *zab, bool is_observer, zk_peer_stage_t least)
{
    int32_t count = 0;
    size_t i;

    if (zab->state != ZK_SERVER_LEADING && !zab->is_observer_master)
        return 0;
    for (i = 0; i < zab->lead.count; i++)
        if (!zab->lead.peers[i]->is_gone && zab->lead.peers[i]->stage >= least &&
            zab->lead.peers[i]->is_observer == is_observer)
            count++;
    return count;
}

int32_t zk_zab_followers(const zk_zab_t *zab)
{
    return count_peers(zab, false, ZK_PEER_WAIT_EPOCH);
}

int32_t zk_zab_synced_followers(const zk_zab_t *zab)
{
    return count_peers(zab, false, ZK_PEER_ACKED);
}

int32_t zk_zab_observers(const zk_zab_t *zab)
{
    return count_peers(zab, true, ZK_PEER_WAIT_EPOCH);
}

int32_t zk_zab_non_voting_followers(const zk_zab_t *zab)
{
    int32_t count = 0;

    for (size_t i = 0; zab->state == ZK_SERVER_LEADING && i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];

        count += !peer->is_gone && !peer->is_observer && peer->stage >= ZK_PEER_ACKED &&
                 zk_voters_place(&zab->voters, peer->sid) < 0;
    }
    return count;
}

const zk_zab_counts_t *zk_zab_counts(const zk_zab_t *zab)
{
    return &zab->counts;
}

void zk_zab_reset_counts(zk_zab_t *zab)
{
    zab->counts = (zk_zab_counts_t){0};
}

bool zk_zab_next_observer(const zk_zab_t *zab, size_t *index, zk_zab_observer_t *observer)
{
    if (zab->state != ZK_SERVER_LEADING && !zab->is_observer_master)
        return false;
    while (*index < zab->lead.count) {
        const zk_peer_t *peer = zab->lead.peers[(*index)++];

        if (peer->is_gone || peer->stage < ZK_PEER_WAIT_EPOCH || !peer->is_observer)
            continue;
        *observer = (zk_zab_observer_t){peer->link, peer->sid, peer->last_zxid};
        if (peer->stage == ZK_PEER_SERVED) /* it gets every commit at once */
            observer->last_zxid = zk_zab_last_committed(zab);
        return true;
    }
    return false;
}
