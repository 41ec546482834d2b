/* shedding.c -- moves clients to other servers: lets them go a few at a time, and refuses those that would come.
 *
 * A client that loses its connection picks its next server itself.  So the only way to steer it is that the servers
 * where it shall not be close its connection before they give it a session, as a server without a leader does.
 *
 *   drained   every client is let go, and none is taken
 *   limited   sessions that move are taken only up to a number of clients; new sessions always are
 *
 * Invariants
 *   1. No session is lost for it.  One that is refused and comes back after a round over its servers has no other:
 *      it is taken, and stays.  A local session, which no other server knows, is neither let go nor refused.
 *      Each disconnect and each rejection restarts the session's timeout, because clients sleep before they retry.
 *   2. A client that is let go gets the answers to the requests under way, unless they take too long.
 *   3. Without a leader no client is let go, and read-only mode refuses none. */
#include "replica/sessions/shedding.h"

#include "base/mutation.h"
#include "replica/replica_internal.h"
#include "replica/replication/roles.h"
#include "replica/sessions/sessions.h"
#include "wire/maintenance.h"
#include "zab/preference.h"

enum {
    TURN_MS = 100,
    TURNS_MAX = 100, /* for all that are to go */
    BATCH_MIN = 2,
    ANSWERS_MS_MAX = 1000, /* that a client waits for its last answers; or a sixth of its session timeout */
    /* Sooner than that, a second attempt may be for another address of this server in the same round. */
    ROUND_MS_MIN = 500
};

struct zk_shedding {
    bool is_drained;
    bool is_limited;
    bool has_leaving; /* a client waits for its last answers */
    int64_t clients_max;
    int64_t limit_ends_ms;
    int64_t began_ms; /* of the drain or limit: earlier refusals do not count */
    int64_t next_turn_ms;
    int32_t clients; /* as of the last turn, and those taken since */
    int32_t to_shed; /* under a limit */
    int32_t batch;
};

zk_shedding_t *zk_shedding_create(void)
{
    return zk_calloc(1, sizeof(zk_shedding_t));
}

void zk_shedding_destroy(zk_shedding_t *shedding)
{
    zk_free(shedding);
}

/* ---- clients ---- */

static bool is_counted(const zk_replica_client_t *client)
{
    return client->session != NULL && !client->close_pending && client->leaves_ms == 0 &&
           client->origin != ZK_ORIGIN_CONSOLE;
}

static bool must_stay(const zk_replica_client_t *client)
{
    return client->came_back || client->session->local;
}

static bool is_idle(const zk_replica_client_t *client)
{
    return client->first == NULL && client->long_read == NULL;
}

int32_t zk_replica_count_clients(const zk_replica_t *replica)
{
    const zk_replica_client_t *client;
    uint32_t slot = 0;
    int32_t count = 0;

    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        count += is_counted(client);
    return count;
}

static void let_go(zk_replica_t *replica, zk_replica_client_t *client)
{
    int32_t patience_ms = client->timeout_ms / 6 < ANSWERS_MS_MAX ? client->timeout_ms / 6 : ANSWERS_MS_MAX;

    zk_replica_session_alive(replica, client->session);
    if (is_idle(client) || ZK_MUTATION(drain_cuts_requests)) {
        zk_replica_client_finish(replica, client);
        return;
    }
    client->close_pending = true;
    client->leaves_ms = replica->mono_ms + patience_ms + 1;
    replica->shedding->has_leaving = true;
}

/* Let go up to COUNT clients, first those without requests under way; returns how many.  TAKES_ANY: also those that
 * have no other server, or are still connecting. */
static int32_t let_some_go(zk_replica_t *replica, int32_t count, bool takes_any)
{
    int32_t gone = 0;

    for (int pass = 0; pass < 2; pass++) {
        zk_replica_client_t *client;
        uint32_t slot = 0;

        while (gone < count && (client = zk_replica_client_next(replica, &slot)) != NULL) {
            if (!is_counted(client) || (pass == 0 && !is_idle(client)) ||
                (!takes_any && (must_stay(client) || client->state != ZK_REPLICA_CLIENT_ESTABLISHED)))
                continue;
            let_go(replica, client);
            gone++;
        }
    }
    return gone;
}

/* Close the connections that have their last answers, or have waited long enough. */
static void close_leaving(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    replica->shedding->has_leaving = false;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        if (client->leaves_ms == 0 || client->state == ZK_REPLICA_CLIENT_CLOSED)
            continue;
        if (is_idle(client) || replica->mono_ms >= client->leaves_ms)
            zk_replica_client_finish(replica, client);
        else
            replica->shedding->has_leaving = true;
    }
}

/* ---- orders ---- */

static int32_t batch_for(int32_t count)
{
    return count / TURNS_MAX < BATCH_MIN ? BATCH_MIN : count / TURNS_MAX + 1;
}

/* Give every client another chance to find a server. */
static void begin(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    replica->shedding->began_ms = replica->mono_ms;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        client->came_back = false;
}

void zk_shedding_drain(zk_replica_t *replica, bool is_drained)
{
    zk_shedding_t *shedding = replica->shedding;
    int32_t count = zk_replica_count_clients(replica);

    if (is_drained) {
        zk_info("This server is drained: it takes no clients, and lets its %d go", count);
        begin(replica);
        shedding->batch = ZK_MUTATION(drains_at_once) ? count : batch_for(count);
    } else if (shedding->is_drained) {
        zk_info("The drain has ended: this server takes clients");
    }
    shedding->is_drained = is_drained;
    zk_replica_preference(replica)->is_drained = is_drained;
    shedding->to_shed = 0;
}

