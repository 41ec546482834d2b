/* silence.c -- scenarios of a leader that falls silent, and of delays and pauses that must not look like one. */
#include "sim/scenarios/story.h"

static void three(sim_config_t *config)
{
    story_with_heartbeats(config);
    config->clients = 8;
    config->think_us = 60 * SIM_MS;
}

static void five(sim_config_t *config)
{
    three(config);
    config->voters = 5;
}

/* For long stories. */
static void three_quiet(sim_config_t *config)
{
    story_with_heartbeats(config);
    config->session_timeout_ms = 20000;
}

static void with_disk_timeout(sim_config_t *config)
{
    three_quiet(config);
    config->hand_over = UINT32_MAX; /* only these servers get the timeout */
    config->disk_timeout_ms = 2000;
}

static void with_observer(sim_config_t *config)
{
    three(config);
    config->observers = 1;
}

static void with_observer_master(sim_config_t *config)
{
    with_observer(config);
    config->observer_masters = true;
}

static void master_with_snapshots(sim_config_t *config)
{
    with_observer_master(config);
    config->force_snapshot_sync = true;
}

static void five_with_plain(sim_config_t *config)
{
    five(config);
    config->plain_sid = 1;
}

/* All serve, at a moment that depends on VARIANT.  Returns the leader. */
static sim_server_t *begin(sim_t *sim, int variant)
{
    story_leader(sim, sim->servers_count);
    story_pass(sim, 1000 + 37 * variant);
    return story_leader(sim, sim->servers_count);
}

static int64_t epoch_of(const sim_server_t *server)
{
    return zk_zab_current_epoch(zk_replica_zab(server->replica));
}

/* ---- a silent leader ---- */

static void expect_write_after(sim_t *sim, int64_t epoch, int64_t limit_ms)
{
    int64_t began_us = sim->now_us;

    while (!sim->failed && sim_history_last(&sim->history) >> 32 <= epoch) {
        story_pass(sim, 1);
        if (sim->now_us - began_us > limit_ms * SIM_MS)
            sim_fail(sim, "no new leader has committed a write within %" PRId64 " ms", limit_ms);
    }
    sim_trace(sim, "writes have paused for %" PRId64 " ms", (sim->now_us - began_us) / SIM_MS);
}

/* The leader is suspended or cut off. */
static void replace_within(sim_t *sim, int variant, int64_t limit_ms)
{
    sim_server_t *leader = begin(sim, variant);
    int64_t epoch = epoch_of(leader);

    if (variant % 2 == 0)
        sim_server_pause(sim, leader, 2 * SIM_SECOND);
    else
        story_cut(sim, leader, true);
    expect_write_after(sim, epoch, limit_ms);
    if (variant % 2 == 1)
        story_cut(sim, leader, false);
}

static void silent_leader(sim_t *sim, int variant)
{
    replace_within(sim, variant, 1000);
}

static void five_with_bypass(sim_config_t *config)
{
    five(config);
    config->hand_over = UINT32_MAX; /* all servers offer all features */
}

/* One follower is congested.  The link of another, which the new quorum needs, has recovered. */
static void quorum_without_congestion(sim_t *sim, int variant)
{
    int64_t *lasting_us, *passing_us;

    begin(sim, variant);
    lasting_us = &sim->congestion_us[story_follower(sim, 0)->index][0];
    passing_us = &sim->congestion_us[story_follower(sim, 1)->index][0];
    *lasting_us = *passing_us = SIM_SECOND;
    story_pass(sim, 1500);
    *passing_us = 0;
    story_pass(sim, 500);
    replace_within(sim, variant, 1000);
    *lasting_us = 0;
}

static void no_wait_for_its_vote(sim_t *sim, int variant)
{
    replace_within(sim, variant, 690);
}

static void block_toward(sim_t *sim, const sim_server_t *server, bool on)
{
    int i;

    for (i = 0; i < sim->servers_count; i++)
        sim_block(sim, i, server->index, on);
}

