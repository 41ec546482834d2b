/* handover.c -- passes the leadership to another voter, without an election where the voters know how.
 *
 *   leader                                  successor                       other learners
 *   HANDOVER_ASK, and serves on ----------> both answer when all that came before is durable and applied
 *   <---------------------------- HANDOVER_READY
 *   HANDOVER, and leaves its role --------> leaves its role                 leave theirs
 *   waits                                   leads, listens, says so ------> wait for that, and connect
 *
 * Nothing pauses before the successor and a quorum for it have answered, so an attempt that is given up costs nothing.
 * HANDOVER follows the last proposal on each link, and a role ends only when all that was received is durable: the
 * old leader and its followers have the same history, and the difference that each gets from the successor is empty.
 *
 * An appointment replaces the votes and nothing else.  The successor needs a quorum for a new epoch like any leader,
 * in which no voter is ahead of it (discovery.c).  If it does not begin to lead, there is an election.
 *
 * A voluntary handover is not repeated for the same cause within REPEAT_MS, because the cause may move with the role.
 * HANDOVER names the cause, so the limit also applies to the next leaders.
 *
 * A learner without ZK_ZAB_FEATURE_HANDOVER only loses its link, and joins the new leader by asking.  Where too few
 * voters have the feature, the leader leaves its role and keeps out of the election that follows. */
#include <inttypes.h>

#include "base/log.h"
#include "base/mutation.h"
#include "zab/machine.h"

enum {
    ASK_MS = 5000,       /* for the answers to HANDOVER_ASK */
    STOP_ASK_MS = 1000,  /* the same, if this server is to stop */
    PREFERRED_MS = 300,  /* of those times, for a preferred voter although another one is ready */
    SUCCESSOR_MS = 1500, /* for the successor to begin, and then for its quorum to connect */
    REPEAT_MS = 600000,  /* between voluntary handovers for one cause */
    ELECTED_MS = 400     /* after their last vote the others have decided: twice their wait for a better one */
};

/* ---- who can take over ---- */

static bool knows_handover(const zk_peer_t *peer)
{
    return (peer->features & ZK_ZAB_FEATURE_HANDOVER) != 0 || ZK_MUTATION(handover_told_to_all);
}

static bool is_served(const zk_peer_t *peer)
{
    return !peer->is_gone && peer->stage == ZK_PEER_SERVED;
}

/* The voter SID, if it follows this leader and serves. */
static const zk_peer_t *find_follower(const zk_zab_t *zab, int64_t sid)
{
    size_t i;

    for (i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];

        if (peer->sid == sid && is_served(peer) && !peer->is_observer)
            return peer;
    }
    return NULL;
}

/* Will this server follow its successor at once? */
static bool stays(const zk_zab_t *zab)
{
    return (!zab->shuts_down && zk_disk_watch_health(zab) != ZK_DISK_HEALTH_HUNG &&
            !zk_broadcast_waits_for_disk(zab)) ||
           ZK_MUTATION(leaving_leader_counts);
}

/* Are the followers with ZK_ZAB_FEATURE_HANDOVER a quorum, with this server if it stays, and may one of them lead? */
static bool can_appoint(const zk_zab_t *zab)
{
    bool agrees[ZK_VOTERS_MAX] = {}, has_candidate = false;
    int32_t i;

    for (i = 0; i < zab->voters.count; i++) {
        int64_t sid = zab->voters.sids[i];
        const zk_peer_t *peer = find_follower(zab, sid);

        agrees[i] = peer != NULL && knows_handover(peer);
        has_candidate |= agrees[i] && zk_voters_weight(&zab->voters, sid) > 0;
        agrees[i] |= sid == zab->options.self && stays(zab);
    }
    return has_candidate && zk_voters_reached(&zab->voters, agrees);
}

/* Are the followers a quorum, with this server if WITH_SELF? */
static bool has_followers(const zk_zab_t *zab, bool with_self)
{
    bool agrees[ZK_VOTERS_MAX] = {};
    int32_t i;

    for (i = 0; i < zab->voters.count; i++)
        agrees[i] = zab->voters.sids[i] == zab->options.self ? with_self
                                                             : find_follower(zab, zab->voters.sids[i]) != NULL;
    return zk_voters_reached(&zab->voters, agrees);
}

