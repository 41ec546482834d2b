/* preference.c -- moves the leader role to a preferred voter, and explains why none leads.
 *
 * A leader that is not preferred polls its learners once a second.  A preferred voter that was healthy at 60 polls in a
 * row becomes the candidate.  All members then test a new connection to it, because the existing links outlive an
 * expired certificate or a new firewall rule.  If they succeed, the leader hands over.  After a failed attempt the
 * voter needs another 60 polls.
 *
 * The ensemble works without this handover, so the leader waits whenever it could disconnect clients.
 *
 * A voter whose own setting would make it hand over again is no candidate.  Therefore different settings cause at most
 * one handover.
 *
 * Protocol: docs/developing/quorum-protocol.md, "Preferred leader". */
#include "zab/preference.h"

#include <inttypes.h>
#include <string.h>

#include "base/log.h"
#include "base/mutation.h"
#include "zab/machine.h"

enum {
    POLL_MS = 1000,
    HEALTHY_POLLS = 60,
    PROBE_POLLS = 10,
    WRITE_MS_MAX = 250, /* the eight syncs of a new epoch must fit into the default of holdClientsMs */
    REPORT_BYTES = 8
};

/* The flags of a report. */
enum {
    /* The sender must not lead. */
    PREFERS_OTHERS = 1 << 0,
    IS_DRAINED = 1 << 1,
    HAS_BAD_DISK = 1 << 2,
    LEFT_FOR_DISK = 1 << 3,
    /* The leader must not change. */
    LEFT_ON_COMMAND = 1 << 4,
    WRITES_SLOWLY = 1 << 5,
    HAS_PLAIN_LEARNER = 1 << 6,
    /* The result of the connection test. */
    CAN_CONNECT = 1 << 7,
    CANNOT_CONNECT = 1 << 8
};

/* ---- the caller's input ---- */

zk_preference_t *zk_zab_preference(zk_zab_t *zab)
{
    return &zab->preference;
}

void zk_preference_set(zk_preference_t *preference, const int64_t *sids, int32_t count)
{
    size_t size = (size_t)count * sizeof(*sids);

    ZK_ASSERT(count >= 0 && count <= ZK_VOTERS_MAX);
    if (count == preference->count && memcmp(preference->sids, sids, size) == 0)
        return;
    memcpy(preference->sids, sids, size);
    preference->count = count;
    preference->commanded_epoch = 0;
}

int64_t zk_preference_probe_target(const zk_preference_t *preference)
{
    return preference->probe_flag == 0 ? preference->candidate : -1;
}

void zk_preference_probed(zk_preference_t *preference, bool can_connect)
{
    preference->probe_flag = can_connect || ZK_MUTATION(preference_ignores_probes) ? CAN_CONNECT : CANNOT_CONNECT;
}

/* ---- the state of this server ---- */

static bool prefers_others_to(const zk_zab_t *zab, int64_t sid)
{
    for (int32_t i = 0; i < zab->preference.count; i++)
        if (zab->preference.sids[i] == sid)
            return false;
    return zab->preference.count > 0;
}

static void set_candidate(zk_zab_t *zab, int64_t sid)
{
    zk_preference_t *preference = &zab->preference;

    if (sid == preference->candidate)
        return;
    preference->candidate = sid;
    preference->probe_flag = sid == zab->options.self ? CAN_CONNECT : 0;
    preference->probe_polls = 0;
}

/* The load of leading may have slowed the disk, so the role returns only when this server could hand over again. */
static uint32_t last_handover_flags(const zk_zab_t *zab)
{
    const zk_handover_t *last = &zab->handover;

    if (last->view.state != ZK_HANDOVER_LEFT || zab->state == ZK_SERVER_LEADING)
        return 0;
    if (last->cause == ZK_HANDOVER_HUNG_DISK || last->cause == ZK_HANDOVER_SLOW_DISK)
        return zk_handover_wait_ms(zab, last->cause) > 0 && !ZK_MUTATION(preference_undoes_disk) ? LEFT_FOR_DISK : 0;
    if (zab->preference.commanded_epoch != zab->current_epoch || ZK_MUTATION(preference_undoes_command))
        return 0;
    return last->view.successor == zab->leader_sid || last->view.successor == ZK_HANDOVER_ANY ? LEFT_ON_COMMAND : 0;
}