static void deaf_leader(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    block_toward(sim, leader, true);
    expect_write_after(sim, epoch_of(leader), 1600);
    block_toward(sim, leader, false);
}

/* The other follower has restarted, and so has no leader to miss. */
static void looking_voter(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *follower = story_follower(sim, variant % 2);

    story_cut(sim, leader, true);
    sim_server_crash(sim, follower, false, 50 * SIM_MS);
    expect_write_after(sim, epoch_of(leader), 1200);
    story_cut(sim, leader, false);
}

/* A follower that is cut off agrees, and the other one leaves the stalled leader.  The first then receives the leader's
 * old packets before it learns of that. */
static void late_packets_after_agreement(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    const sim_server_t *late = story_follower(sim, variant % 2), *other = story_follower(sim, 1 - variant % 2);

    block_toward(sim, late, true);
    sim_block(sim, late->index, leader->index, true);
    story_pass(sim, 1000);
    sim_server_pause(sim, leader, 4 * SIM_SECOND);
    while (!sim->failed && sim_server_serves(sim, other))
        story_pass(sim, 1);
    sim_block(sim, leader->index, late->index, false);
    sim_block(sim, late->index, leader->index, false);
    story_pass(sim, 150);
    sim_block(sim, other->index, late->index, false);
    expect_write_after(sim, epoch_of(leader), 500);
}

/* The server that the observer follows is cut off. */
static void observer_goes_on(sim_t *sim, int variant)
{
    sim_server_t *observer = &sim->servers[sim->config.voters], *master;
    int served;

    begin(sim, variant);
    master = &sim->servers[zk_zab_master(zk_replica_zab(observer->replica)) - 1];
    served = observer->served;
    story_cut(sim, master, true);
    story_pass(sim, 1500);
    if (observer->served == served)
        sim_fail(sim, "the observer follows no other server after 1500 ms");
    story_cut(sim, master, false);
}

/* The follower that the observer follows stalls briefly, and is then cut off. */
static void observer_waits_for_follower(sim_t *sim, int variant)
{
    sim_server_t *observer = &sim->servers[sim->config.voters], *master;
    int served;

    begin(sim, variant);
    master = &sim->servers[zk_zab_master(zk_replica_zab(observer->replica)) - 1];
    served = observer->served;
    sim_server_pause(sim, master, (800 + 4000 * variant) * SIM_MS);
    story_pass(sim, 6000);
    if (observer->served != served || !sim_server_serves(sim, observer))
        sim_fail(sim, "the observer leaves a follower before syncLimit");
    story_cut(sim, master, true);
    story_pass(sim, sim->config.sync_limit * sim->config.tick_ms + 1500);
    if (observer->served == served)
        sim_fail(sim, "the observer follows no other server after syncLimit");
    story_cut(sim, master, false);
}

/* Whichever follower the observer had, it does not wait for the leader that the others have replaced. */
static void observer_avoids_former_leader(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, 0), *observer = &sim->servers[sim->config.voters];
    int served;

    for (int i = 0; i < variant; i++) {
        story_end_link(sim, observer);
        story_pass(sim, 500);
    }
    served = observer->served;
    story_cut(sim, leader, true);
    story_pass(sim, 2000);
    if (observer->served == served)
        sim_fail(sim, "the observer does not follow the new leader after 2000 ms");
    story_cut(sim, leader, false);
}

/* The follower that the observer turns to lacks txns that the observer has. */
static void observer_is_ahead(sim_t *sim, int variant)
{
    const sim_server_t *leader = begin(sim, variant);
    sim_server_t *observer = &sim->servers[sim->config.voters];
    const sim_server_t *master = &sim->servers[zk_zab_master(zk_replica_zab(observer->replica)) - 1];
    const sim_server_t *behind = story_follower(sim, master == story_follower(sim, 0) ? 1 : 0);

    sim_block(sim, leader->index, behind->index, true);
    story_pass(sim, 100);
    sim_block(sim, master->index, observer->index, true);
    story_end_link(sim, observer);
    story_pass(sim, 5000);
    sim_block(sim, leader->index, behind->index, false);
    sim_block(sim, master->index, observer->index, false);
    story_serves(sim, observer);
}

