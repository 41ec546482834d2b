/* silence.c -- notices that the leader has fallen silent, and asks the voters before this server leaves it.
 *
 *   without a packet for        a learner
 *   half of its patience        asks the leader itself, on the election port: a large packet may be under way
 *   its patience                misses the leader, and asks all voters whether they do
 *   ... and a quorum agrees     leaves its role; the election does not wait for the silent leader's vote
 *
 * A voter agrees if it misses its leader, looks for one, or follows a later one.  Asking changes nothing in a role, so
 * a member with a bad link disturbs nobody, and loses no more than time.  A leader that sends and does not receive
 * confirms nothing (heartbeat.c); it is missed after twice the patience.  An observer that follows a follower
 * does not watch it: moving to another follower disconnects the observer's clients, so it waits for sync_limit.
 *
 * The patience is leader_timeout_ms, or twice the longest recent gap between confirmations and a round trip.  Pauses
 * of this process do not count, because the leader's packets wait in the socket meanwhile.  sync_limit ends the role
 * in any case (learner.c).  During a backoff (backoff.c) a learner asks as early as ever, so that it follows a quorum
 * of the others, but gives its own agreement later.
 *
 * Others leave the leader on a follower's agreement, and may need that follower to elect the next one.  Packets that
 * the leader sent before it stalled can still arrive afterwards, so they do not withdraw the agreement from voters that
 * have left.  Only a confirmation of a later time does, or the leader's response to a question.
 *
 * Questions and answers are notifications with the sender's true state and vote, and a byte that others do not read.
 * They may be lost or late, like all notifications: the worst result is a needless election. */
#include "zab/silence.h"

#include <inttypes.h>
#include <string.h>

#include "base/log.h"
#include "base/mutation.h"
#include "zab/machine.h"

enum {
    STEP_MS_MAX = 100, /* twice the time between ticks: what lasts longer is a pause */
    GAPS_WINDOW_MS = 30000,
    EPOCH_ROUND_TRIPS = 4 /* the connection, LEADERINFO, NEWLEADER and UPTODATE */
};

/* ---- measuring ---- */

void zk_silence_begin(zk_zab_t *zab)
{
    zab->silence = (zk_silence_t){.counted_ms = zab->now_ms};
}

static int64_t running_part_ms(int64_t elapsed_ms)
{
    return elapsed_ms < STEP_MS_MAX || ZK_MUTATION(own_pause_counts) ? elapsed_ms : STEP_MS_MAX;
}

static void count_time(zk_zab_t *zab)
{
    zk_silence_t *silence = &zab->silence;

    silence->running_ms += running_part_ms(zab->now_ms - silence->counted_ms);
    silence->counted_ms = zab->now_ms;
}

static int64_t patience_ms(const zk_zab_t *zab)
{
    int64_t measured_ms = 2 * zk_recent_max(&zab->silence.gaps) + zk_heartbeat_round_trip_ms(zab);
    int64_t least_ms = zk_heartbeat_suspicion_ms(zab);

    return measured_ms > least_ms && !ZK_MUTATION(patience_is_fixed) ? measured_ms : least_ms;
}

static int64_t silent_ms(const zk_zab_t *zab)
{
    const zk_silence_t *silence = &zab->silence;
    int64_t unheard_ms = silence->running_ms - silence->heard_ms;
    int64_t useless_ms = (silence->running_ms - silence->useful_ms) / 2;

    return unheard_ms > useless_ms || ZK_MUTATION(deaf_leader_stays) ? unheard_ms : useless_ms;
}

void zk_silence_heard(zk_zab_t *zab)
{
    count_time(zab);
    zab->silence.heard_ms = zab->silence.running_ms;
}

/* A long gap counts as the patience, which one event can therefore only double. */
void zk_silence_confirmed(zk_zab_t *zab)
{
    zk_silence_t *silence = &zab->silence;
    int64_t gap_ms = silence->running_ms - silence->confirmed_ms;

    if (gap_ms > zk_heartbeat_suspicion_ms(zab))
        zk_backoff_extend(&zab->backoff, zab->now_ms);
    zk_recent_add(&silence->gaps, gap_ms < patience_ms(zab) ? gap_ms : patience_ms(zab), silence->running_ms,
                  GAPS_WINDOW_MS);
    silence->useful_ms = silence->confirmed_ms = silence->running_ms;
}

