/* sync.c -- runs scenarios of learners that reconnect: DIFF, TRUNC and SNAP, and faults during
 * these. */
#include "sim/scenarios/story.h"

static void three(sim_config_t *config)
{
    (void)config;
}

static void short_memory(sim_config_t *config)
{
    config->history_count_max = 3;
}

static void snapshots_often(sim_config_t *config)
{
    config->snap_count = 8;
    config->history_count_max = 3;
}

static void many_sessions(sim_config_t *config)
{
    config->clients = 6;
    config->session_timeout_ms = 4 * config->tick_ms;
    config->op_weights[SIM_OP_EPHEMERAL] = 40;
    config->op_weights[SIM_OP_MOVE] = 6;
    config->op_weights[SIM_OP_CLOSE] = 6;
}

/* A follower was away, comes back by DIFF on a slow disk, and all lose power at once. */
static void diff_on_slow_disk(sim_t *sim, int variant)
{
    sim_server_t *away;

    story_leader(sim, 3);
    away = story_follower(sim, variant % 2);
    story_off(sim, away);
    story_commits(sim, 20);
    story_off(sim, story_follower(
                       sim, variant % 2 == 0 ? 1 : 0)); /* a quorum needs the one that was away */
    story_slow_disk(sim, away, 200);
    story_on(sim, away);
    story_serves(sim, away);
    story_pass(sim, variant * 3);
    sim_server_crash(sim, away, true, 100 * SIM_MS);
    story_pass(sim, 500);
}

/* The same, losing power at each step of the way. */
static void diff_cut_anywhere(sim_t *sim, int variant)
{
    sim_server_t *away;

    story_leader(sim, 3);
    away = story_follower(sim, 0);
    story_off(sim, away);
    story_commits(sim, 12);
    story_slow_disk(sim, away, 20);
    story_on(sim, away);
    story_crash_at(away, variant * 2);
    story_pass(sim, 1500);
    story_off(sim, story_leader(sim, 1));
    story_pass(sim, 4000);
}

/* A learner gets a DIFF, then leads, and synchronises another one from its memory. */
static void learner_teaches(sim_t *sim, int variant)
{
    sim_server_t *first, *second, *leader = story_leader(sim, 3);

    first = story_follower(sim, variant % 2);
    second = story_follower(sim, 1 - variant % 2);
    story_off(sim, second);
    story_commits(sim, 5);
    story_off(sim, first);
    story_on(sim, second);
    story_serves(sim, second);
    story_commits(sim, 10 + variant);
    story_on(sim, first); /* synchronised during writes */
    story_serves(sim, first);
    story_off(sim, second);
    story_commits(sim, 5 + variant);
    story_off(sim, leader);
    story_on(sim, second); /* FIRST must lead, SECOND has less */
    story_leader(sim, 2);
    story_commits(sim, 5);
}

/* Writes go on, and wait for slow disks, while a follower is synchronised. */
static void proposals_while_syncing(sim_t *sim, int variant)
{
    sim_server_t *away, *leader = story_leader(sim, 3);

    away = story_follower(sim, variant % 2);
    story_off(sim, away);
    story_commits(sim, 10);
    story_slow_disk(sim, leader, 40);
    story_slow_disk(sim, story_follower(sim, variant % 2 == 0 ? 1 : 0), 40);
    story_pass(sim, 200);
    story_on(sim, away);
    story_serves(sim, away);
    story_pass(sim, 3000);
    if (away->served > 1 || !sim_server_serves(sim, away))
        sim_fail(sim, "a learner under load is sent away again and again: it began %d times",
                 away->served);
}

/* As above, with a learner that acks what it is sent before NEWLEADER. */
static void early_acks(sim_t *sim, int variant)
{
    int i;

    story_leader(sim, 3);
    for (i = 0; i < 3; i++)
        sim->servers[i].acks_early = true;
    proposals_while_syncing(sim, variant);
    sim_server_crash(sim, story_leader(sim, 3), false, 100 * SIM_MS);
    story_pass(sim, 1000);
    story_leader(sim, 3);
    story_commits(sim, 5);
}

