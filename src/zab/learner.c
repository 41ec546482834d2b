/* learner.c -- takes over the leader's history, then follows its broadcast.
 *
 *   stage             on                                             to
 *   CONNECTING        the link is up: FOLLOWERINFO                   GREETED          [discovery.c]
 *   GREETED           LEADERINFO                                     SAVING_ACCEPTED  [discovery.c]
 *   SAVING_ACCEPTED   acceptedEpoch is durable: ACKEPOCH             ACKED_EPOCH      [discovery.c]
 *   ACKED_EPOCH       DIFF; TRUNC or SNAP, and then reload           SYNCING          [begin_sync]
 *   ACKED_EPOCH       the same, if the histories may differ          CONNECTING       [common_point.c]
 *   SYNCING           PROPOSAL, COMMIT: logged as they are committed
 *   SYNCING           NEWLEADER                                      NEWLEADER
 *   NEWLEADER         the initial history is durable, then delivered SAVING_CURRENT
 *   SAVING_CURRENT    currentEpoch is durable: ACK of NEWLEADER      ACKED
 *   ACKED             UPTODATE: ACK, serve, log what waited          SERVING
 *
 * Four losses of committed data in upstream's history came from a wrong order after NEWLEADER.  It
 * must be: history on disk, then the epoch, then the ACK, then any ACK of a proposal.  Proposals
 * that are not committed by then are neither dropped nor logged before UPTODATE, and a COMMIT in
 * between is kept.
 *
 * During a truncation or the installation of a snapshot, packets are queued.
 *
 * Facts: upstream Learner.java (syncWithLeader), Follower.java;
 * docs/developing/quorum-protocol.md. */
#include <inttypes.h>
#include <string.h>

#include "base/mutation.h"
#include "base/log.h"
#include "base/status.h"
#include "zab/machine.h"

enum {
    REFUSED_PAUSE_MS = 100,  /* after a leader closed the link without an answer */
    QUICK_FAILURE_MS = 2000, /* a refused connection fails sooner, with all retries */
    ELECTION_MS = 1000       /* for an election without an unreachable leader */
};

void zk_learner_send(zk_zab_t *zab, int32_t type, int64_t zxid, zk_str_t data,
                     zk_zab_outputs_t *outputs)
{
    if (zab->learner.link != 0)
        zk_machine_send(zab->learner.link, zk_machine_encode(outputs, type, zxid, data), outputs);
}

/* ---- beginning and end of the role ---- */

static void connect_master(const zk_learner_t *learner, zk_zab_outputs_t *outputs)
{
    zk_zab_output_t *output = zk_zab_output(outputs, ZK_ZAB_CONNECT_LEADER);

    output->sid = learner->master;
    output->for_observers = learner->is_through_follower;
}

void zk_learner_begin(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    ZK_ASSERT(zk_machine_learns(zab) && zab->phase == ZK_ZAB_DISCOVERY && !zab->is_serving);
    ZK_ASSERT(zab->history.delivered == zab->history.tail && zab->history.durable == zab->history.tail);
    zk_buffer_free(&learner->deferred);
    *learner =
        (zk_learner_t){.stage = ZK_LEARNER_CONNECTING, .heard_ms = zab->now_ms, .snap_zxid = -1};
    zk_observer_choose_master(zab);
    connect_master(learner, outputs);
}

/* The leader may still send votes, and would win again.  Other voters may have only just begun to connect to it, so
 * the exclusion lasts as long as our attempt did.  A member with restored or refused data must see all votes, because
 * it gives up its own vote for them (standing.c). */
static void exclude_leader(zk_zab_t *zab)
{
    int64_t tried_ms = zab->now_ms - zab->learner.heard_ms;
    int64_t sync_ms = zk_machine_ms(zab, zab->options.sync_limit);
    bool is_first = !zab->connect_failed;

    zab->connect_failed = true;
    if (is_first && tried_ms < QUICK_FAILURE_MS)
        return; /* the leader may not have finished its election */
    if (zab->state == ZK_SERVER_FOLLOWING && zab->may_vote && zab->standing == ZK_ZAB_MEMBER && !zab->shuts_down &&
        !ZK_MUTATION(unreachable_leader_reelected))
        zk_election_exclude(zab->election, zab->leader_sid,
                            zab->now_ms + (tried_ms < sync_ms ? tried_ms : sync_ms) + ELECTION_MS);
}