static bool lists_differ(const zk_zab_t *zab)
{
    return !zk_election_may_be_skipped(zab->election, zab->now_ms) && !ZK_MUTATION(handover_ignores_lists);
}

static zk_handover_refusal_t refusal_of_named(const zk_zab_t *zab, int64_t sid)
{
    const zk_member_t *member = zk_server_list_find(zab->voters.servers, sid);
    const zk_peer_t *peer = find_follower(zab, sid);

    if (sid == zab->options.self)
        return ZK_HANDOVER_LEADS_ALREADY;
    if (member == NULL)
        return ZK_HANDOVER_UNKNOWN_SERVER;
    if (member->is_observer)
        return ZK_HANDOVER_OBSERVER;
    if (zk_voters_weight(&zab->voters, sid) == 0)
        return ZK_HANDOVER_NO_WEIGHT;
    if (peer == NULL)
        return ZK_HANDOVER_NOT_FOLLOWING;
    if (!has_followers(zab, stays(zab)))
        return ZK_HANDOVER_NO_QUORUM;
    if (!knows_handover(peer) || !can_appoint(zab))
        return ZK_HANDOVER_UNSUPPORTED;
    return lists_differ(zab) ? ZK_HANDOVER_LISTS_DIFFER : ZK_HANDOVER_POSSIBLE;
}

/* What speaks against a handover to SID, whether or not one is under way. */
static zk_handover_refusal_t obstacle(const zk_zab_t *zab, int64_t sid)
{
    if (zab->options.is_alone)
        return ZK_HANDOVER_STANDALONE;
    if (zab->state != ZK_SERVER_LEADING || zab->phase != ZK_ZAB_BROADCAST)
        return ZK_HANDOVER_NOT_LEADER;
    if (zab->voters.next != NULL || zab->lead.replaced_ms != 0)
        return ZK_HANDOVER_RECONFIGURING;
    if (sid != ZK_HANDOVER_ANY)
        return refusal_of_named(zab, sid);
    if (has_followers(zab, false))
        return ZK_HANDOVER_POSSIBLE;
    if (can_appoint(zab))
        return lists_differ(zab) ? ZK_HANDOVER_LISTS_DIFFER : ZK_HANDOVER_POSSIBLE;
    return ZK_HANDOVER_NO_QUORUM;
}

zk_handover_refusal_t zk_handover_refusal(const zk_zab_t *zab, int64_t sid)
{
    return zab->handover.view.state == ZK_HANDOVER_UNDER_WAY ? ZK_HANDOVER_BUSY : obstacle(zab, sid);
}

const char *zk_handover_refusal_text(zk_handover_refusal_t refusal)
{
    static const char *const texts[] = {
        [ZK_HANDOVER_POSSIBLE] = "a handover is possible",
        [ZK_HANDOVER_STANDALONE] = "this server is in no ensemble",
        [ZK_HANDOVER_NOT_LEADER] = "this server does not lead",
        [ZK_HANDOVER_BUSY] = "a handover is under way",
        [ZK_HANDOVER_RECONFIGURING] = "a reconfiguration is under way",
        [ZK_HANDOVER_LEADS_ALREADY] = "that server leads already",
        [ZK_HANDOVER_UNKNOWN_SERVER] = "that server is not in the server list",
        [ZK_HANDOVER_OBSERVER] = "that server is an observer",
        [ZK_HANDOVER_NO_WEIGHT] = "that server has no weight",
        [ZK_HANDOVER_NOT_FOLLOWING] = "that server does not follow the leader",
        [ZK_HANDOVER_UNSUPPORTED] = "that server and a quorum with it must run a release of Paddock that has handovers",
        [ZK_HANDOVER_LISTS_DIFFER] = "the members have different server lists",
        [ZK_HANDOVER_NO_QUORUM] = "the other voters that follow could not go on with another leader"};

    return texts[refusal];
}

zk_handover_view_t zk_handover_view(const zk_zab_t *zab)
{
    return zab->handover.view;
}

/* ---- the limit on voluntary handovers ---- */

/* CAUSE may come from a later release. */
static void record_cause(zk_zab_t *zab, unsigned cause)
{
    if (cause != ZK_HANDOVER_REQUIRED && cause < ZK_HANDOVER_CAUSES && !ZK_MUTATION(leaders_take_turns))
        zab->handover.allowed_ms[cause] = zab->now_ms + REPEAT_MS;
}

