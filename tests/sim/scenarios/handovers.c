/* handovers.c -- runs scenarios in which a leader hands over: on command, when it is stopped, and for its disk. */
#include "sim/scenarios/story.h"

#include "wire/codec.h"
#include "wire/packet.h"
#include "zab/disk_watch.h"
#include "zab/handover.h"

#define FOR_GOOD_US (3600 * SIM_SECOND)

enum { AT_ONCE_MS = 90 /* below the pause between two tries to connect, and every wait for votes */ };

/* The tutorials' limits, so that none of them ends a wait here. */
static void all_know(sim_config_t *config)
{
    config->hand_over = UINT32_MAX;
    config->tick_ms = 2000;
    config->sync_limit = 5;
    config->epoch_wait_max_ms = 4000;
    config->session_timeout_ms = 20000;
    config->snap_count = 100000;
    config->think_us = 50 * SIM_MS;
    config->leader_timeout_ms = 500;
    config->disk_timeout_ms = 2000;
}

static void without_disk_timeout(sim_config_t *config)
{
    all_know(config);
    config->disk_timeout_ms = 0;
}

static void busy(sim_config_t *config)
{
    all_know(config);
    config->observers = 1;
    config->op_weights[SIM_OP_MOVE] = config->op_weights[SIM_OP_CLOSE] = 0;
    config->history_count_max = 1;
    config->think_us = 4 * SIM_MS;
    config->calm_us = SIM_SECOND;
}

static void first_does_not_know(sim_config_t *config)
{
    all_know(config);
    config->hand_over = ~UINT32_C(1);
}

static void only_third_knows(sim_config_t *config)
{
    all_know(config);
    config->hand_over = 4;
}

static void with_joiner(sim_config_t *config)
{
    all_know(config);
    config->joiners = 1;
}

static void little_memory(sim_config_t *config)
{
    all_know(config);
    config->disk_bytes = 1000;
}

static void impatient(sim_config_t *config)
{
    all_know(config);
    config->disk_timeout_ms = 400;
}

static void impatient_with_little_memory(sim_config_t *config)
{
    impatient(config);
    config->disk_bytes = 300;
}

static zk_handover_view_t view_of(const sim_server_t *server)
{
    return zk_handover_view(zk_replica_zab(server->replica));
}

/* Server 3 leads, all voters serve, and clients write. */
static sim_server_t *begin(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, sim->config.voters + sim->config.observers);

    story_commits(sim, 10 + variant);
    if (leader->sid != 3)
        sim_fail(sim, "this scenario needs server 3 as the leader");
    return leader;
}

static void await_leaving(sim_t *sim, const sim_server_t *leader)
{
    int64_t end_us = sim->now_us + 30 * SIM_SECOND;

    while (!sim->failed && sim_server_serves(sim, leader))
        if (!sim_next(sim, end_us))
            sim_fail(sim, "server %" PRId64 " does not hand over", leader->sid);
}

/* Within LIMIT_MS from now FORMER leaves its role, and WANTED servers serve with another leader, which is returned. */
static sim_server_t *expect_successor(sim_t *sim, const sim_server_t *former, int wanted, int64_t limit_ms)
{
    int64_t began_us = sim->now_us;
    sim_server_t *leader;

    await_leaving(sim, former);
    leader = story_leader(sim, wanted);
    if (leader == former || sim->now_us - began_us > limit_ms * SIM_MS)
        sim_fail(sim, "server %" PRId64 " leads after server %" PRId64 " and %" PRId64 " ms", leader->sid, former->sid,
                 (sim->now_us - began_us) / SIM_MS);
    return leader;
}

/* LEADER has served without a break since its start. */
static void expect_no_pause(sim_t *sim, const sim_server_t *leader)
{
    if (!sim_server_leads(sim, leader) || leader->served != 1)
        sim_fail(sim, "server %" PRId64 " has left its role", leader->sid);
}

/* ---- on command ---- */