static void replaced_leader_wakes(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, 8 * variant);
    int64_t epoch = epoch_of(leader);

    sim_server_pause(sim, leader, 1000 * SIM_MS);
    story_pass(sim, 1200);
    if (epoch_of(leader) == epoch)
        sim_fail(sim, "the replaced leader does not follow 200 ms after its pause");
}

/* ---- one election ---- */

static void expect_one_election(sim_t *sim, int64_t epoch)
{
    int64_t elections = epoch_of(story_leader(sim, sim->servers_count)) - epoch;

    if (elections != 1)
        sim_fail(sim, "the stalls have caused %" PRId64 " elections", elections);
}

static void repeated_stalls(sim_t *sim, int variant)
{
    int64_t epoch = epoch_of(begin(sim, variant));

    for (int i = 0; i < 4 && !sim->failed; i++) {
        sim_server_pause(sim, story_leader(sim, sim->servers_count), 900 * SIM_MS);
        story_pass(sim, variant == 0 ? 6000 : 70000); /* or until the measured gaps are forgotten */
    }
    expect_one_election(sim, epoch);
}

/* The first stall causes an election and a backoff.  Then a client of server VARIANT + 1 dies. */
static void dead_client_during_stalls(sim_t *sim, int variant)
{
    sim_client_t *client = &sim->clients[0];
    const sim_session_t *session;

    sim_server_pause(sim, begin(sim, variant), 2500 * SIM_MS);
    story_pass(sim, 4000);
    story_hush(sim, true);
    client->only_knows = variant + 1;
    sim_client_drop(sim, client, false);
    story_pass(sim, 2000);
    session = zk_map64_get(&sim->history.sessions, (uint64_t)client->session_id);
    sim_client_forget(sim, client);
    for (int i = 0; i < 3 && !sim->failed; i++) { /* one timeout, the stalls, and a tick for rounding */
        story_pass(sim, 4000);
        sim_server_pause(sim, story_leader(sim, 3), (variant == 0 ? 1500 : 2500) * SIM_MS);
        story_pass(sim, 6000);
    }
    if (session == NULL || session->closed_zxid == 0)
        sim_fail(sim, "stalls of the leader keep the session of a dead client");
    client->only_knows = 0;
    story_hush(sim, false);
}

/* As when a resubmitted write stalls the next leader too. */
static void successor_stalls_at_once(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    int64_t epoch = epoch_of(leader);

    sim_server_pause(sim, leader, 2500 * SIM_MS);
    expect_write_after(sim, epoch, 1000);
    story_pass(sim, 200);
    for (int i = 0; i < sim->servers_count; i++)
        if (i != leader->index && sim_server_leads(sim, &sim->servers[i]))
            sim_server_pause(sim, &sim->servers[i], 2500 * SIM_MS);
    story_pass(sim, 4000);
    expect_one_election(sim, epoch);
}

/* The former leader has no backoff of its own, but the other follower has one. */
static void clients_stay_during_backoff(sim_t *sim, int variant)
{
    sim_server_t *former = begin(sim, variant);
    sim_client_t *client = &sim->clients[0];
    const sim_conn_t *conn;

    story_hush(sim, true);
    sim_server_pause(sim, former, 4 * SIM_SECOND);
    story_pass(sim, 5000);
    client->only_knows = former->index + 1;
    sim_client_drop(sim, client, false);
    story_pass(sim, 1000);
    conn = client->conn;
    sim_server_pause(sim, story_leader(sim, 3), 4 * SIM_SECOND);
    story_pass(sim, 5000);
    if (conn == NULL || client->conn != conn)
        sim_fail(sim, "a follower disconnects its clients during a backoff");
    client->only_knows = 0;
    story_hush(sim, false);
}

