/* preferences.c -- runs scenarios in which the leader role moves to a preferred voter, or must stay where it is. */
#include "sim/scenarios/story.h"

#include <string.h>

#include "replica/sessions/shedding.h"
#include "zab/preference.h"

typedef struct preference_run {
    sim_t *sim;
    const char *settings[3]; /* by voter: the digits of its preferredLeaders */
    int64_t blocked_sid;     /* this server cannot open new connections to server 1 */
} preference_run_t;

/* The default timeouts, and few writes because the scenarios last minutes. */
static void defaults(sim_config_t *config)
{
    story_with_heartbeats(config);
    config->hand_over = UINT32_MAX;
    config->disk_timeout_ms = 2000;
    config->session_timeout_ms = 20000;
    config->think_us = 2 * SIM_SECOND;
    config->calm_us = 60 * SIM_SECOND; /* so that each client attempts a write */
    config->op_weights[SIM_OP_MOVE] = config->op_weights[SIM_OP_CLOSE] = 0;
}

static void with_java(sim_config_t *config)
{
    defaults(config);
    config->hand_over = ~UINT32_C(2);
    config->plain_sid = 2;
}

/* Does the work of src/server/preference.c. */
static void update(const preference_run_t *run, const sim_server_t *server)
{
    zk_preference_t *preference = zk_replica_preference(server->replica);
    int64_t sids[3] = {}, target = zk_preference_probe_target(preference);
    int32_t count = 0;

    for (const char *digit = run->settings[server->index]; *digit != '\0'; digit++)
        sids[count++] = *digit - '0';
    zk_preference_set(preference, sids, count);
    if (target != -1)
        zk_preference_probed(preference, target != 1 || server->sid != run->blocked_sid);
}

static void pass(const preference_run_t *run, int seconds)
{
    for (; seconds > 0 && !run->sim->failed; seconds--) {
        for (int i = 0; i < 3; i++)
            if (run->sim->servers[i].up)
                update(run, &run->sim->servers[i]);
        story_pass(run->sim, 1000);
    }
}

/* Server 3 leads. */
static preference_run_t begin(sim_t *sim, const char *first, const char *second, const char *third)
{
    preference_run_t run = {sim, {first, second, third}, -1};

    if (story_leader(sim, 3)->sid != 3)
        sim_fail(sim, "this scenario needs server 3 as the leader");
    pass(&run, 1);
    return run;
}

/* The explanation of SERVER contains REASON; NULL: it has none. */
static void expect_reason(sim_t *sim, const sim_server_t *server, const char *reason)
{
    zk_buffer_t text = ZK_BUFFER_INIT;
    bool has_reason = !sim->failed && zk_preference_explain(zk_replica_zab(server->replica), &text);

    zk_buffer_append(&text, "", 1);
    if (reason == NULL ? has_reason : strstr((const char *)zk_buffer_bytes(&text), reason) == NULL)
        sim_fail(sim, "server %" PRId64 " explains '%s'", server->sid, (const char *)zk_buffer_bytes(&text));
    zk_buffer_free(&text);
}

static void expect_no_change(const preference_run_t *run, int seconds, const char *reason)
{
    sim_t *sim = run->sim;
    const sim_server_t *leader = story_leader(sim, 2);
    int64_t elections = sim->stats.elections;

    pass(run, seconds);
    if (sim->stats.elections != elections || !sim_server_leads(sim, leader))
        sim_fail(sim, "server %" PRId64 " has left its role", leader->sid);
    expect_reason(sim, leader, reason);
}

/* Server SID takes over within SECONDS, by one change and without disconnecting a client. */
static void expect_change(const preference_run_t *run, int seconds, int sid)
{
    sim_t *sim = run->sim;
    const sim_server_t *successor = &sim->servers[sid - 1];
    int64_t elections = sim->stats.elections;
    uint64_t conns[SIM_CLIENTS_MAX] = {0};

    for (int i = 0; i < sim->clients_count; i++)
        conns[i] = sim->clients[i].state == SIM_CLIENT_CONNECTED ? sim->clients[i].conn->id : 0;
    for (; seconds > 0 && !sim_server_leads(sim, successor); seconds--)
        pass(run, 1);
    pass(run, 1);
    if (!sim_server_leads(sim, successor) || sim->stats.elections != elections + 1)
        sim_fail(sim, "server %d does not take over in time", sid);
    for (int i = 0; i < sim->clients_count; i++)
        if (conns[i] != 0 && (sim->clients[i].conn == NULL || sim->clients[i].conn->id != conns[i]))
            sim_fail(sim, "client %d has lost its connection", i);
    expect_reason(sim, successor, NULL);
}

