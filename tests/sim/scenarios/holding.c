/* holding.c -- runs scenarios of connections that a server keeps while it has no role. */
#include "sim/scenarios/story.h"

#include <string.h>

/* Clients stay where they are, and have time. */
static void staying(sim_config_t *config)
{
    config->clients = 8;
    config->op_weights[SIM_OP_MOVE] = config->op_weights[SIM_OP_CLOSE] = 0;
    config->session_timeout_ms = 4000;
    config->sync_limit = 2;
    config->hand_over = UINT32_MAX; /* so that all name features */
    config->think_us = 4 * SIM_MS;
    config->calm_us = 10 * SIM_SECOND;
}

static void by_snapshots(sim_config_t *config)
{
    staying(config);
    config->force_snapshot_sync = true;
}

/* A snapshot can hide events from persistent watches, and from watches on missing znodes. */
static void one_time_watches(sim_config_t *config)
{
    by_snapshots(config);
    config->op_weights[SIM_OP_ADD_WATCH] = config->op_weights[SIM_OP_EXISTS] = 0;
}

static void only_writes(sim_config_t *config)
{
    memset(config->op_weights, 0, sizeof(config->op_weights));
    config->op_weights[SIM_OP_CREATE] = 1;
    config->op_weights[SIM_OP_SET_ANY] = 10;
}

static void writing(sim_config_t *config)
{
    staying(config);
    only_writes(config);
}

static void writing_by_snapshots(sim_config_t *config)
{
    by_snapshots(config);
    only_writes(config);
}

static void five_writing(sim_config_t *config)
{
    writing(config);
    config->voters = 5;
}

static void writing_with_leases(sim_config_t *config)
{
    writing(config);
    story_with_heartbeats(config);
    config->session_timeout_ms = 40000;
    config->think_us = 50 * SIM_MS;
}

static void with_small_links(sim_config_t *config)
{
    writing_with_leases(config);
    config->snap_count = 100000;
    config->history_count_max = 5;
    config->link_bytes_max = 16 * 1024;
}

static void coming_and_going(sim_config_t *config)
{
    by_snapshots(config);
    memset(config->op_weights, 0, sizeof(config->op_weights));
    config->op_weights[SIM_OP_CREATE] = 4;
    config->op_weights[SIM_OP_DELETE] = config->op_weights[SIM_OP_EXISTS] = 20;
}

static void holding_long(sim_config_t *config)
{
    staying(config);
    config->hold_ms = 60000;
}

/* Let the first client connect to SERVER, and return it. */
static sim_client_t *client_at(sim_t *sim, const sim_server_t *server)
{
    sim_client_t *client = &sim->clients[0];

    for (int tries = 0; !sim->failed && !story_is_at(client, server); tries++) {
        if (tries == 200)
            sim_fail(sim, "no client comes to server %" PRId64, server->sid);
        sim_client_drop(sim, client, false);
        story_pass(sim, 50);
    }
    story_commits(sim, 30);
    return client;
}

/* ---- connections that must stay ---- */

typedef struct stayers {
    const sim_conn_t *conns[SIM_CLIENTS_MAX]; /* NULL: that client may lose its connection */
    int64_t answers[SIM_CLIENTS_MAX];
} stayers_t;

/* The clients of all servers but EXCEPT, which may be NULL. */
static stayers_t note_clients(const sim_t *sim, const sim_server_t *except)
{
    stayers_t stayers = {{NULL}, {0}};

    for (int i = 0; i < sim->clients_count; i++) {
        const sim_client_t *client = &sim->clients[i];

        if (client->state == SIM_CLIENT_CONNECTED && (except == NULL || !story_is_at(client, except)))
            stayers.conns[i] = client->conn;
        stayers.answers[i] = client->answers + client->ops_count;
    }
    return stayers;
}

static void check_stayed(sim_t *sim, const stayers_t *stayers)
{
    story_pass(sim, 300);
    for (int i = 0; i < sim->clients_count; i++)
        if (stayers->conns[i] != NULL && sim->clients[i].conn != stayers->conns[i])
            sim_fail(sim, "client %d has lost its connection", i);
        else if (stayers->conns[i] != NULL && sim->clients[i].answers <= stayers->answers[i])
            sim_fail(sim, "client %d gets no answers", i);
}

static void leader_fails(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3);
    stayers_t stayers;

    story_commits(sim, 50 + variant);
    story_slow_disk(sim, story_follower(sim, 0), 10); /* so that logs have txns that are not committed */
    story_slow_disk(sim, story_follower(sim, 1), 10);
    story_pass(sim, 20);
    stayers = note_clients(sim, leader);
    sim_server_crash(sim, leader, variant % 2 == 0, 3600 * SIM_SECOND);
    story_leader(sim, 2);
    check_stayed(sim, &stayers);
    story_on(sim, leader);
    for (int i = 0; i < sim->servers_count; i++)
        story_slow_disk(sim, &sim->servers[i], 1);
}

