/* changes.c -- runs scenarios of reconfigurations that are interrupted: by cut routes, lost data and
 * crashes. */
#include "sim/scenarios/story.h"

static void five(sim_config_t *config)
{
    config->voters = 5;
    config->changes_servers = true;
}

static void five_by_snapshots(sim_config_t *config)
{
    five(config);
    config->force_snapshot_sync = true;
}

static void five_by_logs(sim_config_t *config)
{
    five(config);
    config->snap_count = config->history_count_max = 100000;
}

static void three(sim_config_t *config)
{
    config->changes_servers = true;
}

static void three_with_masters(sim_config_t *config)
{
    three(config);
    config->observer_masters = true;
}

/* A held write would be committed in the next epoch, which must stay empty. */
static void masters_without_holding(sim_config_t *config)
{
    three_with_masters(config);
    config->hold_ms = 0;
}

static void three_in_groups(sim_config_t *config)
{
    three(config);
    config->is_hierarchical = true;
}

/* A leader that has a vote in the old list and in the new one, and two servers in only one of
 * them. */
typedef struct sides {
    sim_server_t *leader, *old[2], *new[2];
    char after[4]; /* the new list */
} sides_t;

static void name(char list[4], const sim_server_t *leader, sim_server_t *const others[2])
{
    list[0] = (char)('0' + leader->sid);
    list[1] = (char)('0' + others[0]->sid);
    list[2] = (char)('0' + others[1]->sid);
    list[3] = '\0';
}

/* Let the list in force be the leader and two others; the remaining two follow without a vote. */
static void take_sides(sim_t *sim, sides_t *sides)
{
    char before[4];
    int i;

    sides->leader = story_leader(sim, 5);
    for (i = 0; i < 2; i++) {
        sides->old[i] = story_follower(sim, i);
        sides->new[i] = story_follower(sim, 2 + i);
    }
    name(before, sides->leader, sides->old);
    name(sides->after, sides->leader, sides->new);
    story_change(sim, before, "");
    story_commits(sim, 10);
}

/* The servers with a vote only in the old list, and all others. */
static void cut_apart(sim_t *sim, const sides_t *sides, bool on)
{
    int i, k;

    for (i = 0; i < 2; i++) {
        for (k = 0; k < 2; k++) {
            sim_block(sim, sides->old[i]->index, sides->new[k]->index, on);
            sim_block(sim, sides->new[k]->index, sides->old[i]->index, on);
        }
        sim_block(sim, sides->old[i]->index, sides->leader->index, on);
        sim_block(sim, sides->leader->index, sides->old[i]->index, on);
    }
}

/* The leader proposes a list and is cut off with those who only have a vote in it.  The others are a
 * quorum of the old list, and do not know the new one. */
static void with_the_new_list(sim_t *sim, int variant)
{
    sides_t sides;

    take_sides(sim, &sides);
    story_pass(sim, variant * 13);
    story_propose(sim, sides.after, "");
    cut_apart(sim, &sides, true);
    story_pass(sim, 6000);
    cut_apart(sim, &sides, false);
    story_leader(sim, 5);
    story_commits(sim, 10);
}

/* The same, and the leader loses power a moment later. */
static void without_their_leader(sim_t *sim, int variant)
{
    sides_t sides;

    take_sides(sim, &sides);
    story_propose(sim, sides.after, "");
    cut_apart(sim, &sides, true);
    story_pass(sim, 1 + variant % 4);
    story_off(sim, sides.leader);
    story_pass(sim, 6000);
    story_on(sim, sides.leader);
    cut_apart(sim, &sides, false);
    story_leader(sim, 5);
    story_commits(sim, 10);
}

/* A second change is requested while the new voters of the first one cannot be reached. */
static void two_at_once(sim_t *sim, int variant)
{
    zk_reconfig_request_t request = {ZK_STR_NULL, ZK_STR_NULL, ZK_STR_NULL, -1};
    char leaving[2] = "";
    sides_t sides;
    int i;

    take_sides(sim, &sides);
    story_pass(sim, variant * 7);
    story_propose(sim, sides.after, "");
    story_cut(sim, sides.new[0], true);
    story_cut(sim, sides.new[1], true);
    leaving[0] = (char)('0' + sides.old[variant % 2]->sid);
    request.leaving_servers = zk_str(leaving);
    for (i = 0; i < sim->clients_count; i++)
        sim_client_change(sim, &sim->clients[i], &request);
    story_pass(sim, 100);
    story_cut(sim, sides.new[0], false);
    story_cut(sim, sides.new[1], false);
    story_leader(sim, 5);
    story_commits(sim, 10);
}