/* Each successor is the last one to finish its writes. */
static void in_turn(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    int64_t catch_ups = sim->stats.snapshots_received + sim->stats.truncations;
    const sim_conn_t *conns[SIM_CLIENTS_MAX] = {NULL};
    int i;

    for (i = 0; i < sim->clients_count; i++)
        conns[i] = sim->clients[i].state == SIM_CLIENT_CONNECTED ? sim->clients[i].conn : NULL;
    for (i = 0; i < 6 && !sim->failed; i++) {
        sim_server_t *named = story_follower(sim, (i + variant) % 2);

        story_slow_disk(sim, named, 4);
        sim_hand_over(sim, leader, named->sid);
        leader = expect_successor(sim, leader, 4, AT_ONCE_MS);
        if (leader != named || sim->stats.snapshots_received + sim->stats.truncations != catch_ups)
            sim_fail(sim, "server %" PRId64 " does not take over, or not by differences", named->sid);
        story_slow_disk(sim, named, 1);
        story_commits(sim, 10);
    }
    for (i = 0; i < sim->clients_count; i++)
        if (conns[i] != NULL && sim->clients[i].conn != conns[i])
            sim_fail(sim, "client %d has lost its connection", i);
}

static void to_unready(sim_t *sim, sim_server_t *leader, const sim_server_t *named)
{
    story_commits(sim, 3);
    sim_hand_over(sim, leader, named->sid);
    story_pass(sim, 5200);
    expect_no_pause(sim, leader);
    if (view_of(leader).state != ZK_HANDOVER_GIVEN_UP)
        sim_fail(sim, "the handover to server %" PRId64 " is not given up", named->sid);
}

static void to_silent(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *named = story_follower(sim, variant % 2);

    sim_server_pause(sim, named, 6 * SIM_SECOND);
    to_unready(sim, leader, named);
}

static void to_hung(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *named = story_follower(sim, variant % 2);

    sim_disk_hang(&named->disk, sim->now_us + 6 * SIM_SECOND, 0);
    to_unready(sim, leader, named);
}

static void successor_fails(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *named = story_follower(sim, variant % 2);
    int64_t left_us;

    sim_hand_over(sim, leader, named->sid);
    await_leaving(sim, leader);
    story_off(sim, named);
    left_us = sim->now_us;
    story_pass(sim, 10);
    story_leader(sim, 2);
    if (sim->now_us - left_us > 2 * SIM_SECOND)
        sim_fail(sim, "the others wait too long for a successor that has failed");
}

/* The successor has said that it leads when its process stands still. */
static void successor_pauses(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *named = story_follower(sim, variant % 2);

    sim_hand_over(sim, leader, named->sid);
    while (!sim->failed && !named->listens)
        if (!sim_next(sim, 60 * SIM_SECOND))
            sim_fail(sim, "server %" PRId64 " does not take over", named->sid);
    sim_server_pause(sim, named, 6 * SIM_SECOND);
    story_pass(sim, 3600);
    if (!sim_server_serves(sim, leader))
        sim_fail(sim, "the others wait too long for a successor that is silent");
}

/* The successor is a leader that was replaced while its process stood still, and answered the votes afterwards. */
static void successor_has_led(sim_t *sim, int variant)
{
    sim_server_t *named = begin(sim, variant), *leader;

    sim_server_pause(sim, named, 12 * SIM_SECOND);
    story_pass(sim, 12500);
    leader = story_leader(sim, 3);
    sim_hand_over(sim, leader, named->sid);
    await_leaving(sim, leader);
    sim_server_pause(sim, named, 300 * SIM_MS);
    story_pass(sim, 250);
    for (int i = 0; i < 2; i++)
        if (zk_zab_leader(zk_replica_zab(sim->servers[i].replica)) == named->sid)
            sim_fail(sim, "server %d connects to a successor that has not begun", i + 1);
    if (expect_successor(sim, leader, 3, 50 + AT_ONCE_MS) != named)
        sim_fail(sim, "server %" PRId64 " does not take over", named->sid);
}

/* The only other voter that stays restarts before HANDOVER, and cannot join a leader that nobody follows. */
static void handover_is_missed(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *first = &sim->servers[0];

    sim_stop(sim, leader, FOR_GOOD_US);
    await_leaving(sim, leader);
    sim_server_crash(sim, first, false, 20 * SIM_MS);
    story_pass(sim, 2200);
    if (!sim_server_serves(sim, first))
        sim_fail(sim, "the successor waits too long for a quorum");
}

