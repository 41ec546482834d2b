/* hold.c -- keeps clients connected while this server has no role, and answers them when it serves again.
 *
 *   OFF --- the role ends ---> WAITS --- a role begins ---> [CLAIMS --- the sync is done --->] READY ---> OFF
 *
 * Txns are applied without a role, too: those in this server's log, and those of the next leader.  They answer writes,
 * the reads behind them and watches as ever, so everything keeps its order, but the output is kept.  Only the next
 * role proves that these txns are committed.  If the state is truncated or replaced instead, the clients that have
 * output are closed.  No frame of a held client is handled, so no ping is answered.
 *
 * A client may have left its connection without this server noticing.  What it had sent must not take effect after its
 * later writes.  Within an epoch the leader prevents that, since it knows the owner of each session; across epochs
 * this server does, since it sees those writes (hold_writes.c).  A learner asks the leader, by a claim for each
 * session, in two cases: a snapshot has hidden the writes, or the epoch is the same, so that requests on the former
 * link may still become txns.
 *
 * Invariants
 *   1. Nothing is sent to a held client, and none of its frames is handled.
 *   2. A held client has its session, except while the state is reloaded.
 *   3. Outside a hold no client or write is held.
 *   4. A client never goes on in a state older than the one that it has seen.
 *   5. A hold lasts at most twice holdClientsMs, in whatever phase: the other servers may be serving.
 *   6. No hold begins after syncLimit without a confirmation, when ZooKeeper would disconnect the clients too.
 *
 * Protocol of claims: docs/developing/quorum-protocol.md. */
#include "replica/sessions/hold_internal.h"

#include <inttypes.h>

#include "base/mutation.h"
#include "replica/actions.h"
#include "replica/limits/pauses.h"
#include "replica/replication/learner_requests.h"
#include "replica/replication/roles.h"
#include "replica/replication/syncs.h"
#include "replica/requests/client_outbox.h"
#include "replica/requests/long_reads.h"
#include "replica/sessions/lease.h"
#include "replica/sessions/sessions.h"
#include "replica/writes/prepare.h"

zk_hold_t *zk_hold_create(void)
{
    zk_hold_t *hold = zk_calloc(1, sizeof(*hold));

    hold->writes = zk_outstanding_txns_create();
    return hold;
}

void zk_hold_destroy(zk_replica_t *replica)
{
    zk_hold_t *hold = replica->hold;

    zk_hold_writes_begin(replica); /* which frees those without a client */
    zk_hold_writes_end(replica);
    zk_hold_watches_end(hold);
    zk_outstanding_txns_destroy(hold->writes);
    zk_buffer_free(&hold->audit);
    zk_free(hold);
}

/* ---- held clients ---- */

static zk_replica_client_t *next_held(const zk_replica_t *replica, uint32_t *slot)
{
    zk_replica_client_t *client;

    while (replica->hold->clients > 0 && (client = zk_replica_client_next(replica, slot)) != NULL)
        if (client->held != NULL)
            return client;
    return NULL;
}

bool zk_hold_has_clients(const zk_replica_t *replica)
{
    return replica->hold->clients > 0;
}

/* Move the held output of CLIENT to OUT, or discard it if OUT is NULL. */
static void take_output(zk_replica_t *replica, zk_replica_client_t *client, zk_buffer_t *out)
{
    ZK_ASSERT(replica->held_output_bytes >= client->outbox.held_bytes);
    replica->held_output_bytes -= zk_client_outbox_take_held(&client->outbox, out);
}

static void let_go(zk_replica_t *replica, zk_replica_client_t *client)
{
    ZK_ASSERT(replica->hold->clients > 0);
    take_output(replica, client, NULL);
    zk_free(client->held);
    client->held = NULL;
    replica->hold->clients--;
}

void zk_hold_forget(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->held == NULL)
        return;
    zk_long_reads_drop(replica, client);
    let_go(replica, client);
    replica->hold->closed++;
    replica->stats.held_closed++;
}

bool zk_hold_reserve_output(zk_replica_t *replica, zk_replica_client_t *client, size_t length)
{
    zk_held_client_t *held = client->held;

    held->is_told = true;
    if (replica->held_output_bytes + length > (size_t)replica->options.limits.step_bytes) {
        held->is_lost = true;
        take_output(replica, client, NULL);
    }
    if (held->is_lost)
        return false;
    replica->held_output_bytes += length;
    return true;
}

zk_buffer_t *zk_hold_audit(zk_replica_t *replica)
{
    return replica->role == ZK_ROLE_NONE ? &replica->hold->audit : NULL;
}