/* One of the old voters acks the change and loses power.  The other one has just found the leader: it is
 * sent a snapshot that has the effects of the change, and ends at some step after that.  Then these
 * two, a quorum of the old list, are cut off together. */
static void change_within_a_snapshot(sim_t *sim, int variant)
{
    sim_server_t *late, *acked;
    sides_t sides;

    take_sides(sim, &sides);
    late = sides.old[0];
    acked = sides.old[1];
    story_off(sim, late);
    story_commits(sim, 10);
    story_on(sim, late);
    while (!sim->failed && zk_zab_state(zk_replica_zab(late->replica)) != ZK_SERVER_FOLLOWING)
        sim_next(sim, sim->now_us + SIM_MS);
    story_cut(sim, late, true);
    story_propose(sim, sides.after, "");
    while (!sim->failed && !sim_disk_holds(&acked->disk, sim->proposed_version))
        sim_next(sim, sim->now_us + SIM_MS);
    story_pass(sim, 1);
    story_off(sim, acked);
    story_commits(sim, 5);
    story_crash_at(late, variant);
    late->crash_lasts_us = 3600 * SIM_SECOND;
    story_cut(sim, late, false);
    story_pass(sim, 500);
    late->crash_in = -1;
    cut_apart(sim, &sides, true);
    story_on(sim, late);
    story_on(sim, acked);
    story_pass(sim, 6000);
    cut_apart(sim, &sides, false);
    story_leader(sim, 5);
    story_commits(sim, 10);
}

/* Server 1 has the only vote, and proposes one for server 2.  Both lose power; server 1 returns alone.
 * It waits for server 2 only if the proposal is in its log. */
static void proposed_in_vain(sim_t *sim, int variant)
{
    sim_server_t *only = &sim->servers[0], *next = &sim->servers[1];
    int64_t proposed;

    story_leader(sim, 3);
    story_change(sim, "1", "3");
    story_commits(sim, 10 + variant);
    story_slow_disk(sim, only, 30);
    story_propose(sim, "12", "3");
    proposed = sim->proposed_version;
    story_off(sim, next);
    story_off(sim, only);
    story_slow_disk(sim, only, 1);
    story_on(sim, only);
    if (sim_disk_find(&only->disk, proposed) == NULL) {
        story_leader(sim, 2);
        story_commits(sim, 10);
    }
    story_on(sim, next);
    story_leader(sim, 3);
}

/* Server 3 has no weight, and the leader proposes a list that gives it one.  All servers lose power,
 * and with it the proposal: only the former leader knows that list, from its files. */
static void proposed_weight_in_vain(sim_t *sim, int variant)
{
    sim_server_t *leader;

    story_leader(sim, 3);
    story_commits(sim, 10 + variant);
    story_hush(sim, true);
    story_pass(sim, 100);
    leader = story_leader(sim, 3);
    story_slow_disk(sim, leader, 30);
    story_propose(sim, "123", "");
    story_all_off(sim);
    story_slow_disk(sim, leader, 1);
    story_hush(sim, false);
    story_all_on(sim);
    story_leader(sim, 3);
    story_commits(sim, 10);
}

/* Server 1 has the only vote, server 2 is to get one.  Server 1 loses power, and with it transactions after
 * the proposal of the list that server 2 has; acks of server 2 did not arrive. */
static void ahead_of_the_only_voter(sim_t *sim, int variant)
{
    sim_server_t *only = &sim->servers[0], *next = &sim->servers[1];

    story_leader(sim, 3);
    story_change(sim, "1", "3");
    story_commits(sim, 10);
    story_propose(sim, "12", "3");
    sim_block(sim, next->index, only->index, true);
    while (!sim->failed && !sim_disk_holds(&only->disk, sim->proposed_version))
        sim_next(sim, sim->now_us + SIM_MS);
    story_slow_disk(sim, only, 300);
    story_pass(sim, 20 + variant);
    story_off(sim, only);
    sim_block(sim, next->index, only->index, false);
    story_pass(sim, 500);
    story_slow_disk(sim, only, 1);
    story_on(sim, only);
    story_leader(sim, 3);
    story_commits(sim, 10);
}

/* Servers 1 and 2 have a vote, server 3 follows and is to get one, and only its disk has the proposal of that list when
 * the power fails.  One of the voters knows the list, because it proposed it; the other does not. */
