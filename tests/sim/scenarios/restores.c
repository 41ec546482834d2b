/* restores.c -- runs scenarios of members that are restored from a backup. */
#include "sim/scenarios/story.h"

static void long_memory(sim_config_t *config)
{
    config->snap_count = 100000;
}

/* The three serve for a while and are restored; none runs. */
static void restore_all(sim_t *sim, int variant)
{
    story_leader(sim, 3);
    story_commits(sim, 20);
    sim_restore_all(sim, (uint64_t)variant * 7 + 5, 3600 * SIM_SECOND);
}

/* SERVER, which is restored, was given EPOCH. */
static void set_epoch(sim_t *sim, sim_server_t *server, int64_t epoch)
{
    server->disk.snapshots[0].zxid = epoch << 32;
    server->disk.restored_epoch = epoch;
    if (epoch > sim->restored_epoch)
        sim->restored_epoch = epoch;
}

/* Two begin, and the third comes late; then the leader is restarted. */
static void one_is_late(sim_t *sim, int variant)
{
    sim_server_t *leader;
    int i;

    restore_all(sim, variant);
    set_epoch(sim, &sim->servers[variant % 3], sim->restored_epoch + variant / 3);
    for (i = 0; i < 3; i++)
        if (i != variant % 3)
            story_on(sim, &sim->servers[i]);
    leader = story_leader(sim, 2);
    story_commits(sim, 10);
    story_on(sim, &sim->servers[variant % 3]);
    story_pass(sim, variant % 2 * 2000);
    story_off(sim, leader);
    story_pass(sim, 3000);
    story_on(sim, leader);
    story_leader(sim, 3);
}

/* The one with the highest epoch has tried to lead in vain, and two others begin without it. */
static void one_has_tried(sim_t *sim, int variant)
{
    sim_server_t *late = &sim->servers[variant % 3];
    int i;

    restore_all(sim, variant);
    set_epoch(sim, late, sim->restored_epoch + 10);
    late->disk.accepted_epoch = sim->restored_epoch + 1;
    for (i = 0; i < 3; i++)
        if (i != variant % 3)
            story_on(sim, &sim->servers[i]);
    story_leader(sim, 2);
    story_commits(sim, 10);
    story_on(sim, late);
    story_leader(sim, 3);
}

/* All begin together, whatever epochs they were given. */
static void all_together(sim_t *sim, int variant)
{
    restore_all(sim, variant);
    story_all_on(sim);
    story_leader(sim, 3);
    story_commits(sim, 10);
}

/* Two lose power at any moment of their first election, and the third stays away. */
static void first_moments(sim_t *sim, int variant)
{
    int i;

    restore_all(sim, variant);
    for (i = 0; i < 2; i++) {
        story_on(sim, &sim->servers[i]);
        story_crash_at(&sim->servers[i], variant);
    }
    story_pass(sim, 1500);
    story_leader(sim, 2);
    story_commits(sim, 5);
}

/* One member gets an old backup, and the only other one that is up was away for the last writes. */
static void one_is_restored(sim_t *sim, int variant)
{
    sim_server_t *leader = story_leader(sim, 3);
    sim_server_t *behind = story_follower(sim, 0), *restored = story_follower(sim, 1);

    story_commits(sim, 10);
    story_off(sim, behind);
    story_commits(sim, 10);
    story_all_off(sim);
    sim_restore_one(sim, restored, (uint64_t)variant * 9);
    story_on(sim, restored);
    story_on(sim, behind);
    story_pass(sim, 6000);
    if (sim_server_serves(sim, behind) || sim_server_serves(sim, restored))
        sim_fail(sim, "a restored member helped to elect a leader that lacks what was acknowledged");
    story_on(sim, leader);
    story_leader(sim, 3);
}

/* Members are restored from different moments, by chance as the beginning of the same epoch. */
static void different_moments(sim_t *sim, int variant)
{
    sim_server_t *other = &sim->servers[variant % 2];
    int64_t epoch;

    story_leader(sim, 3);
    story_commits(sim, 60);
    sim_restore_all(sim, 50, 3600 * SIM_SECOND);
    epoch = sim->restored_epoch + 1;
    sim_restore_one(sim, other, 0);
    other->disk.emptied = false;
    set_epoch(sim, other, epoch);
    set_epoch(sim, &sim->servers[2], epoch);
    story_on(sim, other);
    story_on(sim, &sim->servers[2]);
    story_leader(sim, 2);
    story_commits(sim, 10);
}

static void with_changes(sim_config_t *config)
{
    config->snap_count = 100000;
    config->changes_servers = true;
}

/* The restore takes an epoch below that in which the list was last changed, as by a clock that is behind. */
static void list_is_ahead(sim_t *sim, int variant)
{
    int i;

    for (i = 0; i < 4; i++) {
        story_leader(sim, 3);
        story_all_off(sim);
        story_all_on(sim);
    }
    story_leader(sim, 3);
    story_change(sim, "12", "3");
    sim_restore_all(sim, 0, 3600 * SIM_SECOND);
    for (i = 0; i < 3; i++)
        set_epoch(sim, &sim->servers[i], 1 + (i + variant) % 2);
    story_all_on(sim);
    story_leader(sim, 3);
    story_change(sim, "123", "");
}

const story_t sim_stories_restores[] = {
    {"restored list", "the server list can be changed after a restore to an epoch below its version",
     "list_ahead_of_restore", with_changes, list_is_ahead, 2},
    {"restored late", "a member that is restored last does not replace what the others acknowledged",
     "restored_epoch_counts", long_memory, one_is_late, 18},
    {"restored tried", "a restored member that has tried to lead in a higher epoch is taken in",
     "restored_member_refused", long_memory, one_has_tried, 3},
    {"restored all", "restored members agree on a leader", NULL, long_memory, all_together, 6},
    {"restored crash", "restored members start again after a crash during their first election",
     "accepted_epoch_counts_for_nothing", long_memory, first_moments, 40},
    {"restored one", "a restored member does not elect one that missed writes", "restored_member_votes",
     long_memory, one_is_restored, 8},
    {"restored apart", "members that were restored from different moments get one state",
     "restored_member_takes_diff", long_memory, different_moments, 4},
    {NULL, NULL, NULL, NULL, NULL, 0}};
