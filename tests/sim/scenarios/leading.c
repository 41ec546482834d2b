/* leading.c -- runs scenarios of leaders: replaced without noticing, paused, out of counters,
 * elected without a quorum of followers. */
#include "sim/scenarios/story.h"

#include <string.h>

/* Mostly syncs and reads, and some writes. */
static void many_syncs(sim_config_t *config)
{
    memset(config->op_weights, 0, sizeof(config->op_weights));
    config->op_weights[SIM_OP_SYNC] = 60;
    config->op_weights[SIM_OP_GET] = 60;
    config->op_weights[SIM_OP_SET_ANY] = 20;
    config->op_weights[SIM_OP_CREATE] = 10;
    config->clients = 8;
    config->tick_ms = 2000; /* a long time not to notice */
    config->sync_limit = 2;
    config->session_timeout_ms = 40000;
    config->think_us = 200 * SIM_MS;
    config->calm_us = 90 * SIM_SECOND;
}

/* Each client sends several syncs, reads and writes during one round trip between members. */
static void pipelined_syncs(sim_config_t *config)
{
    memset(config->op_weights, 0, sizeof(config->op_weights));
    config->op_weights[SIM_OP_SYNC] = 40;
    config->op_weights[SIM_OP_GET] = 40;
    config->op_weights[SIM_OP_SET_ANY] = 10;
    config->outstanding_max = 16;
    config->think_us = 3 * SIM_MS;
    config->net_max_us = 15 * SIM_MS;
    config->calm_us = 2 * SIM_SECOND;
}

static void near_the_end(sim_config_t *config)
{
    config->first_zxid = (INT64_C(1) << 32 | 0xffffffff) - 40;
    config->first_counter = 0xffffffff - 40;
    config->calm_us = 12 * SIM_SECOND;
}

static void beyond_the_early_end(sim_config_t *config)
{
    config->first_counter = 0xfffff000 - 20;
    config->clients = 8;
    config->think_us = 4 * SIM_MS;
    config->calm_us = 12 * SIM_SECOND;
}

static void long_patience(sim_config_t *config)
{
    config->init_limit = 100;
    config->calm_us = 30 * SIM_SECOND;
}

static void busy_sessions(sim_config_t *config)
{
    config->clients = 8;
    config->sync_limit = 10;
    config->session_timeout_ms = 4000;
}

static void five(sim_config_t *config)
{
    config->voters = 5;
}

/* A leader is cut off with its clients, which sync and read; the others continue and write.  It
 * notices only after their election that it no longer leads. */
static void deposed_leader_and_sync(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3);
    int i;

    story_commits(sim, 9 + variant);
    for (i = 0; i < sim->clients_count; i++) {
        sim->clients[i].only_reads = sim->clients[i].server == old->index;
        sim->clients[i].avoids = sim->clients[i].only_reads ? 0 : old->index + 1;
    }
    story_pass(sim, 1500); /* nothing is outstanding there */
    sim_clock_set_rate(&old->clock, sim->now_us, 200000);
    story_cut(sim, old, true);
    story_pass(sim, 16000);
    sim_clock_set_rate(&old->clock, sim->now_us, 1000000);
    story_cut(sim, old, false);
    for (i = 0; i < sim->clients_count; i++) {
        sim->clients[i].only_reads = false;
        sim->clients[i].avoids = 0;
    }
    story_pass(sim, 2000);
    story_leader(sim, 3);
}

/* The leader crashes, is cut off, or loses a follower's link, while syncs overlap. */
static void failover_during_syncs(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3);

    story_commits(sim, 60 + variant);
    if (variant % 3 == 0)
        story_off(sim, old);
    else if (variant % 3 == 1)
        story_cut(sim, old, true);
    else
        story_end_link(sim, story_follower(sim, variant % 2));
    story_commits(sim, 60);
    if (variant % 3 == 1)
        story_cut(sim, old, false);
}

static void out_of_counters(sim_t *sim, int variant)
{
    int64_t epoch;

    story_leader(sim, 3);
    epoch = sim_history_last(&sim->history) >> 32;
    story_commits(sim, 150 + variant * 9);
    if (!sim->failed && sim_history_last(&sim->history) >> 32 < epoch + 2)
        sim_fail(sim, "no new epoch after the counters of one");
}

