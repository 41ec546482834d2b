/* sessions.c -- decides which sessions may write, and when they expire.
 *
 * A session belongs to the server that it is connected to.  The leader, which a standalone server
 * is as well, knows the owner of each.  It changes when the client renews the session elsewhere; a
 * request that still comes through the previous server is answered "session moved", so that a late
 * request of an old connection never mixes with those of the new one.  createSession and
 * closeSession are exempt.
 *
 * A server that did not run (a stopped process, a sleeping machine) could not hear its clients, nor could a leader
 * without a quorum.  Such a stall postpones all deadlines by its length.  Only a new leader restarts them.
 *
 * A learner that falls silent answers its clients until its lease ends, and cannot report them.  So their sessions get
 * their whole timeout from its last packet, twice at most for each sign of life: a flapping member must not keep the
 * sessions of dead clients for ever.  A learner with a congested link reports late, so its sessions expire only when
 * its reports cover their whole timeout.  Neither rule delays the sessions of other servers' clients.
 *
 * Facts: upstream SessionTrackerImpl, LeaderSessionTracker, PrepRequestProcessor.java. */
#include "replica/sessions/sessions.h"

#include <inttypes.h>

#include "base/mutation.h"
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/replication/learner_requests.h"
#include "replica/sessions/local_sessions.h"
#include "replica/writes/prepare.h"

enum {
    REPRIEVES_MAX = 2,
    MEMBER_GAP_MS_MAX = 500 /* ten times the interval at which a member of an ensemble ticks */
};

/* ---- ownership ---- */

zk_code_t zk_replica_session_may_write(zk_replica_t *replica, int64_t id, zk_session_t *session,
                                       int64_t owner)
{
    if (session == NULL) {
        /* it may be a local session of a learner, never one of ours */
        bool is_ours = (uint64_t)id >> 56 == ((uint64_t)replica->options.server_id & 0xff);

        return replica->options.local_sessions_enabled && !is_ours ? ZK_CODE_OK
                                                                   : ZK_CODE_SESSION_EXPIRED;
    }
    if (session->closing)
        return ZK_CODE_SESSION_EXPIRED;
    if (session->local)
        return ZK_CODE_OK;
    if (session->owner == 0)
        session->owner = owner;
    return session->owner == owner || ZK_MUTATION(moved_session_writes) ? ZK_CODE_OK
                                                                        : ZK_CODE_SESSION_MOVED;
}

/* ---- expiry ---- */

static void restart_timeout(zk_replica_t *replica, zk_session_t *session, int64_t from_ms)
{
    session->alive_ms = from_ms;
    zk_session_touch(replica->sessions, session, from_ms);
}

/* A report can arrive after its client has moved on, so it does not replace the other servers of SESSION at once.  They
 * are forgotten when their own reports show a whole timeout without the client. */
static void note_server(const zk_replica_t *replica, zk_session_t *session, uint32_t server)
{
    int64_t settled_ms = session->moved_ms + session->touch_ms;

    if (server != session->last_seen_at) {
        session->seen_at |= server;
        session->last_seen_at = server;
        session->moved_ms = replica->mono_ms;
    } else if (session->seen_at != server && replica->mono_ms >= settled_ms && !ZK_MUTATION(former_servers_stay) &&
               zk_zab_reported_ms(replica->zab, session->seen_at & ~server) >= settled_ms) {
        session->seen_at = server;
    }
}

void zk_replica_session_alive_at(zk_replica_t *replica, zk_session_t *session, int64_t sid)
{
    note_server(replica, session, zk_zab_server_bit(sid));
    session->reprieves = 0;
    restart_timeout(replica, session, replica->mono_ms);
}

void zk_replica_session_alive(zk_replica_t *replica, zk_session_t *session)
{
    if (session->local || replica->role == ZK_ROLE_LEADER)
        zk_replica_session_alive_at(replica, session, replica->options.server_id);
    else if (replica->role == ZK_ROLE_LEARNER)
        zk_learner_requests_touch(replica, session);
}

/* The servers to which the client of SESSION may be connected. */
static uint32_t servers_of(const zk_replica_t *replica, const zk_session_t *session)
{
    return session->seen_at != 0 ? session->seen_at | zk_zab_server_bit(replica->options.server_id) : UINT32_MAX;
}