/* ---- no election ---- */

/* Each server has begun to serve once, and still does. */
static void expect_no_change(sim_t *sim)
{
    int i;

    for (i = 0; i < sim->servers_count; i++)
        if (sim->servers[i].served != 1 || !sim_server_serves(sim, &sim->servers[i]))
            sim_fail(sim, "server %d has left its role", i + 1);
}

static void flap(sim_t *sim, sim_server_t *member, const sim_server_t *leader, int way, int64_t lasts_ms)
{
    int turn;

    if (way == 0)
        sim_server_pause(sim, member, lasts_ms * SIM_MS);
    for (turn = 0; turn < 2; turn++) {
        if (way == 1)
            story_cut(sim, member, turn == 0);
        if (way == 2 || way == 4)
            sim_block(sim, leader->index, member->index, turn == 0);
        if (way == 3 || way == 4)
            sim_block(sim, member->index, leader->index, turn == 0);
        story_pass(sim, turn == 0 ? lasts_ms : 250);
    }
}

static void flapping_member(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *member = story_follower(sim, variant % 2);
    int64_t epoch = epoch_of(leader);
    int i;

    for (i = 0; i < 10; i++)
        flap(sim, member, leader, (i + variant + 4) % 5, 700 + 400 * (i % 4));
    expect_no_change(sim);
    flap(sim, member, leader, variant % 5, 12000); /* longer than syncLimit */
    if (epoch_of(story_leader(sim, 3)) != epoch)
        sim_fail(sim, "one member has caused an election");
}

/* Either the leader's disk is slow, or those of its followers are. */
static void stall_beside_slow_disks(sim_t *sim, int variant, bool is_leader_slow)
{
    sim_server_t *leader = begin(sim, variant);

    for (int i = 0; i < sim->servers_count; i++)
        story_slow_disk(sim, &sim->servers[i], (&sim->servers[i] == leader) == is_leader_slow ? 1000 : 1);
    story_pass(sim, 6000);
    sim_server_pause(sim, leader, SIM_SECOND);
    story_pass(sim, 2000);
    for (int i = 0; i < sim->servers_count; i++)
        story_slow_disk(sim, &sim->servers[i], 1);
    expect_no_change(sim);
}

static void stall_with_slow_disks(sim_t *sim, int variant)
{
    stall_beside_slow_disks(sim, variant, false);
}

static void stall_of_slow_leader(sim_t *sim, int variant)
{
    stall_beside_slow_disks(sim, variant, true);
}

/* The write has finished in variant 0, and still hangs in variant 1. */
static void failure_after_leaders_slow_write(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    sim_disk_hang(&leader->disk, sim->now_us + (variant == 0 ? 1500 : 4000) * SIM_MS, 0);
    story_commits(sim, 2);
    story_hush(sim, true);
    story_pass(sim, 3000);
    sim_server_pause(sim, leader, 2 * SIM_SECOND);
    story_hush(sim, false);
    expect_write_after(sim, epoch_of(leader), 1000);
}

static void stall_during_first_slow_write(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    const sim_config_t before = sim->config;

    story_slow_writes(sim, 1, 700, 10);
    sim_server_pause(sim, leader, 4 * SIM_SECOND);
    story_pass(sim, 5000);
    sim->config = before;
    story_hush(sim, false);
    expect_no_change(sim);
}

static void failure_long_after_slow_write(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    const sim_config_t before = sim->config;

    story_slow_writes(sim, 1, 1500, 31000);
    sim->config = before;
    sim_server_pause(sim, leader, 2 * SIM_SECOND);
    story_hush(sim, false);
    expect_write_after(sim, epoch_of(leader), 1000);
}

