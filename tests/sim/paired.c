/* paired.c -- runs a seed with the defaults and with ZooKeeper's behaviour, and fails if the defaults are worse.
 *
 * Tolerances: no further expired session; no further disconnection, except of clients that escaped one by less than the
 * time between two requests; WAIT_TOLERANCE_MS for the longest read and write; two ticks for the lock of a dead client.
 * Beyond those, only the trade-offs in docs/differences.md are accepted (allow). */
#include "sim/paired.h"

#include <stdio.h>
#include <string.h>

#include "sim/scenarios/story.h"

enum {
    WAIT_TOLERANCE_MS = 1500, /* an election, and a reconnection to the next server but one */
    RENEWAL_MS = 1000         /* a lease is partly used up before a fault, and is renewed some time after it */
};

#define UNLIMITED INT32_MAX

static const char *const kind_names[SIM_PAIRED_KINDS] = {
    "stall", "repeated stalls", "crash", "cut", "unreachable", "all cut", "slow links", "congestion", "slow disk"};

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
    config->snap_count = 100000;
    config->think_us = 50 * SIM_MS;
}

/* Lengths are mostly near a timeout: leaderTimeoutMs, a lease, holdClientsMs after it, a session, syncLimit. */
static void draw_fault(sim_paired_fault_t *fault, int servers, zk_random_t *random)
{
    fault->kind =
        (sim_paired_kind_t)(sim_percent(random, 30) ? SIM_PAIRED_STALL : zk_random_below(random, SIM_PAIRED_KINDS));
    fault->role = sim_percent(random, 40) ? 0 : (int)zk_random_below(random, (uint64_t)servers);
    fault->begin_ms = PICK(random, 0, 0, 300, 1000, 3000);
    fault->length_ms = PICK(random, 400, 600, 900, 1200, 1900, 2500, 3200, 4000, 5000, 8000, 9000, 12000, 20000);
    if (fault->kind == SIM_PAIRED_STALLS)
        fault->length_ms = PICK(random, 700, 1500, 2500);
    if (fault->kind == SIM_PAIRED_CONGESTION && fault->role == 0)
        fault->role = servers - 1;
}

static void draw_plan(sim_paired_plan_t *plan, const sim_run_options_t *options, uint64_t seed)
{
    zk_random_t random;
    int servers;

    memset(plan, 0, sizeof(*plan));
    zk_random_seed(&random, seed);
    draw_config(&plan->config, &random);
    servers = plan->config.voters + plan->config.observers;
    plan->has_member_down = sim_percent(&random, 25);
    plan->dying_role = (int)zk_random_below(&random, 2);
    plan->faults_count = (int)sim_between(&random, 1, SIM_PAIRED_FAULTS_MAX);
    for (int i = 0; i < plan->faults_count; i++) {
        plan->episodes += i == 0 || sim_percent(&random, 50);
        plan->faults[i] = (sim_paired_fault_t){.episode = plan->episodes - 1, .is_left_out = options->left_out[i]};
        draw_fault(&plan->faults[i], servers, &random);
    }
}

static void print_plan(const sim_paired_plan_t *plan)
{
    const sim_config_t *config = &plan->config;

    printf("%d voters%s, %d observers%s, sessions of %" PRId32 " ms; a client of role %d dies\n", config->voters,
           plan->has_member_down ? " (one down)" : "", config->observers,
           config->observer_masters ? " of a follower" : "",
           config->session_timeout_ms, plan->dying_role);
    for (int i = 0; i < plan->faults_count; i++) {
        const sim_paired_fault_t *fault = &plan->faults[i];

        if (!fault->is_left_out)
            printf("  fault %d, episode %d: %s of role %d after %" PRId64 " ms for %" PRId64 " ms\n", i, fault->episode,
                   kind_names[fault->kind], fault->role, fault->begin_ms, fault->length_ms);
    }
}

/* ---- the comparison ---- */

static int64_t larger(int64_t one, int64_t other)
{
    return one > other ? one : other;
}

/* A server that may be cut off stops responding when the lease expires, and closes the connection later. */
static void allow_lease(const sim_config_t *config, int64_t isolated_ms, sim_paired_result_t *limit)
{
    int64_t lease_ms = config->session_timeout_ms / 4;
    int64_t wait_ms = isolated_ms < config->hold_ms ? isolated_ms : config->hold_ms;

    if (isolated_ms == 0 || isolated_ms + RENEWAL_MS <= lease_ms)
        return;
    limit->read_ms = larger(limit->read_ms, limit->write_ms) + wait_ms;
    limit->write_ms += wait_ms;
    if (isolated_ms + RENEWAL_MS > lease_ms + config->hold_ms)
        limit->disconnects = UNLIMITED;
}