/* A write of a session through one server takes longer than the session's move to another. */
static void moves_ahead_of_its_writes(sim_t *sim, int variant)
{
    sim_server_t *left, *leader = story_leader(sim, 3);
    int i;

    story_commits(sim, 20 + variant);
    left = story_follower(sim, variant % 2);
    sim_block(sim, left->index, leader->index, true); /* messages wait */
    story_pass(sim, 100);
    for (i = 0; i < sim->clients_count; i++) {
        sim->clients[i].avoids = left->index + 1;
        if (sim->clients[i].server == left->index && sim->clients[i].conn != NULL)
            sim_client_drop(sim, &sim->clients[i], true);
    }
    story_pass(sim, 250);
    sim_block(sim, left->index, leader->index, false);
    story_pass(sim, 2000);
    for (i = 0; i < sim->clients_count; i++)
        sim->clients[i].avoids = 0;
}

/* No client writes for a moment: the next epoch must begin then, with thousands of counters
 * left. */
static void handed_over_early(sim_t *sim, int variant)
{
    int64_t epoch;

    story_leader(sim, 3);
    story_commits(sim, 40 + variant);
    while (!sim->failed && (uint32_t)sim_history_last(&sim->history) <= 0xfffff000) /* an epoch has just begun */
        story_commits(sim, 1);
    epoch = sim_history_last(&sim->history) >> 32;
    story_hush(sim, true);
    story_pass(sim, 4000);
    story_leader(sim, 3);
    story_hush(sim, false);
    story_commits(sim, 5);
    if (!sim->failed && sim_history_last(&sim->history) >> 32 == epoch)
        sim_fail(sim, "an idle leader kept its last counters");
}

/* Voters elect another leader while the first one waits for them. */
static void elected_in_vain(sim_t *sim, int variant)
{
    sim_server_t *leader;
    int i;

    for (i = 0; i < 5 && !sim->failed; i++) {
        int64_t began_us;

        leader = story_leader(sim, sim->config.voters - 1);
        sim_server_crash(sim, leader, false, 300 * SIM_MS + variant * 50 * SIM_MS);
        story_pass(sim, 190 + variant * 7); /* the others decide at about this time */
        sim_server_crash(sim, story_follower(sim, i % 2), false, 100 * SIM_MS);
        began_us = sim->now_us;
        story_leader(sim, 3);
        if (sim->now_us - began_us > 15 * SIM_SECOND)
            sim_fail(sim, "J10: %" PRId64 " ms without a leader", (sim->now_us - began_us) / 1000);
        story_commits(sim, 5);
    }
}

/* One server is connected to all others, the two halves are not connected to each other. */
static void bridge(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 5);
    int i;

    for (i = 0; i < 3; i++)
        if (i != leader->index) {
            sim_block(sim, leader->index, i, true);
            if (variant % 2 == 0)
                sim_block(sim, i, leader->index, true);
        }
    story_pass(sim, 15000);
    for (i = 0; i < 3; i++)
        if (i != leader->index) {
            sim_block(sim, leader->index, i, false);
            if (variant % 2 == 0)
                sim_block(sim, i, leader->index, false);
        }
    story_leader(sim, 5);
}

static void shipped(sim_config_t *config)
{
    story_with_heartbeats(config);
    config->epoch_wait_max_ms = 4000;
    config->hand_over = UINT32_MAX;
}

static void five_shipped(sim_config_t *config)
{
    shipped(config);
    five(config);
}

static void expect_service(sim_t *sim, int wanted, int64_t limit_ms)
{
    int64_t began_us = sim->now_us;

    story_leader(sim, wanted);
    if (sim->now_us - began_us > limit_ms * SIM_MS)
        sim_fail(sim, "%d servers serve only after %" PRId64 " ms", wanted, (sim->now_us - began_us) / SIM_MS);
}

/* The two best candidates are unreachable, and server 1 starts late.  In the last variant it misses the first attempt,
 * so the voters exclude different servers for a while. */