/* The machine that runs all of them stops, and the leader is the last to go on. */
static void all_pause(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    int i;

    story_hush(sim, true);
    for (i = 0; i < sim->servers_count; i++)
        sim_server_pause(sim, &sim->servers[i], (&sim->servers[i] == leader ? 3200 : 3000) * SIM_MS);
    story_pass(sim, 4000);
    story_hush(sim, false);
    expect_no_change(sim);
}

static void growing_pauses(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    int64_t pause_ms;

    for (pause_ms = 300; pause_ms < 1500; pause_ms += pause_ms / 2) {
        sim_server_pause(sim, leader, pause_ms * SIM_MS);
        story_pass(sim, pause_ms + 1000);
    }
    expect_no_change(sim);
}

/* The delay begins at once, when the servers have measured a fast network. */
static void delay_and_jitter(sim_t *sim, int variant)
{
    begin(sim, variant);
    sim->far_us = 100 * SIM_MS;
    story_pass(sim, 120000);
    expect_no_change(sim);
}

static void very_slow_network(sim_t *sim, int variant)
{
    int i;

    begin(sim, variant);
    for (; sim->far_us < 700 * SIM_MS; sim->far_us += 50 * SIM_MS)
        story_pass(sim, 1000);
    sim->config.session_timeout_ms = 4000;
    sim_client_drop(sim, &sim->clients[0], false);
    story_pass(sim, 11000);
    expect_no_change(sim);
    if (sim->clients[0].state != SIM_CLIENT_CONNECTED)
        sim_fail(sim, "a session that is too short for the round trip is not served");
    for (i = 0; i < sim->servers_count; i++)
        if (sim_server_is_in_doubt(sim, &sim->servers[i]))
            sim_fail(sim, "server %d answers no client on a slow network", i + 1);
    sim->far_us = 0;
}

static void read_leader(sim_t *sim, bool on)
{
    size_t i;

    for (i = sim->conns_live_from; i < sim->conns_count; i++)
        if (sim->conns[i]->kind == SIM_CONN_LEARNER)
            sim_conn_read(sim, sim->conns[i], 0, on);
}

/* No packet is complete for two seconds, as with a large proposal on a thin line. */
static void large_packet(sim_t *sim, int variant)
{
    begin(sim, variant);
    read_leader(sim, false);
    story_pass(sim, 2000);
    read_leader(sim, true);
    story_pass(sim, 500);
    expect_no_change(sim);
}

static void plain_learner(sim_t *sim, int variant)
{
    sim_server_pause(sim, begin(sim, variant), 2 * SIM_SECOND);
    story_pass(sim, 2500);
    expect_no_change(sim);
}

/* The former leader returns just when the only follower of its successor becomes unreachable. */
static void needed_voter_returns(sim_t *sim, int variant)
{
    sim_server_t *former = story_leader(sim, 3), *leader, *follower;
    int64_t epoch;

    story_commits(sim, 5 + variant);
    story_off(sim, former);
    leader = story_leader(sim, 2);
    story_commits(sim, 5);
    epoch = leader->disk.current_epoch;
    follower = &sim->servers[3 - former->index - leader->index];
    story_cut(sim, follower, true);
    story_on(sim, former);
    story_serves(sim, former);
    if (former->disk.current_epoch != epoch)
        sim_fail(sim, "a voter does not join the leader that needs it");
    story_cut(sim, follower, false);
}

