/* lease.c -- withholds the output of a client whose lease has expired.
 *
 * Every packet makes a client trust its session.  So the server responds only while its last confirmation is younger
 * than a quarter of that session's timeout (zab/heartbeat.c).  After that the client is suspended: its frames wait, and
 * its output stays in its outbox.  Transactions are still applied, so clients with longer timeouts notice nothing.  A
 * confirmation resumes the client.  Without one it is disconnected after holdClientsMs, and tries another server.
 *
 * As in ZooKeeper, a client that accepts read-only mode needs no lease.  Nor does one that connects while confirmations
 * take longer than its lease, for as long as they keep coming that late.
 *
 * Invariants
 *   1. A client is suspended or held (hold.c), never both.
 *   2. A suspended client is sent nothing. */
#include "replica/sessions/lease.h"

#include <inttypes.h>

#include "base/mutation.h"
#include "replica/actions.h"
#include "replica/limits/client_memory.h"
#include "replica/limits/pauses.h"
#include "replica/requests/client_outbox.h"
#include "replica/requests/long_reads.h"

/* A new leader knows only the timeout with which SESSION, which may be NULL, was created. */
static int32_t binding_timeout_ms(const zk_replica_client_t *client, const zk_session_t *session)
{
    return session != NULL && session->timeout_ms < client->timeout_ms ? session->timeout_ms : client->timeout_ms;
}

bool zk_lease_grant(zk_replica_t *replica, zk_replica_client_t *client, int64_t id, bool is_read_only)
{
    int32_t timeout_ms = binding_timeout_ms(client, zk_session_find(replica->sessions, id));

    if (!replica->options.in_ensemble || (is_read_only && replica->options.read_only_mode))
        return true;
    if (zk_zab_is_too_slow(replica->zab, timeout_ms, replica->mono_ms)) {
        client->lease = ZK_LEASE_IF_FAST;
        return true;
    }
    client->lease = ZK_LEASE_ALWAYS;
    return !zk_zab_lacks_lease(replica->zab, timeout_ms, replica->mono_ms);
}

bool zk_lease_has_expired(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    int32_t timeout_ms;

    if (client->lease == ZK_LEASE_NONE)
        return false;
    timeout_ms = binding_timeout_ms(client, client->session);
    return zk_zab_lacks_lease(replica->zab, timeout_ms, replica->mono_ms) &&
           (client->lease == ZK_LEASE_ALWAYS || !zk_zab_is_too_slow(replica->zab, timeout_ms, replica->mono_ms));
}

bool zk_lease_withholds(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    return client->is_suspended || (client->held == NULL && zk_lease_has_expired(replica, client));
}

/* ---- suspending ---- */

static void suspend(zk_replica_t *replica, zk_replica_client_t *client)
{
    ZK_ASSERT(client->held == NULL);
    if (client->is_suspended)
        return;
    client->is_suspended = true;
    client->suspended_ms = replica->mono_ms;
    replica->suspended_clients++;
}

void zk_lease_keep_output(zk_replica_t *replica, zk_replica_client_t *client, const uint8_t *bytes, size_t length)
{
    suspend(replica, client);
    if (replica->held_output_bytes + length > (size_t)replica->options.limits.step_bytes)
        zk_client_memory_overflow(replica, client, client->outbox.held_bytes + length);
    if (client->is_muted)
        return;
    replica->held_output_bytes += length;
    zk_client_outbox_hold(&client->outbox, bytes, length);
}

bool zk_lease_defers(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (!zk_lease_withholds(replica, client))
        return false;
    suspend(replica, client);
    if (!zk_pause_has(client, ZK_PAUSE_LEASE))
        zk_pause_begin(replica, client, ZK_PAUSE_LEASE);
    return true;
}

/* ---- resuming and giving up ---- */

static void end_suspension(zk_replica_t *replica, zk_replica_client_t *client)
{
    ZK_ASSERT(client->is_suspended && replica->suspended_clients > 0);
    client->is_suspended = false;
    replica->suspended_clients--;
}

static void resume(zk_replica_t *replica, zk_replica_client_t *client)
{
    size_t offset = replica->actions->bytes.length;
    size_t length = zk_client_outbox_take_held(&client->outbox, &replica->actions->bytes);

    replica->held_output_bytes -= length;
    end_suspension(replica, client);
    if (length > 0) {
        zk_action_send_part(replica, client, offset, length);
        client->answered_ms = replica->mono_ms;
    }
    zk_pause_end(replica, client, ZK_PAUSE_LEASE);
}

void zk_lease_settle(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    if (replica->suspended_clients == 0 || replica->settled_ms == zk_zab_confirmed_ms(replica->zab))
        return;
    replica->settled_ms = zk_zab_confirmed_ms(replica->zab);
    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        if (client->is_suspended && !zk_lease_has_expired(replica, client))
            resume(replica, client);
}

void zk_lease_tick(zk_replica_t *replica)
{
    /* After a pause of this process, a confirmation needs a moment even with holdClientsMs=0. */
    int32_t limit_ms = zk_zab_leader_timeout_ms(replica->zab), closed = 0;
    zk_replica_client_t *client;
    uint32_t slot = 0;

    if (replica->suspended_clients == 0 &&
        !zk_zab_lacks_lease(replica->zab, replica->options.session_timeout_min_ms, replica->mono_ms))
        return;
    if (limit_ms < replica->options.hold_ms)
        limit_ms = replica->options.hold_ms;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        if (client->held != NULL || (client->state == ZK_REPLICA_CLIENT_CLOSED && client->long_read == NULL))
            continue;
        if (zk_lease_has_expired(replica, client))
            suspend(replica, client);
        else if (client->is_suspended)
            resume(replica, client);
        if (client->is_suspended && replica->mono_ms - client->suspended_ms > limit_ms &&
            !ZK_MUTATION(isolated_server_keeps_clients)) {
            zk_replica_client_abort(replica, client);
            zk_lease_forget(replica, client); /* it may have been closed before */
            closed++;
        }
    }
    if (closed > 0)
        zk_warn("Closing %" PRId32 " connections: they have had no lease for holdClientsMs", closed);
}

void zk_lease_pass_to_hold(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (!client->is_suspended)
        return;
    end_suspension(replica, client);
    zk_pause_end(replica, client, ZK_PAUSE_LEASE);
}

void zk_lease_forget(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (!client->is_suspended)
        return;
    zk_long_reads_drop(replica, client);
    replica->held_output_bytes -= zk_client_outbox_take_held(&client->outbox, NULL);
    end_suspension(replica, client);
}
