/* disk_stories.c -- runs scenarios with disks that fail, fill up or get corrupted. */
#include "sim/scenarios/story.h"

static void three(sim_config_t *config)
{
    (void)config;
}

static void long_memory(sim_config_t *config)
{
    config->snap_count = 100000;
}

/* The leader's disk is full in the middle of the load. */
static void leader_disk_full(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3);

    story_commits(sim, 5 + variant);
    leader->disk.full = true;
    story_pass(sim, 5000);
    story_leader(sim, 2);
    story_commits(sim, 10);
}

/* A sync fails once; a second one would succeed. */
static void sync_fails_once(sim_t *sim, int variant)
{
    sim_server_t *server;

    story_leader(sim, 3);
    server = variant % 2 == 0 ? story_leader(sim, 3) : story_follower(sim, 0);
    story_commits(sim, 5 + variant);
    server->disk.fails_next = true;
    story_commits(sim, 10);
    sim_server_crash(sim, server, true, 100 * SIM_MS);
    story_pass(sim, 3000);
}

/* A record is corrupted on one server; it gets the data back from the others and has no vote before
 * that. */
static void rot_comes_back(sim_t *sim, int variant)
{
    sim_server_t *rotten, *other, *leader;

    leader = story_leader(sim, 3);
    story_commits(sim, 30);
    rotten = story_follower(sim, 0);
    other = story_follower(sim, 1);
    story_off(sim, other);
    story_commits(sim, 10); /* on LEADER and ROTTEN only */
    story_off(sim, rotten);
    sim_disk_rot_record(&rotten->disk, (uint64_t)variant * 7);
    story_off(sim, leader);
    story_on(sim, rotten);
    story_on(sim, other); /* these two must not form a quorum for the history of OTHER */
    story_pass(sim, 8000);
    if (sim_server_serves(sim, other) || sim_server_serves(sim, rotten))
        sim_fail(sim, "who lost what it had acked has a say");
    story_on(sim, leader);
    story_leader(sim, 3);
    story_commits(sim, 5);
}

/* A process ends with records written and not synced; they count only when they are synced. */
static void tail_is_synced(sim_t *sim, int variant)
{
    int i;

    story_leader(sim, 3);
    for (i = 0; i < 6 && !sim->failed; i++) {
        sim_server_t *follower = story_follower(sim, i % 2);

        story_slow_disk(sim, follower, 50);
        story_pass(sim, 20 + variant);
        sim_server_crash(sim, follower, false, 10 * SIM_MS);
        story_pass(sim, 60 + i * variant);
        sim_server_crash(sim, follower, true, 10 * SIM_MS);
        story_pass(sim, 1000);
        story_slow_disk(sim, follower, 1);
        story_leader(sim, 2);
    }
}

static void short_memory(sim_config_t *config)
{
    config->snap_count = 100000;
    config->history_count_max = 5;
}

/* The leader's disk hangs while a follower is away, which then needs the leader's log. */
static void leader_hangs(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *away = story_follower(sim, variant % 2);

    story_commits(sim, 5);
    story_off(sim, away);
    story_commits(sim, 20);
    sim_disk_hang(&leader->disk, sim->now_us + 3600 * SIM_SECOND, (uint64_t)variant / 2 * 2);
    story_pass(sim, 100);
    story_on(sim, away);
    sim_check_quorum_serves(sim, sim_servers_up(sim) & ~((uint32_t)1 << leader->index));
    if (sim_server_serves(sim, leader))
        sim_fail(sim, "server %" PRId64 " leads on, and ever more waits for its disk", leader->sid);
}

static void equal_limits(sim_config_t *config)
{
    short_memory(config);
    config->sync_limit = config->init_limit;
}

/* The leader's log cannot be read, and nothing is written that would show it. */
static void read_hangs(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3), *away = story_follower(sim, variant % 2);

    story_commits(sim, 5);
    story_off(sim, away);
    story_commits(sim, 20);
    story_hush(sim, true);
    story_pass(sim, 8000);
    sim_disk_hang(&leader->disk, sim->now_us + 3600 * SIM_SECOND, 0);
    story_on(sim, away);
    story_pass(sim, 1800); /* less than initLimit, after which it would try again */
    if (!sim_server_serves(sim, away))
        sim_fail(sim, "server %" PRId64 " waits for a log that cannot be read", away->sid);
    story_hush(sim, false);
}

static void little_memory(sim_config_t *config)
{
    config->disk_bytes = 1000;
}

/* The leader's disk hangs for less than syncLimit, and its followers acknowledge everything. */
static void backlog_grows(sim_t *sim, int variant)
{
    enum { RECORD_BYTES_MIN = 32 };
    sim_server_t *leader = story_leader(sim, 3);
    int64_t commits;

    story_commits(sim, 5 + variant);
    sim_disk_hang(&leader->disk, sim->now_us + 600 * SIM_MS, 0);
    commits = sim->stats.commits;
    story_pass(sim, 550);
    if (sim->stats.commits - commits > sim->config.disk_bytes / RECORD_BYTES_MIN)
        sim_fail(sim, "%" PRId64 " committed records wait for the leader's disk", sim->stats.commits - commits);
    story_commits(sim, 20);
}

const story_t sim_stories_disk[] = {
    {"backlog", "a leader commits only so far ahead of its own disk", "commits_outrun_disk", little_memory,
     backlog_grows, 3},
    {"hung leader", "two servers go on when the disk of their leader hangs", "hung_leader_stays", short_memory,
     leader_hangs, 4},
    {"hung read", "a follower gets a snapshot when the leader's log cannot be read", "log_read_awaited_for_ever",
     equal_limits, read_hangs, 4},
    {"3701", "a server stops when its disk is full", "failed_sync_ignored", three, leader_disk_full,
     6},
    {"4882", "a failed sync is not repeated", "failed_sync_ignored", three, sync_fails_once, 12},
    {"rot", "a server with a damaged log gets the data from others and has no vote before",
     "damaged_server_votes", long_memory, rot_comes_back, 12},
    {"tail", "the end of a log counts only after it is synced", "tail_trusted_without_sync", three,
     tail_is_synced, 12},
    {NULL, NULL, NULL, NULL, NULL, 0}};