void zk_learner_end(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    ZK_ASSERT(zk_machine_learns(zab) && !zab->is_observer_master);
    if (learner->stage == ZK_LEARNER_CONNECTING)
        exclude_leader(zab);
    if (learner->link != 0 || learner->stage == ZK_LEARNER_CONNECTING)
        zk_machine_close(learner->link, outputs);
    learner->link = 0;
    zk_buffer_free(&learner->deferred);
}

/* ---- proposals and commits ---- */

/* Could a txn of this leader have ZXID? */
static bool is_possible(const zk_zab_t *zab, int64_t zxid)
{
    return zxid > 0 && zk_zxid_counter(zxid) != 0 && zk_zxid_epoch(zxid) <= zab->learner.epoch;
}

/* Our last zxid is the beginning of an epoch (counter 0), and ZXID is of a later epoch.  A Paddock
 * leader sends a snapshot in that case; an upstream leader sends a difference although it may lack
 * what we hold.  This server refuses that once, and asks for a snapshot.  Not more often, because a
 * server that asks has no vote, and the leader may need its vote for a quorum. */
static bool is_doubtful(const zk_zab_t *zab, int64_t before, int64_t zxid)
{
    return zab->learner.is_diff && before > 0 && zk_zxid_counter(before) == 0 &&
           zk_zxid_epoch(zxid) > zk_zxid_epoch(before) && before != zab->doubted_zxid;
}

bool zk_learner_take(zk_zab_t *zab, int64_t zxid, zk_str_t payload, zk_zab_outputs_t *outputs)
{
    zk_zab_history_t *history = &zab->history;
    int64_t before = zk_zab_history_before(history, history->tail);
    zk_blob_t *blob;

    ZK_ASSERT(zk_machine_learns(zab) && zab->learner.stage >= ZK_LEARNER_SYNCING && !zab->is_reloading);
    if (is_doubtful(zab, before, zxid)) {
        zk_warn("the leader's next zxid 0x%" PRIx64 " may not follow ours, 0x%" PRIx64
                ": requesting a snapshot",
                (uint64_t)zxid, (uint64_t)before);
        zab->asks_for_snapshot = true;
        zab->doubted_zxid = before;
        zk_machine_leave(zab, outputs);
        return false;
    }
    if (zk_str_is_null(payload) || !is_possible(zab, zxid) || zxid <= before ||
        !zk_zxid_is_next(before, zxid, zab->options.first_counter)) {
        zk_error("Got zxid 0x%" PRIx64 " expected 0x%" PRIx64 ": the link to the leader ends",
                 (uint64_t)zxid, (uint64_t)(before + 1));
        zk_machine_leave(zab, outputs);
        return false;
    }
    if (zab->options.accepts != NULL &&
        !zab->options.accepts(zab->options.accepts_baton, zxid, payload)) {
        zk_machine_leave(zab, outputs);
        zab->look_ms = zab->now_ms + zab->options.tick_ms; /* the leader will propose it again */
        return false;
    }
    if (zxid != before + 1 && zk_zxid_counter(zxid) != 1)
        zk_warn("epoch 0x%" PRIx64 " begins at 0x%" PRIx64, (uint64_t)zk_zxid_epoch(zxid),
                (uint64_t)zxid);
    if (!zk_reconfig_proposed(zab, zxid, payload, outputs)) {
        zk_machine_leave(zab, outputs);
        return false;
    }
    blob = zk_blob_copy(payload.data, zk_str_size(payload));
    zk_zab_history_push(history, zxid, blob);
    zk_blob_release(blob);
    return true;
}