/* ---- asking ---- */

/* Is this server a learner that may leave its leader before sync_limit? */
static bool is_watching(const zk_zab_t *zab)
{
    return zab->is_serving && zab->state != ZK_SERVER_LEADING &&
           (zab->learner.features & ZK_ZAB_FEATURE_HEARTBEAT) != 0 &&
           zab->heartbeat.is_early && !ZK_MUTATION(silent_leader_stays) &&
           (!zab->learner.is_through_follower || ZK_MUTATION(observer_leaves_silent_follower)) &&
           !(zab->state == ZK_SERVER_OBSERVING && ZK_MUTATION(observer_waits_for_silent_leader));
}

static bool misses(const zk_zab_t *zab)
{
    return is_watching(zab) && zab->silence.misses && silent_ms(zab) >= patience_ms(zab);
}

/* How long a new epoch would take if its quorum needed this server. */
static int64_t epoch_cost_ms(const zk_zab_t *zab)
{
    return (ZK_MUTATION(failover_ignores_write_latency) ? 0 : zk_disk_watch_epoch_ms(zab)) +
           (ZK_MUTATION(failover_ignores_link_lag) ? 0 : EPOCH_ROUND_TRIPS * zab->heartbeat.link_lag_ms);
}

/* With a slow disk or a congested link, a new epoch can take longer than the stall that it is meant to end. */
static bool agrees_to_replace(const zk_zab_t *zab)
{
    if (silent_ms(zab) < epoch_cost_ms(zab))
        return false;
    return misses(zab) && silent_ms(zab) >= zk_backoff_timeout_ms(&zab->backoff, zab->now_ms);
}

/* The flags of a notification that this server is about to send. */
static uint8_t own_flags(zk_zab_t *zab)
{
    if (!misses(zab))
        return 0;
    if (!agrees_to_replace(zab))
        return ZK_NOTIFICATION_WAITS;
    zab->silence.promised_ms = zab->now_ms;
    return ZK_NOTIFICATION_MISSES;
}

static void ask(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    uint8_t flags = ZK_NOTIFICATION_ASKS | own_flags(zab);
    int32_t i;

    zab->silence.next_question_ms = zab->silence.running_ms + patience_ms(zab) / 2;
    for (i = 0; i < zab->voters.count; i++) {
        int64_t sid = zab->voters.sids[i];

        if (sid == zab->learner.master ? !ZK_MUTATION(leader_not_asked)
                                       : zab->silence.misses && sid != zab->options.self)
            zk_election_tell(zab->election, sid, flags, outputs);
    }
}

/* IS_BOUND: a voter may have left on this server's earlier agreement. */
static void leave_if_agreed(zk_zab_t *zab, bool is_bound, zk_zab_outputs_t *outputs)
{
    const zk_silence_t *silence = &zab->silence;
    bool agrees[ZK_VOTERS_MAX] = {false};
    int32_t i;

    ZK_ASSERT(zk_machine_learns(zab) && zab->is_serving && (silent_ms(zab) > 0 || is_bound));
    for (i = 0; i < zab->voters.count; i++)
        agrees[i] = zab->voters.sids[i] == zab->options.self
                        ? zab->state == ZK_SERVER_FOLLOWING && (is_bound || agrees_to_replace(zab))
                        : silence->agreed_ms[i] != 0 && silence->running_ms - silence->agreed_ms[i] <= patience_ms(zab);
    if (!zk_voters_reached(&zab->voters, agrees) && !ZK_MUTATION(leaves_without_asking) &&
        !(zab->learner.is_through_follower && ZK_MUTATION(observer_leaves_silent_follower)))
        return;
    zk_warn("leader %" PRId64 " is silent, and a quorum agrees: looking for another one", zab->leader_sid);
    zk_backoff_leave(&zab->backoff, zab->leader_sid,
                     is_bound ? zab->now_ms - zab->heartbeat.confirmed_ms : silent_ms(zab),
                     zk_machine_ms(zab, zab->options.sync_limit), zab->now_ms);
    zab->silent_sid = ZK_MUTATION(election_waits_for_silent_leader) ? -1 : zab->leader_sid;
    zk_machine_leave(zab, outputs);
}

