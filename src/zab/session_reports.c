/* session_reports.c -- tracks how complete the learners' reports of active sessions are.
 *
 * A learner reports its active sessions on the quorum link, in response to each PING.  The leader must not take a
 * missing report for a dead client while that learner may still serve the client.  There are two such cases:
 *
 *   missed    the learner has stopped responding, and serves clients until its lease expires
 *   lagging   its quorum link is congested, and its lease is renewed on the election link
 *
 * A follower passes both on for its observers, in its heartbeats.
 *
 * A leader expires a session only when a quorum has responded to heartbeats after its deadline.  If a quorum has sent
 * none for leader_timeout_ms, the leader has stalled, whether its process or the network was the cause.  It postpones
 * all deadlines by that gap.  witness.c relies on both rules, so the gap is measured by the followers' clocks. */
#include "zab/session_reports.h"

#include "base/mutation.h"
#include "base/status.h"
#include "zab/machine.h"

/* ---- stalls ---- */

/* The latest time at which, or after which, a quorum has sent heartbeats; 0: there is none. */
static int64_t quorum_heard_ms(const zk_zab_t *zab)
{
    int64_t heard_ms[ZK_VOTERS_MAX] = {0}, best_ms = 0;
    int32_t place = zk_voters_place(&zab->voters, zab->options.self);

    if (place >= 0)
        heard_ms[place] = zab->now_ms;
    for (size_t i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];

        place = zk_voters_place(&zab->voters, peer->sid);
        if (place >= 0 && !peer->is_gone && !peer->is_observer && peer->stage >= ZK_PEER_ACKED)
            heard_ms[place] = peer->heartbeat.sent_ms;
    }
    for (place = 0; place < zab->voters.count; place++) {
        bool is_heard[ZK_VOTERS_MAX] = {false};

        for (int32_t i = 0; i < zab->voters.count; i++)
            is_heard[i] = heard_ms[i] >= heard_ms[place];
        if (heard_ms[place] > best_ms && zk_voters_reached_of(&zab->voters, zab->voters.servers, is_heard))
            best_ms = heard_ms[place];
    }
    return best_ms;
}

static void postpone(const zk_zab_t *zab, int64_t *time_ms, int64_t by_ms)
{
    if (*time_ms != 0)
        *time_ms = *time_ms + by_ms < zab->now_ms ? *time_ms + by_ms : zab->now_ms;
}

static void account_for_stall(zk_zab_t *zab, int64_t length_ms)
{
    zab->heartbeat.stall_ms += length_ms;
    for (int i = 0; i < ZK_HEARTBEAT_BITS; i++)
        postpone(zab, &zab->heartbeat.missed_ms[i], length_ms);
    for (size_t i = 0; i < zab->lead.count; i++)
        postpone(zab, &zab->lead.peers[i]->heartbeat.silent_since_ms, length_ms);
}

static bool measures_stalls(const zk_zab_t *zab)
{
    return zab->is_serving && zab->state == ZK_SERVER_LEADING && zab->heartbeat.postpones;
}

void zk_session_reports_count_quorum(zk_zab_t *zab)
{
    zk_heartbeat_t *heartbeat = &zab->heartbeat;
    int64_t heard_ms = measures_stalls(zab) ? quorum_heard_ms(zab) : zab->now_ms;

    ZK_ASSERT(zab->state == ZK_SERVER_LEADING && heard_ms <= zab->now_ms);
    if (heard_ms <= heartbeat->quorum_ms)
        return;
    if (heartbeat->quorum_ms != 0 && heard_ms - heartbeat->quorum_ms > heartbeat->timeout_ms &&
        !ZK_MUTATION(stall_is_not_measured))
        account_for_stall(zab, heard_ms - heartbeat->quorum_ms);
    heartbeat->quorum_ms = heard_ms;
    zk_session_reports_note_silent(zab, heard_ms);
}

