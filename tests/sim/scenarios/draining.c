/* draining.c -- runs scenarios in which a server lets its clients go: a drain, and a rebalance. */
#include "sim/scenarios/story.h"

#include "replica/sessions/shedding.h"

/* Clients move only if they are let go. */
static void staying(sim_config_t *config)
{
    config->clients = 8;
    config->op_weights[SIM_OP_MOVE] = config->op_weights[SIM_OP_CLOSE] = 0;
    config->session_timeout_ms = 4000;
    config->calm_us = SIM_SECOND;
}

static int count_at(const sim_t *sim, const sim_server_t *server)
{
    int count = 0;

    for (int i = 0; i < sim->clients_count; i++)
        count += story_is_at(&sim->clients[i], server);
    return count;
}

static void expect_at(sim_t *sim, const sim_server_t *server, int wanted)
{
    if (count_at(sim, server) != wanted)
        sim_fail(sim, "server %" PRId64 " has %d clients, not %d", server->sid, count_at(sim, server), wanted);
}

/* Bring all clients to a follower, or in every third variant to the leader. */
static sim_server_t *crowd(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3);
    sim_server_t *server = variant % 3 == 2 ? leader : story_follower(sim, variant % 3);

    for (int i = 0; i < sim->clients_count; i++) {
        sim->clients[i].only_knows = server->index + 1;
        if (!story_is_at(&sim->clients[i], server))
            sim_client_drop(sim, &sim->clients[i], false);
    }
    story_pass(sim, 300);
    expect_at(sim, server, sim->clients_count);
    for (int i = 0; i < sim->clients_count; i++)
        sim->clients[i].only_knows = 0;
    return server;
}

/* Let MS pass, in which no client loses an established connection twice, and no more than two do within 50 ms. */
static void watch_moves(sim_t *sim, int64_t ms)
{
    const sim_conn_t *conns[SIM_CLIENTS_MAX] = {NULL};
    int moves[SIM_CLIENTS_MAX] = {0};

    for (int64_t passed = 0; passed < ms && !sim->failed; passed += 50) {
        int at_once = 0;

        for (int i = 0; i < sim->clients_count; i++)
            conns[i] = sim->clients[i].state == SIM_CLIENT_CONNECTED ? sim->clients[i].conn : NULL;
        story_pass(sim, 50);
        for (int i = 0; i < sim->clients_count; i++)
            if (conns[i] != NULL && conns[i] != sim->clients[i].conn && (++moves[i] > 1 || ++at_once > 2))
                sim_fail(sim, "client %d is disconnected %s", i, moves[i] > 1 ? "again" : "with two others");
    }
}

static void drains(sim_t *sim, int variant)
{
    sim_server_t *server = crowd(sim, variant);

    zk_shedding_drain(server->replica, true);
    watch_moves(sim, 1500);
    expect_at(sim, server, 0);
    zk_shedding_drain(server->replica, false);
}

/* Every client has writes under way when its turn comes. */
static void drains_busy(sim_t *sim, int variant)
{
    sim_server_t *server = crowd(sim, variant);
    int64_t answers[SIM_CLIENTS_MAX] = {0};

    for (int i = 0; i < sim->servers_count; i++)
        sim_disk_hang(&sim->servers[i].disk, sim->now_us + 500 * SIM_MS, 0);
    story_pass(sim, 300);
    story_hush(sim, true);
    story_pass(sim, 10);
    for (int i = 0; i < sim->clients_count; i++)
        answers[i] = sim->clients[i].answers + sim->clients[i].ops_count;
    zk_shedding_drain(server->replica, true);
    story_pass(sim, 1500);
    expect_at(sim, server, 0);
    for (int i = 0; i < sim->clients_count; i++)
        if (sim->clients[i].answers < answers[i])
            sim_fail(sim, "client %d is let go without its answers", i);
    zk_shedding_drain(server->replica, false);
    story_hush(sim, false);
}

static void drains_only_server(sim_t *sim, int variant)
{
    sim_server_t *server = crowd(sim, variant);
    sim_client_t *client = &sim->clients[0];
    int64_t session_id = client->session_id;
    const sim_conn_t *conn;

    client->only_knows = server->index + 1;
    zk_shedding_drain(server->replica, true);
    story_pass(sim, 1500);
    conn = client->conn;
    story_pass(sim, 2 * (int64_t)sim->config.session_timeout_ms);
    expect_at(sim, server, 1);
    if (client->conn != conn || client->session_id != session_id)
        sim_fail(sim, "the client that knows no other server does not stay");
    zk_shedding_drain(server->replica, false);
}

static void drains_without_leader(sim_t *sim, int variant)
{
    sim_server_t *server = crowd(sim, variant);

    for (int i = 0; i < sim->servers_count; i++)
        if (&sim->servers[i] != server)
            story_off(sim, &sim->servers[i]);
    while (!sim->failed && sim_server_serves(sim, server))
        story_pass(sim, 10);
    zk_shedding_drain(server->replica, true);
    story_pass(sim, 300);
    expect_at(sim, server, sim->clients_count);
    zk_shedding_drain(server->replica, false);
    for (int i = 0; i < sim->servers_count; i++)
        if (&sim->servers[i] != server)
            story_on(sim, &sim->servers[i]);
}

/* The crowded server keeps three of eight; the others are to get four and one. */
static void rebalances(sim_t *sim, int variant)
{
    sim_server_t *server = crowd(sim, variant);
    static const int shares[] = {3, 4, 1};

    for (int i = 0; i < 3; i++)
        zk_shedding_limit(sim->servers[(server->index + i) % 3].replica, shares[i]);
    zk_shedding_to_limit(server->replica);
    watch_moves(sim, 1500);
    for (int i = 0; i < 3; i++) {
        expect_at(sim, &sim->servers[(server->index + i) % 3], shares[i]);
        zk_shedding_end_limit(sim->servers[(server->index + i) % 3].replica);
    }
}

const story_t sim_stories_draining[] = {
    {"drain", "a drained server takes no client", "drained_takes_clients", staying, drains, 3},
    {"drain in turns", "it lets its clients go a few at a time", "drains_at_once", staying, drains, 1},
    {"drain answers", "they get their answers first", "drain_cuts_requests", staying, drains_busy, 3},
    {"drain of the only server", "a client that has no other server keeps its session", "drain_refuses_for_good",
     staying, drains_only_server, 3},
    {"drain without a leader", "no client is let go while no server takes one", "drains_without_leader", staying,
     drains_without_leader, 3},
    {"rebalance", "each client that is let go lands where one is missing", "limit_takes_any", staying, rebalances, 3},
    {NULL, NULL, NULL, NULL, NULL, 0}};