/* An isolated leader proposes transactions that no other server gets, and must remove them. */
static void forget_alone(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3);

    story_commits(sim, 20);
    story_slow_disk(sim, old, variant % 4 == 1 ? 300 : 1);
    story_cut(sim, old, true);
    story_pass(sim, 20 + variant * 37); /* proposes until it stops leading */
    story_pass(sim, 4000);
    story_leader(sim, 2);
    story_commits(sim, 10);
    if (variant % 2 == 1)
        story_crash_at(old, variant);
    story_cut(sim, old, false);
    story_pass(sim, 4000);
    story_leader(sim, 3);
    if (variant % 3 == 0)
        sim_server_crash(sim, old, true, 50 * SIM_MS); /* its state at the start must be correct
                                                        * already */
    story_pass(sim, 1000);
}

/* A follower loses its leader while its disk is still writing the last proposals. */
static void leader_lost_while_writing(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3), *slow = story_follower(sim, variant % 2);

    story_commits(sim, 20);
    story_slow_disk(sim, slow, 300);
    story_commits(sim, 5 + variant);
    story_off(sim, old);
    story_pass(sim, 2000);
    story_slow_disk(sim, slow, 1);
    story_on(sim, old);
    story_leader(sim, 3);
    story_commits(sim, 10);
}

static void many_outstanding(sim_config_t *config)
{
    snapshots_often(config);
    config->clients = 8;
    config->outstanding_max = 16;
}

/* An isolated leader that has proposed transactions leads again with one follower, which gets them
 * all before any server has committed them. */
static void taught_uncommitted(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3), *pupil = story_follower(sim, variant % 2);
    sim_server_t *third = story_follower(sim, 1 - variant % 2);

    story_commits(sim, 10);
    story_cut(sim, old, true);
    story_pass(sim, 100 + variant * 10);
    story_off(sim, old);
    story_off(sim, pupil);
    story_off(sim, third);
    story_cut(sim, old, false);
    story_on(sim, old);
    story_on(sim, pupil);
    story_leader(sim, 2);
    story_on(sim, third);
    story_leader(sim, 3);
}

/* A learner was away for longer than memory and log reach: a snapshot, cut at each step of the
 * way. */
static void snapshot_cut_anywhere(sim_t *sim, int variant)
{
    sim_server_t *away;

    story_leader(sim, 3);
    away = story_follower(sim, 0);
    story_off(sim, away);
    story_commits(sim, 60);
    story_on(sim, away);
    story_crash_at(away, variant * 2);
    story_pass(sim, 3000);
    story_commits(sim, 5);
    story_leader(sim, 3);
}

/* The same at different times, with a learner that has acked much: on a slow disk most of the time
 * is spent writing the snapshot. */
static void snapshot_cut_while_written(sim_t *sim, int variant)
{
    sim_server_t *away;

    story_leader(sim, 3);
    story_commits(sim, 20);
    away = story_follower(sim, 0);
    story_off(sim, away);
    story_commits(sim, 60);
    story_slow_disk(sim, away, 100);
    story_on(sim, away);
    story_pass(sim, 10 + variant * 5);
    sim_server_crash(sim, away, true, 100 * SIM_MS);
    story_slow_disk(sim, away, 1);
    story_pass(sim, 3000);
    story_leader(sim, 3);
}

/* A snapshot came over an old log; later this server leads and must not synchronise others from
 * that log. */
static void log_before_snapshot(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3), *low;

    low = story_follower(sim, variant % 2);
    story_off(sim, low);
    story_commits(sim, 10);
    story_cut(sim, old, true);
    story_on(sim, low);
    story_pass(sim, 100 + variant * 11); /* OLD proposes transactions in isolation */
    story_leader(sim, 2);
    story_off(sim, low);
    story_cut(sim, old, false);
    story_leader(sim, 2);
    story_commits(sim, 80);
    story_pass(sim, 500);
    story_off(sim, story_follower(sim, 0) == low ? story_follower(sim, 1) : story_follower(sim, 0));
    story_pass(sim, 500);
    story_on(sim, low);
    story_leader(sim, 2);
    story_commits(sim, 5);
}