static void held_by_the_new_voter(sim_t *sim, int variant)
{
    sim_server_t *next = &sim->servers[2], *leader, *other;

    story_leader(sim, 3);
    story_change(sim, "12", "");
    story_commits(sim, 10 + variant);
    leader = story_leader(sim, 3);
    other = &sim->servers[1 - leader->index % 2];
    sim_block(sim, leader->index, other->index, true);
    story_slow_disk(sim, leader, 300);
    story_propose(sim, "123", "");
    while (!sim->failed && !sim_disk_holds(&next->disk, sim->proposed_version))
        sim_next(sim, sim->now_us + SIM_MS);
    story_all_off(sim);
    story_slow_disk(sim, leader, 1);
    sim_block(sim, leader->index, other->index, false);
    story_all_on(sim);
    story_leader(sim, 3);
    story_commits(sim, 10);
}

/* A server without a vote has lost its data, and meets a voter that looks for a leader in vain. */
static void removed_and_damaged(sim_t *sim, int variant)
{
    sim_server_t *removed = &sim->servers[1];

    story_leader(sim, 3);
    story_change(sim, "13", "");
    story_commits(sim, 10 + variant);
    story_all_off(sim);
    sim_disk_rot_all(&removed->disk);
    story_on(sim, removed);
    story_on(sim, &sim->servers[2 * (variant % 2)]);
    story_pass(sim, 3000);
    story_all_on(sim);
    story_leader(sim, 3);
}

/* Two observers are to get a vote, and one of the three voters loses its disk: those that are left are a
 * quorum of the old list, but not of the new one. */
static void observers_get_a_vote(sim_t *sim, int variant)
{
    sim_server_t *lost;

    story_leader(sim, 5);
    story_change(sim, "123", "45");
    story_propose(sim, "12345", "");
    story_pass(sim, 1 + variant % 3);
    lost = story_follower(sim, variant % 2);
    story_all_off(sim);
    sim_disk_rot_all(&lost->disk);
    story_all_on(sim);
    story_leader(sim, 5);
    story_commits(sim, 10);
}

/* The leader ends at each step of a change that takes its vote. */
static void at_each_step(sim_t *sim, int variant)
{
    static const char *const lists[] = {"123", "23", "13", "12"};
    sim_server_t *leader = story_leader(sim, 3);

    story_propose(sim, lists[leader->sid], "");
    leader->crash_in = variant % 40;
    leader->crash_power = variant % 2 == 0;
    leader->crash_lasts_us = 500 * SIM_MS;
    story_pass(sim, 3000);
    leader->crash_in = -1;
    story_leader(sim, 3);
    story_commits(sim, 10);
    story_change(sim, "123", "");
}

/* A server without any data is the only one that joins the leader, which then loses power. */
static void joined_with_an_empty_disk(sim_t *sim, int variant)
{
    sim_server_t *joined = &sim->servers[1], *other = &sim->servers[2];

    story_leader(sim, 3);
    story_change(sim, "1", "3");
    story_off(sim, joined);
    sim_disk_empty(&joined->disk);
    sim_changes_join(sim, joined, variant % 2 == 0);
    story_on(sim, joined);
    story_leader(sim, 3);
    story_propose(sim, variant % 3 == 0 ? "123" : "12", "");
    story_crash_at(&sim->servers[0], variant);
    story_pass(sim, 2000);
    sim->servers[0].crash_in = -1;
    sim_server_crash(sim, other, false, 100 * SIM_MS);
    story_leader(sim, 3);
    story_commits(sim, 10);
}

/* Only the leader has logged a change.  It is elected again and sends snapshots, but the one other voter of the old
 * list that takes part loses power before it has its own. */
static void change_within_an_early_snapshot(sim_t *sim, int variant)
{
    sim_server_t *voter;
    sides_t sides;

    take_sides(sim, &sides);
    story_propose(sim, sides.after, "");
    story_cut(sim, sides.leader, true);
    while (!sim->failed && !sim_disk_holds(&sides.leader->disk, sim->proposed_version))
        sim_next(sim, sim->now_us + SIM_MS);
    story_all_off(sim);
    story_cut(sim, sides.leader, false);
    voter = sides.old[0];
    story_on(sim, sides.leader);
    story_on(sim, sides.new[0]);
    story_on(sim, sides.new[1]);
    story_on(sim, voter);
    while (!sim->failed && zk_zab_state(zk_replica_zab(voter->replica)) != ZK_SERVER_FOLLOWING)
        sim_next(sim, sim->now_us + SIM_MS);
    story_crash_at(voter, variant);
    voter->crash_lasts_us = 3600 * SIM_SECOND;
    story_pass(sim, 6000);
    voter->crash_in = -1;
    story_all_on(sim);
    story_leader(sim, 5);
    story_commits(sim, 10);
}