void zk_handover_postpone(zk_zab_t *zab, zk_handover_cause_t cause, int64_t wait_ms)
{
    if (wait_ms > zk_handover_wait_ms(zab, cause) && wait_ms <= REPEAT_MS)
        zab->handover.allowed_ms[cause] = zab->now_ms + wait_ms;
}

int64_t zk_handover_wait_ms(const zk_zab_t *zab, zk_handover_cause_t cause)
{
    int64_t allowed_ms = zab->handover.allowed_ms[cause];

    return allowed_ms > zab->now_ms ? allowed_ms - zab->now_ms : 0;
}

/* ---- the leader's side ---- */

/* Send a packet of TYPE with NUMBER as its data to the learners that know it. */
static void tell_learners(zk_zab_t *zab, int32_t type, int64_t number, zk_zab_outputs_t *outputs)
{
    bool has_cause = type == ZK_PACKET_HANDOVER && zab->handover.cause != ZK_HANDOVER_REQUIRED;
    char bytes[9];
    zk_span_t span;
    size_t i;

    ZK_ASSERT(zk_machine_leads(zab) && zab->is_serving);
    zk_put_u64(bytes, (uint64_t)number);
    bytes[8] = (char)zab->handover.cause;
    span = zk_machine_encode(outputs, type, zab->lead.last_proposed, zk_str_n(bytes, has_cause ? 9 : 8));
    for (i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];

        if (is_served(peer) && knows_handover(peer) && (type == ZK_PACKET_HANDOVER || !peer->is_observer))
            zk_machine_send(peer->link, span, outputs);
    }
}

/* Servers that may stall for long without being replaced, or whose disks are slow, get more time, up to sync_limit. */
static int64_t successor_ms(const zk_zab_t *zab)
{
    int64_t stalls_ms = 3 * (int64_t)zab->options.leader_timeout_ms;
    int64_t writes_ms = 3 * zab->disk_watch.write_ms;
    int64_t sync_ms = zk_machine_ms(zab, zab->options.sync_limit);

    if (stalls_ms < writes_ms && !ZK_MUTATION(handover_ignores_write_latency))
        stalls_ms = writes_ms;
    if (stalls_ms > sync_ms)
        stalls_ms = sync_ms;
    return stalls_ms > SUCCESSOR_MS ? stalls_ms : SUCCESSOR_MS;
}

/* End the role, and wait for SUCCESSOR to lead, or with ZK_HANDOVER_ANY for the others to elect one. */
static void leave_for(zk_zab_t *zab, int64_t successor, zk_zab_outputs_t *outputs)
{
    zk_handover_t *handover = &zab->handover;

    ZK_ASSERT(zab->is_serving && !handover->is_between);
    handover->is_between = true;
    handover->awaited = successor;
    handover->until_ms = zab->now_ms + successor_ms(zab);
    handover->voted_ms = INT64_MAX;
    zk_machine_leave(zab, outputs);
}

static void hand_over(zk_zab_t *zab, int64_t successor, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zab->handover.view.state == ZK_HANDOVER_UNDER_WAY && successor != zab->options.self);
    ZK_ASSERT(zab->voters.next == NULL && zab->lead.replaced_ms == 0);
    zab->handover.view.state = ZK_HANDOVER_LEFT;
    zab->handover.view.successor = successor;
    record_cause(zab, zab->handover.cause);
    if (successor == ZK_HANDOVER_ANY) {
        zk_info("Handing over: the other voters elect the next leader");
    } else {
        zk_info("Handing over to server %" PRId64 " after 0x%" PRIx64, successor, (uint64_t)zk_zab_last_logged(zab));
        tell_learners(zab, ZK_PACKET_HANDOVER, successor, outputs);
    }
    leave_for(zab, successor, outputs);
}

static void give_up(zk_zab_t *zab, const char *why, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zab->handover.view.state == ZK_HANDOVER_UNDER_WAY);
    zk_warn("The handover is given up: %s", why);
    zab->handover.view.state = ZK_HANDOVER_GIVEN_UP;
    if (zab->shuts_down)
        zk_machine_leave(zab, outputs);
}