int64_t zk_zab_expiry_clock_ms(const zk_zab_t *zab, int64_t mono_ms)
{
    return measures_stalls(zab) && !ZK_MUTATION(expires_without_quorum) ? zab->heartbeat.quorum_ms : mono_ms;
}

int64_t zk_zab_take_stall_ms(zk_zab_t *zab, int64_t pause_ms)
{
    int64_t stall_ms = zab->heartbeat.stall_ms;

    zab->heartbeat.stall_ms = 0;
    return measures_stalls(zab) || stall_ms > pause_ms ? stall_ms : pause_ms;
}

/* ---- missed reports ---- */

void zk_session_reports_missed(zk_zab_t *zab, int64_t sid, int64_t heard_ms)
{
    int64_t *missed_ms = &zab->heartbeat.missed_ms[(uint64_t)sid % ZK_HEARTBEAT_BITS];

    ZK_ASSERT(heard_ms <= zab->now_ms);
    if (heard_ms <= *missed_ms)
        return;
    *missed_ms = heard_ms;
    zab->heartbeat.has_lost_observer = zab->is_observer_master && !ZK_MUTATION(silent_observer_not_told);
}

void zk_session_reports_note_silent(zk_zab_t *zab, int64_t clock_ms)
{
    for (size_t i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];

        if (!peer->is_gone && peer->stage == ZK_PEER_SERVED && (peer->features & ZK_ZAB_FEATURE_HEARTBEAT) != 0 &&
            clock_ms - peer->heartbeat.silent_since_ms > zab->heartbeat.timeout_ms)
            zk_session_reports_missed(zab, peer->sid, peer->heartbeat.silent_since_ms);
    }
}

uint32_t zk_zab_server_bit(int64_t sid)
{
    return UINT32_C(1) << ((uint64_t)sid % ZK_HEARTBEAT_BITS);
}

int64_t zk_zab_missed_ms(const zk_zab_t *zab, uint32_t servers)
{
    int64_t latest_ms = 0;
    int i;

    for (i = 0; i < ZK_HEARTBEAT_BITS; i++)
        if ((servers >> i & 1) != 0 && zab->heartbeat.missed_ms[i] > latest_ms)
            latest_ms = zab->heartbeat.missed_ms[i];
    return latest_ms;
}

/* ---- lagging reports ---- */

void zk_session_reports_received(zk_peer_t *peer)
{
    zk_peer_heartbeat_t *heartbeat = &peer->heartbeat;

    heartbeat->reported_stamp = heartbeat->link_stamp - heartbeat->observer_lag_ms;
    heartbeat->has_lagging_observer = heartbeat->observer_lag_ms > 0;
}

static bool is_lagging(const zk_peer_t *peer)
{
    return !peer->is_gone &&
           (peer->heartbeat.bypassed_ms > peer->heartbeat.link_followed_ms || peer->heartbeat.has_lagging_observer);
}

int64_t zk_zab_reported_ms(const zk_zab_t *zab, uint32_t servers)
{
    int64_t earliest_ms = INT64_MAX;

    for (size_t i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];
        /* The learner's clock showed `stamp` no earlier than at followed_ms. */
        int64_t reported_ms = peer->heartbeat.followed_ms - (peer->heartbeat.stamp - peer->heartbeat.reported_stamp);

        if (is_lagging(peer) && (servers & zk_zab_server_bit(peer->sid)) != 0 && reported_ms < earliest_ms)
            earliest_ms = reported_ms;
    }
    return earliest_ms;
}

int32_t zk_session_reports_lag_ms(const zk_zab_t *zab)
{
    int64_t reported_ms = zk_zab_reported_ms(zab, UINT32_MAX);

    if (reported_ms >= zab->now_ms || ZK_MUTATION(lagging_observer_not_told))
        return 0;
    return zab->now_ms - reported_ms < INT32_MAX ? (int32_t)(zab->now_ms - reported_ms) : INT32_MAX;
}
