/* config.c -- draws the parameters of a run from its seed, so that runs differ in kind. */
#include "sim/sim.h"

#include <stdio.h>
#include <string.h>

enum { CHANGES_PERCENT = 30 /* of the ensembles */ };

static int pick(zk_random_t *random, const int *values, size_t count)
{
    return values[zk_random_below(random, count)];
}
#define PICK(random, ...)                                                                          \
    pick(random, (const int[]){__VA_ARGS__}, sizeof((const int[]){__VA_ARGS__}) / sizeof(int))

static void draw_ensemble(sim_config_t *config, zk_random_t *random)
{
    config->voters = PICK(random, 3, 3, 3, 5, 5);
    config->observers = PICK(random, 0, 0, 1, 2);
    config->is_hierarchical = config->voters == 5 && sim_percent(random, 15);
    config->observer_logs = !sim_percent(random, 30);
    config->trunc_peers = sim_percent(random, 50);
    config->force_snapshot_sync = sim_percent(random, 5);
    config->notification_max_ms = PICK(random, 400, 2000, 10000);
    config->epoch_wait_max_ms = PICK(random, 1000, 1000, -1);
    config->leader_serves = !sim_percent(random, 15);
}

static void draw_weights(sim_config_t *config, zk_random_t *random)
{
    static const int usual[SIM_OP_KINDS] = {8, 20, 6, 3, 14, 6, 6, 6, 6, 8, 8, 5, 2, 1, 1};
    int i;

    for (i = 0; i < SIM_OP_KINDS; i++)
        config->op_weights[i] = usual[i] * PICK(random, 0, 1, 1, 1, 2, 5);
    config->op_weights[SIM_OP_CREATE] += 4;
    config->op_weights[SIM_OP_SET_ANY] += 1;
    for (i = 0; i < SIM_FAULT_IN_CHANGE; i++)
        config->fault_weights[i] = PICK(random, 0, 0, 1, 1, 3, 8);
    if (sim_percent(random, 5))
        memset(config->fault_weights, 0, sizeof(config->fault_weights));
}

/* Let clients change the server list.  Each change may bring an election, so they need more time. */
static void draw_changes(sim_config_t *config, zk_random_t *random)
{
    int places = SIM_SERVERS_MAX - config->voters - config->observers;

    config->changes_servers = true;
    config->joiners = PICK(random, 0, 1, 1, 2);
    if (config->joiners > places)
        config->joiners = places;
    config->change_percent = PICK(random, 1, 2, 5);
    config->single_changes_percent = PICK(random, 0, 50, 90);
    config->fault_weights[SIM_FAULT_IN_CHANGE] = PICK(random, 0, 3, 8, 20);
    config->fault_weights[SIM_FAULT_LISTS_APART] = PICK(random, 0, 1, 3);
    config->fault_weights[SIM_FAULT_SLEEP] = PICK(random, 0, 3, 8, 20);
    config->refuses = sim_percent(random, 50);
    config->calm_us *= 2;
}

static void draw_handovers(sim_config_t *config, zk_random_t *random)
{
    config->hand_over = sim_percent(random, 75) ? UINT32_MAX : (uint32_t)zk_random_next(random);
    config->disk_timeout_ms = PICK(random, 0, 200, 400, 2000);
    config->fault_weights[SIM_FAULT_HANDOVER] = PICK(random, 0, 1, 3, 8, 20);
    config->fault_weights[SIM_FAULT_STOP] = PICK(random, 0, 1, 3, 8);
}

/* From numbers of their own, so that the other parameters of a seed do not depend on these. */
static void draw_kept_lists(sim_config_t *config, uint64_t seed)
{
    zk_random_t random;

    zk_random_seed(&random, ~seed);
    if (sim_percent(&random, 50))
        return;
    config->kept_bytes = PICK(&random, 500, 1200, 1 << 20, 1 << 20); /* in the first two not every list finds room */
    config->kept_part_bytes = PICK(&random, 16, 24, 40, 64);
}