/* The leader makes itself an observer, and logs writes after that change which reach nobody.  Nothing is written
 * in the next epoch, so it stays ahead of the follower that it is to observe. */
static void demoted_with_more(sim_t *sim, int variant)
{
    static const char *const voters[] = {"", "23", "13", "12"}, *const observer[] = {"", "1", "2", "3"};
    sim_server_t *leader = story_leader(sim, 3), *first = story_follower(sim, 0), *second = story_follower(sim, 1);

    story_commits(sim, 10 + variant);
    story_slow_disk(sim, first, 30);
    story_slow_disk(sim, second, 30);
    story_propose(sim, voters[leader->sid], observer[leader->sid]);
    story_pass(sim, 5);
    sim_block(sim, leader->index, first->index, true);
    sim_block(sim, leader->index, second->index, true);
    story_pass(sim, 200);
    story_hush(sim, true);
    story_off(sim, leader);
    story_slow_disk(sim, first, 1);
    story_slow_disk(sim, second, 1);
    story_leader(sim, 2);
    sim_block(sim, leader->index, first->index, false);
    sim_block(sim, leader->index, second->index, false);
    story_on(sim, leader);
    story_pass(sim, 1000); /* less than initLimit, after which it may try the leader instead */
    if (!sim_server_serves(sim, leader))
        sim_fail(sim, "L2: server %" PRId64 " does not serve as an observer", leader->sid);
    story_hush(sim, false);
    story_commits(sim, 10);
}

/* Run until WANTED servers serve.  No server may save a list in which server 1 votes. */
static void serve_without_1(sim_t *sim, int wanted)
{
    int64_t end_us = sim->now_us + 60 * SIM_SECOND;

    for (int serving = 0; !sim->failed && serving < wanted;) {
        sim_next(sim, sim->now_us + SIM_MS);
        serving = 0;
        for (sim_server_t *server = sim->servers; server < sim->servers + sim->servers_count; server++) {
            serving += sim_server_serves(sim, server) ? 1 : 0;
            if (zk_quorum_place(server->servers, 1) >= 0 ||
                (server->next_servers != NULL && zk_quorum_place(server->next_servers, 1) >= 0))
                sim_fail(sim, "server %" PRId64 " has saved the list of the copied data", server->sid);
        }
        if (sim->now_us > end_us)
            sim_fail(sim, "L1: the copied data is not served");
    }
}

/* The data has a change, and the files have the list of another ensemble: without a version, with a lower one or with
 * a higher one.  Server 5 gets the change from a leader that does not serve yet. */
static void copied_data(sim_t *sim, int variant)
{
    static const int64_t versions[] = {INT64_C(1) << 32, 0, (INT64_C(50) << 32) + 7};
    zk_server_list_t *written = story_list("345", "12");

    story_leader(sim, 5);
    story_commits(sim, 10);
    story_off(sim, &sim->servers[4]);
    story_propose(sim, "123", "45");
    story_pass(sim, 2000);
    story_leader(sim, 4);
    story_commits(sim, 10);
    story_hush(sim, true);
    story_pass(sim, 500);
    if (variant % 2 == 1) { /* the change is in a snapshot */
        story_off(sim, &sim->servers[3]);
        sim_disk_empty(&sim->servers[3].disk);
        story_on(sim, &sim->servers[3]);
        story_leader(sim, 4);
    }
    story_all_off(sim);
    zk_server_list_release(sim->servers_list);
    sim->servers_list = zk_server_list_with_version(written, versions[variant % 3]);
    zk_server_list_release(written);
    for (sim_server_t *server = sim->servers; server < sim->servers + sim->servers_count; server++) {
        zk_server_list_release(server->servers);
        zk_server_list_release(server->next_servers);
        server->servers = zk_server_list_hold(sim->servers_list);
        server->next_servers = NULL;
    }
    story_on(sim, &sim->servers[3]);
    story_on(sim, &sim->servers[4]);
    serve_without_1(sim, 2);
    story_all_off(sim);
    story_all_on(sim);
    serve_without_1(sim, 5);
    story_hush(sim, false);
    story_change(sim, "245", "13");
    story_all_off(sim);
    story_all_on(sim);
    serve_without_1(sim, 5);
}

