/* congestion.c -- scenarios in which links between servers are congested, while those of clients are fast. */
#include "sim/scenarios/story.h"

#include <string.h>

enum { SERVERS = 4, OBSERVER = 3, DELAY_MS = 8000 /* two session timeouts, and less than syncLimit */ };

static void with_observer(sim_config_t *config)
{
    story_with_heartbeats(config);
    config->hand_over = UINT32_MAX; /* all servers offer all features */
    config->observers = 1;
    config->clients = SERVERS;
    config->think_us = 100 * SIM_MS;
}

static void with_observer_master(sim_config_t *config)
{
    with_observer(config);
    config->observer_masters = true;
}

/* Each server gets one client, which only pings. */
static void spread_clients(sim_t *sim)
{
    story_leader(sim, SERVERS);
    story_hush(sim, true);
    story_pass(sim, 500);
    for (int i = 0; i < SERVERS; i++) {
        sim->clients[i].only_knows = i + 1;
        sim_client_drop(sim, &sim->clients[i], false);
    }
    story_pass(sim, 3000);
}

static void end_congestion(sim_t *sim)
{
    memset(sim->congestion_us, 0, sizeof(sim->congestion_us));
    story_pass(sim, DELAY_MS);
    story_hush(sim, false);
}

/* The links of the servers from index FIRST on are congested in the direction SIDE. */
static void expect_service(sim_t *sim, int first, int side)
{
    const sim_conn_t *conns[SERVERS];

    spread_clients(sim);
    for (int i = 0; i < SERVERS; i++) {
        conns[i] = sim->clients[i].conn;
        sim->congestion_us[i][side] = i >= first ? DELAY_MS * SIM_MS : 0;
    }
    for (int ms = 0; ms < 3 * DELAY_MS && !sim->failed; ms += 50) {
        story_pass(sim, 50);
        for (int i = 0; i < SERVERS; i++)
            if (sim_server_is_in_doubt(sim, &sim->servers[i]))
                sim_fail(sim, "server %d stops serving reads", i + 1);
            else if (conns[i] == NULL || sim->clients[i].conn != conns[i])
                sim_fail(sim, "the client of server %d is disconnected", i + 1);
    }
    end_congestion(sim);
}

static void all_links_congested(sim_t *sim, int variant)
{
    expect_service(sim, 0, variant % 2);
}

static void observer_link_congested(sim_t *sim, int variant)
{
    expect_service(sim, OBSERVER, variant % 2);
}

static int count_serving_voters(const sim_t *sim)
{
    int count = 0;

    for (int i = 0; i < OBSERVER; i++)
        count += zk_zab_is_serving(zk_replica_zab(sim->servers[i].replica));
    return count;
}

/* The followers close their links, but the leader would notice that only after its clients' leases. */
static void replaced_behind_congestion(sim_t *sim, int variant)
{
    sim_server_t *leader;

    spread_clients(sim);
    leader = story_leader(sim, SERVERS);
    sim_server_pause(sim, leader, (1000 + 100 * variant) * SIM_MS);
    for (int i = 0; i < SERVERS; i++)
        sim->congestion_us[i][1] = DELAY_MS * SIM_MS;
    while (!sim->failed && count_serving_voters(sim) > 1)
        if (!sim_next(sim, sim->now_us + SIM_SECOND) || sim->now_us > leader->paused_until_us)
            sim_fail(sim, "the followers do not leave server %" PRId64, leader->sid);
    memset(sim->congestion_us, 0, sizeof(sim->congestion_us));
    story_pass(sim, 1500);
    if (sim_server_leads(sim, leader) || !sim_server_serves(sim, leader))
        sim_fail(sim, "server %" PRId64 " does not follow its successor", leader->sid);
    end_congestion(sim);
}

static void client_dies_behind_congestion(sim_t *sim, int variant)
{
    const sim_session_t *session;

    spread_clients(sim);
    session = zk_map64_get(&sim->history.sessions, (uint64_t)sim->clients[OBSERVER].session_id);
    sim->congestion_us[OBSERVER][variant % 2] = DELAY_MS * SIM_MS;
    sim_client_forget(sim, &sim->clients[OBSERVER]);
    story_pass(sim, 2 * DELAY_MS + 3 * sim->config.session_timeout_ms);
    if (session == NULL || session->closed_zxid == 0)
        sim_fail(sim, "congestion keeps the session of a dead client");
    end_congestion(sim);
}

/* The client of server VARIANT + 1 dies while the observer lags.  If HAS_MOVED, it used the observer earlier. */
static void expect_timely_expiry(sim_t *sim, int variant, bool has_moved)
{
    sim_client_t *client = &sim->clients[has_moved ? OBSERVER : variant];
    const sim_session_t *session;

    spread_clients(sim);
    if (has_moved)
        sim_client_drop(sim, client, false);
    else
        sim_client_forget(sim, client); /* it creates a new session */
    client->only_knows = variant + 1;
    client->stopping = true;
    story_pass(sim, has_moved ? 2 * sim->config.session_timeout_ms : 2000);
    session = zk_map64_get(&sim->history.sessions, (uint64_t)client->session_id);
    sim->congestion_us[OBSERVER][0] = DELAY_MS * SIM_MS;
    sim_client_forget(sim, client);
    story_pass(sim, sim->config.session_timeout_ms + 2 * sim->config.tick_ms);
    if (session == NULL || session->closed_zxid == 0)
        sim_fail(sim, "a lagging observer keeps the session of another server's client");
    end_congestion(sim);
}