/* If a report about SESSION, which is due, may be waiting on a congested link, check it again at the next tick. */
static bool await_reports(zk_replica_t *replica, zk_session_t *session)
{
    if (session->local || ZK_MUTATION(expiry_ignores_late_reports) ||
        zk_zab_reported_ms(replica->zab, servers_of(replica, session)) >= session->alive_ms + session->touch_ms)
        return false;
    zk_session_touch(replica->sessions, session, replica->mono_ms + 1 - session->touch_ms);
    return true;
}

/* Put off the expiry of SESSION, which is due, if its client may have had answers that this leader has not heard of. */
static bool reprieve(zk_replica_t *replica, zk_session_t *session)
{
    int64_t missed_ms = zk_zab_missed_ms(replica->zab, servers_of(replica, session));

    if (session->local || missed_ms == 0 ||
        missed_ms + session->touch_ms <= zk_zab_expiry_clock_ms(replica->zab, replica->mono_ms) ||
        (session->reprieves == REPRIEVES_MAX && !ZK_MUTATION(reprieves_without_end)) ||
        ZK_MUTATION(silent_learner_loses_sessions))
        return false;
    session->reprieves++;
    restart_timeout(replica, session, missed_ms);
    return true;
}

static void expired(void *baton, zk_session_t *session)
{
    zk_replica_t *replica = baton;

    if (await_reports(replica, session) || reprieve(replica, session))
        return;
    zk_log_message_expiring(session);
    replica->stats.sessions_expired++;
    if (session->local)
        zk_local_session_expired(replica, session);
    else
        zk_prepare_close_session(replica, NULL, session, 0);
}

bool zk_replica_session_end(zk_replica_t *replica, int64_t id)
{
    zk_session_t *session = zk_session_find(replica->sessions, id);

    if (session == NULL || session->closing)
        return session != NULL;
    if (session->local)
        zk_local_session_expired(replica, session);
    else if (zk_prepare_is_possible(replica))
        zk_prepare_close_session(replica, NULL, session, 0);
    else if (replica->role == ZK_ROLE_LEARNER)
        zk_learner_requests_end_session(replica, id);
    else
        return false;
    return true;
}

bool zk_replica_session_disconnect(zk_replica_t *replica, int64_t id)
{
    zk_replica_client_t *client = zk_replica_client_of(replica, zk_session_find(replica->sessions, id));

    if (client != NULL)
        zk_replica_client_cut(replica, client);
    return client != NULL;
}

static void wake(void *baton, const zk_session_t *session)
{
    zk_replica_t *replica = baton;

    if (session->local || replica->role == ZK_ROLE_LEADER)
        restart_timeout(replica, zk_session_find(replica->sessions, session->id), replica->mono_ms);
}

void zk_replica_session_wake_all(zk_replica_t *replica)
{
    zk_session_visit(replica->sessions, wake, replica);
}

typedef struct postponement {
    zk_replica_t *replica;
    int64_t by_ms;
} postponement_t;

/* No session gets more than its full timeout. */
static void postpone(void *baton, const zk_session_t *session)
{
    const postponement_t *postponement = baton;
    zk_replica_t *replica = postponement->replica;
    int64_t from_ms = session->alive_ms + postponement->by_ms;

    if (from_ms > replica->mono_ms || ZK_MUTATION(stall_restarts_timeouts))
        from_ms = replica->mono_ms;
    if (session->expires_mono_ms != 0)
        restart_timeout(replica, zk_session_find(replica->sessions, session->id), from_ms);
}

void zk_replica_session_expire_due(zk_replica_t *replica)
{
    int64_t gap_ms = replica->mono_ms - replica->last_tick_ms;
    bool has_paused = gap_ms > replica->options.tick_ms || (replica->options.in_ensemble && gap_ms > MEMBER_GAP_MS_MAX);
    postponement_t postponement = {replica, zk_zab_take_stall_ms(replica->zab, has_paused ? gap_ms : 0)};

    if (gap_ms > replica->options.tick_ms)
        zk_warn("did not run for %" PRId64 "ms, sessions expire that much later", gap_ms);
    if (postponement.by_ms > 0)
        zk_session_visit(replica->sessions, postpone, &postponement);
    zk_session_expire(replica->sessions, zk_zab_expiry_clock_ms(replica->zab, replica->mono_ms), expired, replica);
}