/* An operator has begun to add server 4 by restarts. */
static void lists_differ(sim_t *sim, int variant)
{
    sim_server_t *leader, *named = &sim->servers[variant % 2];

    story_off(sim, &sim->servers[3]);
    leader = begin(sim, variant);
    story_off(sim, named);
    named->servers = story_list("1234", "");
    story_on(sim, named);
    story_off(sim, &sim->servers[3]);
    story_pass(sim, 3000);
    sim_hand_over(sim, leader, 2 - variant % 2);
    story_pass(sim, 100);
    expect_no_pause(sim, leader);
    story_off(sim, named);
    zk_server_list_release(named->servers);
    named->servers = NULL;
}

/* ---- beside servers that know no handover ---- */

static void one_joins(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *named = &sim->servers[1];

    sim_hand_over(sim, leader, named->sid);
    await_leaving(sim, leader);
    if (expect_successor(sim, leader, 3, 300) != named)
        sim_fail(sim, "server 2 does not take over");
}

/* Server 1 looks for a leader while the former one still waits for its disk, and server 2 has not heard of it. */
static void stale_answers(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *first = &sim->servers[0], *named = &sim->servers[1];

    sim_disk_hang(&leader->disk, sim->now_us + 500 * SIM_MS, 0);
    story_commits(sim, 2);
    sim_hand_over(sim, leader, named->sid);
    sim_block(sim, named->index, leader->index, true);
    story_pass(sim, 20);
    sim_block(sim, leader->index, named->index, true);
    sim_block(sim, named->index, leader->index, false);
    await_leaving(sim, leader);
    story_pass(sim, 50);
    if (zk_zab_leader(zk_replica_zab(first->replica)) == leader->sid)
        sim_fail(sim, "server 1 joins a leader that has handed over");
    sim_block(sim, leader->index, named->index, false);
}

static void others_elect(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    sim_hand_over(sim, leader, ZK_HANDOVER_ANY);
    expect_successor(sim, leader, 3, 600);
}

/* ---- stops ---- */

static void stop_within(sim_t *sim, int variant, int64_t limit_ms)
{
    sim_server_t *leader = begin(sim, variant);

    sim_stop(sim, leader, FOR_GOOD_US);
    expect_successor(sim, leader, 2, limit_ms);
    if (leader->up)
        sim_fail(sim, "server %" PRId64 " does not stop", leader->sid);
}

static void stop_leader(sim_t *sim, int variant)
{
    stop_within(sim, variant, AT_ONCE_MS);
}

static void stop_beside_other_kind(sim_t *sim, int variant)
{
    stop_within(sim, variant, 400);
}

static void stop_unanswered(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    sim_server_pause(sim, story_follower(sim, variant % 2), 3 * SIM_SECOND);
    sim_stop(sim, leader, FOR_GOOD_US);
    story_pass(sim, 1100);
    if (leader->up)
        sim_fail(sim, "server %" PRId64 " does not stop", leader->sid);
}

/* The first event after the second that a stop waits is a write of a follower's client. */
static void request_ends_role(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    zk_event_t event = {.type = ZK_EVENT_PEER_PACKET, .peer_packet.link = 0};
    zk_buffer_t request = ZK_BUFFER_INIT, bytes = ZK_BUFFER_INIT;
    zk_quorum_packet_t packet = {.type = ZK_PACKET_REQUEST, .authinfo = {.count = -1}};

    for (size_t i = 0; i < sim->conns_count; i++)
        if (sim->conns[i]->kind == SIM_CONN_LEARNER && sim->conns[i]->end[0] == 0 && sim->conns[i]->open[1])
            event.peer_packet.link = sim->conns[i]->id;
    zk_write_long(&request, sim->clients[0].session_id);
    zk_write_int(&request, sim->clients[0].next_xid);
    zk_write_int(&request, ZK_OP_CLOSE_SESSION);
    packet.data = zk_str_n((const char *)zk_buffer_bytes(&request), zk_buffer_size(&request));
    zk_record_encode(&zk_record_quorum_packet, &packet, &bytes);
    event.peer_packet.packet = zk_str_n((const char *)zk_buffer_bytes(&bytes), zk_buffer_size(&bytes));
    sim_stop(sim, leader, FOR_GOOD_US);
    leader->clock.base_mono_us += SIM_SECOND;
    sim_server_step(sim, leader, &event);
    zk_buffer_free(&request);
    zk_buffer_free(&bytes);
}

