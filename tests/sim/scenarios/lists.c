/* lists.c -- runs scenarios in which servers go by different lists: members that slept through reconfigurations, and
 * lists that an operator edits between restarts. */
#include "sim/scenarios/story.h"

enum { SOON_MS = 8000 }; /* far below the two minutes for which the list of a silent server counts */

/* Votes are repeated as seldom as by default, and a machine whose server has ended refuses connections. */
static void with_defaults(sim_config_t *config)
{
    config->notification_max_ms = 60000;
    config->refuses = true;
    config->think_us = 50 * SIM_MS;
}

static void changing(sim_config_t *config)
{
    with_defaults(config);
    config->voters = 5;
    config->changes_servers = true;
}

static void edited(sim_config_t *config)
{
    with_defaults(config);
    config->joiners = 1;
}

static void growing(sim_config_t *config)
{
    with_defaults(config);
    config->joiners = 2;
}

static void edited_five(sim_config_t *config)
{
    with_defaults(config);
    config->voters = 5;
}

static void edited_seven(sim_config_t *config)
{
    with_defaults(config);
    config->voters = 7;
}

static sim_server_t *server_of(sim_t *sim, char digit)
{
    return &sim->servers[digit - '1'];
}

static void switch_off(sim_t *sim, const char *sids)
{
    for (; *sids != '\0'; sids++)
        story_off(sim, server_of(sim, *sids));
}

static void switch_on(sim_t *sim, const char *sids)
{
    for (; *sids != '\0'; sids++)
        story_on(sim, server_of(sim, *sids));
}

/* End the process; the machine goes on. */
static void stop(sim_t *sim, char sid)
{
    sim_server_crash(sim, server_of(sim, sid), false, 3600 * SIM_SECOND);
}

static bool all_serve(sim_t *sim, const char *sids)
{
    while (*sids != '\0' && sim_server_serves(sim, server_of(sim, *sids)))
        sids++;
    return *sids == '\0';
}

/* Servers that have lost their leader notice it first; then those of SIDS must serve soon, and commit. */
static void expect_service(sim_t *sim, const char *sids)
{
    int64_t end_us = sim->now_us + SOON_MS * SIM_MS;

    story_pass(sim, (sim->config.sync_limit + 2) * sim->config.tick_ms);
    while (!sim->failed && !all_serve(sim, sids)) {
        story_pass(sim, 10);
        if (sim->now_us > end_us)
            sim_fail(sim, "L1: servers %s do not serve within %d ms", sids, SOON_MS);
    }
    story_commits(sim, 3);
}

/* ---- members that sleep through reconfigurations ---- */

/* Let the list be VOTERS, of which those in RUNNING run. */
static void reconfigure(sim_t *sim, const char *voters, const char *running)
{
    story_propose(sim, voters, "");
    expect_service(sim, running);
}

/* SLEEPER is off while the list goes from 1, 2, 3 to 3, 4, 5.  Then 1 and 2 are off. */
static void sleep_through(sim_t *sim, const char *sleeper, int variant)
{
    story_leader(sim, 5);
    story_change(sim, "123", "");
    story_commits(sim, 5 + variant);
    switch_off(sim, sleeper);
    expect_service(sim, "45");
    reconfigure(sim, "234", "45");
    reconfigure(sim, "345", "45");
    switch_off(sim, "12");
    expect_service(sim, "45");
}

static void wake_all(sim_t *sim)
{
    story_all_on(sim);
    expect_service(sim, "345");
}

/* Server 1 returns with its old list, sends it to server 3, and is gone again before it has an answer. */
static void removed_member_returns(sim_t *sim, int variant)
{
    sleep_through(sim, "1", variant);
    sim_block(sim, 2, 0, true);
    switch_on(sim, "1");
    story_pass(sim, 100);
    switch_off(sim, variant % 2 == 0 ? "14" : "15");
    sim_block(sim, 2, 0, false);
    story_pass(sim, 10);
    stop(sim, variant % 2 == 0 ? '5' : '4');
    switch_on(sim, variant % 2 == 0 ? "5" : "4");
    expect_service(sim, variant % 2 == 0 ? "35" : "34");
    wake_all(sim);
}