static void commit(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    zk_zab_history_t *history = &zab->history;
    int64_t zxid = packet->zxid;
    bool has_pending = history->committed < history->tail;

    ZK_ASSERT(zab->learner.stage >= ZK_LEARNER_SYNCING && !zab->is_reloading);
    ZK_ASSERT(history->delivered <= history->committed && history->committed <= history->tail);
    if (has_pending && zk_zab_history_at(history, history->committed)->zxid == zxid) {
        history->committed++;
        if (zab->is_observer_master)
            zk_broadcast_pass_on(zab, packet, outputs);
        return;
    }
    if (!has_pending && zab->is_serving) {
        zk_warn("Committing 0x%" PRIx64 " without seeing txn", (uint64_t)zxid);
        return;
    }
    zk_error("Committing zxid 0x%" PRIx64 " but next pending txn 0x%" PRIx64
             ": the link to the leader ends",
             (uint64_t)zxid,
             has_pending ? (uint64_t)zk_zab_history_at(history, history->committed)->zxid : 0);
    zk_machine_leave(zab, outputs);
}

/* ---- synchronisation ---- */

static void begin_reload(zk_zab_t *zab, bool is_truncating, int64_t zxid, zk_zab_outputs_t *outputs)
{
    zk_zab_output_t *output =
        zk_zab_output(outputs, is_truncating ? ZK_ZAB_TRUNCATE_LOG : ZK_ZAB_RECEIVE_SNAPSHOT);

    ZK_ASSERT(zab->learner.stage == ZK_LEARNER_SYNCING && !zab->is_reloading && !zab->is_serving);
    ZK_ASSERT(!is_truncating || zxid < zk_zab_last_logged(zab));
    output->zxid = zxid;
    output->link = zab->learner.link;
    if (!is_truncating || zxid < zab->known_commit)
        zab->known_commit = 0;
    zab->is_reloading = true;
    zab->is_truncating = is_truncating;
    zab->learner.reports_parts = !is_truncating; /* from the first part on, progress is expected
                                                  * from the leader */
    zab->truncate_zxid = zxid;
    zab->load_began = false;
}

/* Can this server truncate to ZXID?  To the beginning of an epoch (counter 0) it can only if a txn
 * of that epoch follows: then everything before is the history of that epoch's leader.  Like above,
 * this is insisted on once. */
static bool is_place(const zk_zab_t *zab, int64_t zxid)
{
    const zk_zab_history_t *history = &zab->history;
    size_t position = zk_zab_history_above(history, zxid);

    if (zk_zxid_counter(zxid) != 0)
        return true; /* reading the log will show it */
    return zxid >= history->base &&
           (zk_zab_history_before(history, position) == zxid ||
            (position < history->tail &&
             zk_zxid_epoch(zk_zab_history_at(history, position)->zxid) == zk_zxid_epoch(zxid)));
}

static void begin_truncation(zk_zab_t *zab, int64_t zxid, zk_zab_outputs_t *outputs)
{
    int64_t last = zk_zab_last_logged(zab);

    zk_warn("Truncating log to get in sync with the leader 0x%" PRIx64, (uint64_t)zxid);
    if (zxid == last)
        return;
    if (zxid >= 0 && zxid < last && (is_place(zab, zxid) || zxid == zab->doubted_zxid)) {
        begin_reload(zab, true, zxid, outputs);
        return;
    }
    zk_error("Not able to truncate the log 0x%" PRIx64, (uint64_t)zxid);
    zab->asks_for_snapshot = true;
    zab->doubted_zxid = zxid;
    zk_machine_leave(zab, outputs);
}

/* A snapshot replaces this server's data.  After a TRUNC, the store reports the transactions that it removes. */
static void report_given_up(const zk_zab_t *zab)
{
    int64_t last = zk_zab_last_logged(zab), end = zab->learner.evidence.leader_end;
    bool is_one_epoch = zk_zxid_epoch(end) == zk_zxid_epoch(last);
    int64_t count = is_one_epoch ? last - end : (int64_t)zk_zxid_counter(last);

    if (end > 0)
        zk_warn("This server gives up %s%" PRId64 " transaction%s that the leader lacks, after zxid 0x%" PRIx64
                ", kept in the newest log-*.superseded files until the leader's snapshot is purged. This is normal "
                "after a crash. If a majority has started on older data, see \"Disaster recovery\" in the manual",
                is_one_epoch ? "" : "at least ", count, count == 1 ? "" : "s", (uint64_t)end);
}