const story_t sim_stories_silence[] = {
    {"silent", "writes pause for less than a second when the leader falls silent", "silent_leader_stays", three,
     silent_leader, 4},
    {"silent-5", "the same with five voters", "silent_leader_stays", five, silent_leader, 2},
    {"silent-lag", "the same beside a congested link that the new quorum does not need", "silent_leader_stays",
     five_with_bypass, quorum_without_congestion, 2},
    {"silent-vote", "the election does not wait for the silent leader's vote", "election_waits_for_silent_leader",
     three, no_wait_for_its_vote, 2},
    {"deaf", "a leader that sends and does not receive is replaced", "deaf_leader_stays", three, deaf_leader, 2},
    {"silent-look", "a voter that looks for a leader agrees to replace it", "looking_voter_does_not_agree", three,
     looking_voter, 2},
    {"silent-late", "old packets of the leader do not withdraw an agreement", "late_packets_withdraw_agreement", three,
     late_packets_after_agreement, 4},
    {"silent-obs", "an observer leaves a silent leader with the voters", "observer_waits_for_silent_leader",
     with_observer, observer_goes_on, 2},
    {"silent-master", "an observer leaves a silent follower only after syncLimit", "observer_leaves_silent_follower",
     with_observer_master, observer_waits_for_follower, 2},
    {"former leader", "an observer does not turn to a leader that was just replaced", "observer_tries_former_leader",
     with_observer_master, observer_avoids_former_leader, 4},
    {"master-behind", "a follower sends no snapshot to an observer that is ahead of it", "master_sends_old_snapshot",
     master_with_snapshots, observer_is_ahead, 2},
    {"needed voter", "a voter joins a leader whose quorum it completes", "needed_voter_waits", three,
     needed_voter_returns, 3},
    {"deserted", "a leader that was replaced during a pause follows at once", "deserted_leader_waits_for_tick", three,
     replaced_leader_wakes, 3},
    {"stalls", "only the first of repeated stalls causes an election", "stall_is_forgotten", three_quiet,
     repeated_stalls, 2},
    {"stalls-dead", "stalls of the leader restart no session timeout", "stall_restarts_timeouts", three_quiet,
     dead_client_during_stalls, 3},
    {"stalls-next", "the same if the successor stalls before the old leader is back", "no_backoff_before_return", five,
     successor_stalls_at_once, 2},
    {"stalls-stay", "followers serve their clients while a backoff delays the election", "backoff_ends_leases",
     story_with_heartbeats, clients_stay_during_backoff, 1},
    {"flapping", "one flapping member causes no election, and keeps its role", "leaves_without_asking", three_quiet,
     flapping_member, 5},
    {"slow-epoch", "with slow disks, a short stall causes no election", "failover_ignores_write_latency",
     with_disk_timeout, stall_with_slow_disks, 3},
    {"slow-epoch-0", "the same with leaderDiskTimeoutMs=0", "failover_ignores_write_latency", three_quiet,
     stall_with_slow_disks, 3},
    {"slow-at-stall", "the same if the first slow write has not finished", "unfinished_write_ignored",
     with_disk_timeout, stall_during_first_slow_write, 3},
    {"slow-rejoin", "a short stall does not replace a leader that would rejoin slowly", "failover_ignores_leaders_disk",
     with_disk_timeout, stall_of_slow_leader, 3},
    {"slow-leader", "... but one slow write of the leader delays no failover", "leaders_outlier_delays_failover",
     with_disk_timeout, failure_after_leaders_slow_write, 2},
    {"slow-once", "one slow write does not delay a much later failover", "slow_write_never_expires", with_disk_timeout,
     failure_long_after_slow_write, 2},
    {"all-pause", "a pause of all servers causes no election", "own_pause_counts", three, all_pause, 2},
    {"pauses", "followers get used to the pauses of their leader", "patience_is_fixed", three_quiet, growing_pauses,
     2},
    /* No single rule is needed for this: the timeout is longer than the jitter. */
    {"jitter", "100 ms of delay with jitter cause no election", NULL, three_quiet, delay_and_jitter, 2},
    {"far", "servers answer clients though a round trip is longer than the usual lease", "lease_ignores_round_trips",
     three_quiet, very_slow_network, 1},
    {"large", "a leader that answers on the election port is not replaced", "leader_not_asked", three, large_packet,
     2},
    {"plain", "beside a learner without heartbeats syncLimit counts", "early_beside_plain_learner", five_with_plain,
     plain_learner, 1},
    {NULL, NULL, NULL, NULL, NULL, 0}};