static void restart(const preference_run_t *run, int sid)
{
    story_off(run->sim, &run->sim->servers[sid - 1]);
    pass(run, 3);
    story_on(run->sim, &run->sim->servers[sid - 1]);
    story_leader(run->sim, 3);
}

static void command(const preference_run_t *run, int sid)
{
    sim_hand_over(run->sim, story_leader(run->sim, 3), sid);
    pass(run, 1);
}

/* In variant 1 a stall interrupts the first minute. */
static void returns(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "91", "91", "91");

    story_off(sim, &sim->servers[0]);
    expect_no_change(&run, 15, "server 9 is not a voter; server 1 does not follow");
    story_on(sim, &sim->servers[0]);
    if (variant == 1) {
        pass(&run, 30);
        sim_server_pause(sim, &sim->servers[0], 4 * SIM_SECOND);
        expect_no_change(&run, 3, "server 1 lags");
    }
    expect_no_change(&run, 59, "server 1 has been healthy for 5");
    expect_change(&run, 15, 1);
}

/* Server 1 crashes just before it qualifies, or just after. */
static void crashes(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "1", "1", "1");
    int64_t last_us = -600 * SIM_SECOND;
    int changes = 0;

    for (int round = 0; round < 10 && !sim->failed; round++) {
        for (int second = 0; second < (variant == 0 ? 72 : 57); second++) {
            int64_t appointments = sim->stats.appointments;

            pass(&run, 1);
            if (sim->stats.appointments == appointments)
                continue;
            if (sim->now_us - last_us < 600 * SIM_SECOND)
                sim_fail(sim, "two voluntary changes within ten minutes");
            last_us = sim->now_us;
            changes++;
        }
        restart(&run, 1);
    }
    if (changes != (variant == 0 ? 2 : 0))
        sim_fail(sim, "there were %d voluntary changes", changes);
}

static void leader_has_restarted(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "1", "1", "1");

    (void)variant;
    expect_change(&run, 75, 1);
    restart(&run, 3);
    command(&run, 3);
    restart(&run, 1);
    expect_no_change(&run, 80, "one handover in ten minutes");
}

static void settings_differ(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, variant == 0 ? "3" : "2", "3", "1");

    expect_no_change(&run, 80, "server 1 prefers other servers");
    run.settings[0] = variant == 0 ? "31" : "";
    expect_change(&run, 75, 1);
    expect_no_change(&run, variant == 0 ? 680 : 1, NULL);
}

static void beside_java(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "1", "", "1");

    (void)variant;
    expect_no_change(&run, 80, "is followed by ZooKeeper");
    story_off(sim, &sim->servers[1]);
    for (int i = 0; i < sim->clients_count; i++)
        if (story_is_at(&sim->clients[i], &sim->servers[1]))
            sim_client_drop(sim, &sim->clients[i], false);
    expect_change(&run, 20, 1);
}

static void unfit(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "1", "1", "1");
    zk_replica_t *replica = sim->servers[0].replica;

    zk_shedding_drain(replica, variant == 0);
    zk_replica_preference(replica)->lacks_storage = variant == 1;
    expect_no_change(&run, 80, variant == 0 ? "server 1 is drained" : "nearly full disk");
    zk_shedding_drain(replica, false);
    zk_replica_preference(replica)->lacks_storage = false;
    expect_no_change(&run, 59, "has been healthy");
    expect_change(&run, 15, 1);
}

static void commanded(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "32", "32", "32");

    command(&run, 1);
    expect_no_change(&run, 80, "server 3 handed over on an operator's command");
    run.settings[0] = "3";
    if (variant == 0)
        restart(&run, 3);
    else
        run.settings[2] = "3";
    pass(&run, variant == 0 ? 20 : 0); /* its clients reconnect */
    expect_change(&run, 55, 3);
}