static uint32_t own_flags(const zk_zab_t *zab)
{
    uint32_t flags = zab->preference.probe_flag | last_handover_flags(zab), features;
    size_t index = 0;
    uint64_t link;
    int64_t sid;

    if (prefers_others_to(zab, zab->options.self) && !ZK_MUTATION(preferences_take_turns))
        flags |= PREFERS_OTHERS;
    if (zab->preference.is_drained && !ZK_MUTATION(preference_ignores_drain))
        flags |= IS_DRAINED;
    if (zab->preference.lacks_storage || zk_disk_watch_health(zab) != ZK_DISK_HEALTH_GOOD)
        flags |= HAS_BAD_DISK;
    if (zab->state != ZK_SERVER_OBSERVING && zk_disk_watch_write_ms(zab) > WRITE_MS_MAX &&
        !ZK_MUTATION(preference_ignores_latency))
        flags |= WRITES_SLOWLY;
    while (zk_zab_next_learner(zab, &index, &sid, &link, &features))
        if ((features & ZK_ZAB_FEATURE_HANDOVER) == 0 && !ZK_MUTATION(preference_beside_java))
            flags |= HAS_PLAIN_LEARNER;
    return flags;
}

void zk_preference_respond(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    char bytes[REPORT_BYTES];

    if ((zab->learner.features & ZK_ZAB_FEATURE_PREFERENCE) == 0 || zk_str_size(packet->data) < 8) {
        zk_warn("Unknown packet type %d from the leader", packet->type);
        return;
    }
    set_candidate(zab, (int64_t)zk_get_u64(packet->data.data));
    zk_put_u32(bytes, own_flags(zab));
    zk_put_u32(bytes + 4, (uint32_t)zk_handover_wait_ms(zab, ZK_HANDOVER_PREFERENCE));
    zk_learner_send(zab, ZK_PACKET_PREFERENCE, 0, zk_str_n(bytes, sizeof(bytes)), outputs);
}

/* ---- obstacles: each text continues "server N ", and NULL means none ---- */

static bool is_member(const zk_zab_t *zab, const zk_peer_t *peer)
{
    return !peer->is_gone && zk_server_list_find(zab->voters.servers, peer->sid) != NULL;
}

static bool is_polled(const zk_zab_t *zab, const zk_peer_t *peer)
{
    return is_member(zab, peer) && peer->stage == ZK_PEER_SERVED && (peer->features & ZK_ZAB_FEATURE_PREFERENCE) != 0;
}

/* The learner SID, if it serves. */
static zk_peer_t *find_peer(const zk_zab_t *zab, int64_t sid)
{
    uint32_t features;
    uint64_t link;

    return zk_zab_find_learner(zab, sid, &link, &features) ? zk_leader_find(zab, link) : NULL;
}

static bool lags(const zk_zab_t *zab, const zk_peer_t *peer)
{
    return (peer->watched_zxid != 0 && zab->now_ms - peer->watched_ms > POLL_MS) || peer->preference.is_late;
}

/* Why server SID, whose link is PEER or NULL, should not lead. */
static const char *candidate_obstacle(const zk_zab_t *zab, int64_t sid, const zk_peer_t *peer)
{
    if (zk_voters_weight(&zab->voters, sid) == 0)
        return "is not a voter";
    if (peer == NULL || peer->is_observer)
        return "does not follow the leader";
    if (!is_polled(zab, peer))
        return "runs ZooKeeper";
    if ((peer->preference.flags & PREFERS_OTHERS) != 0)
        return "prefers other servers in its own setting";
    if ((peer->preference.flags & IS_DRAINED) != 0)
        return "is drained";
    if ((peer->preference.flags & LEFT_FOR_DISK) != 0)
        return "handed over because of its disk in the last ten minutes";
    if ((peer->preference.flags & HAS_BAD_DISK) != 0)
        return "has a slow or nearly full disk, or missing data files";
    return lags(zab, peer) ? "lags behind the leader" : NULL;
}

