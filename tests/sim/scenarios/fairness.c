/* fairness.c -- plays stories of a busy client beside a quiet one, and of clients that a limit of rate slows down. */
#include "sim/scenarios/story.h"

enum { SHARE = 2, RATE = 10, SECONDS = 4 };

static void two_clients(sim_config_t *config)
{
    config->clients = 2;
    config->share_least = SHARE;
    config->sync_min_us = config->sync_max_us = 5 * SIM_MS;
}

static void limited(sim_config_t *config)
{
    story_with_heartbeats(config);
    two_clients(config);
    sim_config_limit_rate(config, RATE);
    config->think_us = 200 * SIM_MS;
}

static void move_to(sim_t *sim, sim_client_t *client, const sim_server_t *server)
{
    client->only_knows = server->index + 1;
    if (!story_is_at(client, server))
        sim_client_drop(sim, client, false);
    for (int ms = 0; ms < 10000 && !(story_is_at(client, server) && client->ops_count == 0); ms += 10)
        story_pass(sim, 10);
}

static void flood(sim_t *sim, sim_client_t *client)
{
    while (sim_client_set(sim, client)) {
    }
}

static void set_free(sim_t *sim)
{
    sim->clients[0].only_knows = sim->clients[1].only_knows = 0;
    story_hush(sim, false);
}

/* A write waits for the share that is under way when it comes, and one more may be answered beside it.  The variants
 * put each client at the leader or at a follower. */
static void writes_beside_a_flood(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *follower = story_follower(sim, 0);
    sim_client_t *busy = &sim->clients[0], *quiet = &sim->clients[1];

    story_hush(sim, true);
    move_to(sim, busy, variant & 1 ? leader : follower);
    move_to(sim, quiet, variant & 2 ? follower : leader);
    for (int round = 0; round < 10 && !sim->failed; round++) {
        int64_t before = busy->answers;

        if (!sim_client_set(sim, quiet))
            sim_fail(sim, "the quiet client is not connected");
        while (!sim->failed && quiet->ops_count > 0) {
            story_pass(sim, 1);
            if (round > 0) /* its server has seen the other client */
                flood(sim, busy);
        }
        if (busy->answers - before > 3 * SHARE)
            sim_fail(sim, "%" PRId64 " writes of the busy client were answered before one of the quiet client",
                     busy->answers - before);
    }
    if (busy->answers < 8 * SHARE)
        sim_fail(sim, "the busy client has only %" PRId64 " answers", busy->answers);
    set_free(sim);
}

static void slowed_through_an_election(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *server = story_follower(sim, variant);
    sim_client_t *clients = sim->clients;
    const sim_conn_t *conns[2];
    int64_t answers[2];

    story_hush(sim, true);
    move_to(sim, &clients[0], server);
    move_to(sim, &clients[1], server);
    for (int i = 0; i < 2; i++) {
        conns[i] = clients[i].conn;
        answers[i] = clients[i].answers;
    }
    for (int ms = 0; ms < SECONDS * 1000 && !sim->failed; ms += 10) {
        flood(sim, &clients[0]);
        flood(sim, &clients[1]);
        if (ms == 1000)
            story_off(sim, leader);
        story_pass(sim, 10);
        if (clients[0].conn != conns[0] || clients[1].conn != conns[1])
            sim_fail(sim, "a slowed client has lost its connection");
    }
    for (int i = 0; i < 2; i++)
        answers[i] = clients[i].answers - answers[i];
    if (answers[0] + answers[1] > RATE * (SECONDS + 1) + 1 || answers[0] < RATE || answers[1] < RATE)
        sim_fail(sim, "the clients have %" PRId64 " and %" PRId64 " answers", answers[0], answers[1]);
    story_on(sim, leader);
    set_free(sim);
}

const story_t sim_stories_fairness[] = {
    {"flood", "a write waits for few writes of a busy client at any server", "shares_without_bound", two_clients,
     writes_beside_a_flood, 4},
    {"rate", "slowed clients share their rate, and stay through an election (no mutation: it counts answers)", NULL,
     limited, slowed_through_an_election, 2},
    {NULL, NULL, NULL, NULL, NULL, 0}};