/* At most some thousand requests: more seeds find more faults than longer runs. */
static void limit_requests(sim_config_t *config)
{
    int64_t least = (config->chaos_us + config->calm_us) * config->clients / 12000;

    if (config->think_us < least)
        config->think_us = least;
}

void sim_config_draw(sim_config_t *config, uint64_t seed, bool changes_servers)
{
    zk_random_t random;

    memset(config, 0, sizeof(*config));
    zk_random_seed(&random, seed);
    config->voters = 1;
    config->in_ensemble = sim_percent(&random, 90);
    if (config->in_ensemble)
        draw_ensemble(config, &random);
    config->tick_ms = PICK(&random, 200, 500, 500, 2000);
    config->init_limit = PICK(&random, 5, 10);
    config->sync_limit = PICK(&random, 2, 5);
    config->snap_count = PICK(&random, 5, 20, 60, 200, 100000);
    config->history_count_max = PICK(&random, 1, 5, 20, 100, 500);
    config->link_bytes_max = (seed % 3 == 0 ? 2 : 64) * INT64_C(1024) * 1024; /* it scales the parts of a join */
    if (config->in_ensemble &&
        sim_percent(&random, 15)) /* the end of an epoch's counters is near */
        config->first_zxid = (INT64_C(1) << 32 | 0xffffffff) - PICK(&random, 2, 20, 100, 300);
    /* In every epoch, not only in the first: at the very end, or where idle leaders end their epoch
     * early. */
    if (config->first_zxid != 0)
        config->first_counter = (config->first_zxid & 0xffffffff) - 30;
    if (config->first_zxid != 0 && (config->first_zxid & 0x20) != 0)
        config->first_counter -= 0xfff;
    config->clients = PICK(&random, 1, 3, 5, 8);
    config->session_timeout_ms = config->tick_ms * PICK(&random, 2, 4, 10, 20);
    config->think_us =
        (int64_t)PICK(&random, 2, 10, 30, 100, 300) * SIM_MS * config->tick_ms / 400 + 1;
    config->outstanding_max = PICK(&random, 1, 4, 16);
    config->net_min_us = PICK(&random, 50, 200, 2000);
    config->net_max_us = config->net_min_us * PICK(&random, 1, 4, 20);
    /* One message in fifty takes ten times as long: clients that give up before that may get no
     * write answered at all. */
    if (config->session_timeout_ms < 20 * config->net_max_us / SIM_MS)
        config->session_timeout_ms = config->tick_ms * 4;
    if (config->sync_limit * config->tick_ms < 20 * config->net_max_us / SIM_MS)
        config->sync_limit = 5; /* for the same reason: links would break without a fault */
    config->sync_min_us = PICK(&random, 50, 500, 3000);
    config->sync_max_us = config->sync_min_us * PICK(&random, 1, 5, 20);
    config->election_loss_percent = PICK(&random, 0, 0, 5, 20);
    config->election_copy_percent = PICK(&random, 0, 0, 10);
    config->chaos_us = (int64_t)config->tick_ms * SIM_MS * PICK(&random, 60, 120, 240);
    config->calm_us =
        (int64_t)config->tick_ms * SIM_MS * (4 * config->init_limit + 40) + 8 * SIM_SECOND;
    config->faults = PICK(&random, 3, 8, 20, 40, 80);
    draw_weights(config, &random);
    if ((sim_percent(&random, CHANGES_PERCENT) || changes_servers) && config->in_ensemble)
        draw_changes(config, &random);
    limit_requests(config);
    config->observer_masters = config->observers > 0 && sim_percent(&random, 60);
    config->several_addresses = config->in_ensemble && sim_percent(&random, 40);
    config->throttle_max = PICK(&random, 0, 0, 1, 5);
    if (config->throttle_max == 1 && config->session_timeout_ms <= 1000)
        config->throttle_max = 5; /* clients would give up before it is their turn */
    config->follows = seed % 3 == 0;
    config->mixes_clients = seed % 5 >= 2;
    config->share_least = seed % 7 >= 5 ? 2 : ZK_SHARE_LEAST;
    if (seed % 7 == 4 || seed % 7 == 5) /* about half of what they would ask for */
        sim_config_limit_rate(config, 10 + config->clients * SIM_SECOND / config->think_us / 2 / config->voters);
    config->keyless_sid = config->in_ensemble && seed % 8 == 7 ? (int)(seed / 8 % 4) + 1 : 0;
    config->keeper_percent = seed % 2 == 0 ? 0 : config->keyless_sid != 0 ? 5 : 30;
    config->read_step_cost = PICK(&random, 0, 1, 2, 5);
    config->apply_step_cost = PICK(&random, 0, 1, 1, 3);
    config->disk_bytes = PICK(&random, 0, 0, 300, 4000);
    config->write_bytes = PICK(&random, 0, 0, 1000, 5000);
    draw_kept_lists(config, seed);
    if (config->in_ensemble) {
        config->checks_majority = true;
        config->fault_weights[SIM_FAULT_HUNG_DISK] = PICK(&random, 0, 1, 3, 8);
        config->fault_weights[SIM_FAULT_RESTORE_ONE] = PICK(&random, 0, 0, 1, 3);
        config->fault_weights[SIM_FAULT_RESTORE_ALL] = PICK(&random, 0, 0, 1, 2);
        config->hold_ms = PICK(&random, 0, 2000, 2000, 2000, 30000);
        config->leader_timeout_ms = PICK(&random, 0, 0, 250, 500, 500, 500);
        config->plain_sid = sim_percent(&random, 10) ? PICK(&random, 1, 2, 3, 4) : 0;
        draw_handovers(config, &random);
        config->fault_weights[SIM_FAULT_CONGESTION] = PICK(&random, 0, 0, 3, 20);
    }
}

