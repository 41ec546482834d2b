/* majority.c -- checks L4: a quorum of the newest committed list that runs, is connected and has its disks serves
 * within a bounded time, whatever the other servers do.
 *
 * When the scheduled faults end, a quorum is drawn from the servers that have their data, and made healthy.  Each other
 * server is off, is cut off, has a disk that hangs, or runs with whatever it has.  The quorum must then commit writes
 * after every timeout that these faults start has run out.
 *
 * A list that is proposed and not committed needs its quorum as well, so the servers are a quorum of those, too.
 * A committed list is only proposed for servers of which none has learnt of the commit. */
#include "sim/sim.h"

#include "membership/quorum.h"

#define FOR_GOOD_US (3600 * SIM_SECOND)

typedef enum fate { FATE_OFF, FATE_CUT, FATE_HUNG, FATE_RETURNS_HUNG, FATE_RUNS, FATES } fate_t;

static bool is_quorum_of(const zk_server_list_t *list, uint32_t servers)
{
    bool agrees[ZK_VOTERS_MAX] = {false};
    int i;

    for (i = 0; i < list->voters_count; i++)
        agrees[i] = (servers >> (list->voters[i]->sid - 1) & 1) != 0;
    return zk_quorum_reached(list, agrees);
}

static bool is_needed(const sim_t *sim, const zk_server_list_t *list)
{
    return list != NULL && list->version > sim->servers_list->version;
}

/* Are SERVERS a quorum by what their files say: of the newest list in force there, and of those proposed after it? */
static bool is_quorum_by_files(const sim_t *sim, uint32_t servers)
{
    const zk_server_list_t *newest = sim->configured;
    int i;

    for (i = 0; i < sim->servers_count; i++) {
        const zk_server_list_t *list = sim->servers[i].servers;

        if ((servers >> i & 1) != 0 && list != NULL && list->version > newest->version)
            newest = list;
    }
    for (i = 0; i < sim->servers_count; i++) {
        const zk_server_list_t *next = sim->servers[i].next_servers;

        if ((servers >> i & 1) != 0 && next != NULL && next->version > newest->version && !is_quorum_of(next, servers))
            return false;
    }
    return is_quorum_of(newest, servers);
}

static bool is_quorum(const sim_t *sim, uint32_t servers)
{
    int i;

    for (i = 0; i < sim->servers_count; i++) {
        const sim_server_t *server = &sim->servers[i];
        const zk_zab_t *zab = server->up ? zk_replica_zab(server->replica) : NULL;
        const zk_server_list_t *lists[] = {server->servers, server->next_servers,
                                           zab != NULL ? zk_zab_servers(zab) : NULL,
                                           zab != NULL ? zk_zab_next_servers(zab) : NULL};
        size_t j;

        for (j = 0; j < sizeof(lists) / sizeof(lists[0]); j++)
            if (is_needed(sim, lists[j]) && !is_quorum_of(lists[j], servers))
                return false;
    }
    return is_quorum_of(sim->servers_list, servers) &&
           (!sim->config.changes_servers || is_quorum_by_files(sim, servers));
}

/* The servers that have their disks: with data that the ensemble has served, and none lost. */
static uint32_t find_sound(const sim_t *sim)
{
    uint32_t servers = 0;
    int i;

    for (i = 0; i < sim->servers_count; i++) {
        const sim_server_t *server = &sim->servers[i];

        if (server->up && sim_disk_is_sound(&server->disk) && server->disk.current_epoch > 0 &&
            server->new_disk == NULL && zk_zab_may_vote(zk_replica_zab(server->replica)) &&
            (sim->config.observer_logs || !sim->config.changes_servers))
            servers |= (uint32_t)1 << i;
    }
    return servers;
}

/* The hardest case for a voter that has slept through changes: none of the servers that it knows is there.  Returns
 * those, if the others are a quorum. */
static uint32_t find_known_to_sleeper(const sim_t *sim)
{
    int i, k;

    for (i = 0; i < sim->servers_count && sim->config.changes_servers; i++) {
        const sim_server_t *server = &sim->servers[i];
        const zk_server_list_t *list = server->servers != NULL ? server->servers : sim->configured;
        uint32_t known = 0;

        if (list->version >= sim->servers_list->version || zk_quorum_place(sim->servers_list, server->sid) < 0)
            continue;
        for (k = 0; k < list->count; k++)
            if (list->members[k].sid != server->sid)
                known |= (uint32_t)1 << (list->members[k].sid - 1);
        if (is_quorum(sim, find_sound(sim) & ~known))
            return known;
    }
    return 0;
}