/* Server 3 returns, and is a majority with a server that it has never heard of. */
static void sleeper_is_needed(sim_t *sim, int variant)
{
    sleep_through(sim, "3", variant);
    switch_off(sim, variant % 2 == 0 ? "5" : "45");
    switch_on(sim, "34");
    expect_service(sim, "34");
    wake_all(sim);
}

/* The same, after server 4 has looked for a leader so long that its pauses would be a minute. */
static void sleeper_is_awaited(sim_t *sim, int variant)
{
    sleep_through(sim, "3", variant);
    switch_off(sim, "5");
    story_pass(sim, 55000 + 3000 * variant);
    switch_on(sim, "3");
    expect_service(sim, "34");
    wake_all(sim);
}

/* Server 3 returns while the others serve, and so send no votes. */
static void sleeper_is_not_needed(sim_t *sim, int variant)
{
    sleep_through(sim, "3", variant);
    switch_on(sim, "3");
    expect_service(sim, "345");
    wake_all(sim);
}

/* ---- lists that are edited ---- */

/* Write the list of VOTERS and OBSERVERS into the files of the servers SIDS. */
static void edit(sim_t *sim, const char *sids, const char *voters, const char *observers)
{
    for (; *sids != '\0'; sids++) {
        sim_server_t *server = server_of(sim, *sids);

        zk_server_list_release(server->servers);
        server->servers = story_list(voters, observers);
    }
}

static void restart(sim_t *sim, const char *sid, const char *voters)
{
    stop(sim, *sid);
    edit(sim, sid, voters, "");
    story_pass(sim, 50);
    switch_on(sim, sid);
}

/* The change is finished: all servers have the list of VOTERS, and the others observe. */
static void finish(sim_t *sim, const char *voters, const char *observers)
{
    story_all_off(sim);
    edit(sim, voters, voters, observers);
    edit(sim, observers, voters, observers);
    zk_server_list_release(sim->servers_list);
    sim->servers_list = story_list(voters, observers);
    story_all_on(sim);
    expect_service(sim, voters);
}

/* Server 2 leads 1 and 3, and server 4, with the list of 1, 2 and 4, follows it too. */
static void begin_replacement(sim_t *sim, int variant)
{
    switch_off(sim, "34");
    edit(sim, "4", "124", "");
    expect_service(sim, "12");
    switch_on(sim, "34");
    expect_service(sim, "1234");
    story_commits(sim, variant);
}

/* Servers 1 and 2 are restarted in either order, with and without writes, while server 3 runs or not.  Half way all
 * restart, so that each list has a quorum of its own. */
static void rolling_replacement(sim_t *sim, int variant)
{
    const char *first = variant % 2 == 0 ? "1" : "2", *second = variant % 2 == 0 ? "2" : "1";
    bool three_runs = variant / 2 % 2 == 0;

    begin_replacement(sim, variant);
    if (!three_runs)
        stop(sim, '3');
    restart(sim, first, "124");
    expect_service(sim, second);
    story_hush(sim, variant / 4 % 2 == 0);
    story_pass(sim, 100);
    story_all_off(sim);
    story_hush(sim, false);
    switch_on(sim, three_runs ? "1234" : "124");
    expect_service(sim, three_runs ? "1234" : "124");
    restart(sim, second, "124");
    expect_service(sim, "124");
    finish(sim, "124", "3");
}

/* Server 1 has the new list, and server 4 does not run yet: only the leader itself can confirm that it leads. */
static void restarted_before_the_new_server(sim_t *sim, int variant)
{
    begin_replacement(sim, variant);
    switch_off(sim, "4");
    restart(sim, "1", "124");
    expect_service(sim, "123");
    finish(sim, "124", "3");
}

/* Servers 1, 2 and 4 have the new list, and server 3 still runs. */
static void replace_all_but_three(sim_t *sim, int variant)
{
    begin_replacement(sim, variant);
    restart(sim, "1", "124");
    expect_service(sim, "1234");
    story_hush(sim, true);
    story_pass(sim, 100);
    restart(sim, "2", "124");
    story_hush(sim, false);
    expect_service(sim, "124");
}