/* Clients give up after two thirds of their timeout without an answer, and then have little time to find another
 * server.  Closing the connection after half of it gives them more.  An idle client pings after a third, so a hold
 * may always last a sixth: a leader that was suspended needs only a moment to follow its successor. */
static bool is_overdue(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    return replica->mono_ms - client->answered_ms > client->timeout_ms / 2 &&
           (client->held == NULL || replica->mono_ms - replica->hold->began_ms > client->timeout_ms / 6) &&
           !ZK_MUTATION(held_until_timeout);
}

/* This server has a role in which it cannot take requests now, because its epoch is full. */
static bool is_stalled(const zk_replica_t *replica)
{
    return replica->options.hold_ms > 0 && replica->role == ZK_ROLE_LEADER && !zk_prepare_is_possible(replica);
}

bool zk_hold_takes(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->held == NULL && !is_stalled(replica))
        return zk_lease_defers(replica, client);
    replica->hold->has_stalled |= client->held == NULL;
    if (!zk_pause_has(client, ZK_PAUSE_ELECTION))
        zk_pause_begin(replica, client, ZK_PAUSE_ELECTION);
    return true;
}

/* ---- beginning ---- */

static bool can_be_held(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    const zk_session_t *session = client->session;

    return replica->options.hold_ms > 0 && !replica->shutting_down && replica->role != ZK_ROLE_READ_ONLY &&
           client->state == ZK_REPLICA_CLIENT_ESTABLISHED && !client->close_pending && session != NULL &&
           (session->applied || session->local) && !zk_zab_was_cut_off(replica->zab);
}

/* The session table is about to change under CLIENT. */
static void detach(zk_replica_client_t *client)
{
    ZK_ASSERT(client->session != NULL && client->session->attached);
    client->held->is_local = client->session->local;
    client->session->attached = false;
    client->session = NULL;
}

void zk_hold_begin(zk_replica_t *replica)
{
    zk_hold_t *hold = replica->hold;
    zk_replica_client_t *client;
    uint32_t slot = 0;

    zk_hold_give_up(replica, "the next role has ended too");
    ZK_ASSERT(hold->clients == 0 && zk_outstanding_txns_count(hold->writes) == 0);
    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        if (!can_be_held(replica, client)) {
            zk_replica_client_cut(replica, client);
            continue;
        }
        zk_lease_pass_to_hold(replica, client);
        client->held = zk_calloc(1, sizeof(*client->held));
        client->held->is_told = client->outbox.held_bytes > 0;
        detach(client);
        hold->clients++;
    }
    hold->phase = hold->clients > 0 ? ZK_HOLD_WAITS : ZK_HOLD_OFF;
    hold->began_ms = replica->mono_ms;
    hold->epoch = zk_zab_current_epoch(replica->zab);
    hold->zxid = zk_replica_last_zxid(replica);
    hold->closed = 0;
    hold->claims_open = 0;
    hold->has_snapshot = false;
    zk_hold_writes_begin(replica);
    if (hold->clients > 0)
        zk_info("Holding %" PRId32 " connections until this server serves again", hold->clients);
}

void zk_hold_attach(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    while ((client = next_held(replica, &slot)) != NULL) {
        zk_session_t *session = zk_session_find(replica->sessions, client->session_id);

        if ((session == NULL) != client->held->is_local) {
            zk_replica_client_finish(replica, client);
            continue;
        }
        if (session == NULL)
            session = zk_session_add_local(replica->sessions, client->session_id, client->timeout_ms);
        zk_replica_client_attach(client, session);
        if (session->local) /* it has to expire even if its client never goes on */
            zk_replica_session_alive(replica, session);
    }
}

/* ---- giving up ---- */

static void end(zk_replica_t *replica)
{
    zk_hold_writes_end(replica);
    zk_hold_watches_end(replica->hold);
    replica->hold->phase = ZK_HOLD_OFF;
}

void zk_hold_give_up(zk_replica_t *replica, const char *why)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    if (replica->hold->clients > 0)
        zk_info("Closing %" PRId32 " held connections: %s", replica->hold->clients, why);
    while ((client = next_held(replica, &slot)) != NULL)
        zk_replica_client_finish(replica, client);
    end(replica);
}