void zk_shedding_limit(zk_replica_t *replica, int64_t clients_max)
{
    zk_shedding_t *shedding = replica->shedding;

    if (!shedding->is_limited && !shedding->is_drained)
        begin(replica);
    shedding->is_limited = true;
    shedding->clients_max = clients_max;
    shedding->clients = zk_replica_count_clients(replica);
    shedding->to_shed = 0;
    zk_shedding_keep_limit(replica);
}

void zk_shedding_to_limit(zk_replica_t *replica)
{
    zk_shedding_t *shedding = replica->shedding;
    int32_t count = zk_replica_count_clients(replica);

    if (!shedding->is_limited || shedding->is_drained || count <= shedding->clients_max)
        return;
    shedding->to_shed = (int32_t)(count - shedding->clients_max);
    shedding->batch = batch_for(shedding->to_shed);
    zk_info("Rebalancing: letting %d of %d clients go", shedding->to_shed, count);
}

void zk_shedding_keep_limit(zk_replica_t *replica)
{
    replica->shedding->limit_ends_ms = replica->mono_ms + ZK_LIMIT_MS;
}

void zk_shedding_end_limit(zk_replica_t *replica)
{
    replica->shedding->is_limited = false;
    replica->shedding->to_shed = 0;
}

void zk_shedding_now(zk_replica_t *replica, int32_t count)
{
    (void)let_some_go(replica, count, true);
}

/* ---- those that come ---- */

/* SESSION is about to be refused: has it been before, and tried its other servers since? */
static bool comes_back(const zk_replica_t *replica, zk_session_t *session, int32_t timeout_ms)
{
    int64_t since_ms = replica->mono_ms - session->refused_ms;

    if (session->refused_ms == 0 || session->refused_ms < replica->shedding->began_ms || since_ms > timeout_ms) {
        session->refused_ms = replica->mono_ms;
        return false;
    }
    if (since_ms < ROUND_MS_MIN || ZK_MUTATION(drain_refuses_for_good))
        return false;
    session->refused_ms = 0;
    return true;
}

bool zk_shedding_admits(zk_replica_t *replica, zk_replica_client_t *client, const zk_connect_request_t *request)
{
    zk_shedding_t *shedding = replica->shedding;
    bool is_full = shedding->is_limited && request->session_id != 0 && shedding->clients >= shedding->clients_max;
    zk_session_t *session;

    if (client->origin == ZK_ORIGIN_CONSOLE || replica->role == ZK_ROLE_READ_ONLY)
        return true;
    if ((shedding->is_drained && !ZK_MUTATION(drained_takes_clients)) || (is_full && !ZK_MUTATION(limit_takes_any))) {
        session = zk_session_find(replica->sessions, request->session_id);
        if (request->session_id == 0 || !zk_session_password_matches(request->session_id, request->passwd))
            return false;
        if (session == NULL || session->closing)
            return true; /* the handshake reports the expiry */
        zk_replica_session_alive(replica, session);
        if (!session->local && !comes_back(replica, session, client->timeout_ms))
            return false;
        client->came_back = true;
    }
    shedding->clients += shedding->is_limited;
    return true;
}

/* ---- turns ---- */

int64_t zk_shedding_wait_ms(const zk_replica_t *replica, int64_t mono_ms)
{
    const zk_shedding_t *shedding = replica->shedding;

    if (!shedding->is_drained && !shedding->is_limited && !shedding->has_leaving)
        return INT64_MAX;
    return shedding->next_turn_ms > mono_ms ? shedding->next_turn_ms - mono_ms : 0;
}

void zk_shedding_tick(zk_replica_t *replica)
{
    zk_shedding_t *shedding = replica->shedding;
    int32_t count, gone;

    if (zk_shedding_wait_ms(replica, replica->mono_ms) > 0)
        return;
    shedding->next_turn_ms = replica->mono_ms + TURN_MS;
    if (shedding->is_limited && replica->mono_ms >= shedding->limit_ends_ms)
        zk_shedding_end_limit(replica);
    if (shedding->has_leaving)
        close_leaving(replica);
    if ((!zk_role_takes_clients(replica) && !ZK_MUTATION(drains_without_leader)) ||
        replica->role == ZK_ROLE_READ_ONLY || replica->shutting_down)
        return;
    count = shedding->is_drained || shedding->to_shed > shedding->batch ? shedding->batch : shedding->to_shed;
    gone = let_some_go(replica, count, false);
    shedding->to_shed = shedding->is_drained || gone < count ? 0 : shedding->to_shed - gone;
    if (shedding->is_limited)
        shedding->clients = zk_replica_count_clients(replica);
}

/* ---- queries ---- */

bool zk_replica_is_drained(const zk_replica_t *replica)
{
    return replica->shedding->is_drained;
}

void zk_shedding_describe(const zk_replica_t *replica, zk_maintenance_status_t *status)
{
    const zk_replica_client_t *client;
    uint32_t slot = 0;

    status->is_drained = replica->shedding->is_drained;
    status->clients = status->leaving = status->staying = 0;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        status->clients += is_counted(client);
        status->staying += is_counted(client) && must_stay(client);
        status->leaving += client->leaves_ms != 0 && client->state != ZK_REPLICA_CLIENT_CLOSED;
    }
    status->leaving += status->is_drained ? status->clients - status->staying : replica->shedding->to_shed;
}
