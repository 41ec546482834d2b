/* histories.c -- runs scenarios of ensembles that lost disks: which servers may continue, must
 * wait, or must not serve with the others. */
#include "sim/scenarios/story.h"

#include "zab/election.h"

static void long_memory(sim_config_t *config)
{
    config->snap_count = 100000;
}

/* Give SERVER a disk without anything, as for a new member. */
static void replace_disk(sim_server_t *server)
{
    sim_disk_empty(&server->disk);
    server->disk.emptied = false;
    server->disk.lost_zxid = 0;
}

/* Stop the clients while SERVER has one of their znodes.  Without one it has nothing to lose, and refuses no leader. */
static void rest_with_znodes(sim_t *sim, const sim_server_t *server)
{
    enum { BUILT_IN_ZNODES = 5 }; /* the root counts twice */

    do {
        story_hush(sim, false);
        story_commits(sim, 1);
        story_hush(sim, true);
        story_pass(sim, 200);
    } while (!sim->failed && zk_tree_count(zk_replica_tree(server->replica)) <= BUILT_IN_ZNODES);
}

/* The three serve in EPOCHS epochs.  Then all stop, two lose their disks and start again without
 * the third, which is returned. */
static sim_server_t *begin_again(sim_t *sim, int variant, int epochs)
{
    sim_server_t *old = &sim->servers[variant % 3];
    int i;

    for (i = 0; i < epochs; i++) {
        story_all_on(sim);
        story_leader(sim, 3);
        story_commits(sim, 10 + variant);
        rest_with_znodes(sim, old);
        story_all_off(sim);
        story_hush(sim, false);
    }
    for (i = 0; i < 3; i++)
        if (&sim->servers[i] != old)
            replace_disk(&sim->servers[i]);
    story_new_history(sim);
    sim->has_two_histories = true;
    for (i = 0; i < 3; i++)
        if (&sim->servers[i] != old)
            story_on(sim, &sim->servers[i]);
    story_leader(sim, 2);
    story_commits(sim, 3 + variant);
    return old;
}

/* OLD returns with a history that the others do not have: it must not serve, and they must
 * continue, even after a restart of all.  Then the operator removes its data. */
static void meet(sim_t *sim, sim_server_t *old, int variant)
{
    sim_server_t *leader = story_leader(sim, 2);
    int served = leader->served;

    story_on(sim, old);
    story_pass(sim, 6000);
    if (!sim_server_leads(sim, leader) || leader->served != served)
        sim_fail(sim, "server %" PRId64 " stepped down for a server with another history",
                 leader->sid);
    if (variant % 2 == 1) {
        story_all_off(sim);
        story_all_on(sim);
        story_pass(sim, 6000);
    }
    if (sim_server_serves(sim, old))
        sim_fail(sim, "server %" PRId64 " serves with a history that the others do not have",
                 old->sid);
    story_leader(sim, 2);
    story_commits(sim, 5);
    story_off(sim, old);
    replace_disk(old);
    story_on(sim, old);
}

static void later_epoch(sim_t *sim, int variant)
{
    meet(sim, begin_again(sim, variant, 2 + variant % 3), variant);
}

static void same_epoch(sim_t *sim, int variant)
{
    meet(sim, begin_again(sim, variant, 1), variant);
}

/* SERVER has no vote, as after a repair that has lost records, but its data loads. */
static void lose_vote(sim_server_t *server)
{
    server->disk.lost = true;
    server->disk.lost_zxid = sim_disk_durable(&server->disk);
}

static void same_epoch_without_vote(sim_t *sim, int variant)
{
    sim_server_t *old = begin_again(sim, variant, 1);

    lose_vote(old);
    meet(sim, old, variant);
}

/* Two servers go back within an epoch, and start without the third, which is returned.  It is cut off if it
 * KEEPS_RUNNING, and otherwise stopped.  Its log does not show that its later writes were committed. */