static void five_with_gaps(sim_config_t *config)
{
    config->voters = 5;
    config->clients = 6;
    config->snap_count = 20;
    config->history_count_max = 3;
}

/* LOW gets a snapshot above its log, and leads later.  THIRD's last zxid is in LOW's old log, but
 * older than LOW's memory: a DIFF from that log would have a gap. */
static void log_with_a_hole(sim_t *sim, int variant)
{
    sim_server_t *third = &sim->servers[0], *low = &sim->servers[4], *leader;

    story_leader(sim, 5);
    story_commits(sim, 3 + variant % 4);
    story_off(sim, third);
    story_commits(sim, 4);
    story_off(sim, low);
    story_leader(sim, 3);
    story_commits(sim, 200);
    story_on(sim, low);
    story_serves(sim, low);
    story_commits(sim, 8 + variant % 3);
    story_hush(sim, true);
    story_pass(sim, 1000);
    leader = story_leader(sim, 4);
    if (leader != low)
        story_off(sim, leader); /* all have the same, the largest id wins */
    leader = story_leader(sim, 3);
    sim_trace(sim, "server %" PRId64 " teaches", leader->sid);
    story_hush(sim, false);
    story_commits(sim, 6);
    story_on(sim, third);
    story_serves(sim, third);
    story_commits(sim, 5);
}

/* The leader stops as soon as it serves; the next one must have all its history. */
static void leader_goes_at_once(sim_t *sim, int variant)
{
    int i;

    story_leader(sim, 3);
    for (i = 0; i < 4 && !sim->failed; i++) {
        sim_server_t *leader = story_leader(sim, 2);

        story_pass(sim, variant);
        sim_server_crash(sim, leader, true, 200 * SIM_MS);
        story_pass(sim, 5);
    }
}

static void without_trunc_peers(sim_config_t *config)
{
    config->trunc_peers = false;
    config->hand_over = UINT32_MAX; /* so that all name features */
    config->history_count_max = 20;
}

/* The leader logs writes that reach nobody.  It returns before any write of the next epoch, after a few, or after more
 * than the next leader has in memory. */
static void returns_with_surplus(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3);
    int64_t snapshots;

    story_commits(sim, 20);
    while (!sim->failed && zk_zab_last_logged(zk_replica_zab(old->replica)) <= sim_server_delivered(old))
        sim_next(sim, sim->now_us + SIM_MS);
    story_cut(sim, old, true);
    story_pass(sim, 100);
    story_hush(sim, variant % 3 == 0);
    sim_server_crash(sim, old, false, 3600 * SIM_SECOND);
    story_leader(sim, 2);
    story_commits(sim, variant % 3 == 2 ? 40 : variant % 3);
    snapshots = sim->stats.snapshots_received;
    story_cut(sim, old, false);
    story_on(sim, old);
    story_serves(sim, old);
    if (sim->stats.snapshots_received != snapshots)
        sim_fail(sim, "server %" PRId64 " has lost its log to a snapshot", old->sid);
    story_hush(sim, false);
}

static void joining_under_writes(sim_config_t *config)
{
    config->hand_over = UINT32_MAX; /* so that all name features */
    config->force_snapshot_sync = true;
    config->history_count_max = 5;
    config->link_bytes_max = 16 * 1024;
    config->init_limit = 4;
    config->snap_count = 100000;
}

static void observing_under_writes(sim_config_t *config)
{
    joining_under_writes(config);
    config->observers = 1;
    config->observer_masters = true;
}

