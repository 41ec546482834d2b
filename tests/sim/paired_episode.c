/* paired_episode.c -- applies the faults of one episode of a paired run, and measures what its clients experience.
 *
 * Each server begins with one reader and one writer.  Like ZooKeeper's Java client, they try the servers in turn, pause
 * before each attempt, and give an attempt their timeout divided by the number of servers. */
#include "sim/paired.h"

#include <stdio.h>

#include "sim/scenarios/story.h"

enum {
    BUSY_WRITER = 3, /* the writer of role 1 */
    STEP_MS = 20,
    READ_PAUSE_MS = 100,
    WRITE_PAUSE_MS = SIM_PAIRED_WRITE_PAUSE_MS,
    FIRST_FAULT_MS = 500,
    RECOVERY_MS = 6000,
    EPISODE_MS_MAX = 300000,
    STALLS_COUNT = 6,
    STALLS_PERIOD_MS = 10000
};

typedef struct probe {
    const sim_conn_t *conn; /* on which it last had its session; NULL while it has none */
    int64_t session_id, answers, answered_ms;
    bool is_near_timeout;
} probe_t;

typedef struct episode {
    sim_t *sim;
    const sim_paired_plan_t *plan;
    sim_paired_result_t *result;
    sim_server_t *roles[SIM_SERVERS_MAX];
    sim_server_t *down;
    sim_server_t *targets[SIM_PAIRED_FAULTS_MAX];
    probe_t probes[SIM_CLIENTS_MAX];
    int role_of[SIM_SERVERS_MAX]; /* by the index of a server */
    bool is_active[SIM_PAIRED_FAULTS_MAX];
    /* for how long each of these conditions has been true */
    int64_t isolated_ms[SIM_SERVERS_MAX], unresponsive_ms[SIM_SERVERS_MAX], silent_ms[SIM_SERVERS_MAX];
    bool has_served[SIM_SERVERS_MAX]; /* at the last step */
    int64_t now_ms; /* since the episode began */
} episode_t;

static sim_client_t *dying_client(sim_t *sim)
{
    return &sim->clients[sim->clients_count - 1];
}

static int64_t highest_epoch(const sim_t *sim)
{
    return sim_history_last(&sim->history) >> 32;
}

/* ---- the beginning ---- */

static void number_roles(episode_t *episode)
{
    sim_t *sim = episode->sim;

    episode->roles[0] = story_leader(sim, sim->servers_count);
    for (int role = 1; role < sim->servers_count; role++)
        episode->roles[role] = role < sim->config.voters ? story_follower(sim, role - 1) : &sim->servers[role];
    for (int role = 0; role < sim->servers_count; role++)
        episode->role_of[episode->roles[role]->index] = role;
}

/* An observer of a follower follows role 1, in both runs. */
static void choose_master(episode_t *episode)
{
    sim_t *sim = episode->sim;
    sim_server_t *observer = &sim->servers[sim->config.voters];

    for (int i = 0; i < 20 && zk_zab_master(zk_replica_zab(observer->replica)) != episode->roles[1]->sid; i++) {
        story_end_link(sim, observer);
        story_pass(sim, 100);
        story_serves(sim, observer);
    }
}

static void place(sim_t *sim, sim_client_t *client, const sim_server_t *server)
{
    sim_client_drop(sim, client, false);
    client->only_knows = server->index + 1;
    client->stopping = true;
    client->dials_us = 0;
}

