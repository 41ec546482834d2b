/* activity.c -- extends the sessions of active clients, and disconnects clients whose session may have expired.
 *
 * Only the silence of a client expires its session.  A client is active when one of its frames arrives, regardless of
 * when that frame is handled.  While its connection is not read, for whatever reason, the caller watches the socket
 * and reports CLIENT_ACTIVE.
 *
 * Every packet makes a client trust its session, so none is sent once the session may have expired.  A leader knows
 * when that happens.  A learner may hear of it late, so it measures the silence itself. */
#include "replica/sessions/activity.h"

#include <inttypes.h>

#include "replica/limits/rate_limits.h"
#include "replica/replica_internal.h"
#include "replica/sessions/handshake.h"
#include "replica/sessions/lease.h"
#include "replica/sessions/sessions.h"

enum { CHECK_INTERVAL_MS_MIN = 50 };

/* The earliest time at which the session of CLIENT may expire without closing that connection, or INT64_MAX. */
static int64_t deadline_ms(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    const zk_session_t *session = client->session;

    if (zk_handshake_awaits_authentication(client) && client->state != ZK_REPLICA_CLIENT_CLOSED)
        return client->authentication_due_ms;
    if (replica->role != ZK_ROLE_LEARNER || session == NULL || session->local || session->closing ||
        client->held != NULL)
        return INT64_MAX;
    return session->alive_ms + client->timeout_ms;
}

static void disconnect(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_info("Closing the connection of session 0x%" PRIx64 ": no %s for its timeout of %" PRId32 " ms",
            (uint64_t)client->session_id, zk_handshake_awaits_authentication(client) ? "authentication" : "activity",
            client->timeout_ms);
    zk_replica_client_abort(replica, client);
}

bool zk_activity_note(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (replica->mono_ms >= deadline_ms(replica, client))
        disconnect(replica, client);
    else if (client->session != NULL && !client->session->closing &&
             zk_auth_enforced_ok(&replica->options.auth, client->identities))
        zk_replica_session_alive(replica, client->session);
    return client->state != ZK_REPLICA_CLIENT_CLOSED;
}

/* CLIENT is closed, but still receives its queued output.  That may continue as long as its session can be extended. */
static void note_closed(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_session_t *session = zk_session_find(replica->sessions, client->session_id);

    if (client->session_id == 0 || client->ends_session || zk_handshake_awaits_authentication(client))
        return;
    if (session == NULL || session->closing || replica->role == ZK_ROLE_NONE || zk_lease_has_expired(replica, client))
        zk_replica_client_abort(replica, client);
    else
        zk_replica_session_alive(replica, session);
}

void zk_activity_unread(zk_replica_t *replica, uint64_t handle)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL || replica->shutting_down)
        return;
    if (client->state == ZK_REPLICA_CLIENT_CLOSED)
        note_closed(replica, client);
    else if (zk_activity_note(replica, client) && client->is_slowed)
        zk_rate_limits_keep_connected(replica, client);
}

void zk_activity_tick(zk_replica_t *replica)
{
    int64_t next_ms = replica->mono_ms + replica->options.session_timeout_min_ms; /* covers new clients */
    zk_replica_client_t *client;
    uint32_t slot = 0;

    if ((replica->role != ZK_ROLE_LEARNER && !replica->options.auth.enforce_enabled) ||
        replica->mono_ms < replica->activity_due_ms)
        return;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        int64_t due_ms = deadline_ms(replica, client);

        if (replica->mono_ms >= due_ms)
            disconnect(replica, client);
        else if (due_ms < next_ms)
            next_ms = due_ms;
    }
    replica->activity_due_ms =
        next_ms > replica->mono_ms + CHECK_INTERVAL_MS_MIN ? next_ms : replica->mono_ms + CHECK_INTERVAL_MS_MIN;
}