static void begin(zk_zab_t *zab, int64_t sid, zk_handover_cause_t cause, zk_zab_outputs_t *outputs)
{
    zk_handover_t *handover = &zab->handover;

    handover->view = (zk_handover_view_t){ZK_HANDOVER_UNDER_WAY, handover->view.number + 1, sid};
    handover->cause = cause;
    zab->preference.commanded_epoch = 0;
    handover->until_ms = zab->now_ms + (zab->shuts_down ? STOP_ASK_MS : ASK_MS);
    tell_learners(zab, ZK_PACKET_HANDOVER_ASK, handover->view.number, outputs);
}

void zk_handover_begin(zk_zab_t *zab, int64_t sid, zk_handover_cause_t cause, zk_zab_outputs_t *outputs)
{
    zk_handover_refusal_t refusal = zk_handover_refusal(zab, sid);

    if (refusal == ZK_HANDOVER_POSSIBLE)
        begin(zab, sid, cause, outputs);
    else
        zk_warn("No handover: %s", zk_handover_refusal_text(refusal));
}

void zk_handover_command(zk_zab_t *zab, int64_t sid, zk_zab_outputs_t *outputs)
{
    int64_t number = zab->handover.view.number;

    zk_handover_begin(zab, sid, ZK_HANDOVER_REQUIRED, outputs);
    if (zab->handover.view.number != number)
        zab->preference.commanded_epoch = zab->current_epoch + 1;
}

bool zk_handover_before_stop(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    const zk_handover_view_t *view = &zab->handover.view;
    bool keeps_named = view->state == ZK_HANDOVER_UNDER_WAY && obstacle(zab, view->successor) == ZK_HANDOVER_POSSIBLE;

    if (obstacle(zab, ZK_HANDOVER_ANY) != ZK_HANDOVER_POSSIBLE || ZK_MUTATION(stop_without_handover))
        return false;
    begin(zab, keeps_named ? view->successor : ZK_HANDOVER_ANY, ZK_HANDOVER_REQUIRED, outputs);
    return true;
}

void zk_handover_ready(zk_zab_t *zab, zk_peer_t *peer, const zk_quorum_packet_t *packet)
{
    ZK_ASSERT(zk_machine_has_learners(zab) && peer->stage == ZK_PEER_SERVED);
    if (zab->state != ZK_SERVER_LEADING || zk_str_size(packet->data) < 8)
        return;
    peer->ready_number = (int64_t)zk_get_u64(packet->data.data);
    peer->ready_zxid = packet->zxid;
}

static bool is_ready(const zk_zab_t *zab, const zk_peer_t *peer)
{
    return peer != NULL && knows_handover(peer) &&
           (peer->ready_number == zab->handover.view.number || ZK_MUTATION(handover_without_answer));
}

/* Are those that are ready a quorum for CANDIDATE?  It would refuse a voter with a higher zxid: that of a snapshot, in
 * an epoch without txns. */
static bool is_supported(const zk_zab_t *zab, const zk_peer_t *candidate)
{
    bool agrees[ZK_VOTERS_MAX] = {};
    int32_t i;

    for (i = 0; i < zab->voters.count; i++) {
        const zk_peer_t *peer = find_follower(zab, zab->voters.sids[i]);

        if (zab->voters.sids[i] == zab->options.self)
            agrees[i] = stays(zab);
        else
            agrees[i] = is_ready(zab, peer) && peer->ready_zxid <= candidate->ready_zxid;
    }
    return zk_voters_reached(&zab->voters, agrees);
}

/* The successor, if one is ready: of several the one that an election would choose. */
static const zk_peer_t *choose_among(const zk_zab_t *zab, int64_t named)
{
    const zk_peer_t *best = NULL;
    int32_t i;

    for (i = 0; i < zab->voters.count; i++) {
        int64_t sid = zab->voters.sids[i];
        const zk_peer_t *peer = find_follower(zab, sid);

        if ((named == ZK_HANDOVER_ANY || named == sid) && is_ready(zab, peer) &&
            zk_voters_weight(&zab->voters, sid) > 0 && (best == NULL || peer->ready_zxid >= best->ready_zxid))
            best = peer;
    }
    return best != NULL && is_supported(zab, best) ? best : NULL;
}