static void other_client_dies(sim_t *sim, int variant)
{
    expect_timely_expiry(sim, variant, false);
}

static void former_client_dies(sim_t *sim, int variant)
{
    expect_timely_expiry(sim, variant, true);
}

static void with_long_sessions(sim_config_t *config)
{
    with_observer(config);
    config->session_timeout_ms = 20000;
}

/* A queue in a router fills within seconds, and delays the election links too. */
static void network_queue_fills(sim_t *sim, int variant)
{
    (void)variant;
    spread_clients(sim);
    for (; sim->far_us < 500 * SIM_MS && !sim->failed; sim->far_us += 5 * SIM_MS) {
        story_pass(sim, 40);
        for (int i = 0; i < SERVERS; i++) {
            const sim_server_t *server = &sim->servers[i];

            if (zk_zab_lacks_lease(zk_replica_zab(server->replica), sim->config.session_timeout_ms,
                                   sim_clock_mono_ms(&server->clock, sim->now_us)))
                sim_fail(sim, "server %d stops serving reads", i + 1);
        }
    }
    sim->far_us = 0;
    story_hush(sim, false);
}

static void with_longest_sessions(sim_config_t *config)
{
    with_observer(config);
    config->session_timeout_ms = 40000;
}

/* The follower loses its role after syncLimit, finds the same leader at once, and cannot join it. */
static void quorum_link_is_stuck(sim_t *sim, int variant)
{
    const sim_server_t *follower;
    const sim_conn_t *conn;

    spread_clients(sim);
    follower = story_follower(sim, variant);
    conn = sim->clients[follower->index].conn;
    sim->congestion_us[follower->index][0] = sim->congestion_us[follower->index][1] = 30 * SIM_SECOND;
    story_pass(sim, 15000);
    if (sim->clients[follower->index].conn == conn)
        sim_fail(sim, "a follower that cannot join its leader keeps its client");
    end_congestion(sim);
    story_pass(sim, 30000);
}

/* A new leader would need the congested follower.  In variant 1 the delay has only just begun to show. */
static void leader_stalls_beside_congestion(sim_t *sim, int variant)
{
    sim_server_t *leader;

    spread_clients(sim);
    leader = story_leader(sim, SERVERS);
    sim->congestion_us[story_follower(sim, variant)->index][0] = 3 * SIM_SECOND;
    story_pass(sim, variant == 0 ? 5000 : 1500);
    sim_server_pause(sim, leader, 4 * SIM_SECOND);
    for (int ms = 0; ms < 5000 && !sim->failed; ms += 50) {
        story_pass(sim, 50);
        for (int i = 0; i < SERVERS; i++) {
            const sim_server_t *server = &sim->servers[i];

            if (server != leader && (!sim_server_serves(sim, server) || sim_server_is_in_doubt(sim, server)))
                sim_fail(sim, "server %d stops serving reads after %d ms", i + 1, ms);
        }
    }
    end_congestion(sim);
}

const story_t sim_stories_congestion[] = {
    {"lag-stall", "a short stall causes no election that needs a congested link", "failover_ignores_link_lag",
     with_observer, leader_stalls_beside_congestion, 2},
    {"lag-lease", "followers renew their leases while old heartbeats still arrive", "late_heartbeat_hides_stall",
     with_observer, leader_stalls_beside_congestion, 1},
    {"late-close", "a replaced leader follows before its old links have closed", "replaced_leader_waits_for_links",
     with_observer, replaced_behind_congestion, 3},
    {"congested", "all servers keep their leases while the quorum links are congested",
     "heartbeats_wait_behind_proposals", with_observer_master, all_links_congested, 2},
    {"late-reports", "no session expires while its report waits on a congested link", "expiry_ignores_late_reports",
     with_observer, observer_link_congested, 2},
    {"late-obs", "the same for an observer of a follower", "lagging_observer_not_told", with_observer_master,
     observer_link_congested, 2},
    {"late-others", "a lagging server does not delay the sessions of other servers", "all_report_new_sessions",
     with_observer, other_client_dies, 3},
    {"late-former", "nor those of its former clients", "former_servers_stay", with_observer, former_client_dies, 3},
    {"queue", "the leases of long sessions outlast a queue in the network", "one_lease_for_all", with_long_sessions,
     network_queue_fills, 1},
    {"stuck", "a follower that reaches only the election port releases its clients", "held_while_leader_unreachable",
     with_longest_sessions, quorum_link_is_stuck, 1},
    /* This limits the rule of late-reports, and needs no rule of its own. */
    {"late-dead", "the session of a dead client expires although the congestion lasts", NULL, with_observer_master,
     client_dies_behind_congestion, 2},
    {NULL, NULL, NULL, NULL, NULL, 0}};