bool zk_preference_is_fit(const zk_zab_t *zab, const zk_peer_t *peer)
{
    return candidate_obstacle(zab, peer->sid, peer) == NULL && peer->preference.failure == NULL;
}

static const char *reported_obstacle(uint32_t flags)
{
    if ((flags & LEFT_ON_COMMAND) != 0)
        return "handed over on an operator's command";
    if ((flags & HAS_PLAIN_LEARNER) != 0)
        return "is followed by ZooKeeper, whose clients a handover would disconnect";
    return (flags & WRITES_SLOWLY) != 0 ? "writes so slowly that a handover could disconnect clients" : NULL;
}

/* Why the leader should not change now.  *SID receives the member that is the cause. */
static const char *ensemble_obstacle(const zk_zab_t *zab, int64_t *sid)
{
    const char *obstacle = reported_obstacle(own_flags(zab));

    *sid = zab->options.self;
    for (size_t i = 0; i < zab->lead.count && obstacle == NULL; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];

        if (!is_member(zab, peer))
            continue;
        *sid = peer->sid;
        obstacle = peer->stage != ZK_PEER_SERVED ? "is joining"
                   : lags(zab, peer)             ? "lags behind the leader"
                                                 : reported_obstacle(peer->preference.flags);
    }
    return obstacle;
}

static const char *connection_obstacle(const zk_zab_t *zab)
{
    bool all_connect = zab->preference.probe_flag == CAN_CONNECT;

    for (size_t i = 0; i < zab->lead.count; i++)
        if (is_polled(zab, zab->lead.peers[i]) && (zab->lead.peers[i]->preference.flags & CAN_CONNECT) == 0)
            all_connect = false;
    return all_connect ? NULL : "did not accept a test connection from every member";
}

/* ---- the leader's side ---- */

void zk_preference_take_report(zk_zab_t *zab, zk_peer_t *peer, zk_str_t data)
{
    if (!peer->preference.is_awaited || zk_str_size(data) < REPORT_BYTES)
        return;
    peer->preference.is_awaited = false;
    peer->preference.flags = zk_get_u32(data.data);
    if (!ZK_MUTATION(restart_forgets_preference_limit))
        zk_handover_postpone(zab, ZK_HANDOVER_PREFERENCE, zk_get_u32(data.data + 4));
}

static void count_poll(const zk_zab_t *zab, zk_peer_t *peer, bool is_active)
{
    zk_peer_preference_t *state = &peer->preference;

    state->is_late = state->is_awaited;
    if (!is_active || candidate_obstacle(zab, peer->sid, peer) != NULL) {
        state->healthy_polls = 0;
        state->failure = NULL;
    } else if (state->healthy_polls <= HEALTHY_POLLS) {
        state->healthy_polls += ZK_MUTATION(preference_does_not_wait) ? HEALTHY_POLLS : 1;
    }
}

/* The first preferred voter that may take over now, or NULL. */
static zk_peer_t *choose(const zk_zab_t *zab)
{
    int64_t cause;

    if (zk_handover_wait_ms(zab, ZK_HANDOVER_PREFERENCE) > 0 || ensemble_obstacle(zab, &cause) != NULL)
        return NULL;
    for (int32_t i = 0; i < zab->preference.count; i++) {
        zk_peer_t *peer = find_peer(zab, zab->preference.sids[i]);

        if (peer != NULL && peer->preference.healthy_polls > HEALTHY_POLLS &&
            zk_handover_refusal(zab, peer->sid) == ZK_HANDOVER_POSSIBLE)
            return peer;
    }
    return NULL;
}

/* All members have responded to a poll that named CANDIDATE. */
static void attempt(zk_zab_t *zab, zk_peer_t *candidate, zk_zab_outputs_t *outputs)
{
    const char *obstacle = connection_obstacle(zab);

    if (obstacle != NULL && ++zab->preference.probe_polls < PROBE_POLLS)
        return;
    candidate->preference.healthy_polls = 0;
    candidate->preference.failure = obstacle != NULL ? obstacle : "has not completed the last handover";
    set_candidate(zab, -1);
    if (obstacle != NULL) {
        zk_warn("No handover to the preferred leader: server %" PRId64 " %s", candidate->sid, obstacle);
        return;
    }
    zk_info("Server %" PRId64 " is a preferred leader, and has been healthy for a minute", candidate->sid);
    zk_handover_begin(zab, candidate->sid, ZK_HANDOVER_PREFERENCE, outputs);
}