/* The role continues: a new leader that needs this server for its quorum would give up if it saw an election. */
static void connect_again(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    zk_info("Connecting to server %" PRId64 " again %s", learner->master,
            learner->evidence.reported < 0                 ? "for a snapshot"
            : learner->evidence.is_query || !zab->may_vote ? "to compare the histories"
                                                           : "to synchronize: the histories agree");
    zk_machine_close(learner->link, outputs);
    learner->link = 0;
    learner->stage = ZK_LEARNER_CONNECTING;
    zab->phase = ZK_ZAB_DISCOVERY;
    connect_master(learner, outputs);
}

static void refuse(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    const zk_evidence_t *evidence = &zab->learner.evidence;
    zk_vote_t vote = {.zxid = 0};
    /* The votes for a leader name its own epoch once it serves. */
    bool serves = zk_election_is_decided(zab->election, &vote) && vote.peer_epoch == zab->learner.epoch;

    if (!serves) /* this server may win the next election, and must not overwrite that one */
        zab->refused_zxid = vote.zxid;
    zk_standing_refuse_leader(zab,
                              evidence->lacks_commit ? "the leader is older, and lacks writes that this member has "
                                                       "seen committed"
                              : evidence->different > evidence->equal
                                  ? "the two servers hold different transactions"
                                  : "this member has writes that the leader is not known to have",
                              serves, outputs);
    if (zab->standing == ZK_ZAB_RESTORED) { /* it keeps its data, so it stands for election as after a restart */
        zab->may_vote = true;
        zab->held_zxid = ZK_HELD_UNKNOWN;
    }
    zk_machine_leave(zab, outputs);
}

static zk_sync_verdict_t judge(zk_zab_t *zab, const zk_quorum_packet_t *packet)
{
    if (zab->standing == ZK_ZAB_RESTORED && (!zab->may_vote || zab->options.is_observer))
        return zk_common_point_judge_restored(zab, packet->data);
    if (zab->standing == ZK_ZAB_RESTORED || zk_zab_last_logged(zab) <= 0 || ZK_MUTATION(histories_not_compared))
        return ZK_SYNC_ACCEPT;
    /* If it held nothing, its data is from an interrupted synchronization, so it has acknowledged none of it. */
    if (!zab->may_vote && (zab->held_zxid == 0 || ZK_MUTATION(voteless_member_overwritten)))
        return ZK_SYNC_ACCEPT;
    return zk_sole_voter_is_refused(zab, packet) ? ZK_SYNC_REFUSE : zk_common_point_judge(zab, packet);
}

static void begin_sync(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    zk_sync_verdict_t verdict = judge(zab, packet);

    ZK_ASSERT(zab->learner.stage == ZK_LEARNER_ACKED_EPOCH && zab->phase == ZK_ZAB_SYNCHRONIZATION);
    if (verdict == ZK_SYNC_REFUSE)
        refuse(zab, outputs);
    else if (verdict == ZK_SYNC_RECONNECT)
        connect_again(zab, outputs);
    if (verdict != ZK_SYNC_ACCEPT)
        return;
    zab->learner.stage = ZK_LEARNER_SYNCING;
    zab->refusal[0] = '\0';
    if (zab->standing == ZK_ZAB_RESTORED && packet->type != ZK_PACKET_SNAP &&
        !ZK_MUTATION(restored_member_takes_diff)) {
        zab->asks_for_snapshot = true; /* its zxid is one of the leader's by chance */
        zk_machine_leave(zab, outputs);
        return;
    }
    zk_standing_report_replacement(zab);
    switch (packet->type) {
    case ZK_PACKET_DIFF:
        zk_info("Getting a diff from the leader 0x%" PRIx64, (uint64_t)packet->zxid);
        zab->learner.is_diff = packet->zxid != zk_zab_last_logged(zab);
        if (zab->may_vote)
            return;
        zk_error("a DIFF to a server that has nothing to add it to");
        break;
    case ZK_PACKET_SNAP:
        zk_info("Getting a snapshot from leader 0x%" PRIx64, (uint64_t)packet->zxid);
        if (packet->zxid < 0 || zk_zxid_epoch(packet->zxid) > zab->learner.epoch) {
            zk_error("a snapshot of 0x%" PRIx64 " in epoch 0x%" PRIx64, (uint64_t)packet->zxid,
                     (uint64_t)zab->learner.epoch);
            break;
        }
        report_given_up(zab);
        zab->learner.snap_zxid = packet->zxid;
        begin_reload(zab, false, packet->zxid, outputs);
        return;
    case ZK_PACKET_TRUNC:
        begin_truncation(zab, packet->zxid, outputs);
        return;
    default:
        zk_error("Got unexpected packet from leader: type %d", packet->type);
        break;
    }
    zk_machine_leave(zab, outputs);
}