static void unreachable_candidates(sim_t *sim, int variant)
{
    sim->servers[3].drops_connects = sim->servers[4].drops_connects = true;
    sim_server_crash(sim, &sim->servers[0], false, (1 + variant * 1500) * SIM_MS);
    expect_service(sim, 3, variant < 3 ? 20000 : 60000);
    sim->servers[3].drops_connects = sim->servers[4].drops_connects = false;
}

static void unreachable_successor(sim_t *sim, int variant)
{
    sim_server_t *third = story_leader(sim, 3);

    sim_hand_over(sim, third, 1 + variant);
    story_pass(sim, 1000);
    third->drops_connects = true;
    sim_hand_over(sim, story_leader(sim, 3), third->sid);
    story_pass(sim, 100);
    expect_service(sim, 2, 3500);
    expect_service(sim, 3, 3500);
    third->drops_connects = false;
}

static void excluded_server_is_needed(sim_t *sim, int variant)
{
    story_off(sim, &sim->servers[variant]);
    sim->servers[2].drops_connects = true;
    story_pass(sim, 6000);
    sim->servers[2].drops_connects = false;
    expect_service(sim, 2, 6500);
}

static void five_by_snapshots(sim_config_t *config)
{
    config->voters = 5;
    config->force_snapshot_sync = true;
}

/* A follower loses a transaction that it acked to the snapshot that it is sent, which its slow disk
 * takes long to write: its ack must no longer count, while the leader needs just one more ack. */
static void acked_and_overwritten(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 5), *quick = story_follower(sim, variant % 2);

    story_commits(sim, 5);
    story_slow_disk(sim, leader, 300);
    story_slow_disk(sim, story_follower(sim, 2), 900);
    story_slow_disk(sim, story_follower(sim, 3), 900);
    story_pass(sim, 20 + variant * 7);
    sim_server_crash(sim, quick, true, 5 * SIM_MS);
    story_pass(sim, 10);
    story_slow_disk(sim, quick, 40 + variant * 5);
    story_pass(sim, 2000);
    story_slow_disk(sim, quick, 1);
    story_slow_disk(sim, leader, 1);
    story_slow_disk(sim, story_follower(sim, 2), 1);
    story_slow_disk(sim, story_follower(sim, 3), 1);
    story_leader(sim, 4);
}

const story_t sim_stories_leading[] = {
    {"1675", "a replaced leader does not answer a sync", "sync_without_quorum", many_syncs,
     deposed_leader_and_sync, 12},
    {"overlapping syncs", "each sync of a session waits for its own confirmation",
     "overlapping_syncs_complete_together", pipelined_syncs, failover_during_syncs, 12},
    {"overtaken syncs", "reads after a sync do not see a later write of their session", "write_overtakes_sync",
     pipelined_syncs, failover_during_syncs, 12},
    {"moved",
     "after a session moved, writes of its old connection are not applied after later ones",
     "moved_session_writes", busy_sessions, moves_ahead_of_its_writes, 12},
    {"2789", "a new epoch starts when one runs out of counters, without proposals of the old one",
     "rollover_ignored", near_the_end, out_of_counters, 12},
    {"2789 idle", "a leader with few counters left starts a new epoch while no client writes",
     "no_early_handover", beyond_the_early_end, handed_over_early, 8},
    {"J10", "a leader without followers soon looks for a leader again", "epoch_wait_for_ever",
     long_patience, elected_in_vain, 12},
    {"unreachable", "servers whose quorum ports are unreachable are not elected again", "unreachable_leader_reelected",
     five_shipped, unreachable_candidates, 4},
    {"stale name", "... also after a handover", "unreachable_leader_reelected", shipped, unreachable_successor, 2},
    {"reachable", "such a server is tried again if the others elect nobody", "exclusion_never_ends", shipped,
     excluded_server_is_needed, 2},
    {"lost ack", "a snapshot cancels its receiver's ACKs of later transactions",
     "acks_kept_over_snap", five_by_snapshots, acked_and_overwritten, 40},
    /* There is no code for this case alone that a mutation could remove: two leaders would break
     * S1, no leader would break L1. */
    {"bridge", "a leader is elected if only one server is connected to all others", NULL, five,
     bridge, 8},
    {NULL, NULL, NULL, NULL, NULL, 0}};
