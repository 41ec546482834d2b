/* leases.c -- scenarios of a client whose server is cut off from the quorum, so that its session expires.
 *
 * checkers/belief.c notices if the client could still believe in the session then. */
#include "sim/scenarios/story.h"

#include "replica/requests/long_reads.h"

/* Short ticks, because expiry is rounded up to one. */
static void three(sim_config_t *config)
{
    story_with_heartbeats(config);
    config->tick_ms = 200;
    config->init_limit = config->sync_limit = 50;
    config->think_us = 20 * SIM_MS;
    config->clients = 2;
    config->op_weights[SIM_OP_MOVE] = config->op_weights[SIM_OP_CLOSE] = 0;
}

static void five(sim_config_t *config)
{
    three(config);
    config->voters = 5;
}

static void watching(sim_config_t *config)
{
    three(config);
    config->op_weights[SIM_OP_ADD_WATCH] = 40;
}

static void with_observer_master(sim_config_t *config)
{
    three(config);
    config->observers = 1;
    config->observer_masters = true;
}

/* Let client 0 reach no server but SERVER; or all again. */
static void confine(sim_t *sim, const sim_server_t *server, bool on)
{
    int i;

    for (i = 0; i < sim->servers_count; i++)
        if (i != server->index)
            sim_block(sim, sim_client_place(0), i, on);
}

/* Client 0 has a session at SERVER, sends only pings, and is about to send the next one. */
static void settle_at(sim_t *sim, const sim_server_t *server)
{
    sim_client_t *client = &sim->clients[0];
    int i;

    client->stopping = true;
    for (i = 0; i < 200 && (client->state != SIM_CLIENT_CONNECTED || client->server != server->index); i++) {
        sim_client_drop(sim, client, false);
        story_pass(sim, 60);
    }
    if (i == 200)
        sim_fail(sim, "client 0 gets no session at server %" PRId64, server->sid);
    confine(sim, server, true);
    story_pass(sim, 500);
    while (!sim->failed && sim->now_us - client->sent_us < (client->timeout_ms / 3 - 100) * SIM_MS)
        story_pass(sim, 5);
}

static bool is_closed(const sim_t *sim, int64_t session_id)
{
    const sim_session_t *session = zk_map64_get(&sim->history.sessions, (uint64_t)session_id);

    return session != NULL && session->closed_zxid != 0;
}

/* Client 0, at SERVER, pings all the time until its session is expired. */
static void ping_until_expired(sim_t *sim, const sim_server_t *server)
{
    sim_client_t *client = &sim->clients[0];
    int64_t session_id = client->session_id, end_us = sim->now_us + 9 * SIM_SECOND;

    while (!sim->failed && !is_closed(sim, session_id)) {
        client->sent_us = 0;
        story_pass(sim, 50);
        if (sim->now_us > end_us)
            sim_fail(sim, "the session of a client that is cut off does not expire");
    }
    confine(sim, server, false);
    client->stopping = false;
}

static void cut_off(sim_t *sim, const sim_server_t *server)
{
    settle_at(sim, server);
    story_cut(sim, server, true);
    ping_until_expired(sim, server);
    story_cut(sim, server, false);
}

static void leader_cut_off(sim_t *sim, int variant)
{
    (void)variant;
    cut_off(sim, story_leader(sim, 3));
}

static void follower_cut_off(sim_t *sim, int variant)
{
    story_leader(sim, 3);
    cut_off(sim, story_follower(sim, variant % 2));
}

static void observer_cut_off(sim_t *sim, int variant)
{
    (void)variant;
    story_leader(sim, 4);
    cut_off(sim, &sim->servers[3]);
}

/* Heartbeats and commits still come. */
static void follower_not_heard(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *follower = story_follower(sim, variant % 2);

    settle_at(sim, follower);
    sim_block(sim, follower->index, leader->index, true);
    ping_until_expired(sim, follower);
    sim_block(sim, follower->index, leader->index, false);
}

/* The other client changes what client 0 watches. */
static void events_of_unheard_follower(sim_t *sim, int variant)
{
    story_leader(sim, 3);
    sim->clients[1].avoids = story_follower(sim, variant % 2)->index + 1;
    sim_client_drop(sim, &sim->clients[1], false);
    story_pass(sim, 1000);
    follower_not_heard(sim, variant);
    sim->clients[1].avoids = 0;
}

