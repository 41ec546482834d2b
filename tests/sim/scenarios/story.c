/* story.c -- implements the functions for scenarios. */
#include "sim/scenarios/story.h"

#include <stdio.h>
#include <string.h>

enum { PATIENCE_S = 120 };

void story_usual(sim_config_t *config)
{
    static const int weights[SIM_OP_KINDS] = {8, 20, 20, 3, 10, 4, 4, 6, 10, 6, 6, 4, 2, 1, 1};

    memset(config, 0, sizeof(*config));
    config->in_ensemble = true;
    config->voters = 3;
    config->tick_ms = 200;
    config->init_limit = 10;
    config->sync_limit = 4;
    config->snap_count = 100;
    config->history_count_max = 500;
    config->link_bytes_max = 64 * 1024 * 1024;
    config->observer_logs = true;
    config->trunc_peers = true;
    config->leader_serves = true;
    config->hold_ms = 2000;
    config->notification_max_ms = 1000;
    config->epoch_wait_max_ms = 600;
    config->clients = 4;
    config->session_timeout_ms = 2000;
    config->think_us = 10 * SIM_MS;
    config->outstanding_max = 4;
    config->net_min_us = 100;
    config->net_max_us = 800;
    config->sync_min_us = 300;
    config->sync_max_us = 1500;
    config->chaos_us = 0;
    config->calm_us = 6 * SIM_SECOND;
    memcpy(config->op_weights, weights, sizeof(weights));
}

void story_with_heartbeats(sim_config_t *config)
{
    config->tick_ms = 2000;
    config->init_limit = 10;
    config->sync_limit = 5;
    config->leader_timeout_ms = 500;
    config->hold_ms = 2000;
    config->session_timeout_ms = 4000;
    config->think_us = 300 * SIM_MS;
    config->notification_max_ms = 60000;
    config->calm_us = 12 * SIM_SECOND;
}

static int count_serving(const sim_t *sim)
{
    int count = 0, i;

    for (i = 0; i < sim->servers_count; i++)
        count += sim_server_serves(sim, &sim->servers[i]);
    return count;
}

static sim_server_t *find_leader(sim_t *sim)
{
    int i;

    for (i = 0; i < sim->servers_count; i++)
        if (sim_server_leads(sim, &sim->servers[i]))
            return &sim->servers[i];
    return NULL;
}

void story_pass(sim_t *sim, int64_t ms)
{
    sim_run_until(sim, sim->now_us + ms * SIM_MS);
}

sim_server_t *story_leader(sim_t *sim, int wanted)
{
    int64_t end_us = sim->now_us + PATIENCE_S * SIM_SECOND;

    while (!sim->failed && (find_leader(sim) == NULL || count_serving(sim) < wanted)) {
        story_pass(sim, 10);
        if (sim->now_us > end_us)
            sim_fail(sim, "L1: nobody leads %d servers within %d s", wanted, PATIENCE_S);
    }
    return sim->failed ? &sim->servers[0] : find_leader(sim);
}

sim_server_t *story_follower(sim_t *sim, int number)
{
    int i;

    for (i = 0; i < sim->config.voters; i++)
        if (!sim_server_leads(sim, &sim->servers[i]) && number-- == 0)
            return &sim->servers[i];
    return &sim->servers[0];
}

void story_commits(sim_t *sim, int64_t count)
{
    int64_t end_us = sim->now_us + PATIENCE_S * SIM_SECOND, wanted = sim->stats.commits + count;

    while (!sim->failed && sim->stats.commits < wanted) {
        story_pass(sim, 2);
        if (sim->now_us > end_us)
            sim_fail(sim, "L3: %" PRId64 " writes are not done within %d s", count, PATIENCE_S);
    }
}

/* Append a line for each digit of SIDS, with ROLE. */
static void append_servers(char *text, size_t size, const char *sids, const char *role)
{
    for (; *sids != '\0'; sids++) {
        size_t used = strlen(text);
        int number = *sids - '0';

        snprintf(text + used, size - used, "server.%d=127.0.0.1:%d:%d:%s;%d\n", number,
                 2880 + number, 3880 + number, role, 2180 + number);
    }
}

zk_server_list_t *story_list(const char *voters, const char *observers)
{
    char text[SIM_LIST_BYTES] = "";
    zk_server_list_t *list = NULL;
    zk_note_t note;

    append_servers(text, sizeof(text), voters, "participant");
    append_servers(text, sizeof(text), observers, "observer");
    zk_server_list_parse(&list, zk_str(text), false, &note);
    ZK_ASSERT(list != NULL);
    return list;
}