static const zk_peer_t *choose(const zk_zab_t *zab)
{
    const int64_t named = zab->handover.view.successor;
    const int64_t began_ms = zab->handover.until_ms - (zab->shuts_down ? STOP_ASK_MS : ASK_MS);
    bool awaits_preferred = false;

    for (int32_t i = 0; named == ZK_HANDOVER_ANY && i < zab->preference.count; i++) {
        const zk_peer_t *peer = find_follower(zab, zab->preference.sids[i]);

        if (peer == NULL || !zk_preference_is_fit(zab, peer))
            continue;
        if (choose_among(zab, peer->sid) != NULL && !ZK_MUTATION(handover_ignores_preference))
            return peer;
        awaits_preferred |= knows_handover(peer) && zab->now_ms < began_ms + PREFERRED_MS;
    }
    return awaits_preferred ? NULL : choose_among(zab, named);
}

static void lead_on(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_handover_refusal_t refusal = obstacle(zab, zab->handover.view.successor);
    const zk_peer_t *successor;

    if (refusal != ZK_HANDOVER_POSSIBLE)
        give_up(zab, zk_handover_refusal_text(refusal), outputs);
    else if (!can_appoint(zab) || lists_differ(zab))
        hand_over(zab, ZK_HANDOVER_ANY, outputs);
    else if ((successor = choose(zab)) != NULL)
        hand_over(zab, successor->sid, outputs);
    else if (zab->now_ms >= zab->handover.until_ms && !ZK_MUTATION(handover_never_given_up))
        give_up(zab, "no successor with a quorum was ready in time", outputs);
}

/* ---- the learner's side ---- */

void zk_handover_packet(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;
    int64_t number = zk_str_size(packet->data) >= 8 ? (int64_t)zk_get_u64(packet->data.data) : -1;

    ZK_ASSERT(zk_machine_learns(zab) && learner->stage == ZK_LEARNER_SERVING);
    if (number < 0 || (learner->features & ZK_ZAB_FEATURE_HANDOVER) == 0) {
        zk_warn("Unknown packet type %d from the leader", packet->type);
    } else if (packet->type == ZK_PACKET_HANDOVER) {
        zk_info("Leader %" PRId64 " hands over to server %" PRId64, zab->leader_sid, number);
        if (zk_str_size(packet->data) > 8 && !ZK_MUTATION(successor_ignores_cause))
            record_cause(zab, (uint8_t)packet->data.data[8]);
        leave_for(zab, number, outputs);
    } else if (zab->state == ZK_SERVER_FOLLOWING) {
        learner->asked_number = number;
        learner->asked_zxid = zk_zab_last_logged(zab);
        learner->asked_committed = zk_zab_last_committed(zab);
    }
}

static void answer(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;
    char bytes[8];

    ZK_ASSERT(learner->asked_committed <= learner->asked_zxid && learner->asked_zxid <= zk_zab_last_logged(zab));
    if ((zk_zab_last_durable(zab) < learner->asked_zxid && !ZK_MUTATION(ready_before_durable)) ||
        zk_zab_last_delivered(zab) < learner->asked_committed)
        return;
    zk_put_u64(bytes, (uint64_t)learner->asked_number);
    zk_learner_send(zab, ZK_PACKET_HANDOVER_READY, learner->asked_zxid, zk_str_n(bytes, sizeof(bytes)), outputs);
    learner->asked_number = 0;
}

/* ---- between the two leaders ---- */

/* A successor announces the current epoch.  A replaced leader reports an earlier one until it steps down. */
static bool is_current_epoch(const zk_zab_t *zab, int64_t epoch)
{
    return epoch >= zab->current_epoch || ZK_MUTATION(old_claim_counts);
}

/* The successor's announcement can arrive before HANDOVER, so it is kept until its sender reports another state. */
static void record_announcement(zk_zab_t *zab, int64_t sid, const zk_notification_t *notification)
{
    zk_handover_t *handover = &zab->handover;
    const bool leads = notification->state == ZK_SERVER_LEADING && notification->vote.leader == sid;

    if (leads && sid != zab->leader_sid && is_current_epoch(zab, notification->vote.peer_epoch)) {
        handover->announced = sid;
        handover->announced_epoch = notification->vote.peer_epoch;
    } else if (!leads && sid == handover->announced && !ZK_MUTATION(old_claim_counts)) {
        handover->announced = -1;
    }
}