static void begin(episode_t *episode)
{
    sim_t *sim = episode->sim;

    story_hush(sim, true);
    story_all_on(sim);
    if (sim->stats.lists > 0) { /* a fault may have prevented the end of a reconfiguration */
        char voters[] = "12345", observer[] = {(char)(sim->config.observers > 0 ? '1' + sim->config.voters : 0), 0};

        voters[sim->config.voters] = '\0';
        story_change(sim, voters, observer);
        story_pass(sim, 3000);
    }
    number_roles(episode);
    if (sim->config.observer_masters && !sim->failed)
        choose_master(episode);
    if (episode->plan->has_member_down) {
        episode->down = episode->roles[sim->config.voters - 1];
        story_off(sim, episode->down);
    }
    for (int i = 0; i < sim->clients_count - 1; i++)
        place(sim, &sim->clients[i],
              episode->roles[i / 2] != episode->down ? episode->roles[i / 2] : episode->roles[0]);
    sim_client_forget(sim, dying_client(sim));
    place(sim, dying_client(sim), episode->roles[episode->plan->dying_role]);
    story_pass(sim, 3000);
    for (int i = 0; i < sim->clients_count; i++) {
        sim_client_t *client = &sim->clients[i];

        if (client->state != SIM_CLIENT_CONNECTED)
            sim_fail(sim, "client %d gets no session in a healthy ensemble", i);
        else if (client == dying_client(sim))
            sim_client_create_registers(sim, client);
        else if (episode->plan->has_watches && i % 2 == 0 && client->watches_count == 0)
            sim_client_watch(sim, client);
        client->dials_us = INT64_MAX;
        episode->probes[i] = (probe_t){client->conn, client->session_id, client->answers, 0, false};
    }
    story_pass(sim, STEP_MS);
}

/* ---- faults ---- */

static void cut_clients(sim_t *sim, const sim_server_t *server, bool on)
{
    for (int i = 0; i < sim->clients_count; i++) {
        sim_block(sim, server->index, sim_client_place(i), on);
        sim_block(sim, sim_client_place(i), server->index, on);
    }
}

static void stall(sim_t *sim, sim_server_t *server, int64_t length_ms)
{
    if (server->paused_until_us < sim->now_us + length_ms * SIM_MS)
        sim_server_pause(sim, server, length_ms * SIM_MS);
}

/* Not a former leader that is cut off and has not noticed. */
static sim_server_t *current_leader(sim_t *sim)
{
    sim_server_t *leader = NULL;
    int64_t epoch = -1;

    for (int i = 0; i < sim->servers_count; i++) {
        sim_server_t *server = &sim->servers[i];

        if (sim_server_leads(sim, server) && server->disk.current_epoch > epoch) {
            leader = server;
            epoch = server->disk.current_epoch;
        }
    }
    return leader;
}

/* A fault that is meant for a follower hits one, also if the follower of that role has been elected meanwhile. */
static sim_server_t *choose_target(const episode_t *episode, int role)
{
    const sim_t *sim = episode->sim;

    if (role == 0 || !episode->roles[role]->up ||
        zk_zab_state(zk_replica_zab(episode->roles[role]->replica)) != ZK_SERVER_LEADING)
        return episode->roles[role];
    for (int other = 1; other < sim->config.voters; other++)
        if (other != role && episode->roles[other] != episode->down)
            return episode->roles[other];
    return episode->roles[role];
}

/* Take the vote of SERVER if the ensemble can spare it, and return it later.  Otherwise only the version changes. */
static void reconfigure(episode_t *episode, const sim_server_t *server, bool on)
{
    sim_t *sim = episode->sim;
    bool is_spare = sim->config.voters > 3 && episode->down == NULL && !server->is_observer;
    zk_reconfig_request_t request = {ZK_STR_NULL, ZK_STR_NULL, ZK_STR_NULL, -1};
    char line[128];

    snprintf(line, sizeof(line), "server.%d=127.0.0.1:%d:%d:%s;%d", server->index + 1, 2881 + server->index,
             3881 + server->index, server->is_observer || (on && is_spare) ? "observer" : "participant",
             2181 + server->index);
    request.joining_servers = zk_str(line);
    episode->result->servers[episode->role_of[server->index]].restarts += is_spare; /* of its role */
    sim_client_change(sim, &sim->clients[BUSY_WRITER], &request);
}

/* Faults overlap, so the speed of each disk follows from all that are active. */
static void set_disks(episode_t *episode)
{
    for (int role = 0; role < episode->sim->servers_count; role++) {
        int sync_ms = 0;

        for (int i = 0; i < episode->plan->faults_count; i++) {
            const sim_paired_fault_t *fault = &episode->plan->faults[i];

            if (episode->is_active[i] && sync_ms < fault->sync_ms &&
                (fault->kind == SIM_PAIRED_SLOW_DISKS ? role >= fault->role
                                                      : episode->targets[i] == episode->roles[role]))
                sync_ms = fault->sync_ms;
        }
        story_slow_disk(episode->sim, episode->roles[role], sync_ms);
    }
}