/* The leader logs writes that reach nobody, and is replaced. */
static void leader_returns(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3);
    stayers_t stayers;

    client_at(sim, old);
    stayers = note_clients(sim, NULL);
    if (variant % 2 == 0)
        sim_server_pause(sim, old, 1200 * SIM_MS);
    else
        story_cut(sim, old, true);
    story_pass(sim, 1200);
    if (variant % 2 == 1)
        story_cut(sim, old, false);
    story_pass(sim, 1500);
    if (story_leader(sim, 3) == old)
        sim_fail(sim, "the leader was not replaced");
    check_stayed(sim, &stayers);
    if (sim->stats.truncations > 0)
        sim_fail(sim, "the former leader has loaded its state again");
}

/* A follower misses more than fits its link, in two epochs. */
static void follower_is_far_behind(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *follower = story_follower(sim, variant % 2);
    int64_t snapshots;
    stayers_t stayers;

    client_at(sim, follower);
    snapshots = sim->stats.snapshots_received;
    stayers = note_clients(sim, NULL);
    story_cut(sim, follower, true);
    story_pass(sim, 1500);
    sim_hand_over(sim, leader, story_follower(sim, 1 - variant % 2)->sid);
    story_pass(sim, 1500);
    story_end_link(sim, follower);
    story_cut(sim, follower, false);
    story_pass(sim, 1500);
    check_stayed(sim, &stayers);
    if (sim->stats.snapshots_received != snapshots)
        sim_fail(sim, "a server that holds clients gets a snapshot");
}

/* A follower does not hear its leader, which makes txns of its requests, and commits them late. */
static void follower_returns(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *follower = story_follower(sim, 0), *other = story_follower(sim, 1);

    client_at(sim, follower);
    story_pass(sim, variant);
    sim_disk_hang(&other->disk, sim->now_us + 300 * SIM_MS, 0);
    sim_block(sim, leader->index, follower->index, true);
    story_pass(sim, 30);
    story_end_link(sim, follower);
    sim_block(sim, leader->index, follower->index, false);
    story_serves(sim, follower);
    story_commits(sim, 50);
}

/* ---- output that must not be sent ---- */

static void cut_off_pair(sim_t *sim, const sim_server_t *leader, const sim_server_t *follower, bool on)
{
    for (int i = 0; i < sim->servers_count; i++) {
        if (i == leader->index || i == follower->index)
            continue;
        sim_block(sim, leader->index, i, on);
        sim_block(sim, i, leader->index, on);
        sim_block(sim, follower->index, i, on);
        sim_block(sim, i, follower->index, on);
    }
}

/* A follower logs writes that reach no quorum, and applies them when its role ends. */
static void minority_is_cut_off(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 5), *follower = story_follower(sim, 0);

    client_at(sim, follower);
    story_pass(sim, variant);
    cut_off_pair(sim, old, follower, true);
    story_pass(sim, 1100);
    cut_off_pair(sim, old, follower, false);
    story_leader(sim, 5);
    story_commits(sim, 50);
}

/* The clients of a follower only wait for events while it is away. */
static void watchers_wait(sim_t *sim, int variant)
{
    sim_server_t *follower;
    int64_t resumed;

    story_leader(sim, 3);
    follower = story_follower(sim, variant % 2);
    for (int round = 0; round < 4 && !sim->failed; round++) {
        client_at(sim, follower);
        story_commits(sim, 100);
        story_hush(sim, true);
        story_pass(sim, 50);
        story_cut(sim, follower, true);
        for (int i = 0; i < sim->clients_count; i++)
            sim->clients[i].stopping = story_is_at(&sim->clients[i], follower);
        while (!sim->failed && sim_server_serves(sim, follower))
            story_pass(sim, 10);
        story_cut(sim, follower, false);
        story_serves(sim, follower);
        story_pass(sim, 50);
        story_hush(sim, false);
    }
    resumed = zk_replica_stats(follower->replica)->held_resumed;
    if (resumed == 0 && sim->config.op_weights[SIM_OP_SET_ANY] > 0)
        sim_fail(sim, "no connection of server %" PRId64 " has outlived a snapshot", follower->sid);
}

static void rejoin_under_new_leader(sim_t *sim, sim_server_t *leader, const sim_server_t *follower)
{
    sim_server_crash(sim, leader, false, 3600 * SIM_SECOND);
    while (!sim->failed && sim_server_serves(sim, follower))
        story_pass(sim, 10);
    story_cut(sim, follower, false);
    story_leader(sim, 2);
    story_pass(sim, 100);
}

/* A client leaves a follower that is cut off with its writes, and which does not notice.  It writes elsewhere, and then
 * an election makes the ensemble forget where its session is. */