/* ---- disks ---- */

/* When a hung disk ends the role: once it blocks commits, or else after syncLimit. */
static int64_t hang_limit_ms(const sim_t *sim)
{
    return sim->config.disk_bytes > 0 ? 2500 : 11500;
}

static void disk_hangs(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    sim_disk_hang(&leader->disk, sim->now_us + FOR_GOOD_US, 0);
    expect_successor(sim, leader, 2, hang_limit_ms(sim));
    story_commits(sim, 10);
}

/* The disk counts as hung in variant 0, and as slow in variant 1.  The leader is then needed for a quorum. */
static void disk_delays_nothing(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    int64_t commits = sim->stats.commits;

    story_slow_disk(sim, leader, variant == 0 ? 1000 : 150);
    story_pass(sim, 12000);
    if (zk_disk_watch_health(zk_replica_zab(leader->replica)) == ZK_DISK_HEALTH_GOOD)
        sim_fail(sim, "server %" PRId64 " does not report its disk", leader->sid);
    if (sim->stats.commits - commits < 100)
        sim_fail(sim, "commits wait for the disk of server %" PRId64, leader->sid);
    sim_server_pause(sim, story_follower(sim, 0), 4 * SIM_SECOND);
    story_pass(sim, 5000);
    expect_no_pause(sim, leader);
}

/* Returns the successor of a leader whose disk hung just long enough for a handover. */
static sim_server_t *hang_briefly(sim_t *sim, sim_server_t *leader)
{
    sim_disk_hang(&leader->disk, sim->now_us + (hang_limit_ms(sim) + 500) * SIM_MS, 0);
    expect_successor(sim, leader, 2, hang_limit_ms(sim));
    return story_leader(sim, 3);
}

static void disk_hangs_without_successor(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *away = story_follower(sim, 0);

    story_off(sim, away);
    sim_disk_hang(&leader->disk, sim->now_us + FOR_GOOD_US, 0);
    story_pass(sim, 25000);
    if (!sim_server_leads(sim, leader) || !sim_server_serves(sim, leader))
        sim_fail(sim, "server %" PRId64 " steps down without a successor", leader->sid);
    story_on(sim, away);
    expect_successor(sim, leader, 2, 5000);
}

static void disk_hangs_with_free_memory(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    sim_disk_hang(&leader->disk, sim->now_us + FOR_GOOD_US, 0);
    for (int second = 0; second < 9; second++) {
        int64_t commits = sim->stats.commits;

        story_pass(sim, 1000);
        if (!sim_server_leads(sim, leader) || sim->stats.commits == commits)
            sim_fail(sim, "server %" PRId64 " does not continue to commit", leader->sid);
    }
    expect_successor(sim, leader, 2, 2500); /* after syncLimit */
}

/* The log of the leader or of a follower is gone for five seconds. */
static void log_is_lost(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant), *server = variant % 2 == 0 ? leader : story_follower(sim, 0);
    zk_event_t event = {.type = ZK_EVENT_LOG_STATE, .log_state = {.is_lost = true, .has_waiting_write = true}};

    sim_disk_hang(&server->disk, sim->now_us + 5 * SIM_SECOND, 0);
    story_commits(sim, 2);
    sim_server_step(sim, server, &event);
    story_pass(sim, 1000);
    if (zk_zab_is_serving(zk_replica_zab(server->replica)))
        sim_fail(sim, "server %" PRId64 " keeps its role without a log", server->sid);
    story_commits(sim, 10);
    event.log_state = (zk_log_state_t){.is_lost = false};
    sim_server_step(sim, server, &event);
    story_leader(sim, 3);
}

static void next_disk_blocks(sim_t *sim, int variant)
{
    hang_briefly(sim, hang_briefly(sim, begin(sim, variant)));
}

