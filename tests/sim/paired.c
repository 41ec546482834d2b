/* paired.c -- draws a plan from a seed, and runs it with the defaults and with ZooKeeper's behaviour. */
#include "sim/paired.h"

#include <stdio.h>
#include <string.h>

#include "sim/scenarios/story.h"

static const char *const kind_names[SIM_PAIRED_KINDS] = {
    "stall", "repeated stalls", "crash", "cut", "unreachable", "all cut", "slow links", "congestion", "slow disk",
    "slow disks", "emptied disk", "reconfiguration", "handover"};

/* ---- the plan ---- */

static int64_t pick(zk_random_t *random, const int *values, size_t count)
{
    return values[zk_random_below(random, count)];
}

#define PICK(random, ...) pick(random, (const int[]){__VA_ARGS__}, sizeof((const int[]){__VA_ARGS__}) / sizeof(int))

static void draw_config(sim_config_t *config, zk_random_t *random)
{
    story_usual(config);
    story_with_heartbeats(config);
    config->voters = (int)PICK(random, 3, 3, 3, 4, 5);
    config->observers = (int)PICK(random, 0, 0, 1);
    config->observer_masters = config->observers > 0 && sim_percent(random, 50);
    config->session_timeout_ms = (int32_t)PICK(random, 4000, 4000, 6000, 10000, 18000, 30000, 40000);
    config->clients = 2 * (config->voters + config->observers) + 1;
    config->hand_over = UINT32_MAX;
    config->refuses = true;
    config->disk_timeout_ms = 2000;
    config->epoch_wait_max_ms = 0;
    /* Small limits stand for high write rates: a member soon needs the log, and a purge soon deletes that. */
    config->snap_count = (int32_t)PICK(random, 100000, 100000, 200);
    config->history_count_max = (int32_t)PICK(random, 500, 10);
    config->sync_min_us = 800; /* at most 1 ms, so that the factor of a slow disk is its sync time */
    config->sync_max_us = 1000;
    config->think_us = 50 * SIM_MS;
}

/* Lengths are mostly near a timeout: leaderTimeoutMs, a lease, holdClientsMs after it, a session, syncLimit. */
static void draw_fault(sim_paired_fault_t *fault, int servers, zk_random_t *random)
{
    fault->kind =
        (sim_paired_kind_t)(sim_percent(random, 30) ? SIM_PAIRED_STALL : zk_random_below(random, SIM_PAIRED_KINDS));
    fault->role = sim_percent(random, 40) ? 0 : (int)zk_random_below(random, (uint64_t)servers);
    fault->begin_ms = PICK(random, 0, 0, 300, 1000, 3000, 5000);
    fault->length_ms = PICK(random, 400, 600, 900, 1200, 1900, 2500, 3200, 4000, 5000, 8000, 9000, 12000, 20000);
    if (fault->kind == SIM_PAIRED_STALLS)
        fault->length_ms = PICK(random, 700, 1500, 2500);
    if (fault->kind == SIM_PAIRED_SLOW_DISK)
        fault->sync_ms = (int)PICK(random, 700, 3000);
    if (fault->kind == SIM_PAIRED_SLOW_DISKS) { /* early and long, so that other faults meet them */
        fault->sync_ms = (int)PICK(random, 200, 700);
        fault->begin_ms = 0;
        fault->length_ms = PICK(random, 12000, 20000);
    }
    if (fault->kind == SIM_PAIRED_HANDOVER)
        fault->role = 0;
    if ((fault->kind == SIM_PAIRED_CONGESTION && fault->role == 0) || fault->kind == SIM_PAIRED_EMPTIED_DISK ||
        fault->kind == SIM_PAIRED_RECONFIGURATION)
        fault->role = servers - 1;
}