static sim_server_t *lose_last_writes(sim_t *sim, int variant, bool keeps_running)
{
    sim_server_t *old = &sim->servers[variant % 3];
    int64_t common;

    story_leader(sim, 3);
    story_commits(sim, 20);
    rest_with_znodes(sim, old);
    common = sim_disk_durable(&old->disk);
    story_hush(sim, false);
    story_commits(sim, 40);
    rest_with_znodes(sim, old);
    if (keeps_running)
        story_cut(sim, old, true);
    for (sim_server_t *server = sim->servers; server < sim->servers + 3; server++)
        if (server != old || !keeps_running)
            story_off(sim, server);
    while (!sim->failed && sim_server_serves(sim, old))
        story_pass(sim, 100);
    story_hush(sim, false);
    story_new_history(sim);
    sim->has_two_histories = true;
    for (size_t i = 0; i < sim_disk_above(&old->disk, common); i++)
        sim_history_keep(sim, old->disk.records[i].zxid, old->disk.records[i].blob);
    for (sim_server_t *server = sim->servers; server < sim->servers + 3; server++)
        if (server != old) {
            sim_disk_truncate(&server->disk, common);
            story_on(sim, server);
        }
    story_leader(sim, 2);
    return old;
}

static void committed_writes(sim_t *sim, int variant)
{
    sim_server_t *old = lose_last_writes(sim, variant, true);

    story_cut(sim, old, false);
    meet(sim, old, variant);
}

/* The next leader has the end of the common history only in its log. */
static void committed_writes_long_ago(sim_t *sim, int variant)
{
    sim_server_t *old = lose_last_writes(sim, variant, true);

    story_commits(sim, 20);
    for (sim_server_t *server = sim->servers; server < sim->servers + 3; server++)
        if (server != old) {
            story_off(sim, server);
            story_on(sim, server);
        }
    story_leader(sim, 2);
    story_cut(sim, old, false);
    meet(sim, old, variant);
}

static void newest_copy(sim_t *sim, int variant)
{
    story_on(sim, lose_last_writes(sim, variant, false));
    story_leader(sim, 3);
    story_commits(sim, 5);
}

static void short_history(sim_config_t *config)
{
    long_memory(config);
    config->history_count_max = 1;
}

static void standalone_writes(sim_t *sim, int variant)
{
    sim_server_t *old = lose_last_writes(sim, variant, false);

    if (variant >= 3)
        lose_vote(old);
    old->disk.standalone_zxid = sim_disk_durable(&old->disk);
    meet(sim, old, variant);
}

/* Give OLD the records of LEADER that it lacks, but the last one as that of another request. */
static void log_foreign_txn(sim_server_t *old, const sim_server_t *leader)
{
    enum { CXID_OFFSET = 8 };
    const sim_disk_t *source = &leader->disk;

    for (size_t i = sim_disk_above(source, sim_disk_durable(&old->disk)); i < source->count; i++) {
        zk_blob_t *blob = zk_blob_copy(source->records[i].blob->bytes, source->records[i].blob->size);

        blob->bytes[CXID_OFFSET] ^= i + 1 == source->count;
        sim_disk_append(&old->disk, source->records[i].zxid, blob);
    }
    old->disk.synced = old->disk.count;
    old->disk.standalone_zxid = sim_disk_durable(&old->disk);
}

/* A proposal waits for a hung disk, and the other follower returns with its own transaction under that zxid. */
static void foreign_acknowledgement(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3);
    sim_server_t *old = story_follower(sim, variant % 2), *hung = story_follower(sim, 1 - variant % 2);
    zk_blob_t *foreign;
    int64_t zxid;

    story_commits(sim, 20);
    rest_with_znodes(sim, old);
    story_off(sim, old);
    sim_disk_hang(&hung->disk, sim->now_us + 250 * SIM_MS, 0);
    story_hush(sim, false);
    story_pass(sim, 50);
    sim->has_two_histories = true;
    log_foreign_txn(old, leader);
    zxid = sim_disk_durable(&old->disk);
    foreign = zk_blob_hold(sim_disk_find(&old->disk, zxid)->blob);
    story_on(sim, old);
    for (int ms = 0; ms < 150; ms++) {
        const sim_record_t *record = sim_disk_find(&old->disk, zxid);

        if (sim_server_delivered(leader) >= zxid && (record == NULL || record->blob == foreign))
            sim_fail(sim, "server %" PRId64 " has committed a proposal that only it has", leader->sid);
        story_pass(sim, 1);
    }
    zk_blob_release(foreign);
    story_off(sim, old);
    story_pass(sim, 500); /* until both others have all that OLD has acknowledged */
    replace_disk(old);
    story_on(sim, old);
}