/* A leader that is silent for leaderTimeoutMs cannot be told from an unreachable one, and ZooKeeper would have kept it.
 * All timeouts restart; a server behind slow links needs seconds to follow again, so its clients move once; and an
 * observer that returns to the same leader through another follower loses its clients. */
static void allow_failover(const sim_config_t *config, bool has_slow_links, const sim_paired_result_t *ours,
                           const sim_paired_result_t *theirs, sim_paired_result_t *limit)
{
    if (ours->leader_silent_ms < config->leader_timeout_ms ||
        (ours->elections <= theirs->elections && ours->departures <= theirs->departures))
        return;
    limit->lock_ms += config->session_timeout_ms;
    if (has_slow_links) {
        limit->disconnects += config->clients - 1;
        limit->read_ms += config->hold_ms;
        limit->write_ms += config->hold_ms;
    } else if (config->observer_masters && ours->elections <= theirs->elections) {
        limit->disconnects += 2;
    }
}

/* The worst result that is accepted in EPISODE, given the results with the defaults (OURS) and without (THEIRS). */
static sim_paired_result_t allow(const sim_paired_plan_t *plan, int episode, const sim_paired_result_t *ours,
                                 const sim_paired_result_t *theirs)
{
    const sim_config_t *config = &plan->config;
    sim_paired_result_t limit = *theirs;
    bool has_slow_links = false;

    limit.disconnects += theirs->near_timeouts;
    allow_lease(config, ours->isolated_ms, &limit);
    for (int i = 0; i < plan->faults_count; i++) {
        const sim_paired_fault_t *fault = &plan->faults[i];

        if (fault->episode != episode || fault->is_left_out)
            continue;
        has_slow_links |= fault->kind == SIM_PAIRED_SLOW_LINKS || fault->kind == SIM_PAIRED_CONGESTION;
        /* The clients of a leader that hands over wait for its disk. */
        if (fault->kind == SIM_PAIRED_SLOW_DISK) {
            limit.read_ms += fault->length_ms;
            limit.write_ms += fault->length_ms;
            limit.disconnects = UNLIMITED;
        }
        /* The price of the lease: the sessions of a silent or lagging server, and all during a stall, expire later. */
        if (fault->kind == SIM_PAIRED_STALLS)
            limit.lock_ms += 3 * fault->length_ms;
        else if (fault->role == plan->dying_role || fault->role == 0 || ours->isolated_ms > 0 ||
                 (config->observer_masters && fault->role == config->voters && plan->dying_role == 1))
            limit.lock_ms += fault->begin_ms + fault->length_ms + config->session_timeout_ms / 3;
    }
    allow_failover(config, has_slow_links, ours, theirs, &limit);
    limit.read_ms += WAIT_TOLERANCE_MS;
    limit.write_ms += WAIT_TOLERANCE_MS;
    limit.lock_ms += 2 * config->tick_ms;
    return limit;
}

static void compare(sim_t *sim, const char *what, int episode, int64_t ours, int64_t theirs, int64_t limit)
{
    if (ours > limit)
        sim_fail(sim,
                 "episode %d is worse than with ZooKeeper's behaviour: %s: %" PRId64
                 " against %" PRId64 ", accepted %" PRId64,
                 episode, what, ours, theirs, limit);
}

static void judge(sim_t *sim, const sim_paired_plan_t *plan, int episode, const sim_paired_result_t *ours,
                  const sim_paired_result_t *theirs)
{
    sim_paired_result_t limit = allow(plan, episode, ours, theirs);

    compare(sim, "expired sessions", episode, ours->expired, theirs->expired, limit.expired);
    compare(sim, "disconnections", episode, ours->disconnects, theirs->disconnects, limit.disconnects);
    compare(sim, "ms for a read", episode, ours->read_ms, theirs->read_ms, limit.read_ms);
    compare(sim, "ms for a write", episode, ours->write_ms, theirs->write_ms, limit.write_ms);
    compare(sim, "ms until a lock is free", episode, ours->lock_ms, theirs->lock_ms, limit.lock_ms);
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
    sim_paired_result_t ours[SIM_PAIRED_FAULTS_MAX] = {{0}}, theirs[SIM_PAIRED_FAULTS_MAX] = {{0}};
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
        judge(sim, &plan, episode, &ours[episode], &theirs[episode]);
    if (sim->failed && options->mutation == NULL)
        print_plan(&plan);
    sim_outcome_of(sim, outcome);
    outcome->faults_count = plan.faults_count;
    sim_destroy(sim);
}
