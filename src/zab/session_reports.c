/* session_reports.c -- tracks how complete the learners' reports of active sessions are.
 *
 * A learner reports its active sessions on the quorum link, in response to each PING.  The leader must not take a
 * missing report for a dead client while that learner may still serve the client.  There are two such cases:
 *
 *   missed    the learner has stopped responding, and serves clients until its lease expires
 *   lagging   its quorum link is congested, and its lease is renewed on the election link
 *
 * A follower passes both on for its observers, in its heartbeats. */
#include "zab/session_reports.h"

#include "base/mutation.h"
#include "base/status.h"
#include "zab/machine.h"

/* ---- missed reports ---- */

void zk_zab_note_stall(zk_zab_t *zab, int64_t from_ms, int64_t to_ms)
{
    zab->stalled_ms = from_ms;
    zab->resumed_ms = to_ms;
}

static bool is_connected(const zk_zab_t *zab, int64_t sid)
{
    for (size_t i = 0; i < zab->lead.count; i++)
        if (zab->lead.peers[i]->sid == sid && !zab->lead.peers[i]->is_gone &&
            zab->lead.peers[i]->stage == ZK_PEER_SERVED)
            return true;
    return false;
}

/* True if only this leader's latest stall makes server SID seem silent since HEARD_MS, or the leader unconfirmed. */
static bool is_due_to_stall(const zk_zab_t *zab, int64_t sid, int64_t heard_ms)
{
    bool is_self = sid == zab->options.self;
    int64_t since_ms = is_self ? zab->heartbeat.confirmed_ms : heard_ms;
    int64_t before_ms = since_ms < zab->stalled_ms ? zab->stalled_ms - since_ms : 0;

    return zab->state == ZK_SERVER_LEADING && since_ms < zab->resumed_ms &&
           before_ms + (zab->now_ms - zab->resumed_ms) <= zab->heartbeat.timeout_ms &&
           (is_self || is_connected(zab, sid)) && !ZK_MUTATION(own_stall_is_silence);
}

void zk_session_reports_missed(zk_zab_t *zab, int64_t sid, int64_t heard_ms)
{
    int64_t *missed_ms = &zab->heartbeat.missed_ms[(uint64_t)sid % ZK_HEARTBEAT_BITS];

    ZK_ASSERT(heard_ms <= zab->now_ms);
    if (heard_ms <= *missed_ms || is_due_to_stall(zab, sid, heard_ms))
        return;
    *missed_ms = heard_ms;
    zab->heartbeat.has_lost_observer = zab->is_observer_master && !ZK_MUTATION(silent_observer_not_told);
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