/* Snapshots are frequent, so after a restart too little is in memory to compare the histories. */
static void short_memory(sim_config_t *config)
{
    config->snap_count = 5;
    config->history_count_max = 1;
}

static void many_snapshots(sim_config_t *config)
{
    config->snap_count = 5;
    config->history_count_max = 10000;
    config->hand_over = 7; /* all servers offer the features of this release */
}

/* Make the records that the newest snapshot of SERVER covers unreadable, as if they were purged. */
static void purge_log(sim_server_t *server)
{
    sim_disk_t *disk = &server->disk;

    for (size_t i = 0; i < sim_disk_above(disk, sim_disk_newest(disk)->zxid); i++)
        disk->records[i].damaged = true;
}

/* The others pass the zxid of OLD, purge their logs and restart, so only their tree describes their history. */
static void outrun_and_purge(sim_t *sim, const sim_server_t *old)
{
    story_commits(sim, 200);
    story_all_off(sim);
    for (sim_server_t *server = sim->servers; server < sim->servers + 3; server++)
        if (server != old) {
            purge_log(server);
            story_on(sim, server);
        }
}

static void unrelated_without_logs(sim_t *sim, int variant)
{
    sim_server_t *old = begin_again(sim, 90 + variant, 1);

    purge_log(old);
    outrun_and_purge(sim, old);
    meet(sim, old, 0);
}

static void current_release(sim_config_t *config)
{
    many_snapshots(config);
    long_memory(config);
}

/* Two servers go back to the end of the first epoch, and repeat the second one.  Returns the third, which has the same
 * oldest znodes.  With HAS_SNAPSHOTS, it has taken snapshots in its second epoch. */
static sim_server_t *fork_history(sim_t *sim, int variant, bool has_snapshots)
{
    sim_server_t *old = &sim->servers[variant % 3];
    int64_t epoch = 0;
    const sim_disk_t *disk = &sim->servers[(variant + 1) % 3].disk; /* it keeps its whole log */
    size_t common;

    for (int i = 0; i < 2; i++) {
        if (i == 1 && has_snapshots) {
            sim->config.snap_count = 5;
            story_on(sim, old);
            story_pass(sim, 100);
            long_memory(&sim->config);
        }
        story_all_on(sim);
        epoch = story_leader(sim, 3)->disk.current_epoch;
        story_commits(sim, 150);
        story_all_off(sim);
    }
    story_new_history(sim);
    sim->has_two_histories = true;
    common = sim_disk_above(disk, epoch << 32);
    for (size_t i = 0; i < common; i++)
        sim_history_keep(sim, disk->records[i].zxid, disk->records[i].blob);
    sim->config.snap_count = 5;
    for (sim_server_t *server = sim->servers; server < sim->servers + 3; server++)
        if (server != old) {
            sim_disk_truncate(&server->disk, disk->records[common - 1].zxid);
            server->disk.accepted_epoch = server->disk.current_epoch = epoch - 1;
            story_on(sim, server);
        }
    return old;
}

/* OLD has a snapshot of its history and an unreadable log, so no transaction can be compared. */
static void same_epoch_without_log(sim_t *sim, int variant)
{
    sim_server_t *old = fork_history(sim, variant, true);

    story_commits(sim, 200);
    sim_disk_truncate(&old->disk, sim_disk_newest(&old->disk)->zxid);
    purge_log(old);
    meet(sim, old, 0);
}

static void forked_without_logs(sim_t *sim, int variant)
{
    sim_server_t *old = fork_history(sim, variant, false);

    outrun_and_purge(sim, old);
    meet(sim, old, 0);
}

/* Two servers hold another history than the third, which has the best vote and starts first or second. */
static void refusers_wait(sim_t *sim, int variant)
{
    sim_server_t *old = begin_again(sim, variant, 3);
    sim_server_t *first = &sim->servers[(variant + 1) % 3], *last = &sim->servers[(variant + 2) % 3];

    rest_with_znodes(sim, first);
    story_all_off(sim);
    story_on(sim, variant % 2 == 0 ? old : first);
    story_pass(sim, 100);
    story_on(sim, variant % 2 == 0 ? first : old);
    story_pass(sim, 150 * variant);
    story_on(sim, last);
    for (int i = 0; i < 100 && !sim->failed; i++) {
        story_pass(sim, 100);
        if (sim_server_serves(sim, first) || sim_server_serves(sim, last))
            sim_fail(sim, "the servers that refuse server %" PRId64 " have elected each other", old->sid);
    }
    story_off(sim, old);
    story_hush(sim, false);
    story_leader(sim, 2);
    replace_disk(old);
    story_on(sim, old);
}