static uint32_t draw_quorum(sim_t *sim, uint32_t away)
{
    uint32_t servers = find_sound(sim) & ~away;
    int first = (int)zk_random_below(&sim->server_random, (uint64_t)sim->servers_count), i;

    for (i = 0; i < sim->servers_count; i++) {
        uint32_t without = servers & ~((uint32_t)1 << (first + i) % sim->servers_count);

        if (is_quorum(sim, without))
            servers = without;
    }
    return servers;
}

static void cut(sim_t *sim, uint32_t servers, bool on)
{
    int from, to;

    for (from = 0; from < sim->servers_count; from++)
        for (to = 0; to < sim->servers_count; to++)
            if ((servers >> from & 1) != (servers >> to & 1))
                sim_block(sim, from, to, on);
}

/* Returns the servers that are to be cut off. */
static uint32_t deal_fates(sim_t *sim, uint32_t quorum, uint32_t away)
{
    static const char *const words[FATES] = {"is off", "is cut off", "hangs", "returns and hangs", "runs"};
    uint32_t apart = 0;
    int i;

    for (i = 0; i < sim->servers_count; i++) {
        sim_server_t *server = &sim->servers[i];
        fate_t fate = (away >> i & 1) != 0 ? FATE_OFF : (fate_t)zk_random_below(&sim->server_random, FATES);

        if ((quorum >> i & 1) != 0) {
            if (fate == FATE_OFF) /* it comes back, and has to catch up */
                sim_server_stop_for(sim, server, 2 * SIM_MS * sim->config.tick_ms);
            continue;
        }
        sim_trace(sim, "server %" PRId64 " is outside the quorum, and %s", server->sid, words[fate]);
        if (fate == FATE_OFF || fate == FATE_RETURNS_HUNG)
            sim_server_stop_for(sim, server, fate == FATE_OFF ? FOR_GOOD_US : 0);
        if (fate == FATE_HUNG || fate == FATE_RETURNS_HUNG)
            sim_disk_hang(&server->disk, sim->now_us + FOR_GOOD_US, zk_random_next(&sim->server_random));
        if (fate == FATE_CUT)
            apart |= (uint32_t)1 << i;
    }
    return apart;
}

/* The servers that have served with a transaction that was committed after the first COUNT.  In an epoch that has
 * few zxids they do so only for a moment. */
static uint32_t find_served(const sim_t *sim, size_t count)
{
    uint32_t servers = 0;
    int i;

    for (i = 0; i < sim->servers_count && sim->history.count > count; i++)
        if (sim->servers[i].served_zxid >= sim->history.txns[count].zxid)
            servers |= (uint32_t)1 << i;
    return servers;
}

void sim_check_quorum_serves(sim_t *sim, uint32_t quorum)
{
    const sim_config_t *config = &sim->config;
    int64_t tick_us = SIM_MS * config->tick_ms;
    /* Each server that hangs may win an election first, and costs initLimit then. */
    int64_t bound_us = 2 * config->calm_us + sim->servers_count * config->init_limit * tick_us;
    int64_t end_us = sim->now_us + bound_us;
    uint32_t waiting = quorum;
    size_t count;

    sim_run_until(sim, sim->now_us + (config->sync_limit + 3) * tick_us);
    count = sim->history.count;
    /* Nothing is promised once a change that was under way, or a fault that was, has made it no quorum. */
    while (!sim->failed && waiting != 0 && is_quorum(sim, quorum) &&
           (quorum & ~find_sound(sim) & sim_servers_up(sim)) == 0) {
        if (sim->now_us > end_us)
            sim_fail(sim,
                     "L4: the quorum 0x%x runs, is connected and has its disks, and 0x%x serve no write within %" PRId64
                     " s",
                     (unsigned)quorum, (unsigned)waiting, bound_us / SIM_SECOND);
        sim_run_until(sim, sim->now_us + tick_us / 4);
        waiting &= ~find_served(sim, count);
    }
    sim->stats.quorums += waiting == 0;
}

void sim_check_majority(sim_t *sim)
{
    uint32_t away = find_known_to_sleeper(sim), quorum = draw_quorum(sim, away), apart;

    if (!is_quorum(sim, quorum) || (!sim->config.leader_serves && (quorum & (quorum - 1)) == 0))
        return; /* a leader alone takes no clients then */
    sim_trace(sim, "the quorum 0x%x has to serve", (unsigned)quorum);
    sim->calm_since_us = sim->now_us + FOR_GOOD_US; /* sessions may expire meanwhile */
    sim->keeps_list = true;
    apart = deal_fates(sim, quorum, away);
    cut(sim, apart, true);
    sim_check_quorum_serves(sim, quorum);
    cut(sim, apart, false);
    sim->keeps_list = false;
    sim_faults_end(sim);
}