void sim_config_limit_rate(sim_config_t *config, int64_t per_second)
{
    config->rate = (zk_rate_rule_t){"all", {zk_str("ip"), zk_str("*")}, {[ZK_RATE_REQUESTS] = per_second}};
}

void sim_config_alone(sim_config_t *config)
{
    config->in_ensemble = config->changes_servers = false;
    config->voters = 1;
    config->keyless_sid = 0;
    config->observers = config->joiners = 0;
    config->first_zxid = config->first_counter = 0;
    config->checks_majority = false;
    config->fault_weights[SIM_FAULT_RESTORE_ONE] = config->fault_weights[SIM_FAULT_RESTORE_ALL] = 0;
    config->fault_weights[SIM_FAULT_HANDOVER] = config->fault_weights[SIM_FAULT_STOP] = 0;
}

void sim_config_print(const sim_config_t *config, char *text, size_t size)
{
    snprintf(
        text, size,
        "%s%d voters%s, %d observers%s, %s%stick %d ms, limits %d %d, leader timeout %d ms, snapCount %d, history %d, "
        "first zxid 0x%" PRIx64 ", first counter 0x%" PRIx64
        ", %d clients of %d ms, %d requests at once, %d faults in %.1f s",
        config->in_ensemble ? "" : "alone, ", config->voters,
        config->is_hierarchical ? " in groups" : "", config->observers,
        config->observer_masters ? " of followers" : "",
        config->changes_servers ? "changing, " : "", config->follows ? "followed, " : "",
        config->tick_ms, config->init_limit, config->sync_limit, config->leader_timeout_ms, config->snap_count,
        config->history_count_max, (uint64_t)config->first_zxid, (uint64_t)config->first_counter,
        config->clients, config->session_timeout_ms, config->throttle_max, config->faults,
        (double)config->chaos_us / 1e6);
}