static void new_leader(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    zk_info("Learner received NEWLEADER message");
    if (learner->stage != ZK_LEARNER_SYNCING || packet->zxid != learner->epoch << 32) {
        zk_error("NEWLEADER 0x%" PRIx64 " does not belong to epoch 0x%" PRIx64,
                 (uint64_t)packet->zxid, (uint64_t)learner->epoch);
        zk_machine_leave(zab, outputs);
        return;
    }
    if (!zk_reconfig_new_leader(zab, packet->data, outputs)) {
        zk_machine_leave(zab, outputs);
        return;
    }
    learner->follows_34 = zk_str_is_null(packet->data); /* later releases send their server list */
    if (learner->follows_34)
        zk_discovery_warn_of_34(zab->leader_sid);
    learner->stage = ZK_LEARNER_NEWLEADER;
    learner->initial = zab->history.committed;
    if (ZK_MUTATION(epoch_before_history))
        zk_machine_save_epoch(zab, learner->epoch, true, outputs);
    if (ZK_MUTATION(uncommitted_dropped_at_newleader))
        zab->history.tail = zab->history.committed;
    zk_machine_append(zab, learner->initial, outputs);
}

static void up_to_date(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    zk_info("Learner received UPTODATE message");
    if (learner->stage != ZK_LEARNER_ACKED) {
        zk_error("UPTODATE before NEWLEADER was acked");
        zk_machine_leave(zab, outputs);
        return;
    }
    ZK_ASSERT(zab->current_epoch == learner->epoch && zab->history.durable >= learner->initial);
    zk_reconfig_up_to_date(zab, outputs);
    if (zab->leaves) { /* the list gives this server another role: it does not begin to serve */
        zk_machine_leave(zab, outputs);
        return;
    }
    learner->stage = ZK_LEARNER_SERVING;
    if (ZK_MUTATION(history_hole_after_sync))
        zab->history.first = zab->history.delivered;
    zk_learner_send(zab, ZK_PACKET_ACK, learner->epoch << 32, ZK_STR_NULL, outputs);
    zab->masters_tried = 0;
    zk_silence_begin(zab);
    zk_machine_serve(zab, learner->epoch, outputs);
    zk_observer_master_begin(zab, outputs);
    zk_machine_append(zab, zab->history.tail, outputs);
}

/* Take a proposal or a commit.  False for any other packet. */
static bool take_txn_packet(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    const bool is_inform = packet->type == ZK_PACKET_INFORM || packet->type == ZK_PACKET_INFORM_AND_ACTIVATE;

    if (zab->is_serving && is_inform != (zab->state == ZK_SERVER_OBSERVING))
        return false;
    if (is_inform)
        zk_observer_inform(zab, packet, outputs);
    else if (packet->type == ZK_PACKET_PROPOSAL)
        zk_learner_take(zab, packet->zxid, packet->data, outputs);
    else if (packet->type == ZK_PACKET_COMMIT || packet->type == ZK_PACKET_COMMIT_AND_ACTIVATE)
        commit(zab, packet, outputs);
    else
        return false;
    if (zab->is_serving && packet->type == ZK_PACKET_PROPOSAL)
        zab->counts.proposals_received++;
    else if (zab->is_serving)
        zab->counts.commits_received++;
    if (packet->type == ZK_PACKET_COMMIT_AND_ACTIVATE)
        zk_reconfig_follow(zab, packet->zxid, packet->data, outputs);
    return true;
}

/* A PING or SYNC of a leader that serves already is ignored until this server serves. */
static void sync_packet(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zab->phase == ZK_ZAB_SYNCHRONIZATION && !zab->is_serving);
    if (packet->type == ZK_PACKET_NEWLEADER)
        new_leader(zab, packet, outputs);
    else if (packet->type == ZK_PACKET_UPTODATE)
        up_to_date(zab, outputs);
    else
        (void)take_txn_packet(zab, packet, outputs);
    if (zab->learner.stage == ZK_LEARNER_SYNCING && zab->phase != ZK_ZAB_LEAVING)
        zk_machine_append(zab, zab->history.committed, outputs);
}

