/* belief.c -- checks that no session is expired while its client could still believe in it.
 *
 * A client believes in its session until two thirds of its timeout after the last thing that it received, also if its
 * connection ends meanwhile.  Checked when the expiry is committed, whatever faults there are.
 *
 * No server can keep this promise alone.  The check is exact under these assumptions, and a message for which one of
 * them does not hold starts no belief:
 *   1. The message reaches the client within a 24th of the timeout.
 *   2. A frame of that connection has reached the server's socket in the quarter of the timeout before, whether or
 *      not the server has read it.  Watch events also go to a client whose frames are lost, as in ZooKeeper.
 *      They keep it connected, so after two thirds of the timeout without a frame the next one may be too late: it
 *      counts when it has been reported to the leader.
 *   3. The timeout is at least four leases of that server.
 *   4. All members have heartbeats.
 * Clocks may be wrong by 3 %, which is what the faults do to them. */
#include "sim/sim.h"

#include "replica/lease.h"

void sim_belief_asked(const sim_t *sim, sim_conn_t *conn)
{
    if (conn->asked_us != 0 && sim->now_us - conn->asked_us > sim->config.session_timeout_ms * SIM_MS * 2 / 3)
        conn->unreported_until_us = sim->now_us + sim->config.tick_ms * SIM_MS;
    conn->asked_us = sim->now_us;
}

int64_t sim_belief_deadline(const sim_t *sim, const sim_server_t *server, const sim_conn_t *conn)
{
    int64_t timeout_us = sim->config.session_timeout_ms * SIM_MS;

    (void)server;
    if (sim->config.in_ensemble && (sim->config.leader_timeout_ms == 0 || sim->config.plain_sid != 0))
        return 0;
    if (sim->now_us - conn->asked_us > timeout_us / 4 || sim->now_us < conn->unreported_until_us ||
        (sim->config.in_ensemble && timeout_us < 8 * sim->config.leader_timeout_ms * SIM_MS))
        return 0;
    return sim->now_us + timeout_us / 24;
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
