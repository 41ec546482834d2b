/* changes.c -- draws changes of the server list: what clients ask for, what a new machine has in its
 * files, and the faults that begin in the middle of a change.
 *
 * A request gives either a whole list, in which any server may have a vote, observe or be missing,
 * or the one server that joins or leaves.  Some servers are in no list at first, and join on request.
 *
 * A fault "during a change" waits for the next proposal of a list that no server had before, and
 * begins a moment after it, as a fault of another kind.
 *
 * A server that sleeps is off until several lists are committed, so that it returns with an old one, as a member or
 * after it was removed.  Meanwhile whole lists tend to replace the servers that it knows. */
#include "sim/sim.h"

#include <limits.h>
#include <stdio.h>

/* ---- requests ---- */

/* Append the line of server INDEX, with group and weight if LIST_GROUPS is not NULL. */
static void add_server(char *text, size_t *used, int index, bool is_observer)
{
    *used += (size_t)snprintf(text + *used, SIM_LIST_BYTES - *used,
                              "server.%d=127.0.0.1:%d:%d:%s;%d", index + 1, 2881 + index,
                              3881 + index, is_observer ? "observer" : "participant", 2181 + index);
}

/* Three groups, the last one without weight, as in sim_ensemble_list_servers. */
static void add_groups(char *text, size_t *used, uint32_t voters)
{
    int group, i;

    for (group = 0; group < 3; group++) {
        char sign = '=';

        for (i = group; i < SIM_SERVERS_MAX; i += 3) {
            if ((voters >> i & 1) == 0)
                continue;
            if (sign == '=')
                *used += (size_t)snprintf(text + *used, SIM_LIST_BYTES - *used, ",group.%d", group);
            *used += (size_t)snprintf(text + *used, SIM_LIST_BYTES - *used, "%c%d", sign, i + 1);
            sign = ':';
        }
    }
    for (i = 0; i < SIM_SERVERS_MAX; i++)
        if ((voters >> i & 1) != 0)
            *used += (size_t)snprintf(text + *used, SIM_LIST_BYTES - *used, ",weight.%d=%d", i + 1,
                                      i % 3 == 2 ? 0 : 1 + i % 2);
}

/* The list in the files of a sleeping server other than INDEX; NULL: none sleeps. */
static const zk_server_list_t *list_of_sleeper(const sim_t *sim, int index)
{
    int i;

    for (i = 0; i < sim->servers_count; i++)
        if (i != index && !sim->servers[i].up && sim->servers[i].sleeps > 0)
            return sim->servers[i].servers != NULL ? sim->servers[i].servers : sim->configured;
    return NULL;
}

/* Does server INDEX sleep, and keep its vote meanwhile?  Every second sleeper does. */
static bool is_awaited(const sim_t *sim, int index)
{
    const sim_server_t *server = &sim->servers[index];

    return !server->up && server->sleeps > 0 && server->life % 2 == 1;
}

/* Most servers have a vote, some observe, and some are missing. */
static void draw_list(sim_t *sim, char text[SIM_LIST_BYTES])
{
    zk_random_t *random = &sim->client_random;
    int sure = (int)zk_random_below(random, (uint64_t)sim->servers_count);
    uint32_t voters = 0;
    size_t used = 0;
    int i;

    for (i = 0; i < sim->servers_count; i++) {
        int drawn = i == sure || is_awaited(sim, i) ? 0 : (int)zk_random_below(random, 100);
        const zk_server_list_t *old = list_of_sleeper(sim, i);

        if (drawn >= 85 ||
            (i != sure && old != NULL && zk_server_list_find(old, i + 1) != NULL && drawn % 3 != 0))
            continue;
        if (used > 0)
            text[used++] = ',';
        add_server(text, &used, i, drawn >= 70);
        if (drawn < 70)
            voters |= (uint32_t)1 << i;
    }
    if (sim->config.is_hierarchical && sim_percent(random, 50))
        add_groups(text, &used, voters);
}

void sim_changes_draw(sim_t *sim, sim_change_request_t *request)
{
    zk_random_t *random = &sim->client_random;
    int index = (int)zk_random_below(random, (uint64_t)sim->servers_count);
    size_t used = 0;

    *request = (sim_change_request_t){{ZK_STR_NULL, ZK_STR_NULL, ZK_STR_NULL, -1}, ""};
    if (!sim_percent(random, sim->config.single_changes_percent)) {
        draw_list(sim, request->text);
        request->record.new_members = zk_str(request->text);
    } else if (sim_percent(random, 35)) {
        snprintf(request->text, sizeof(request->text), "%d", index + 1);
        request->record.leaving_servers = zk_str(request->text);
    } else {
        add_server(request->text, &used, index, sim_percent(random, 15));
        request->record.joining_servers = zk_str(request->text);
    }
}

/* ---- the files of new machines ---- */