/* ---- broadcast ---- */

static void broadcast_packet(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    const size_t tail = zab->history.tail;

    ZK_ASSERT(zab->phase == ZK_ZAB_BROADCAST && zab->is_serving);
    switch (packet->type) {
    case ZK_PACKET_HANDOVER_ASK:
    case ZK_PACKET_HANDOVER:
        zk_handover_packet(zab, packet, outputs);
        break;
    case ZK_PACKET_PREFERENCE:
        zk_preference_respond(zab, packet, outputs);
        break;
    case ZK_PACKET_PING:
    case ZK_PACKET_REVALIDATE:
    case ZK_PACKET_MAINTENANCE:
    case ZK_PACKET_QUESTION:
    case ZK_PACKET_ANSWER:
    case ZK_PACKET_KEEPER:
    case ZK_PACKET_SYNC:
        zk_machine_upward(0, 0, packet, outputs);
        break;
    default:
        if (!take_txn_packet(zab, packet, outputs))
            zk_warn("Unknown packet type %d from the leader", packet->type);
        else if (zab->history.tail != tail && zab->phase != ZK_ZAB_LEAVING)
            zk_machine_append(zab, zab->history.tail, outputs);
        break;
    }
}

/* Upstream's leaders fix where the broadcast to a learner begins before they read the last zxid of
 * the tree that they send: txns in between are in the snapshot and are sent again. */
static bool is_in_snapshot(const zk_zab_t *zab, const zk_quorum_packet_t *packet)
{
    switch (packet->type) {
    case ZK_PACKET_PROPOSAL:
    case ZK_PACKET_COMMIT:
    case ZK_PACKET_COMMIT_AND_ACTIVATE:
    case ZK_PACKET_INFORM:
    case ZK_PACKET_INFORM_AND_ACTIVATE:
        return packet->zxid <= zab->learner.snap_zxid;
    default:
        return false;
    }
}

static void take_heartbeat(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    if (zk_heartbeat_answer(zab, packet->data, outputs))
        return;
    zk_error("a heartbeat of the leader confirms a time that this server never told: the link ends");
    zk_machine_leave(zab, outputs);
}

static void handle(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    if (zab->learner.stage >= ZK_LEARNER_SYNCING && is_in_snapshot(zab, packet))
        return;
    if (zab->learner.stage >= ZK_LEARNER_ACKED && packet->type == ZK_PACKET_HEARTBEAT) {
        take_heartbeat(zab, packet, outputs);
        return;
    }
    switch (zab->learner.stage) {
    case ZK_LEARNER_GREETED:
        zk_discovery_leader_info(zab, packet, outputs);
        break;
    case ZK_LEARNER_ACKED_EPOCH:
        begin_sync(zab, packet, outputs);
        break;
    case ZK_LEARNER_SYNCING:
    case ZK_LEARNER_NEWLEADER:
    case ZK_LEARNER_SAVING_CURRENT:
    case ZK_LEARNER_ACKED:
        sync_packet(zab, packet, outputs);
        break;
    case ZK_LEARNER_SERVING:
        broadcast_packet(zab, packet, outputs);
        break;
    case ZK_LEARNER_CONNECTING:
    case ZK_LEARNER_SAVING_ACCEPTED:
        zk_warn("packet of type %d from the leader comes too early: ignored", packet->type);
        break;
    }
}

static void take_bytes(zk_zab_t *zab, zk_str_t bytes, zk_zab_outputs_t *outputs)
{
    zk_reader_t reader = zk_reader(bytes.data, zk_str_size(bytes));
    const zk_quorum_packet_t *packet;

    while ((packet = zk_machine_decode(zab, &reader)) != NULL) {
        handle(zab, packet, outputs);
        if (zk_reader_left(&reader) == 0 || !zk_packet_is_broadcast(packet->type) || zab->learner.link == 0)
            return;
    }
    zk_error("a packet of the leader does not decode: the link ends");
    zk_machine_leave(zab, outputs);
}