/* The client connects again and again, and its leader could renew the session without asking anybody. */
static void renewals_at_cut_off_leader(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3);
    int i;

    (void)variant;
    settle_at(sim, leader);
    story_cut(sim, leader, true);
    for (i = 0; i < 100; i++) {
        sim_client_drop(sim, &sim->clients[0], false);
        story_pass(sim, 40);
    }
    ping_until_expired(sim, leader);
    story_cut(sim, leader, false);
}

static void cut_pair(sim_t *sim, const sim_server_t *a, const sim_server_t *b, bool on)
{
    int i;

    for (i = 0; i < sim->servers_count; i++) {
        if (i == a->index || i == b->index)
            continue;
        sim_block(sim, a->index, i, on);
        sim_block(sim, i, a->index, on);
        sim_block(sim, b->index, i, on);
        sim_block(sim, i, b->index, on);
    }
}

static void minority(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 5), *follower = story_follower(sim, variant);

    settle_at(sim, follower);
    cut_pair(sim, leader, follower, true);
    ping_until_expired(sim, follower);
    cut_pair(sim, leader, follower, false);
}

static void dead_client_at_flapping_member(sim_t *sim, int variant)
{
    sim_server_t *follower;
    int64_t session_id;
    int i;

    story_leader(sim, 3);
    follower = story_follower(sim, variant % 2);
    settle_at(sim, follower);
    session_id = sim->clients[0].session_id;
    sim_block(sim, sim_client_place(0), follower->index, true);
    for (i = 0; i < 12; i++) { /* three timeouts */
        sim_server_pause(sim, follower, 700 * SIM_MS);
        story_pass(sim, 1000);
    }
    if (!is_closed(sim, session_id))
        sim_fail(sim, "a flapping member keeps the session of a dead client");
    sim_block(sim, sim_client_place(0), follower->index, false);
    confine(sim, follower, false);
    sim->clients[0].stopping = false;
}

static void with_long_reads(sim_config_t *config)
{
    three(config);
    config->read_step_cost = 1;
    config->op_weights[SIM_OP_CHILDREN] = 100;
}

static void lease_expires_during_long_read(sim_t *sim, int variant)
{
    sim_server_t *follower;
    int64_t end_us;

    story_leader(sim, 3);
    follower = story_follower(sim, variant % 2);
    sim->clients[0].only_knows = follower->index + 1;
    sim_client_drop(sim, &sim->clients[0], false);
    end_us = sim->now_us + 60 * SIM_SECOND;
    while (!sim->failed && !zk_long_reads_has_more(follower->replica)) {
        sim_run_until(sim, sim->now_us + 40);
        if (sim->now_us > end_us)
            sim_fail(sim, "no long read begins");
    }
    story_cut(sim, follower, true);
    sim_server_pause(sim, follower, 1200 * SIM_MS);
    story_pass(sim, 1500);
    story_cut(sim, follower, false);
    sim->clients[0].only_knows = 0;
}

static void with_long_sessions(sim_config_t *config)
{
    three(config);
    config->session_timeout_ms = 12000; /* a lease of 3 s */
    config->tick_ms = 2000;
    config->init_limit = config->sync_limit = 5;
}

/* A follower or the leader is cut off, or a follower hears its leader but is not heard. */
static void isolated_server_disconnects(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *server = variant == 1 ? leader : story_follower(sim, 0);
    const sim_conn_t *conn;

    settle_at(sim, server);
    conn = sim->clients[0].conn;
    for (int i = 0; i < sim->servers_count; i++)
        sim_block(sim, server->index, i, true);
    if (variant < 2)
        story_cut(sim, server, true);
    story_pass(sim, 4500);
    if (sim->clients[0].conn != conn)
        sim_fail(sim, "an isolated server disconnects its client before holdClientsMs");
    story_pass(sim, 1000);
    if (sim->clients[0].conn == conn)
        sim_fail(sim, "an isolated server keeps its client");
    for (int i = 0; i < sim->servers_count; i++)
        sim_block(sim, server->index, i, false);
    if (variant < 2)
        story_cut(sim, server, false);
    confine(sim, server, false);
    sim->clients[0].stopping = false;
}

/* One follower is down, and the other stalls for longer than the shortest lease and holdClientsMs. */
static void only_follower_stalls(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3);
    sim_server_t *down = story_follower(sim, variant), *other = story_follower(sim, 1 - variant);
    const sim_conn_t *conn;

    settle_at(sim, leader);
    conn = sim->clients[0].conn;
    story_off(sim, down);
    sim_server_pause(sim, other, 4 * SIM_SECOND);
    story_pass(sim, 3800);
    sim->clients[0].sent_us = 0; /* it pings */
    story_pass(sim, 100);
    if (sim->clients[0].conn != conn || sim->now_us - sim->clients[0].heard_us > 100 * SIM_MS)
        sim_fail(sim, "a client with a long timeout gets no response during a short stall");
    story_on(sim, down);
    confine(sim, leader, false);
    sim->clients[0].stopping = false;
}