void zk_hold_tick(zk_replica_t *replica)
{
    const zk_hold_t *hold = replica->hold;
    zk_zab_phase_t phase = zk_zab_phase(replica->zab);
    zk_replica_client_t *client;
    uint32_t slot = 0;

    if (hold->phase == ZK_HOLD_OFF && !hold->has_stalled)
        return;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        if (client->held != NULL ? client->held->is_lost || is_overdue(replica, client)
                                 : zk_pause_has(client, ZK_PAUSE_ELECTION) && is_overdue(replica, client))
            zk_replica_client_finish(replica, client);
    if (hold->phase == ZK_HOLD_WAITS && (phase == ZK_ZAB_LEAVING || phase == ZK_ZAB_ELECTION) &&
        replica->mono_ms - hold->began_ms > replica->options.hold_ms)
        zk_hold_give_up(replica, "there was no leader within holdClientsMs");
    if (hold->phase != ZK_HOLD_OFF && replica->mono_ms - hold->began_ms > 2 * (int64_t)replica->options.hold_ms &&
        !ZK_MUTATION(held_while_leader_unreachable))
        zk_hold_give_up(replica, "this server did not serve again within twice holdClientsMs");
}

/* ---- another state ---- */

/* Whether CLIENT has no pending output that depends on the state that is being replaced. */
static bool survives_reload(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    return (!client->held->is_told || ZK_MUTATION(held_output_survives_reload)) && client->long_read == NULL &&
           client->inbox.slow_requests == 0 && !client->is_backlogged && !zk_hold_has_moved(replica, client);
}

void zk_hold_before_reload(zk_replica_t *replica, bool is_snapshot, int64_t zxid)
{
    zk_hold_t *hold = replica->hold;
    int64_t seen = is_snapshot ? hold->zxid : zxid; /* up to here no other connection has written */
    zk_replica_client_t *client;
    uint32_t slot = 0;

    zk_buffer_free(&hold->audit);
    if (zxid < hold->zxid) /* a busy Java leader sends committed txns again, and their events would be repeated */
        zk_hold_give_up(replica, "the leader has rolled this server back to before what they have seen");
    while ((client = next_held(replica, &slot)) != NULL) {
        if (!survives_reload(replica, client)) {
            zk_replica_client_finish(replica, client);
            continue;
        }
        detach(client);
        if (client->written_zxid < seen)
            client->written_zxid = seen;
    }
    hold->is_reloading = true;
    hold->has_snapshot |= is_snapshot;
    if (is_snapshot && hold->clients > 0)
        zk_hold_watches_note(replica);
}

void zk_hold_reloaded(zk_replica_t *replica, bool is_usable)
{
    zk_hold_t *hold = replica->hold;

    if (!hold->is_reloading)
        return;
    hold->is_reloading = false;
    if (!is_usable)
        zk_hold_give_up(replica, "no state is left");
    zk_hold_attach(replica);
    if (hold->notes != NULL && !ZK_MUTATION(snapshot_fires_no_watches))
        zk_hold_watches_compare(replica);
    zk_hold_watches_end(hold);
}

/* ---- the next role ---- */

void zk_hold_before_role(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    while (zk_long_reads_freeze(replica) && (client = next_held(replica, &slot)) != NULL)
        if (client->long_read != NULL)
            zk_replica_client_finish(replica, client);
}

static bool is_same_epoch(const zk_replica_t *replica)
{
    return zk_zab_current_epoch(replica->zab) == replica->hold->epoch;
}

static void claim_sessions(zk_replica_t *replica)
{
    zk_hold_t *hold = replica->hold;
    zk_replica_client_t *client, *last = NULL;
    uint32_t slot = 0;

    while ((client = next_held(replica, &slot)) != NULL) {
        if (client->held->is_local)
            continue;
        zk_learner_requests_claim(replica, client, hold->has_snapshot ? client->written_zxid : INT64_MAX);
        hold->claims_open++;
        last = client;
    }
    hold->phase = last != NULL ? ZK_HOLD_CLAIMS : ZK_HOLD_READY;
    if (last != NULL)
        zk_syncs_ask_for_hold(replica, last);
}

bool zk_hold_take_answer(zk_replica_t *replica, int64_t id, bool is_valid, bool is_judged)
{
    zk_hold_t *hold = replica->hold;
    zk_replica_client_t *client = zk_replica_client_of(replica, zk_session_find(replica->sessions, id));

    if (hold->claims_open == 0) /* they were the first questions on this link */
        return false;
    hold->claims_open--;
    if (client == NULL || client->held == NULL)
        return true;
    client->held->is_fenced = is_judged && zk_zab_leader_features(replica->zab) != 0;
    if (!is_valid)
        zk_replica_client_finish(replica, client);
    else if (is_judged && hold->has_snapshot)
        client->written_zxid = replica->loaded_zxid;
    return true;
}