static void client_has_left(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *follower = story_follower(sim, variant % 2);
    const sim_server_t *other = story_follower(sim, 1 - variant % 2);
    sim_client_t *client = client_at(sim, follower);

    story_hush(sim, true);
    story_pass(sim, 50);
    story_cut(sim, follower, true);
    client->stopping = false;
    story_pass(sim, 30);
    client->avoids = follower->index + 1;
    sim_client_drop(sim, client, true);
    client_at(sim, other); /* where it need not renew its session after the election */
    story_hush(sim, true);
    story_pass(sim, 50);
    rejoin_under_new_leader(sim, leader, follower);
    client->avoids = 0;
    story_hush(sim, false);
    story_on(sim, leader);
}

/* CLIENT opens a new connection to SERVER.  Its old server does not notice. */
static void reconnect_to(sim_t *sim, sim_client_t *client, const sim_server_t *server)
{
    client->only_knows = server->index + 1;
    sim_client_drop(sim, client, true);
    story_pass(sim, 100);
    if (!story_is_at(client, server))
        sim_fail(sim, "the client cannot connect to server %" PRId64, server->sid);
    client->only_knows = 0;
}

/* As client_has_left, but the only write on the new connection has the xid of the first held write. */
static void client_restarts_xids(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *follower = story_follower(sim, variant % 2);
    const sim_server_t *other = story_follower(sim, 1 - variant % 2);
    sim_client_t *client = client_at(sim, follower);

    story_hush(sim, true);
    reconnect_to(sim, client, follower);
    story_cut(sim, follower, true);
    sim_client_set(sim, client);
    sim_client_set(sim, client);
    story_pass(sim, 30);
    reconnect_to(sim, client, other);
    sim_client_set(sim, client);
    story_pass(sim, 50);
    rejoin_under_new_leader(sim, leader, follower);
    story_hush(sim, false);
    story_on(sim, leader);
}

static void no_leader_comes(sim_t *sim, int variant)
{
    sim_server_t *follower;
    sim_client_t *client;
    const sim_conn_t *conn;
    int64_t heard_us = 0;

    story_leader(sim, 3);
    follower = story_follower(sim, variant % 2);
    client = client_at(sim, follower);
    conn = client->conn;
    story_cut(sim, follower, true);
    while (!sim->failed && client->conn == conn) {
        heard_us = client->heard_us;
        story_pass(sim, 1);
    }
    if (sim->now_us - heard_us > sim->config.session_timeout_ms * SIM_MS * 3 / 5)
        sim_fail(sim, "client %d is held for %" PRId64 " ms", client->index, (sim->now_us - heard_us) / SIM_MS);
    story_cut(sim, follower, false);
}

static void cut_off_for_sync_limit(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *server = variant == 0 ? leader : story_follower(sim, 0);
    const sim_client_t *client = client_at(sim, server);
    const sim_conn_t *conn = client->conn;

    story_cut(sim, server, true);
    story_pass(sim, sim->config.sync_limit * sim->config.tick_ms + 500);
    if (client->conn == conn)
        sim_fail(sim, "client %d waits longer than syncLimit for a server that is cut off", client->index);
    story_cut(sim, server, false);
}

const story_t sim_stories_holding[] = {
    {"held", "clients of followers stay connected while the leader is replaced, and get all answers",
     "held_writes_never_match", staying, leader_fails, 12},
    {"claims", "a follower that returns to its leader submits no write twice", "same_epoch_without_claims", writing,
     follower_returns, 6},
    {"kept output", "a server without a role answers nothing", "held_output_sent", five_writing, minority_is_cut_off,
     4},
    {"truncated output", "answers from txns that are truncated are never sent", "held_output_survives_reload",
     five_writing, minority_is_cut_off, 4},
    {"withdrawn", "the clients of a replaced leader stay connected, and their writes succeed",
     "deserted_leader_applies_proposals", writing_with_leases, leader_returns, 4},
    {"far behind", "a server that holds clients catches up from the log", "held_clients_get_snapshot", with_small_links,
     follower_is_far_behind, 8},
    {"no hold after syncLimit", "a server that is cut off keeps no client longer than ZooKeeper",
     "cut_off_server_holds", writing_with_leases, cut_off_for_sync_limit, 2},
    {"snapshot events", "watches fire for the changes that a snapshot brings", "snapshot_fires_no_watches",
     one_time_watches, watchers_wait, 16},
    {"hidden znodes", "a client whose watch may have missed a znode in a snapshot is closed", "snapshot_hides_znodes",
     coming_and_going, watchers_wait, 4},
    {"moved", "writes of a connection that its client has left do not follow its later ones", "held_although_moved",
     writing, client_has_left, 4},
    {"moved unseen", "the same if a snapshot hides the later ones", "claim_ignores_writes", writing_by_snapshots,
     client_has_left, 4},
    {"same xid", "a txn of another connection resolves no held write, even if the xids are equal",
     "forwards_client_xid", writing, client_restarts_xids, 4},
    {"overdue", "a held client is closed before it would give up by itself", "held_until_timeout", holding_long,
     no_leader_comes, 2},
    {NULL, NULL, NULL, NULL, NULL, 0}};