static void planned_handover(sim_t *sim, int variant)
{
    (void)begin(sim, "13", "13", "13");
    story_slow_disk(sim, &sim->servers[0], 5);
    story_commits(sim, 2 + variant);
    sim_hand_over(sim, &sim->servers[2], -1);
    story_pass(sim, 1000);
    if (!sim_server_leads(sim, &sim->servers[0]))
        sim_fail(sim, "the preferred voter does not take over");
}

static void planned_beside_unfit(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "1", "1", "1");

    zk_shedding_drain(sim->servers[0].replica, variant == 0);
    run.blocked_sid = variant == 0 ? -1 : 2;
    expect_no_change(&run, 80, variant == 0 ? "server 1 is drained" : "server 1 did not accept a test connection");
    story_slow_disk(sim, &sim->servers[0], 5);
    story_commits(sim, 2);
    sim_hand_over(sim, &sim->servers[2], -1);
    story_pass(sim, 1000);
    if (!sim_server_leads(sim, &sim->servers[1]))
        sim_fail(sim, "the only fit voter does not take over");
}

static void little_memory(sim_config_t *config)
{
    defaults(config);
    config->disk_bytes = 1000;
}

static void left_for_disk(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "3", "3", "3");

    (void)variant;
    sim->config.think_us = 50 * SIM_MS;
    pass(&run, 4);
    sim_disk_hang(&sim->servers[2].disk, sim->now_us + 9 * SIM_SECOND, 0);
    pass(&run, 10);
    sim->config.think_us = 2 * SIM_SECOND;
    expect_no_change(&run, 590, "server 3 handed over because of its disk");
    expect_change(&run, 90, 3);
}

static void slow_disks(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "1", "1", "1");
    const sim_config_t before = sim->config;

    (void)variant;
    sim->config.sync_min_us = sim->config.sync_max_us = 400 * SIM_MS;
    expect_no_change(&run, 80, "writes so slowly");
    sim->config = before;
    expect_change(&run, 75, 1);
}

/* The ensemble is idle after one slow write, or in variant 1 after two. */
static void idle(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "1", "1", "1");
    const sim_config_t before = sim->config;

    pass(&run, 10); /* the clients connect */
    story_slow_writes(sim, 1 + variant, 400, 2000);
    sim->config = before;
    if (variant == 0)
        expect_change(&run, 75, 1);
    else
        expect_no_change(&run, 80, "writes so slowly");
    story_hush(sim, false);
}

static void blocked(sim_t *sim, int variant)
{
    preference_run_t run = begin(sim, "1", "1", "1");

    run.blocked_sid = 2 + variant;
    expect_no_change(&run, 80, "server 1 did not accept a test connection");
    run.blocked_sid = -1;
    expect_no_change(&run, 45, "server 1 did not accept a test connection");
    expect_change(&run, 30, 1);
}

const story_t sim_stories_preferences[] = {
    {"preferred", "a preferred voter leads after a healthy minute", "preference_does_not_wait", defaults, returns, 2},
    {"pref crashes", "... at most once in ten minutes", "leaders_take_turns", defaults, crashes, 2},
    {"pref restart", "... also if the leader has restarted", "restart_forgets_preference_limit", defaults,
     leader_has_restarted, 1},
    {"pref differs", "different settings do not pass the role around", "preferences_take_turns", defaults,
     settings_differ, 2},
    {"pref java", "a preference disconnects no clients of ZooKeeper", "preference_beside_java", with_java,
     beside_java, 1},
    {"pref unfit", "a drained or full voter does not take over", "preference_ignores_drain", defaults, unfit, 2},
    {"pref command", "an operator's handover lasts until a restart or a new setting", "preference_undoes_command",
     defaults, commanded, 2},
    {"pref disk", "a handover for the disk lasts ten minutes", "preference_undoes_disk", little_memory,
     left_for_disk, 1},
    {"pref planned", "a planned handover chooses a preferred voter", "handover_ignores_preference", defaults,
     planned_handover, 6},
    {"pref passed", "... but does not wait for an unfit one", NULL, defaults, planned_beside_unfit, 2},
    {"pref slow", "a preference waits while all disks are slow", "preference_ignores_latency", defaults, slow_disks, 1},
    {"pref blocked", "... and while a member could not connect", "preference_ignores_probes", defaults, blocked, 2},
    {"pref idle", "one slow write does not block a preference", "slow_write_never_expires", defaults, idle, 2},
    {NULL, NULL, NULL, NULL, NULL, 0}};