/* Two servers begin empty beside the data of the third, which is restored or IS_STANDALONE. */
static void begin_beside(sim_t *sim, int variant, bool is_standalone)
{
    enum { TXNS = 70 }; /* enough for the data to have znodes */
    sim_server_t *old = &sim->servers[variant % 3];

    story_leader(sim, 3);
    story_commits(sim, 90);
    story_all_off(sim);
    if (is_standalone)
        sim_restore_standalone(sim, old, TXNS);
    else
        sim_restore_one(sim, old, 8 * TXNS);
    story_new_history(sim);
    sim->has_two_histories = true;
    for (sim_server_t *server = sim->servers; server < sim->servers + 3; server++)
        if (server != old) {
            replace_disk(server);
            story_on(sim, server);
        }
    story_commits(sim, 50);
    meet(sim, old, 0);
}

static void restored_beside_new(sim_t *sim, int variant)
{
    begin_beside(sim, variant, false);
}

static void standalone_beside_new(sim_t *sim, int variant)
{
    begin_beside(sim, variant, true);
}

/* OLD is refused.  Then all are restarted, several times, until the others have passed its epoch. */
static void refused_and_restarted(sim_t *sim, int variant)
{
    sim_server_t *old = begin_again(sim, variant, 3);
    int i;

    story_on(sim, old);
    story_pass(sim, 3000);
    for (i = 0; i < 5 && !sim->failed; i++) {
        story_commits(sim, 15);
        story_all_off(sim);
        story_all_on(sim);
        story_leader(sim, 2);
        story_pass(sim, 2000);
        if (sim_server_serves(sim, old))
            sim_fail(sim, "server %" PRId64 " was refused, and serves: one of two histories is lost", old->sid);
    }
    story_off(sim, old);
    replace_disk(old);
    story_on(sim, old);
}

/* The same, but the operator keeps the data of OLD, and empties the others. */
static void refused_and_chosen(sim_t *sim, int variant)
{
    sim_server_t *old = begin_again(sim, variant, 3);
    int i;

    story_on(sim, old);
    story_pass(sim, 3000);
    story_all_off(sim);
    for (i = 0; i < 3; i++)
        if (&sim->servers[i] != old)
            replace_disk(&sim->servers[i]);
    story_new_history(sim);
    for (i = 0; i < (int)old->disk.count; i++)
        sim_history_keep(sim, old->disk.records[i].zxid, old->disk.records[i].blob);
    story_all_on(sim);
    if (story_leader(sim, 3) != old)
        sim_fail(sim, "the only data that is left does not lead");
}

/* Two of three have damaged logs, and the third has all that was in them. */
static void two_damaged(sim_t *sim, int variant)
{
    int i;

    story_leader(sim, 3);
    story_commits(sim, 10 + variant);
    story_hush(sim, true);
    story_pass(sim, 1000);
    story_all_off(sim);
    for (i = 0; i < 3; i++)
        if (i != variant % 3)
            sim_disk_rot_record(&sim->servers[i].disk, (uint64_t)variant * 5);
    story_all_on(sim);
    story_leader(sim, 3);
    story_hush(sim, false);
    story_commits(sim, 5);
}

/* The same, but the third was away when the last of it was acknowledged. */
static void damaged_and_ahead(sim_t *sim, int variant)
{
    sim_server_t *behind;
    int i;

    story_leader(sim, 3);
    story_commits(sim, 10 + variant);
    behind = story_follower(sim, variant % 2);
    story_off(sim, behind);
    story_commits(sim, 10);
    story_all_off(sim);
    for (i = 0; i < 3; i++)
        if (&sim->servers[i] != behind)
            sim_disk_rot_record(&sim->servers[i].disk, (uint64_t)variant * 3);
    story_all_on(sim);
    story_pass(sim, 8000);
    if (sim_server_serves(sim, behind))
        sim_fail(sim, "server %" PRId64 " serves without what damaged files still hold",
                 behind->sid);
    /* The operator continues without those writes. */
    story_all_off(sim);
    for (i = 0; i < 3; i++)
        if (&sim->servers[i] != behind)
            sim_disk_empty(&sim->servers[i].disk);
    story_new_history(sim);
    story_all_on(sim);
    story_leader(sim, 3);
}