void sim_changes_join(sim_t *sim, sim_server_t *server, bool as_observer)
{
    const zk_server_list_t *known = sim->servers_list;
    zk_member_t members[SIM_SERVERS_MAX];
    char client_host[] = "0.0.0.0";
    zk_member_address_t address = {"127.0.0.1", (uint16_t)(2881 + server->index),
                                   (uint16_t)(3881 + server->index)};
    int i;

    zk_server_list_release(server->servers);
    zk_server_list_release(server->next_servers);
    server->next_servers = NULL;
    if (zk_server_list_find(known, server->sid) != NULL) {
        server->servers = zk_server_list_hold(known);
        return;
    }
    for (i = 0; i < known->count; i++)
        members[i] = known->members[i];
    members[i] = (zk_member_t){.sid = server->sid,
                               .is_observer = as_observer || known->is_hierarchical,
                               .addresses = &address,
                               .addresses_count = 1,
                               .client_host = client_host,
                               .client_port = 2181 + server->index,
                               .weight = 1};
    server->servers = zk_server_list_create(members, i + 1, known->is_hierarchical, 0);
}

void sim_changes_new_machine(sim_t *sim, sim_server_t *server, uint64_t choice)
{
    if (sim->config.changes_servers && choice % 2 == 0)
        sim_changes_join(sim, server, choice % 4 == 0);
}

/* ---- servers that sleep ---- */

void sim_changes_sleep(sim_t *sim, sim_server_t *server, const sim_fault_t *fault)
{
    if (!server->up || list_of_sleeper(sim, server->index) != NULL)
        return;
    if (fault->b / 16 % 2 == 0) { /* until all faults end, when a bare quorum has to serve */
        sim_server_crash(sim, server, fault->b % 2 == 0, sim->config.chaos_us);
        server->sleeps = INT_MAX;
        return;
    }
    /* It also returns if the list does not change, perhaps for want of its vote. */
    sim_server_crash(sim, server, fault->b % 2 == 0, sim->config.chaos_us / 2);
    server->sleeps = 2 + (int)(fault->b / 2 % 8);
}

static void wake(sim_t *sim, void *object, uint64_t life, uint64_t b)
{
    sim_server_t *server = object;

    (void)b;
    if (!server->up && server->life == life && sim->now_us < sim->config.chaos_us)
        sim_server_start(sim, server);
}

void sim_changes_committed(sim_t *sim)
{
    int i;

    for (i = 0; i < sim->servers_count; i++) {
        sim_server_t *server = &sim->servers[i];

        if (server->up)
            server->sleeps = 0;
        else if (server->sleeps > 0 && --server->sleeps == 0)
            sim_at(sim, sim->now_us + sim_delay(sim), wake, server, server->life, 0);
    }
}

/* ---- faults during a change ---- */

void sim_changes_await(sim_t *sim, sim_fault_t *fault)
{
    if (sim->awaits_change == NULL)
        sim->awaits_change = fault;
}

void sim_changes_proposed(sim_t *sim, const sim_server_t *server)
{
    static const sim_fault_kind_t kinds[] = {
        SIM_FAULT_LISTS_APART, SIM_FAULT_LISTS_APART,  SIM_FAULT_CRASH_AT,
        SIM_FAULT_CRASH_AT,    SIM_FAULT_CRASH_AT,     SIM_FAULT_LEADER_POWER,
        SIM_FAULT_LEADER_CUT,  SIM_FAULT_LEADER_PAUSE, SIM_FAULT_POWER_ALL,
        SIM_FAULT_EMPTY_DISK,  SIM_FAULT_ROT_SNAPSHOT, SIM_FAULT_OLD_DISK};
    sim_fault_t *fault = sim->awaits_change;
    int64_t delay_us;

    if (server->next_servers == NULL || server->next_servers->version <= sim->proposed_version)
        return;
    sim->proposed_version = server->next_servers->version;
    if (fault == NULL)
        return;
    sim->awaits_change = NULL;
    fault->kind = kinds[fault->b % (sizeof(kinds) / sizeof(kinds[0]))];
    fault->b >>= 8;
    if (fault->kind == SIM_FAULT_CRASH_AT && fault->b % 2 == 0)
        fault->a = (uint64_t)server->index; /* most likely the leader */
    delay_us = (int64_t)(fault->b % 4) * (sim->config.net_max_us + sim->config.sync_max_us) / 3;
    sim_faults_begin(sim, fault, delay_us);
}

uint64_t sim_changes_sides(const sim_t *sim, uint64_t choice)
{
    const zk_server_list_t *before = sim->servers_list, *next = NULL;
    uint64_t mask = choice;
    int i;

    for (i = 0; i < sim->servers_count; i++)
        if (sim->servers[i].next_servers != NULL &&
            (next == NULL || sim->servers[i].next_servers->version > next->version))
            next = sim->servers[i].next_servers;
    for (i = 0; i < sim->servers_count && next != NULL; i++) {
        bool was = zk_quorum_place(before, i + 1) >= 0, will = zk_quorum_place(next, i + 1) >= 0;

        if (was != will)
            mask = will ? mask | (uint64_t)1 << i : mask & ~((uint64_t)1 << i);
    }
    return mask;
}