/* The same with a list whose version is above all zxids of the data. */
static void copied_older_data(sim_t *sim, int variant)
{
    copied_data(sim, 2 + 3 * variant);
}

/* One of the old voters acks the change and loses power.  The other one has logged it too, and later writes, but its
 * files lack the list.  Then these two, a quorum of the old list, are cut off together. */
static void logged_but_not_saved(sim_t *sim, int variant)
{
    sim_server_t *acked, *unsaved;
    zk_server_list_t *before;
    sides_t sides;

    take_sides(sim, &sides);
    acked = sides.old[variant % 2];
    unsaved = sides.old[1 - variant % 2];
    before = zk_server_list_hold(unsaved->servers);
    story_propose(sim, sides.after, "");
    while (!sim->failed && !sim_disk_holds(&acked->disk, sim->proposed_version))
        sim_next(sim, sim->now_us + SIM_MS);
    story_off(sim, acked);
    story_commits(sim, 20);
    story_off(sim, unsaved);
    zk_server_list_release(unsaved->servers);
    zk_server_list_release(unsaved->next_servers);
    unsaved->servers = before;
    unsaved->next_servers = NULL;
    cut_apart(sim, &sides, true);
    story_on(sim, unsaved);
    story_on(sim, acked);
    story_pass(sim, 6000);
    cut_apart(sim, &sides, false);
    story_leader(sim, 5);
    story_commits(sim, 10);
}

const story_t sim_stories_changes[] = {
    {"joint", "a leader cannot change the list without a quorum of the old one",
     "new_list_is_enough", five, with_the_new_list, 8},
    {"two at once", "a change is refused while another one is under way", "changes_overlap", five,
     two_at_once, 8},
    {"activation", "a proposed list is not in force before it is committed",
     "list_in_force_when_proposed", five, without_their_leader, 8},
    {"snapshot", "a server that got the effects of a change in a snapshot knows the new list",
     "snapshot_without_list", five_by_snapshots, change_within_a_snapshot, 60},
    {"early snapshot", "the snapshot of a leader without a quorum does not put its proposed list in force",
     "any_snapshot_sets_list", five_by_snapshots, change_within_an_early_snapshot, 16},
    {"early leader", "a server of the proposed list that has such a snapshot can be elected",
     "early_snapshot_cannot_lead", five_by_snapshots, change_within_an_early_snapshot, 16},
    {"unsaved list", "a server that has a change only in its log counts the list that a voter reports",
     "stored_list_not_confirmed", five, logged_but_not_saved, 8},
    {"copied log", "a change in the log of another ensemble does not set the list", "any_txn_sets_list",
     five_by_logs, copied_data, 6},
    {"copied snapshot", "the snapshot of another ensemble does not set the list", "any_snapshot_sets_list",
     five_by_snapshots, copied_data, 6},
    {"copied older data", "a list that is newer than the data can be changed", "list_ahead_of_restore", five,
     copied_older_data, 2},
    {"lost list", "a list whose proposal is lost does not hold up an election", "lost_list_counts",
     three, proposed_in_vain, 8},
    {"lost weight", "a list whose proposal is lost makes no server a candidate",
     "lost_list_has_candidates", three_in_groups, proposed_weight_in_vain, 8},
    {"new voter", "a server that is about to get a vote leads if only it has the latest data",
     "new_voter_never_leads", three, ahead_of_the_only_voter, 24},
    {"told list", "a voter learns of a proposed list from one that votes for a server in it",
     "list_told_by_its_holders_only", three, held_by_the_new_voter, 12},
    {"strangers", "servers that have no vote for each other do not answer without end",
     "strangers_answered", three, removed_and_damaged, 4},
    {"observers", "observers that are about to get a vote have one in an election",
     "observers_wait_for_their_vote", five, observers_get_a_vote, 12},
    {"demoted", "an observer does not wait for commits of an epoch that has ended", "master_awaits_old_epoch",
     masters_without_holding, demoted_with_more, 12},
    /* No code is for these cases alone; the checkers and the calm phase notice what goes wrong. */
    {"steps", "a leader that a change removes may end at each step of the change", NULL, three,
     at_each_step, 40},
    {"join", "a server with an empty disk gets a vote", NULL, three, joined_with_an_empty_disk, 24},
    {NULL, NULL, NULL, NULL, NULL, 0}};