/* A member has a new disk, which may be FROM_IMAGE and have standalone data.  The only other member that is up was
 * away for the last writes. */
static void replace_beside_behind(sim_t *sim, int variant, bool from_image)
{
    sim_server_t *leader, *behind, *emptied;

    leader = story_leader(sim, 3);
    story_commits(sim, variant);
    behind = story_follower(sim, 0);
    emptied = story_follower(sim, 1);
    story_off(sim, behind);
    story_commits(sim, 10);
    story_off(sim, emptied);
    story_off(sim, leader);
    if (from_image)
        sim_restore_standalone(sim, emptied, 1 + (size_t)variant);
    else
        sim_disk_empty(&emptied->disk);
    story_on(sim, emptied);
    story_on(sim, behind);
    story_pass(sim, 8000);
    if (sim_server_serves(sim, behind) || sim_server_serves(sim, emptied))
        sim_fail(sim, "a replaced member helped to elect a leader that lacks what was acknowledged");
    story_on(sim, leader);
    story_leader(sim, 3);
    story_commits(sim, 5);
}

static void empty_and_behind(sim_t *sim, int variant)
{
    replace_beside_behind(sim, variant, false);
}

static void image_and_behind(sim_t *sim, int variant)
{
    replace_beside_behind(sim, variant, true);
}

static void slow_to_notice(sim_config_t *config)
{
    config->snap_count = 100000;
    config->tick_ms = 2000;
    config->sync_limit = 4;
    config->session_timeout_ms = 40000;
    config->calm_us = 90 * SIM_SECOND;
}

/* A leader is cut off, and the others elect another one, which it does not notice for a long time.
 * Then one of them stops, and the other reconnects to the old leader with an empty disk. */
static void deposed_and_emptied(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3), *away, *emptied;

    story_commits(sim, 5 + variant);
    away = story_follower(sim, variant % 2);
    emptied = story_follower(sim, 1 - variant % 2);
    sim_clock_set_rate(&old->clock, sim->now_us, 50000);
    story_cut(sim, old, true);
    story_pass(sim, 16000);
    story_commits(sim, 5);
    story_off(sim, away);
    story_off(sim, emptied);
    sim_disk_empty(&emptied->disk);
    story_cut(sim, old, false);
    story_on(sim, emptied);
    story_pass(sim, 20000);
    sim_clock_set_rate(&old->clock, sim->now_us, 1000000);
    story_on(sim, away);
    story_leader(sim, 3);
}

/* TO receives a message of FROM that was long on its way: FROM follows LEADER. */
static void deliver_stale_vote(sim_t *sim, const sim_server_t *from, const sim_server_t *to,
                               const sim_server_t *leader)
{
    const zk_notification_t stale = {.state = ZK_SERVER_FOLLOWING,
                                     .vote = {leader->sid, 0, 1, leader->disk.current_epoch},
                                     .config_text = ZK_STR_NULL};
    zk_buffer_t bytes = ZK_BUFFER_INIT;

    zk_notification_encode(&stale, &bytes);
    sim_notify(sim, from->index, to->index, zk_blob_copy(zk_buffer_bytes(&bytes), zk_buffer_size(&bytes)));
    zk_buffer_free(&bytes);
}

/* A leader is replaced as above, and a server of the later epoch is misled to it. */
static void deposed_and_met(sim_t *sim, int variant)
{
    sim_server_t *old = story_leader(sim, 3), *away, *back;

    story_commits(sim, 5 + variant);
    away = story_follower(sim, variant % 2);
    back = story_follower(sim, 1 - variant % 2);
    sim_clock_set_rate(&old->clock, sim->now_us, 50000);
    story_cut(sim, old, true);
    story_pass(sim, 16000);
    story_commits(sim, 5);
    story_off(sim, away);
    story_off(sim, back);
    story_cut(sim, old, false);
    story_on(sim, back);
    deliver_stale_vote(sim, away, back, old);
    story_pass(sim, 20000);
    sim_clock_set_rate(&old->clock, sim->now_us, 1000000);
    story_leader(sim, 2);
    story_on(sim, away);
}