static void crash(episode_t *episode, sim_server_t *server, const sim_paired_fault_t *fault)
{
    static const sim_fault_t empty_disk = {.kind = SIM_FAULT_EMPTY_DISK, .b = 1};

    if (fault->kind == SIM_PAIRED_EMPTIED_DISK && episode->down == NULL) /* or the others could be no quorum */
        server->new_disk = &empty_disk;
    episode->result->servers[episode->role_of[server->index]].restarts++;
    sim_server_crash(episode->sim, server, false, fault->length_ms * SIM_MS);
}

static void switch_fault(episode_t *episode, const sim_paired_fault_t *fault, bool on)
{
    sim_t *sim = episode->sim;
    sim_server_t **target = &episode->targets[fault - episode->plan->faults];
    sim_server_t *server = *target = on ? choose_target(episode, fault->role) : *target;

    episode->is_active[fault - episode->plan->faults] = on;
    switch (fault->kind) {
    case SIM_PAIRED_STALL:
        if (on)
            stall(sim, server, fault->length_ms);
        break;
    case SIM_PAIRED_CRASH:
    case SIM_PAIRED_EMPTIED_DISK:
        if (on)
            crash(episode, server, fault);
        break;
    case SIM_PAIRED_UNREACHABLE:
        cut_clients(sim, server, on);
        story_cut(sim, server, on);
        break;
    case SIM_PAIRED_CUT:
        story_cut(sim, server, on);
        break;
    case SIM_PAIRED_CUT_ALL:
        for (int i = 0; i < sim->servers_count; i++)
            story_cut(sim, &sim->servers[i], on);
        break;
    case SIM_PAIRED_SLOW_LINKS:
        sim->far_us = on ? 100 * SIM_MS : 0;
        break;
    case SIM_PAIRED_CONGESTION:
        sim->congestion_us[server->index][0] = on ? fault->length_ms * SIM_MS * 2 / 5 : 0;
        break;
    case SIM_PAIRED_SLOW_DISK:
    case SIM_PAIRED_SLOW_DISKS:
        set_disks(episode);
        break;
    case SIM_PAIRED_RECONFIGURATION:
        reconfigure(episode, server, on);
        break;
    case SIM_PAIRED_HANDOVER:
        if (on && current_leader(sim) != NULL)
            sim_hand_over(sim, current_leader(sim), -1);
        break;
    case SIM_PAIRED_STALLS:
    case SIM_PAIRED_KINDS:
        break;
    }
}

/* Returns when FAULT is over. */
static int64_t apply_fault(episode_t *episode, const sim_paired_fault_t *fault)
{
    sim_t *sim = episode->sim;
    int64_t begin_ms = FIRST_FAULT_MS + fault->begin_ms, age_ms = episode->now_ms - begin_ms;

    if (fault->kind != SIM_PAIRED_STALLS) {
        if (age_ms == 0 || age_ms == fault->length_ms)
            switch_fault(episode, fault, age_ms == 0);
        return begin_ms + fault->length_ms;
    }
    if (age_ms >= 0 && age_ms % STALLS_PERIOD_MS == 0 && age_ms / STALLS_PERIOD_MS < STALLS_COUNT &&
        current_leader(sim) != NULL)
        stall(sim, current_leader(sim), fault->length_ms);
    return begin_ms + (STALLS_COUNT - 1) * STALLS_PERIOD_MS + fault->length_ms;
}

static bool runs(const sim_t *sim, const sim_server_t *server)
{
    return server->up && server->paused_until_us <= sim->now_us;
}

static bool reaches(const sim_t *sim, const sim_server_t *server, const sim_server_t *other)
{
    return runs(sim, other) && !sim_is_blocked(sim, server->index, other->index);
}

/* Judged by the faults alone, not by what SERVER believes. */
static bool is_isolated(const episode_t *episode, const sim_server_t *server)
{
    const sim_t *sim = episode->sim;
    int voters = 0;

    for (int i = 0; i < sim->config.voters; i++)
        voters += reaches(sim, server, &sim->servers[i]) && !sim->servers[i].disk.emptied;
    return 2 * voters <= sim->config.voters ||
           (sim->config.observer_masters && server->index == sim->config.voters &&
            !reaches(sim, server, episode->roles[1]));
}