static void draw_plan(sim_paired_plan_t *plan, const sim_run_options_t *options, uint64_t seed)
{
    zk_random_t random;
    int servers;

    memset(plan, 0, sizeof(*plan));
    plan->seed = seed;
    zk_random_seed(&random, seed);
    draw_config(&plan->config, &random);
    servers = plan->config.voters + plan->config.observers;
    plan->has_member_down = sim_percent(&random, 25);
    plan->dying_role = (int)zk_random_below(&random, 2);
    plan->has_watches = sim_percent(&random, 50);
    plan->batch = (int)PICK(&random, 1, 1, 1, 12);
    if (plan->batch > 1 && sim_percent(&random, 10) && seed > 100) /* 2 MB/s, which is too slow to simulate in CI */
        plan->config.value_bytes = 50000;
    plan->faults_count = (int)sim_between(&random, 1, SIM_PAIRED_FAULTS_MAX);
    for (int i = 0; i < plan->faults_count; i++) {
        plan->episodes += i == 0 || (plan->faults[i - 1].kind != SIM_PAIRED_SLOW_DISKS && sim_percent(&random, 50));
        plan->faults[i] = (sim_paired_fault_t){.episode = plan->episodes - 1, .is_left_out = options->left_out[i]};
        draw_fault(&plan->faults[i], servers, &random);
        plan->config.changes_servers |= plan->faults[i].kind == SIM_PAIRED_RECONFIGURATION;
    }
}

static void print_plan(const sim_paired_plan_t *plan)
{
    const sim_config_t *config = &plan->config;

    printf("%d voters%s, %d observers%s, sessions of %" PRId32 " ms; a client of role %d dies\n", config->voters,
           plan->has_member_down ? " (one down)" : "", config->observers,
           config->observer_masters ? " of a follower" : "",
           config->session_timeout_ms, plan->dying_role);
    printf("  batches of %d %s writes, snapCount %" PRId32 ", %" PRId32 " txns in memory%s\n", plan->batch,
           config->value_bytes > 0 ? "large" : "small", config->snap_count, config->history_count_max,
           plan->has_watches ? ", persistent watches" : "");
    for (int i = 0; i < plan->faults_count; i++) {
        const sim_paired_fault_t *fault = &plan->faults[i];

        if (fault->is_left_out)
            continue;
        printf("  fault %d, episode %d: %s of role %d after %" PRId64 " ms for %" PRId64 " ms", i, fault->episode,
               kind_names[fault->kind], fault->role, fault->begin_ms, fault->length_ms);
        if (fault->sync_ms > 0)
            printf(", syncs of %d ms", fault->sync_ms);
        printf("\n");
    }
}

/* ---- the two runs ---- */

static sim_t *play(const sim_paired_plan_t *plan, const sim_config_t *config, uint64_t seed, bool trace,
                   sim_paired_result_t *results)
{
    sim_t *sim = sim_create(config, seed);

    sim->trace = trace;
    sim_trace(sim, "the run with leaderTimeoutMs=%" PRId32, config->leader_timeout_ms);
    for (int episode = 0; episode < plan->episodes && !sim->failed; episode++)
        sim_paired_episode(sim, plan, episode, &results[episode]);
    return sim;
}

void sim_paired_run(const sim_run_options_t *options, uint64_t seed, sim_outcome_t *outcome)
{
    sim_paired_result_t ours[SIM_PAIRED_FAULTS_MAX] = {0}, theirs[SIM_PAIRED_FAULTS_MAX] = {0};
    sim_paired_plan_t plan;
    sim_config_t zookeeper;
    sim_t *sim;

    draw_plan(&plan, options, seed);
    zookeeper = plan.config;
    zookeeper.leader_timeout_ms = zookeeper.hold_ms = zookeeper.disk_timeout_ms = 0;
    sim_mutate(NULL); /* a planted bug must not lower the standard */
    sim = play(&plan, &zookeeper, seed, options->trace, theirs);
    sim_mutate(options->mutation);
    if (!sim->failed) {
        sim_destroy(sim);
        sim = play(&plan, &plan.config, seed, options->trace, ours);
    }
    for (int episode = 0; episode < plan.episodes; episode++)
        sim_paired_judge(sim, &plan, episode, &ours[episode], &theirs[episode]);
    if (sim->failed && options->mutation == NULL)
        print_plan(&plan);
    sim_outcome_of(sim, outcome);
    outcome->faults_count = plan.faults_count;
    sim_destroy(sim);
}