static void limit_expires(sim_t *sim, int variant)
{
    sim_server_t *leader = hang_briefly(sim, begin(sim, variant));

    story_hush(sim, true);
    story_pass(sim, 590000);
    for (int i = 0; i < sim->servers_count; i++) {
        const zk_zab_t *zab = zk_replica_zab(sim->servers[i].replica);

        if (zk_handover_wait_ms(zab, ZK_HANDOVER_SLOW_DISK) == 0 || zk_handover_wait_ms(zab, ZK_HANDOVER_HUNG_DISK) > 0)
            sim_fail(sim, "server %d does not limit exactly the cause of the last handover", i + 1);
    }
    story_hush(sim, false);
    story_pass(sim, 10000);
    hang_briefly(sim, leader);
}

/* LEADER keeps its role, and does not report its disk during LENGTH_MS. */
static void expect_good_disk(sim_t *sim, const sim_server_t *leader, int64_t length_ms)
{
    int64_t end_us = sim->now_us + length_ms * SIM_MS;

    while (!sim->failed && sim_next(sim, end_us))
        if (zk_disk_watch_health(zk_replica_zab(leader->replica)) != ZK_DISK_HEALTH_GOOD)
            sim_fail(sim, "server %" PRId64 " reports its disk", leader->sid);
    expect_no_pause(sim, leader);
}

static void disks_together(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    int i;

    for (i = 0; i < sim->servers_count; i++) {
        sim_disk_hang(&sim->servers[i].disk, sim->now_us + 3 * SIM_SECOND, 0);
        story_slow_disk(sim, &sim->servers[i], 200);
    }
    expect_good_disk(sim, leader, 15000);
}

/* All disks take WRITE_MS for a write from LEAD_MS before the handover on.  A new epoch needs four writes in a row. */
static void hand_over_slowly(sim_t *sim, sim_server_t *leader, int64_t write_ms, int64_t lead_ms)
{
    const sim_config_t before = sim->config;
    sim_server_t *named = story_follower(sim, 0);

    sim->config.sync_min_us = sim->config.sync_max_us = write_ms * SIM_MS;
    story_pass(sim, lead_ms);
    sim_hand_over(sim, leader, named->sid);
    await_leaving(sim, leader);
    if (expect_successor(sim, leader, 3, 6 * write_ms + 500) != named)
        sim_fail(sim, "server %" PRId64 " does not take over", named->sid);
    sim->config = before;
}

static void idle_slow_disks(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    story_hush(sim, true);
    story_pass(sim, 500);
    hand_over_slowly(sim, leader, 2000, 0);
    story_hush(sim, false);
}

static void busy_slow_disks(sim_t *sim, int variant)
{
    hand_over_slowly(sim, begin(sim, variant), 2000, 6000 + 700 * variant);
}

/* A disk that all share stops after the followers' last write, and before the leader's. */
static void last_write_hangs(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    sim_disk_hang(&leader->disk, sim->now_us + 4 * SIM_SECOND, 0);
    story_commits(sim, 2);
    story_hush(sim, true);
    expect_good_disk(sim, leader, 5000);
    story_hush(sim, false);
}

/* The machine of all servers stands still while the leader's disk is late. */
static void machine_pauses(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);
    int i;

    sim_disk_hang(&leader->disk, sim->now_us + 2900 * SIM_MS, 0);
    story_pass(sim, 700);
    story_hush(sim, true);
    story_pass(sim, 50);
    for (i = 0; i < sim->servers_count; i++)
        sim_server_pause(sim, &sim->servers[i], 2 * SIM_SECOND);
    expect_good_disk(sim, leader, 4000);
    story_hush(sim, false);
}

static void disk_is_slow(sim_t *sim, int variant)
{
    sim_server_t *leader = begin(sim, variant);

    story_slow_disk(sim, leader, 150);
    expect_successor(sim, leader, 3, 5000);
}

static void leading_slows_disks(sim_t *sim, int variant)
{
    int64_t elections;
    int step, i;

    begin(sim, variant);
    elections = sim->stats.elections;
    for (step = 0; step < 250; step++) {
        for (i = 0; i < sim->servers_count; i++)
            story_slow_disk(sim, &sim->servers[i], sim_server_leads(sim, &sim->servers[i]) ? 150 : 1);
        story_pass(sim, 100);
    }
    if (sim->stats.elections - elections != 1)
        sim_fail(sim, "%" PRId64 " leaders take turns", sim->stats.elections - elections);
}