void zk_hold_synced(zk_replica_t *replica)
{
    if (replica->hold->phase != ZK_HOLD_CLAIMS)
        return;
    if (replica->hold->claims_open > 0)
        zk_hold_give_up(replica, "the leader has not confirmed their sessions");
    else
        replica->hold->phase = ZK_HOLD_READY;
}

/* Is the outcome of all that CLIENT has sent known, and is it still the connection of its session? */
static bool may_go_on(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    const zk_session_t *session = client->session;
    const zk_request_t *write = zk_hold_first_write(client);

    if (client->held->is_lost || session == NULL || session->closing)
        return false;
    if (write != NULL && write->is_resubmitted) /* it may be what makes leaders fail */
        return false;
    if (write != NULL && !client->held->is_fenced && !ZK_MUTATION(same_epoch_without_claims) &&
        (replica->hold->has_snapshot || is_same_epoch(replica)))
        return false;
    return !zk_hold_has_moved(replica, client) && (session->through == 0 || session->through == ZK_SESSION_HERE);
}

static void go_on(zk_replica_t *replica, zk_replica_client_t *client)
{
    size_t offset = replica->actions->bytes.length, length = client->outbox.held_bytes;

    ZK_ASSERT(!replica->hold->is_reloading && zk_hold_first_write(client) == NULL);
    take_output(replica, client, &replica->actions->bytes);
    let_go(replica, client);
    replica->stats.held_resumed++;
    if (length > 0) {
        zk_action_send_part(replica, client, offset, length);
        zk_action_note_response(replica, client);
    }
    if (replica->role == ZK_ROLE_LEARNER)
        client->session->through = ZK_SESSION_HERE;
    zk_replica_session_alive(replica, client->session);
    zk_reply_order_submit_lost(replica, client);
    zk_pause_end(replica, client, ZK_PAUSE_ELECTION);
}

static void release(zk_replica_t *replica)
{
    const zk_hold_t *hold = replica->hold;
    zk_replica_client_t *client;
    uint32_t slot = 0;

    ZK_ASSERT(hold->phase == ZK_HOLD_READY && hold->claims_open == 0);
    if (zk_replica_last_zxid(replica) < hold->zxid)
        zk_hold_give_up(replica, "the new state is older than what they have seen");
    while ((client = next_held(replica, &slot)) != NULL)
        if (!may_go_on(replica, client))
            zk_replica_client_finish(replica, client);
    zk_info("%" PRId32 " held connections go on after %" PRId64 " ms, %" PRId32 " were closed", hold->clients,
            replica->mono_ms - hold->began_ms, hold->closed);
    end(replica);
    slot = 0;
    while ((client = next_held(replica, &slot)) != NULL)
        go_on(replica, client);
}

static void end_stall(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    replica->hold->has_stalled = false;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        if (client->held == NULL)
            zk_pause_end(replica, client, ZK_PAUSE_ELECTION);
}

static void report_audited(zk_replica_t *replica)
{
    zk_buffer_t *audit = &replica->hold->audit;
    zk_action_t *action = zk_action_add(replica, ZK_ACTION_AUDIT, 0);

    action->offset = replica->actions->bytes.length;
    action->length = zk_buffer_size(audit);
    zk_buffer_append(&replica->actions->bytes, zk_buffer_bytes(audit), action->length);
    zk_buffer_free(audit);
}

bool zk_hold_has_more(const zk_replica_t *replica)
{
    const zk_hold_t *hold = replica->hold;

    if (replica->role != ZK_ROLE_LEADER && replica->role != ZK_ROLE_LEARNER)
        return false;
    if (zk_buffer_size(&hold->audit) > 0 || hold->phase == ZK_HOLD_WAITS)
        return true;
    return (hold->phase == ZK_HOLD_READY || hold->has_stalled) && !is_stalled(replica);
}

bool zk_hold_settle(zk_replica_t *replica)
{
    zk_hold_t *hold = replica->hold;

    if (!zk_hold_has_more(replica))
        return false;
    if (zk_buffer_size(&hold->audit) > 0)
        report_audited(replica);
    if (!zk_role_takes_clients(replica))
        zk_hold_give_up(replica, "this server leads, with leaderServes=no");
    if (hold->phase == ZK_HOLD_WAITS && replica->role == ZK_ROLE_LEARNER &&
        (hold->has_snapshot || (is_same_epoch(replica) && !ZK_MUTATION(same_epoch_without_claims))))
        claim_sessions(replica);
    else if (hold->phase == ZK_HOLD_WAITS)
        hold->phase = ZK_HOLD_READY;
    if (is_stalled(replica))
        return false;
    if (hold->phase == ZK_HOLD_READY)
        release(replica);
    if (hold->has_stalled)
        end_stall(replica);
    return true;
}
