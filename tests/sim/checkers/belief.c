/* belief.c -- checks that no session is expired while its client could still believe in it.
 *
 * A client believes in its session until two thirds of its timeout after the last thing that it received, also if its
 * connection ends meanwhile.  Checked when the expiry is committed, whatever faults there are.
 *
 * No server can keep this promise alone.  A message starts no belief if it breaks an assumption of docs/failover.md.
 * These depend only on the configuration and the network, never on the state of a server:
 *   1. All members have heartbeats, and the timeout is at least eight times leaderTimeoutMs.
 *   2. When the client connected, a round trip between servers took at most a tenth of its timeout.
 *   3. The message reaches the client within a 24th of the timeout.
 *   4. A frame of that connection has reached the server's socket in the quarter of the timeout before, whether or
 *      not the server has read it.  After two thirds of the timeout without one, the next counts a tick later, when it
 *      has been reported to the leader.
 * Clocks may be wrong by 3 %, which is what the faults do to them. */
#include "sim/sim.h"

#include "replica/sessions/lease.h"

/* For this long after links have become fast again, their servers may not have measured it. */
#define SLOW_LINKS_LINGER_US (3 * SIM_SECOND)

static bool has_slow_links(const sim_t *sim, int64_t timeout_us)
{
    return 2 * sim->slow_delay_us > timeout_us / 10 && sim->now_us < sim->slow_until_us + SLOW_LINKS_LINGER_US;
}

void sim_belief_asked(const sim_t *sim, sim_conn_t *conn)
{
    if (conn->asked_us == 0)
        conn->began_on_slow_links = has_slow_links(sim, conn->timeout_us);
    else if (sim->now_us - conn->asked_us > conn->timeout_us * 2 / 3)
        conn->unreported_until_us = sim->now_us + sim->config.tick_ms * SIM_MS;
    conn->asked_us = sim->now_us;
}

int64_t sim_belief_deadline(const sim_t *sim, const sim_conn_t *conn)
{
    const sim_config_t *config = &sim->config;

    if (config->in_ensemble && (config->leader_timeout_ms == 0 || config->plain_sid != 0 || conn->began_on_slow_links ||
                                conn->timeout_us < 8 * config->leader_timeout_ms * SIM_MS))
        return 0;
    if (sim->now_us - conn->asked_us > conn->timeout_us / 4 || sim->now_us < conn->unreported_until_us)
        return 0;
    return sim->now_us + conn->timeout_us / 24;
}

void sim_check_lease(sim_t *sim, const sim_server_t *server, const zk_action_t *send)
{
    if (zk_lease_has_expired(server->replica, zk_replica_client_find(server->replica, send->client)))
        sim_fail(sim, "server %" PRId64 " responds to a client without a lease", server->sid);
}

void sim_belief_received(const sim_t *sim, sim_client_t *client, const sim_message_t *message)
{
    if (client->state != SIM_CLIENT_CONNECTED || sim->now_us > message->counts_until_us)
        return;
    client->believed_id = client->session_id;
    client->believes_until_us = sim->now_us + client->timeout_ms * SIM_MS * 2 / 3;
}

void sim_check_belief(sim_t *sim, int64_t session_id)
{
    int i;

    for (i = 0; i < sim->clients_count; i++) {
        const sim_client_t *client = &sim->clients[i];

        if (client->session_id == session_id && client->believed_id == session_id &&
            sim->now_us < client->believes_until_us)
            sim_fail(sim, "session 0x%" PRIx64 " is expired, and client %d believes in it for %" PRId64 " ms more",
                     (uint64_t)session_id, client->index, (client->believes_until_us - sim->now_us) / SIM_MS);
    }
}