static void with_longest_sessions(sim_config_t *config)
{
    with_long_sessions(config);
    config->session_timeout_ms = 40000;
}

/* A stall of the first leader causes a backoff of 8 s.  Returns a follower of the next one, at which client 0 is. */
static sim_server_t *begin_backoff(sim_t *sim, int variant)
{
    sim_server_pause(sim, story_leader(sim, 3), 4 * SIM_SECOND);
    story_pass(sim, 5000);
    story_leader(sim, 3);
    settle_at(sim, story_follower(sim, variant));
    return story_follower(sim, variant);
}

static void cut_link(sim_t *sim, const sim_server_t *a, const sim_server_t *b, bool on)
{
    sim_block(sim, a->index, b->index, on);
    sim_block(sim, b->index, a->index, on);
}

static void ping_for(sim_t *sim, int ms)
{
    for (; ms > 0; ms -= 50) {
        sim->clients[0].sent_us = 0;
        story_pass(sim, 50);
    }
}

/* The followers renew each other's leases while the leader is cut off.  Then it reaches only the other one again. */
static void leader_returns_to_one_follower(sim_t *sim, int variant)
{
    sim_server_t *follower = begin_backoff(sim, variant), *leader = story_leader(sim, 3);

    cut_link(sim, leader, follower, true);
    story_cut(sim, leader, true);
    ping_for(sim, 6000);
    story_cut(sim, leader, false);
    ping_until_expired(sim, follower);
    cut_link(sim, leader, follower, false);
}

static void leader_stalls_after_cut(sim_t *sim, int variant)
{
    sim_server_t *follower = begin_backoff(sim, variant), *leader = story_leader(sim, 3);

    cut_link(sim, leader, follower, true);
    ping_for(sim, 1800);
    sim_server_pause(sim, leader, 1200 * SIM_MS);
    ping_until_expired(sim, follower);
    cut_link(sim, leader, follower, false);
}

const story_t sim_stories_leases[] = {
    {"lease-leader", "a leader without a quorum stops answering before its successor expires a session",
     "leader_without_lease", three, leader_cut_off, 1},
    {"lease-learner", "so does a follower that is cut off", "learner_without_lease", three, follower_cut_off, 1},
    {"lease-unheard", "so does one that the leader does not hear", "old_heartbeat_confirms", three,
     follower_not_heard, 2},
    {"lease-minority", "so does one whose leader has no quorum", "unconfirmed_leader_confirms", five, minority, 2},
    {"lease-events", "a server without a lease sends no watch events", "output_ignores_lease", watching,
     events_of_unheard_follower, 2},
    {"lease-renewal", "nor does it renew a session", NULL, three, renewals_at_cut_off_leader, 1},
    {"lease-long", "nor does it finish a long read", NULL, with_long_reads,
     lease_expires_during_long_read, 2},
    {"isolated", "a server that stays without a lease disconnects its clients", "isolated_server_keeps_clients",
     with_long_sessions, isolated_server_disconnects, 3},
    {"lease-own", "the lease of a session is a quarter of its own timeout", "one_lease_for_all", with_longest_sessions,
     only_follower_stalls, 2},
    {"no-quorum", "a leader that hears no quorum expires no session", "expires_without_quorum", three,
     leader_returns_to_one_follower, 2},
    {"no-quorum-end", "and afterwards postpones all deadlines", "stall_is_not_measured", three,
     leader_returns_to_one_follower, 2},
    {"witness-late", "witnesses add to a lease only the time for which the leader stalls", "witnesses_renew_in_full",
     three, leader_stalls_after_cut, 2},
    {"reprieve", "sessions of a silent follower last until its clients must have noticed",
     "silent_learner_loses_sessions", three, follower_cut_off, 2},
    {"reprieve-obs", "the same for an observer of a follower", "silent_observer_not_told", with_observer_master,
     observer_cut_off, 2},
    {"reprieve-end", "a flapping member does not keep the session of a dead client", "reprieves_without_end", three,
     dead_client_at_flapping_member, 1},
    {NULL, NULL, NULL, NULL, NULL, 0}};