static void begin_to_miss(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_silence_t *silence = &zab->silence;

    zk_warn("server %" PRId64 " has not confirmed that it leads for %" PRId64 " ms: asking the voters",
            zab->learner.master, silence->running_ms - silence->confirmed_ms);
    silence->misses = true;
    memset(silence->agreed_ms, 0, sizeof(silence->agreed_ms));
    ask(zab, outputs);
}

void zk_silence_tick(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_silence_t *silence = &zab->silence;

    count_time(zab);
    silence->misses = misses(zab);
    if (!is_watching(zab))
        return;
    if (!silence->misses && silent_ms(zab) >= patience_ms(zab))
        begin_to_miss(zab, outputs);
    else if (silent_ms(zab) >= patience_ms(zab) / 2 && silence->running_ms >= silence->next_question_ms)
        ask(zab, outputs);
    if (misses(zab)) /* its own agreement may complete a quorum */
        leave_if_agreed(zab, false, outputs);
}

/* ---- answers ---- */

/* Could the sender of NOTIFICATION help to elect another leader, or has it done so? */
static bool is_agreement(const zk_zab_t *zab, const zk_notification_t *notification)
{
    const zk_vote_t *vote = &notification->vote;

    if (notification->state == ZK_SERVER_LOOKING)
        return vote->zxid != -1 && !ZK_MUTATION(looking_voter_does_not_agree);
    if ((notification->flags & ZK_NOTIFICATION_MISSES) != 0)
        return notification->state == ZK_SERVER_FOLLOWING;
    return vote->peer_epoch > zab->learner.epoch ||
           (vote->peer_epoch == zab->learner.epoch && vote->leader != zab->leader_sid);
}

static void take_answer(zk_zab_t *zab, int64_t sid, const zk_notification_t *notification, zk_zab_outputs_t *outputs)
{
    zk_silence_t *silence = &zab->silence;
    int32_t place = zk_voters_place(&zab->voters, sid);
    bool is_bound = notification->state == ZK_SERVER_LOOKING && silence->promised_ms != 0 &&
                    silence->promised_ms > zab->heartbeat.confirmed_ms && !ZK_MUTATION(late_packets_withdraw_agreement);
    bool is_silent = silent_ms(zab) > zk_heartbeat_suspicion_ms(zab) / 2; /* others may be less patient */

    if (sid == zab->learner.master && notification->state != ZK_SERVER_LOOKING &&
        notification->vote.leader == zab->leader_sid && notification->vote.peer_epoch == zab->learner.epoch) {
        zk_silence_heard(zab);
        silence->useful_ms = silence->running_ms;
        silence->promised_ms = 0;
    } else if (place >= 0 && (is_silent || is_bound)) {
        silence->agreed_ms[place] = is_agreement(zab, notification) ? silence->running_ms : 0;
        leave_if_agreed(zab, is_bound, outputs);
    }
}

void zk_silence_receive(zk_zab_t *zab, int64_t sid, zk_str_t bytes, zk_zab_outputs_t *outputs)
{
    zk_notification_t notification;

    zk_backoff_heard(&zab->backoff, sid, zab->now_ms);
    if (zab->phase == ZK_ZAB_LEAVING || !zk_notification_decode(&notification, bytes))
        return;
    if ((notification.flags & ZK_NOTIFICATION_ASKS) != 0 && !zab->options.is_observer)
        zk_election_tell(zab->election, sid, own_flags(zab), outputs);
    if (is_watching(zab))
        take_answer(zab, sid, &notification, outputs);
}