bool zk_handover_hear(zk_zab_t *zab, int64_t sid, zk_str_t bytes)
{
    zk_handover_t *handover = &zab->handover;
    zk_notification_t notification;

    if (!zk_notification_decode(&notification, bytes))
        return handover->is_between;
    record_announcement(zab, sid, &notification);
    if (handover->is_between && notification.state == ZK_SERVER_LOOKING && zk_voters_place(&zab->voters, sid) >= 0) {
        handover->voted_ms = zab->now_ms;
        if (sid == handover->awaited)
            handover->until_ms = zab->now_ms; /* it does not know that it is to lead */
    }
    return handover->is_between && !ZK_MUTATION(ended_role_answers);
}

/* Has the successor begun, or is it this server? */
static bool is_successor_there(const zk_zab_t *zab)
{
    const zk_handover_t *handover = &zab->handover;
    const bool has_begun = handover->awaited == handover->announced && is_current_epoch(zab, handover->announced_epoch);

    return handover->awaited != ZK_HANDOVER_ANY &&
           (handover->awaited == zab->options.self || has_begun || ZK_MUTATION(successor_not_awaited));
}

bool zk_handover_waits(const zk_zab_t *zab)
{
    const zk_handover_t *handover = &zab->handover;

    if (!handover->is_between || (zab->now_ms >= handover->until_ms && !ZK_MUTATION(successor_awaited_for_ever)))
        return false;
    if (handover->awaited == ZK_HANDOVER_ANY)
        return zab->now_ms - ELECTED_MS < handover->voted_ms && !ZK_MUTATION(old_leader_stands);
    return !is_successor_there(zab);
}

int64_t zk_handover_end(zk_zab_t *zab)
{
    zk_handover_t *handover = &zab->handover;
    bool is_self = handover->awaited == zab->options.self;
    bool is_appointed = handover->is_between && zab->now_ms < handover->until_ms && is_successor_there(zab) &&
                        zk_voters_weight(&zab->voters, handover->awaited) > 0 &&
                        !(is_self && (zab->options.is_observer || lists_differ(zab)));

    ZK_ASSERT(!zk_machine_has_role(zab) && !zab->is_serving);
    if (handover->is_between && !is_appointed && handover->awaited != ZK_HANDOVER_ANY)
        zk_info("Looking for a leader: server %" PRId64 " has not taken over in time", handover->awaited);
    handover->is_between = false;
    handover->is_appointed = is_appointed;
    handover->announced = -1;
    return is_appointed ? handover->awaited : -1;
}

/* Nobody waits long for the new epoch.  A voter that has missed HANDOVER cannot join a leader without a quorum, the
 * successor may fall silent, and in an idle ensemble the epoch may be the first write to a disk that hangs.  Once the
 * successor has saved the epoch, the usual timeouts apply: an election would only repeat the remaining writes. */
static void await_epoch(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    bool leads = zab->state == ZK_SERVER_LEADING;
    bool is_saved = leads ? zab->lead.is_epoch_fixed : zab->learner.stage > ZK_LEARNER_GREETED;
    int64_t limit_ms = (leads && !zab->lead.is_epoch_chosen ? 1 : 2) * successor_ms(zab);

    ZK_ASSERT(!zab->is_serving && !zab->handover.is_between);
    if (is_saved && !ZK_MUTATION(saved_epoch_times_out))
        return;
    if (zab->now_ms - zab->look_began_ms <= limit_ms ||
        (leads ? ZK_MUTATION(successor_waits_for_quorum) : ZK_MUTATION(silent_successor_awaited)))
        return;
    zk_warn("Server %" PRId64 " has not begun an epoch after the handover: looking for a leader", zab->leader_sid);
    zk_machine_leave(zab, outputs);
}

void zk_handover_progress(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    if (zab->handover.view.state == ZK_HANDOVER_UNDER_WAY)
        lead_on(zab, outputs);
    else if (zab->state == ZK_SERVER_FOLLOWING && zab->is_serving && zab->learner.asked_number != 0)
        answer(zab, outputs);
    else if (zab->handover.is_appointed && zab->phase == ZK_ZAB_DISCOVERY)
        await_epoch(zab, outputs);
}