/* Server 2 ends for its restart.  Server 3 reports that it has nothing that 1 and 4 lack. */
static void leader_restarts_slowly(sim_t *sim, int variant)
{
    begin_replacement(sim, variant);
    restart(sim, "1", "124");
    expect_service(sim, "1234");
    story_hush(sim, true);
    story_pass(sim, 100);
    stop(sim, '2');
    story_hush(sim, false);
    expect_service(sim, "14");
    switch_on(sim, "2"); /* with the old list, by mistake */
    story_pass(sim, 3000);
    finish(sim, "124", "3");
}

/* The same without server 3. */
static void leader_restarts_without_three(sim_t *sim, int variant)
{
    begin_replacement(sim, variant);
    switch_off(sim, "3");
    restart(sim, "1", "124");
    expect_service(sim, "124");
    stop(sim, '2');
    expect_service(sim, "14");
    finish(sim, "124", "3");
}

/* Server 3 has shown its old list, and was stopped; only a connection to it tells that. */
static void replaced_server_is_stopped(sim_t *sim, int variant)
{
    replace_all_but_three(sim, variant);
    stop(sim, '3');
    switch_off(sim, "2");
    stop(sim, '4');
    switch_on(sim, "4");
    expect_service(sim, "14");
    finish(sim, "124", "3");
}

/* Servers 2 and 3 commit alone.  Then 2 is away, and 1 and 4, a quorum of the new list, lack these writes; only
 * server 1 hears of it. */
static void old_list_is_ahead(sim_t *sim, int variant)
{
    begin_replacement(sim, variant);
    switch_off(sim, "14");
    edit(sim, "1", "124", "");
    story_commits(sim, 10);
    story_all_off(sim);
    switch_on(sim, "143");
    story_pass(sim, 5000);
    finish(sim, "124", "3");
}

/* Server 2 leads 1 and 3, and servers 4 and 5, with the list of five, follow it too. */
static void begin_growth(sim_t *sim, int variant)
{
    switch_off(sim, "345");
    edit(sim, "45", "12345", "");
    expect_service(sim, "12");
    switch_on(sim, "345");
    expect_service(sim, "12345");
    story_commits(sim, variant);
}

/* Server 1 or 3 gets the list of five, and all servers have the same data. */
static void restart_one_while_growing(sim_t *sim, int variant)
{
    begin_growth(sim, variant);
    restart(sim, variant % 2 == 0 ? "1" : "3", "12345");
    expect_service(sim, "12345");
    story_hush(sim, true);
    story_pass(sim, 100);
}

/* Only the longer list has a quorum, and the last running voter of the shorter one must not hold it back. */
static void leader_stops_while_growing(sim_t *sim, int variant)
{
    restart_one_while_growing(sim, variant);
    stop(sim, '2');
    story_hush(sim, false);
    expect_service(sim, variant % 2 == 0 ? "145" : "345");
    finish(sim, "12345", "");
}

/* Block or open the network between each server of SIDS and each of OTHERS. */
static void separate(sim_t *sim, const char *sids, const char *others, bool on)
{
    for (; *sids != '\0'; sids++) {
        for (const char *other = others; *other != '\0'; other++) {
            sim_block(sim, *sids - '1', *other - '1', on);
            sim_block(sim, *other - '1', *sids - '1', on);
        }
    }
}

/* Each list has a quorum of its own, and only servers 1 and 3 connect the two.  Just one quorum may elect a leader. */
static void all_restart_while_growing(sim_t *sim, int variant)
{
    const char *longer = variant % 2 == 0 ? "145" : "345", *unchanged = variant % 2 == 0 ? "3" : "1";

    restart_one_while_growing(sim, variant);
    story_all_off(sim);
    story_hush(sim, false);
    separate(sim, "2", longer, true);
    separate(sim, unchanged, longer, true);
    story_all_on(sim);
    story_pass(sim, 50); /* each side has agreed on a candidate, and waits for a better vote */
    separate(sim, "1", "3", false);
    expect_service(sim, longer);
    separate(sim, "2", longer, false);
    separate(sim, unchanged, "45", false);
    finish(sim, "12345", "");
}