const story_t sim_stories_handovers[] = {
    {"handover", "the named voter takes over at once, and all follow by differences", "successor_not_awaited", busy,
     in_turn, 4},
    {"to silent", "a leader serves on if its successor does not answer", "handover_without_answer", all_know,
     to_silent, 2},
    {"to hung", "a successor whose disk hangs is not ready", "ready_before_durable", all_know, to_hung, 2},
    {"next fails", "a successor that fails is replaced by an election", "successor_awaited_for_ever", all_know,
     successor_fails, 2},
    {"next pauses", "a successor that falls silent is replaced by an election", "silent_successor_awaited", all_know,
     successor_pauses, 2},
    {"next has led", "a successor is awaited although it has said earlier that it leads", "old_claim_counts", all_know,
     successor_has_led, 2},
    {"next alone", "a successor without a quorum gives way to an election", "successor_waits_for_quorum", all_know,
     handover_is_missed, 2},
    {"two lists", "no leader is appointed while server lists differ", "handover_ignores_lists", with_joiner,
     lists_differ, 2},
    {"one joins", "a voter that knows no handover gets none of its packets", "handover_told_to_all",
     first_does_not_know, one_joins, 2},
    {"stale answer", "a leader that has handed over does not say that it leads", "ended_role_answers",
     first_does_not_know, stale_answers, 2},
    {"others elect", "a leader keeps out of the election of voters that know no handover", "old_leader_stands",
     only_third_knows, others_elect, 3},
    {"stop", "a leader that is stopped hands over first", "stop_without_handover", all_know, stop_leader, 3},
    {"stop, mixed", "a leader that is stopped appoints nobody who needs it for a quorum", "leaving_leader_counts",
     first_does_not_know, stop_beside_other_kind, 2},
    {"stop, silent", "a stop waits a second for a successor", "handover_never_given_up", all_know, stop_unanswered, 2},
    {"last request", "a request that comes as the role ends is not proposed", "request_after_role", all_know,
     request_ends_role, 1},
    {"disk lags", "a leader keeps its role while the followers commit without its disk", "harmless_disk_ends_lead",
     impatient, disk_delays_nothing, 2},
    {"disk hangs", "a leader whose disk hangs commits until syncLimit, and then steps down", "hung_leader_stays",
     all_know, disk_hangs_with_free_memory, 2},
    {"disk needed", "... but only if the others are a quorum", "needed_leader_leaves", all_know,
     disk_hangs_without_successor, 2},
    {"disk blocks", "it hands over if commits wait for that disk", "slow_leader_keeps_role", little_memory, disk_hangs,
     2},
    {"blocks again", "... as does the next leader", "limit_blocks_commits", little_memory, next_disk_blocks, 2},
    {"hangs later", "all voters limit such handovers for ten minutes", "successor_ignores_cause", little_memory,
     limit_expires, 1},
    {"lost log", "a member without a log gives way at once, and returns with it", "lost_log_ignored", all_know,
     log_is_lost, 6},
    {"all disks", "disks that hang and are slow together cause no handover", "disks_not_compared", impatient,
     disks_together, 2},
    {"slow epoch", "a handover succeeds although all disks save the epoch slowly", "saved_epoch_times_out", all_know,
     idle_slow_disks, 2},
    {"slow logs", "... also with writes in flight", "handover_ignores_write_latency", all_know, busy_slow_disks, 3},
    {"slow logs 0", "... also with leaderDiskTimeoutMs=0", "handover_ignores_write_latency", without_disk_timeout,
     busy_slow_disks, 3},
    {"last write", "one write that only the followers finish causes no handover", "one_write_shows_hang", all_know,
     last_write_hangs, 2},
    {"all pause", "a pause of the process is not counted against its disk", "pause_counts_for_disk", all_know,
     machine_pauses, 2},
    {"slow disk", "a leader whose far slower disk delays commits hands over", "slow_leader_keeps_role",
     impatient_with_little_memory, disk_is_slow, 2},
    {"no turns", "leaders do not take turns if leading makes a disk slow", "successor_ignores_cause",
     impatient_with_little_memory, leading_slows_disks, 1},
    {NULL, NULL, NULL, NULL, NULL, 0}};