static void defer(zk_zab_t *zab, zk_str_t bytes, zk_zab_outputs_t *outputs)
{
    zk_buffer_t *deferred = &zab->learner.deferred;

    ZK_ASSERT(zab->is_reloading && zab->learner.stage == ZK_LEARNER_SYNCING);
    zk_write_str(deferred, bytes);
    if ((int64_t)zk_buffer_size(deferred) <= zab->options.link_bytes_max)
        return;
    zk_error("more than %" PRId64 " bytes came from the leader while the state is replaced",
             zab->options.link_bytes_max);
    zk_machine_leave(zab, outputs);
}

static void take_deferred(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_buffer_t *deferred = &zab->learner.deferred;

    while (zab->phase != ZK_ZAB_LEAVING && zk_buffer_size(deferred) > 0) {
        zk_reader_t reader = zk_reader(zk_buffer_bytes(deferred), zk_buffer_size(deferred));
        zk_str_t bytes = zk_read_str(&reader);
        size_t size = zk_str_size(bytes);

        bytes = zk_str_n(zk_arena_copy(zab->arena, bytes.data, size), size);
        zk_buffer_consume(deferred, 4 + size);
        take_bytes(zab, bytes, outputs);
    }
}

/* ---- events ---- */

static void connected(zk_zab_t *zab, uint64_t link, bool holds_clients, zk_zab_outputs_t *outputs)
{
    if (zab->learner.stage != ZK_LEARNER_CONNECTING) {
        zk_machine_close(link, outputs);
        return;
    }
    zab->connect_failed = false;
    zab->learner.link = link;
    zab->learner.heard_ms = zab->now_ms;
    zk_discovery_greet(zab, holds_clients, outputs);
}

static void reloaded(zk_zab_t *zab, const zk_zab_event_t *event, zk_zab_outputs_t *outputs)
{
    int64_t last = zk_zab_last_logged(zab);
    bool is_there = last == zab->truncate_zxid ||
                    (zk_zxid_counter(zab->truncate_zxid) == 0 && last < zab->truncate_zxid);

    ZK_ASSERT(!zab->is_reloading && zab->learner.stage == ZK_LEARNER_SYNCING);
    zab->learner.heard_ms = zab->now_ms;
    if (!event->failed && is_there) {
        zk_catch_up_report(zab, outputs);
        take_deferred(zab, outputs);
        return;
    }
    zk_error("the state could not be brought to 0x%" PRIx64 " of the leader, it ends at 0x%" PRIx64,
             (uint64_t)zab->truncate_zxid, (uint64_t)last);
    zk_machine_leave(zab, outputs);
}

static void saved(zk_zab_t *zab, bool is_current, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    if (!is_current && learner->stage == ZK_LEARNER_SAVING_ACCEPTED) {
        zk_discovery_answer(zab, outputs);
    } else if (!is_current && learner->stage == ZK_LEARNER_SAVING_CURRENT) {
        zk_machine_save_epoch(zab, learner->epoch, true, outputs);
    } else if (is_current && learner->stage == ZK_LEARNER_SAVING_CURRENT) {
        ZK_ASSERT(zab->accepted_epoch >= learner->epoch && zab->current_epoch == learner->epoch);
        learner->stage = ZK_LEARNER_ACKED;
        zab->may_vote = true;
        zab->standalone_zxid = 0;
        zab->held_zxid = ZK_HELD_UNKNOWN;
        zk_learner_send(zab, ZK_PACKET_ACK, learner->epoch << 32, ZK_STR_NULL, outputs);
    } else {
        return;
    }
    learner->heard_ms = zab->now_ms;
}

static bool is_of_leader(const zk_zab_t *zab, const zk_zab_event_t *event)
{
    return zab->learner.link != 0 && event->link == zab->learner.link;
}