sim_server_t *story_propose(sim_t *sim, const char *voters, const char *observers)
{
    int64_t end_us = sim->now_us + PATIENCE_S * SIM_SECOND, before = sim->proposed_version;
    char text[SIM_LIST_BYTES] = "";
    zk_reconfig_request_t request = {ZK_STR_NULL, ZK_STR_NULL, ZK_STR_NULL, -1};
    int64_t ask_us = 0;
    int i = 0;

    append_servers(text, sizeof(text), voters, "participant");
    append_servers(text, sizeof(text), observers, "observer");
    request.new_members = zk_str(text);
    while (!sim->failed && sim->proposed_version == before) {
        if (sim->now_us >= ask_us && sim_client_change(sim, &sim->clients[i], &request))
            ask_us = sim->now_us + 200 * SIM_MS;
        i = (i + 1) % sim->clients_count;
        sim_next(sim, sim->now_us + SIM_MS);
        if (sim->now_us > end_us)
            sim_fail(sim, "no leader proposes the server list '%s' within %d s", text, PATIENCE_S);
    }
    return find_leader(sim) != NULL ? find_leader(sim) : &sim->servers[0];
}

void story_change(sim_t *sim, const char *voters, const char *observers)
{
    int64_t end_us = sim->now_us + PATIENCE_S * SIM_SECOND;

    story_propose(sim, voters, observers);
    while (!sim->failed && sim->servers_list->version < sim->proposed_version) {
        story_pass(sim, 1);
        if (sim->now_us > end_us)
            sim_fail(sim, "a server list is not in force within %d s", PATIENCE_S);
    }
    story_leader(sim, sim->servers_count);
}

void story_serves(sim_t *sim, sim_server_t *server)
{
    int64_t end_us = sim->now_us + PATIENCE_S * SIM_SECOND;

    while (!sim->failed && !sim_server_serves(sim, server)) {
        story_pass(sim, 1);
        if (sim->now_us > end_us)
            sim_fail(sim, "L2: server %" PRId64 " does not serve within %d s", server->sid,
                     PATIENCE_S);
    }
}

void story_cut(sim_t *sim, const sim_server_t *server, bool on)
{
    int i;

    sim_trace(sim, "server %" PRId64 " is %s", server->sid, on ? "cut off" : "connected again");
    for (i = 0; i < sim->servers_count; i++)
        if (i != server->index) {
            sim_block(sim, server->index, i, on);
            sim_block(sim, i, server->index, on);
        }
}

void story_end_link(sim_t *sim, sim_server_t *learner)
{
    for (size_t i = sim->conns_live_from; i < sim->conns_count; i++)
        if (sim->conns[i]->kind == SIM_CONN_LEARNER && sim->conns[i]->end[0] == learner->index &&
            sim->conns[i]->open[0])
            sim_server_receive(sim, learner, sim->conns[i], 0, &(sim_message_t){.kind = SIM_MESSAGE_END});
}

void story_hush(sim_t *sim, bool on)
{
    int i;

    for (i = 0; i < sim->clients_count; i++)
        sim->clients[i].stopping = on;
}

void story_off(sim_t *sim, sim_server_t *server)
{
    sim_server_crash(sim, server, true, 3600 * SIM_SECOND);
}

void story_on(sim_t *sim, sim_server_t *server)
{
    if (!server->up && !sim->failed)
        sim_server_start(sim, server);
}

void story_all_off(sim_t *sim)
{
    int i;

    for (i = 0; i < sim->servers_count; i++)
        story_off(sim, &sim->servers[i]);
}

void story_all_on(sim_t *sim)
{
    int i;

    for (i = 0; i < sim->servers_count; i++)
        story_on(sim, &sim->servers[i]);
}

void story_new_history(sim_t *sim)
{
    int i;

    sim_history_free(&sim->history);
    memset(&sim->history, 0, sizeof(sim->history));
    sim_history_init(sim);
    for (i = 0; i < sim->clients_count; i++)
        sim_client_forget(sim, &sim->clients[i]);
}

void story_slow_disk(sim_t *sim, sim_server_t *server, int factor)
{
    server->disk.slow_until_us = factor > 1 ? sim->now_us + 3600 * SIM_SECOND : 0;
    server->disk.slow_factor = factor;
}

void story_slow_writes(sim_t *sim, int count, int64_t sync_ms, int64_t pause_ms)
{
    story_hush(sim, true);
    story_pass(sim, 500);
    sim->config.sync_min_us = sim->config.sync_max_us = sync_ms * SIM_MS;
    for (; count > 0; count--) {
        if (!sim_client_set(sim, &sim->clients[0]))
            sim_fail(sim, "client 0 cannot write");
        story_pass(sim, pause_ms);
    }
}

void story_crash_at(sim_server_t *server, int number)
{
    server->crash_in = number;
    server->crash_power = true;
    server->crash_lasts_us = 300 * SIM_MS;
}

bool story_is_at(const sim_client_t *client, const sim_server_t *server)
{
    return client->state == SIM_CLIENT_CONNECTED && client->server == server->index;
}