/* A learner needs longer than initLimit to store its snapshot, and more is written meanwhile than its link may hold. */
static void joins_slowly(sim_t *sim, int variant)
{
    sim_server_t *away;
    int64_t snapshots;

    story_leader(sim, sim->servers_count);
    away = sim->config.observers > 0 ? &sim->servers[sim->config.voters] : story_follower(sim, variant % 2);
    story_off(sim, away);
    story_commits(sim, 30 + variant);
    snapshots = sim->stats.snapshots_received;
    story_on(sim, away);
    while (!sim->failed && zk_zab_phase(zk_replica_zab(away->replica)) != ZK_ZAB_SYNCHRONIZATION)
        sim_next(sim, sim->now_us + SIM_MS);
    sim_disk_hang(&away->disk, sim->now_us + 3 * SIM_SECOND, 0);
    story_pass(sim, 3000);
    story_serves(sim, away);
    if (sim->stats.snapshots_received != snapshots + 1 || sim->stats.log_reads == 0)
        sim_fail(sim, "server %" PRId64 " has needed %" PRId64 " snapshots", away->sid,
                 sim->stats.snapshots_received - snapshots);
}

const story_t sim_stories_sync[] = {
    {"3911", "a follower acknowledges NEWLEADER when all earlier transactions are on disk",
     "newleader_ack_before_sync", three, diff_on_slow_disk, 8},
    {"4643", "currentEpoch is saved after the transactions before it", "epoch_before_history",
     three, diff_cut_anywhere, 40},
    {"4925", "transactions received by DIFF can be sent to other servers",
     "history_hole_after_sync", three, learner_teaches, 12},
    {"4394", "a COMMIT between NEWLEADER and UPTODATE is applied",
     "uncommitted_dropped_at_newleader", three, proposals_while_syncing, 12},
    {"4685", "an ACK of a proposal before that of NEWLEADER does not end the link",
     "early_ack_ends_link", three, early_acks, 12},
    {"4785", "no transaction is lost between DIFF and broadcast", "learner_registered_late", three,
     proposals_while_syncing, 12},
    {"2845", "tree and log are equal when a role ends", "tail_not_applied", many_sessions,
     forget_alone, 12},
    {"4712", "writes of an old role end before the next election", "role_ends_without_drain",
     many_sessions, leader_lost_while_writing, 12},
    {"4837", "no snapshot contains uncommitted transactions", "snapshot_without_role",
     many_outstanding, taught_uncommitted, 24},
    /* The same fault from another side: it is detected only together with that of the row above. */
    {"4837 branch", "no snapshot is left with transactions that are truncated", NULL,
     snapshots_often, forget_alone, 24},
    {"3642", "a snapshot that ends early changes nothing", "snap_replaces_at_begin",
     snapshots_often, snapshot_cut_while_written, 40},
    {"2872", "a received snapshot is used only after it is on disk", "snapshot_named_before_sync",
     snapshots_often, snapshot_cut_anywhere, 60},
    {"2846", "no learner gets transactions from a log that is older than the snapshot",
     "snap_keeps_old_log", five_with_gaps, log_with_a_hole, 24},
    /* A snapshot replaces the whole old log (the row above), with its truncated transactions. */
    {"2846 branch", "no learner gets transactions that were truncated", NULL, snapshots_often,
     log_before_snapshot, 40},
    {"3104", "NEWLEADER is sent after all earlier transactions", "newleader_before_history", three,
     leader_goes_at_once, 12},
    {"surplus", "a replaced leader keeps its log, without the transactions that nobody else has",
     "surplus_needs_snapshot", without_trunc_peers, returns_with_surplus, 9},
    {"slow join", "one snapshot is enough, however long it takes and however much is written", "loading_is_silence",
     joining_under_writes, joins_slowly, 4},
    {"slow observer", "the same for an observer of a follower", "loading_is_silence", observing_under_writes,
     joins_slowly, 2},
    /* Not an old fault: 4925 with the log on disk; records missing there lead to a SNAP, which is
     * correct. */
    {"short memory", "transactions that are no longer in memory are sent from the log on disk",
     NULL, short_memory, learner_teaches, 12},
    {NULL, NULL, NULL, NULL, NULL, 0}};