/* Servers 4 and 5 log proposals of server 2 that do not reach 1 and 3.  Then 2 crashes. */
static void new_servers_are_ahead(sim_t *sim, int variant)
{
    begin_growth(sim, variant);
    sim_block(sim, 1, 0, true);
    sim_block(sim, 1, 2, true);
    story_pass(sim, 100);
    stop(sim, '2');
    expect_service(sim, "13");
    sim_block(sim, 1, 0, false);
    sim_block(sim, 1, 2, false);
    finish(sim, "123", "45");
}

/* All servers stop with equal data, and those of AWAKE begin an epoch with the list VOTERS. */
static void shrink(sim_t *sim, const char *voters, const char *awake, int variant)
{
    story_leader(sim, sim->servers_count);
    story_commits(sim, 5 + variant);
    story_hush(sim, true);
    story_pass(sim, 100);
    story_all_off(sim);
    story_hush(sim, false);
    edit(sim, awake, voters, "");
    switch_on(sim, awake);
    expect_service(sim, awake);
    switch_off(sim, awake);
}

/* The list has become 3, 4, 5 while server 3 was off, and its file was forgotten. */
static void forgotten_member_returns(sim_t *sim, int variant)
{
    shrink(sim, "345", "45", variant);
    edit(sim, "3", "123", "");
    switch_on(sim, "345");
    expect_service(sim, "45");
    finish(sim, "345", "12");
}

/* Server 1 was removed long ago.  It returns, and hears the vote of the only server that both lists have. */
static void forgotten_server_hears_a_vote(sim_t *sim, int variant)
{
    shrink(sim, "567", "56", variant);
    edit(sim, "1", "12345", "");
    switch_on(sim, "15");
    story_pass(sim, 500);
    switch_on(sim, "6");
    expect_service(sim, "56");
    finish(sim, "567", "1234");
}

const story_t sim_stories_lists[] = {
    {"old list", "a list that a reconfiguration has replaced holds no election back",
     "old_version_holds_back", changing, removed_member_returns, 4},
    {"missed list", "a member takes a newer list from a server that joined while it slept",
     "new_members_not_believed", changing, sleeper_is_needed, 4},
    {"awaited", "a member that knows none of the others is soon found by one that needs it",
     "sleepers_called_seldom", changing, sleeper_is_awaited, 2},
    {"called", "a member that knows none of the others is found by their leader",
     "sleepers_not_called", changing, sleeper_is_not_needed, 2},
    {"replacement", "while a server is replaced by restarts, a voter of both lists is elected",
     "no_common_leader", edited, rolling_replacement, 8},
    {"other list", "a voter follows a leader with another list if the two are a quorum",
     "leader_of_other_list_not_joined", edited, restarted_before_the_new_server, 2},
    {"unlisted", "a replaced server that is not ahead holds no election back",
     "unlisted_server_holds_back", edited, leader_restarts_slowly, 4},
    {"ended", "the list of a server that has ended holds no election back",
     "ended_server_holds_back", edited, leader_restarts_without_three, 4},
    {"asked", "the end of a server that is only in another list is noticed",
     "unlisted_server_not_asked", edited, replaced_server_is_stopped, 4},
    {"list ahead", "no leader is elected without the writes that another list has committed",
     "other_list_never_ahead", edited, old_list_is_ahead, 4},
    {"held back", "a voter that is held back does not complete the quorum of one that is not",
     "joins_although_held_back", edited, old_list_is_ahead, 4},
    {"new servers", "servers that have counted in no quorum hold no election back",
     "new_servers_hold_back", growing, new_servers_are_ahead, 4},
    {"shorter list", "a voter that is held back itself does not hold the longer list back",
     "shorter_list_holds_back", growing, leader_stops_while_growing, 8},
    {"two quorums", "of two lists with disjoint quorums, only the longer one elects a leader",
     "longer_list_gives_way", growing, all_restart_while_growing, 8},
    {"old epoch", "an edited list of a member that has missed an election holds none back",
     "old_epoch_holds_back", edited_five, forgotten_member_returns, 4},
    {"own history", "a removed server shows its own history, not that of a vote it has heard",
     "unlisted_server_copies_votes", edited_seven, forgotten_server_hears_a_vote, 4},
    {NULL, NULL, NULL, NULL, NULL, 0}};