void zk_learner_event(zk_zab_t *zab, const zk_zab_event_t *event, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    ZK_ASSERT(zk_machine_learns(zab));
    switch (event->type) {
    case ZK_ZAB_PEER_CONNECTED:
        connected(zab, event->link, event->holds_clients, outputs);
        break;
    case ZK_ZAB_PEER_CONNECT_FAILED:
        if (learner->stage != ZK_LEARNER_CONNECTING)
            break;
        zk_warn("server %" PRId64 ", %s, cannot be reached", learner->master,
                learner->is_through_follower ? "a follower that serves observers"
                                             : "the elected leader");
        zk_machine_leave(zab, outputs);
        break;
    case ZK_ZAB_PEER_PACKET:
        if (!is_of_leader(zab, event))
            break;
        learner->heard_ms = zab->now_ms;
        zk_silence_heard(zab);
        if (zab->is_reloading)
            defer(zab, event->bytes, outputs);
        else
            take_bytes(zab, event->bytes, outputs);
        break;
    case ZK_ZAB_STREAM_PART:
        if (!is_of_leader(zab, event))
            break;
        learner->reports_parts = !event->last; /* after the last part only our disk has to finish */
        learner->heard_ms = zab->now_ms;
        break;
    case ZK_ZAB_PEER_ADDRESS_LOST:
        if (!is_of_leader(zab, event) || learner->stage != ZK_LEARNER_SERVING)
            break;
        zk_warn("connecting to leader %" PRId64 " again, at another address", zab->leader_sid);
        zab->appointed = zab->leader_sid; /* an election is not needed, and could replace it */
        zk_machine_leave(zab, outputs);
        break;
    case ZK_ZAB_PEER_GONE:
        if (!is_of_leader(zab, event))
            break;
        zk_warn("the link to leader %" PRId64 " is gone", zab->leader_sid);
        learner->link = 0;
        zk_machine_leave(zab, outputs);
        if (learner->stage == ZK_LEARNER_GREETED && !zab->options.is_observer)
            zab->look_ms = zab->now_ms + REFUSED_PAUSE_MS; /* it would refuse us again at once */
        break;
    case ZK_ZAB_RELOADED:
    case ZK_ZAB_STREAMED:
        reloaded(zab, event, outputs);
        break;
    case ZK_ZAB_EPOCH_SAVED:
        saved(zab, event->is_current, outputs);
        break;
    default:
        break;
    }
}

/* How long the leader may be silent in this stage; -1: no limit, because it waits for us. */
static int64_t patience_ms(const zk_zab_t *zab)
{
    const zk_zab_options_t *options = &zab->options;

    if (zab->is_reloading && (zab->is_truncating || !zab->learner.reports_parts))
        return -1;
    switch (zab->learner.stage) {
    case ZK_LEARNER_CONNECTING:
        return zk_machine_ms(zab, options->connect_limit);
    case ZK_LEARNER_GREETED:
    case ZK_LEARNER_ACKED_EPOCH:
    case ZK_LEARNER_SYNCING:
        return zk_machine_ms(zab, options->init_limit);
    case ZK_LEARNER_ACKED:
    case ZK_LEARNER_SERVING:
        return zk_machine_ms(zab, options->sync_limit);
    case ZK_LEARNER_SAVING_ACCEPTED:
    case ZK_LEARNER_NEWLEADER:
    case ZK_LEARNER_SAVING_CURRENT:
        break;
    }
    return -1;
}

void zk_learner_tick(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    int64_t patience = patience_ms(zab);
    int64_t silence_ms = zab->now_ms - zab->learner.heard_ms;

    ZK_ASSERT(zk_machine_learns(zab) && zab->is_serving == (zab->learner.stage == ZK_LEARNER_SERVING));
    if (patience < 0 || silence_ms <= patience) {
        if (zab->now_ms >= zab->learner.next_report_ms)
            zk_catch_up_report(zab, outputs);
        zk_silence_tick(zab, outputs);
        return;
    }
    zk_warn("leader %" PRId64 " was not heard for %" PRId64 " ms", zab->leader_sid, silence_ms);
    zk_machine_leave(zab, outputs);
}

void zk_learner_progress(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    ZK_ASSERT(zk_machine_learns(zab));
    if (learner->stage != ZK_LEARNER_NEWLEADER || zab->is_reloading ||
        ((zab->history.durable < learner->initial || zab->history.delivered < learner->initial) &&
         !ZK_MUTATION(newleader_ack_before_sync)))
        return;
    learner->stage = ZK_LEARNER_SAVING_CURRENT;
    /* On an empty disk acceptedEpoch is saved only now, together with the state, and first. */
    zk_machine_save_epoch(zab, learner->epoch, zab->accepted_epoch >= learner->epoch, outputs);
}