static void raise_to(int64_t *maximum, int64_t value)
{
    if (*maximum < value)
        *maximum = value;
}

/* Returns for how long a condition has been true. */
static int64_t count_while(int64_t *duration_ms, bool is_true)
{
    return *duration_ms = is_true ? *duration_ms + STEP_MS : 0;
}

/* A proposal can just miss a sync. */
static int64_t ack_delay_ms(const sim_t *sim, int index)
{
    return 2 * (int64_t)sim->servers[index].disk.slow_factor + sim->congestion_us[index][0] / SIM_MS;
}

/* The delay of the fastest quorum of the available voters, or of all of them if they are no quorum. */
static int64_t quorum_delay_ms(const episode_t *episode)
{
    const sim_t *sim = episode->sim;
    int64_t quorum_ms = 0;

    for (int i = 0; i < sim->config.voters; i++) {
        int faster = 0;

        if (ack_delay_ms(sim, i) == 0 || !runs(sim, &sim->servers[i]))
            continue;
        for (int j = 0; j < sim->config.voters; j++)
            faster += runs(sim, &sim->servers[j]) && episode->isolated_ms[j] == 0 &&
                      ack_delay_ms(sim, j) < ack_delay_ms(sim, i);
        if (2 * faster <= sim->config.voters)
            raise_to(&quorum_ms, ack_delay_ms(sim, i));
    }
    return quorum_ms;
}

static void measure_exposure(episode_t *episode)
{
    const sim_t *sim = episode->sim;
    int64_t quorum_ms = quorum_delay_ms(episode);

    for (int i = 0; i < sim->servers_count; i++) {
        const sim_server_t *server = &sim->servers[i];
        sim_paired_exposure_t *exposure = &episode->result->servers[episode->role_of[i]];
        int64_t commit_ms = quorum_ms + (4 * sim->far_us + sim->congestion_us[i][0]) / SIM_MS;
        bool is_unresponsive = server == episode->down || (server->up && !runs(sim, server)) ||
                               sim_is_blocked(sim, i, sim_client_place(0));

        count_while(&episode->isolated_ms[i], server->up && is_isolated(episode, server));
        if (runs(sim, server))
            raise_to(&exposure->isolated_ms, episode->isolated_ms[i]);
        raise_to(&exposure->unresponsive_ms, count_while(&episode->unresponsive_ms[i], is_unresponsive));
        raise_to(&exposure->commit_ms, commit_ms);
        exposure->overdue_ms += commit_ms > sim->config.session_timeout_ms * 2 / 3 ? STEP_MS : 0;
    }
}

static void measure_leader(episode_t *episode)
{
    const sim_t *sim = episode->sim;

    for (int i = 0; i < sim->config.voters; i++) {
        const sim_server_t *server = &sim->servers[i];
        bool leads = server->up && zk_zab_state(zk_replica_zab(server->replica)) == ZK_SERVER_LEADING;
        int64_t silent_ms =
            count_while(&episode->silent_ms[i], leads && (!runs(sim, server) || episode->isolated_ms[i] > 0));

        episode->result->was_leader_silent |= silent_ms >= sim->config.leader_timeout_ms;
    }
}

static bool all_serve(const episode_t *episode)
{
    for (int role = 0; role < episode->sim->servers_count; role++)
        if (episode->roles[role] != episode->down && !sim_server_serves(episode->sim, episode->roles[role]))
            return false;
    return true;
}

static void count_departures(episode_t *episode)
{
    for (int i = 0; i < episode->sim->config.voters; i++) {
        const sim_server_t *server = &episode->sim->servers[i];
        bool serves = sim_server_serves(episode->sim, server);

        episode->result->departures += episode->has_served[i] && !serves && server->up;
        episode->has_served[i] = serves;
    }
}

/* ---- clients ---- */