static void send_poll(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    char bytes[8];

    zk_put_u64(bytes, (uint64_t)zab->preference.candidate);
    zk_machine_send(peer->link, zk_machine_encode(outputs, ZK_PACKET_PREFERENCE, 0, zk_str_n(bytes, 8)), outputs);
    peer->preference.is_awaited = true;
}

void zk_preference_tick(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_peer_t *candidate;
    bool is_active;

    if (zab->state != ZK_SERVER_LEADING || !zab->is_serving || zab->now_ms < zab->preference.next_poll_ms)
        return;
    zab->preference.next_poll_ms = zab->now_ms + POLL_MS;
    is_active = prefers_others_to(zab, zab->options.self);
    for (size_t i = 0; i < zab->lead.count; i++)
        count_poll(zab, zab->lead.peers[i], is_active);
    if (!is_active)
        return;
    candidate = choose(zab);
    if (candidate != NULL && candidate->sid == zab->preference.candidate)
        attempt(zab, candidate, outputs);
    else
        set_candidate(zab, candidate != NULL ? candidate->sid : -1);
    for (size_t i = 0; i < zab->lead.count; i++)
        if (is_polled(zab, zab->lead.peers[i]) && !zab->lead.peers[i]->preference.is_awaited)
            send_poll(zab, zab->lead.peers[i], outputs);
}

/* ---- the explanation ---- */

static void explain_voter(const zk_zab_t *zab, int64_t sid, zk_buffer_t *out)
{
    const zk_peer_t *peer = find_peer(zab, sid);
    const char *obstacle = candidate_obstacle(zab, sid, peer);
    zk_handover_refusal_t refusal = zk_handover_refusal(zab, sid);
    int64_t wait_ms = zk_handover_wait_ms(zab, ZK_HANDOVER_PREFERENCE);

    zk_buffer_printf(out, "server %" PRId64 " ", sid);
    if (obstacle != NULL)
        zk_buffer_printf(out, "%s", obstacle);
    else if (refusal != ZK_HANDOVER_POSSIBLE)
        zk_buffer_printf(out, "waits because %s", zk_handover_refusal_text(refusal));
    else if (wait_ms > 0)
        zk_buffer_printf(out, "waits %" PRId64 " s for the limit of one handover in ten minutes, "
                         "because the last one failed or did not last", wait_ms / 1000 + 1);
    else if (peer->preference.failure != NULL)
        zk_buffer_printf(out, "%s", peer->preference.failure);
    else if (peer->preference.healthy_polls <= HEALTHY_POLLS)
        zk_buffer_printf(out, "has been healthy for %" PRId32 " of 60 s", peer->preference.healthy_polls);
    else
        zk_buffer_printf(out, "takes over after a connection test");
}

bool zk_preference_explain(const zk_zab_t *zab, zk_buffer_t *out)
{
    const char *obstacle = NULL;
    int64_t sid = zab->leader_sid;

    if (zab->options.is_alone || !zab->is_serving || !prefers_others_to(zab, zab->leader_sid))
        return false;
    if (zab->state == ZK_SERVER_LEADING)
        obstacle = ensemble_obstacle(zab, &sid);
    else if (zab->state == ZK_SERVER_FOLLOWING && (zab->learner.features & ZK_ZAB_FEATURE_PREFERENCE) == 0)
        obstacle = "leads, and runs ZooKeeper";
    else
        return false;
    if (obstacle != NULL)
        zk_buffer_printf(out, "server %" PRId64 " %s", sid, obstacle);
    for (int32_t i = 0; obstacle == NULL && i < zab->preference.count; i++) {
        if (i > 0)
            zk_buffer_printf(out, "; ");
        explain_voter(zab, zab->preference.sids[i], out);
    }
    return true;
}