/* Two of three new members are started, and lose power while they elect their first leader: at any
 * moment, or when the leader has saved currentEpoch and the other has only accepted the epoch. */
static void first_moments(sim_t *sim, int variant)
{
    int i;

    story_off(sim, &sim->servers[2]);
    for (i = 0; i < 2 && variant >= 4; i++)
        story_crash_at(&sim->servers[i], variant);
    for (i = 0; i < 2 && variant < 4; i++) {
        story_off(sim, &sim->servers[i]);
        sim->servers[i].disk.accepted_epoch = 1;
        sim->servers[i].disk.current_epoch = i == variant % 2;
        story_on(sim, &sim->servers[i]);
    }
    story_pass(sim, 1500);
    story_leader(sim, 2);
    story_commits(sim, 5);
    story_on(sim, &sim->servers[2]);
}

const story_t sim_stories_histories[] = {
    {"ahead", "a server with a later epoch does not join an ensemble that started again",
     "room_for_another_history", long_memory, later_epoch, 12},
    {"same epoch", "a server with other transactions under the same zxids does not join",
     "histories_not_compared", long_memory, same_epoch, 12},
    {"same epoch, no vote", "another history does not replace the data of a server without a vote",
     "voteless_member_overwritten", long_memory, same_epoch_without_vote, 6},
    {"committed writes", "a running server does not discard the writes whose commit it has seen", "commits_discarded",
     long_memory, committed_writes, 6},
    {"newest copy", "a server that starts with later writes than a restored majority joins", NULL, long_memory,
     newest_copy, 3},
    {"committed writes, log", "a leader finds in its log where a learner's history has left its own",
     "epoch_end_not_read", short_history, committed_writes_long_ago, 6},
    {"foreign transaction", "another transaction under the zxid of a proposal is no acknowledgement",
     "foreign_txn_is_ack", long_memory, foreign_acknowledgement, 6},
    {"standalone writes", "a server does not discard the writes that it has acknowledged alone",
     "standalone_writes_overwritten", long_memory, standalone_writes, 6},
    {"same epoch, tree", "a server with another tree under the same zxid does not join", "trees_not_compared",
     current_release, same_epoch_without_log, 6},
    {"unrelated", "the oldest znodes show another history when no log does", "ancestry_not_compared", many_snapshots,
     unrelated_without_logs, 3},
    {"forked", "the leader's latest change shows a fork of the same history", "change_not_compared", current_release,
     forked_without_logs, 3},
    {"refusers wait", "servers that refuse the best candidate do not elect each other", "refusers_elect_each_other",
     long_memory, refusers_wait, 12},
    {"restored kept", "an unrelated tree does not replace restored data", "restored_not_compared", current_release,
     restored_beside_new, 3},
    {"standalone kept", "an unrelated tree does not replace standalone data", "standalone_data_overwritten",
     current_release, standalone_beside_new, 3},
    {"refused", "a server that was refused wins no election", "refused_member_wins", short_memory,
     refused_and_restarted, 3},
    {"refused kept", "a server that was refused keeps its data", "refused_member_overwritten", short_memory,
     refused_and_restarted, 3},
    {"refused leads", "a server that was refused leads when the others are emptied", NULL, long_memory,
     refused_and_chosen, 3},
    {"deposed met", "a leader that was replaced takes no server's vote", "deposed_leader_refuses",
     slow_to_notice, deposed_and_met, 6},
    {"two damaged", "two of three servers with damaged logs get the data from the third",
     "all_voters_are_not_enough", long_memory, two_damaged, 12},
    {"damaged ahead", "servers with damaged logs wait if the third lacks their latest writes",
     "damaged_files_ignored", long_memory, damaged_and_ahead, 12},
    {"empty disk", "a server with a new disk does not elect one that missed writes",
     "empty_member_votes", long_memory, empty_and_behind, 12},
    {"machine image", "a server with standalone data does not elect a member that missed writes",
     "standalone_data_votes", long_memory, image_and_behind, 12},
    {"deposed", "a server with a new disk gives no quorum to a leader that it helped to replace",
     "lost_disk_counts_at_once", slow_to_notice, deposed_and_emptied, 12},
    {"new ensemble", "a new ensemble starts again after a crash during its first election",
     "accepted_epoch_counts_for_nothing", long_memory, first_moments, 40},
    {NULL, NULL, NULL, NULL, NULL, 0}};