static void reconnect(sim_t *sim, sim_client_t *client, sim_paired_service_t *result)
{
    if (client->state == SIM_CLIENT_CONNECTING &&
        sim->now_us - client->heard_us > sim->config.session_timeout_ms * SIM_MS / sim->servers_count) {
        sim_client_drop(sim, client, false);
        result->has_abandoned = true;
    }
    if (client->state == SIM_CLIENT_IDLE && client->dials_us == INT64_MAX) {
        client->only_knows = (client->server + 1) % sim->servers_count + 1;
        client->dials_us = sim->now_us + SIM_PAIRED_DIAL_PAUSE_MS * SIM_MS;
    }
}

/* Returns for how long client number INDEX has waited. */
static int64_t drive(episode_t *episode, int index)
{
    sim_client_t *client = &episode->sim->clients[index];
    probe_t *probe = &episode->probes[index];
    sim_paired_service_t *result = &episode->result->clients[index];
    int64_t patience_ms = episode->sim->config.session_timeout_ms * 2 / 3;
    bool is_near_timeout = client->state == SIM_CLIENT_CONNECTED &&
                           episode->sim->now_us - client->heard_us > (patience_ms - WRITE_PAUSE_MS) * SIM_MS;
    bool writes = index % 2 == 1;
    int64_t waited_ms;

    result->disconnects += probe->conn != NULL && probe->conn != client->conn;
    result->near_timeouts += probe->is_near_timeout && probe->conn == client->conn && !is_near_timeout;
    probe->is_near_timeout = is_near_timeout;
    result->expired += probe->session_id != 0 && probe->session_id != client->session_id;
    probe->conn = client->state == SIM_CLIENT_CONNECTED ? client->conn : NULL;
    probe->session_id = client->session_id;
    if (probe->answers != client->answers)
        probe->answered_ms = episode->now_ms;
    probe->answers = client->answers;
    waited_ms = episode->now_ms - probe->answered_ms - (writes ? WRITE_PAUSE_MS : READ_PAUSE_MS);
    raise_to(&result->wait_ms, waited_ms);
    result->has_visited[episode->role_of[client->server]] |= probe->conn != NULL;
    reconnect(episode->sim, client, result);
    if (waited_ms >= 0 && client->ops_count == 0)
        for (int i = 0; i < (index == BUSY_WRITER ? episode->plan->batch : 1); i++)
            (writes ? sim_client_set : sim_client_get)(episode->sim, client);
    return waited_ms;
}

/* ---- the episode ---- */

void sim_paired_episode(sim_t *sim, const sim_paired_plan_t *plan, int number, sim_paired_result_t *result)
{
    episode_t episode = {.sim = sim, .plan = plan, .result = result};
    const sim_session_t *dead;
    int64_t epoch, end_ms = 0;
    bool is_over = false;

    begin(&episode);
    if (sim->failed)
        return;
    sim_trace(sim, "episode %d begins", number);
    epoch = highest_epoch(sim);
    dead = zk_map64_get(&sim->history.sessions, (uint64_t)dying_client(sim)->session_id);
    sim_client_forget(sim, dying_client(sim));
    dying_client(sim)->dials_us = INT64_MAX;
    for (; !is_over && !sim->failed; episode.now_ms += STEP_MS) {
        is_over = dead->closed_zxid != 0;
        result->lock_ms += is_over ? 0 : STEP_MS;
        for (int i = 0; i < plan->faults_count; i++)
            if (plan->faults[i].episode == number && !plan->faults[i].is_left_out)
                raise_to(&end_ms, apply_fault(&episode, &plan->faults[i]));
        if (!all_serve(&episode))
            raise_to(&result->join_ms, episode.now_ms - end_ms);
        is_over &= episode.now_ms > end_ms + RECOVERY_MS && all_serve(&episode);
        for (int i = 0; i < sim->clients_count - 1; i++)
            is_over &= drive(&episode, i) < 2 * WRITE_PAUSE_MS;
        measure_exposure(&episode);
        measure_leader(&episode);
        count_departures(&episode);
        story_pass(sim, STEP_MS);
        if (episode.now_ms > EPISODE_MS_MAX)
            sim_fail(sim, "the ensemble does not recover from episode %d", number);
    }
    result->elections = highest_epoch(sim) - epoch;
}
