/* paired_episode.c -- applies the faults of one episode of a paired run, and measures what its clients experience.
 *
 * Each server begins with one reader and one writer.  Like ZooKeeper's Java client, they try the servers in turn, pause
 * before each attempt, and give an attempt their timeout divided by the number of servers. */
#include "sim/paired.h"
#include "sim/scenarios/story.h"

enum {
    STEP_MS = 20,
    READ_PAUSE_MS = 100,
    WRITE_PAUSE_MS = 400,
    DIAL_PAUSE_MS = 500, /* the mean of the Java client's */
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
    int64_t isolated_ms[SIM_SERVERS_MAX], silent_ms[SIM_SERVERS_MAX];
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
        client->dials_us = INT64_MAX;
        episode->probes[i] = (probe_t){client->conn, client->session_id, client->answers, 0, false};
    }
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
static void stall_leader(sim_t *sim, int64_t length_ms)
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
    if (leader != NULL)
        stall(sim, leader, length_ms);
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

static void switch_fault(episode_t *episode, const sim_paired_fault_t *fault, bool on)
{
    sim_t *sim = episode->sim;
    sim_server_t **target = &episode->targets[fault - episode->plan->faults];
    sim_server_t *server = *target = on ? choose_target(episode, fault->role) : *target;

    switch (fault->kind) {
    case SIM_PAIRED_STALL:
        if (on)
            stall(sim, server, fault->length_ms);
        break;
    case SIM_PAIRED_CRASH:
        if (on)
            sim_server_crash(sim, server, false, fault->length_ms * SIM_MS);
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
        story_slow_disk(sim, server, on ? 2000 : 1);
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
    if (age_ms >= 0 && age_ms % STALLS_PERIOD_MS == 0 && age_ms / STALLS_PERIOD_MS < STALLS_COUNT)
        stall_leader(sim, fault->length_ms);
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
        voters += reaches(sim, server, &sim->servers[i]);
    return 2 * voters <= sim->config.voters ||
           (sim->config.observer_masters && server->index == sim->config.voters &&
            !reaches(sim, server, episode->roles[1]));
}

static void measure_isolation(episode_t *episode)
{
    for (int i = 0; i < episode->sim->servers_count; i++) {
        const sim_server_t *server = &episode->sim->servers[i];

        episode->isolated_ms[i] = server->up && is_isolated(episode, server) ? episode->isolated_ms[i] + STEP_MS : 0;
        if (runs(episode->sim, server) && episode->result->isolated_ms < episode->isolated_ms[i])
            episode->result->isolated_ms = episode->isolated_ms[i];
    }
}

static void measure_leader_silence(episode_t *episode)
{
    for (int i = 0; i < episode->sim->config.voters; i++) {
        const sim_server_t *server = &episode->sim->servers[i];
        bool is_silent = server->up && zk_zab_state(zk_replica_zab(server->replica)) == ZK_SERVER_LEADING &&
                         (!runs(episode->sim, server) || is_isolated(episode, server));

        episode->silent_ms[i] = is_silent ? episode->silent_ms[i] + STEP_MS : 0;
        if (episode->result->leader_silent_ms < episode->silent_ms[i])
            episode->result->leader_silent_ms = episode->silent_ms[i];
    }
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

static void reconnect(sim_t *sim, sim_client_t *client)
{
    if (client->state == SIM_CLIENT_CONNECTING &&
        sim->now_us - client->heard_us > sim->config.session_timeout_ms * SIM_MS / sim->servers_count)
        sim_client_drop(sim, client, false);
    if (client->state == SIM_CLIENT_IDLE && client->dials_us == INT64_MAX) {
        client->only_knows = (client->server + 1) % sim->servers_count + 1;
        client->dials_us = sim->now_us + DIAL_PAUSE_MS * SIM_MS;
    }
}

/* Returns for how long client number INDEX has waited. */
static int64_t drive(episode_t *episode, int index)
{
    sim_client_t *client = &episode->sim->clients[index];
    probe_t *probe = &episode->probes[index];
    sim_paired_result_t *result = episode->result;
    int64_t patience_ms = episode->sim->config.session_timeout_ms * 2 / 3;
    bool is_near_timeout = client->state == SIM_CLIENT_CONNECTED &&
                           episode->sim->now_us - client->heard_us > (patience_ms - WRITE_PAUSE_MS) * SIM_MS;
    bool writes = index % 2 == 1;
    int64_t *longest_ms = writes ? &result->write_ms : &result->read_ms, waited_ms;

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
    if (*longest_ms < waited_ms)
        *longest_ms = waited_ms;
    reconnect(episode->sim, client);
    if (waited_ms >= 0 && client->ops_count == 0)
        (writes ? sim_client_set : sim_client_get)(episode->sim, client);
    return waited_ms;
}

/* ---- the episode ---- */

void sim_paired_episode(sim_t *sim, const sim_paired_plan_t *plan, int number, sim_paired_result_t *result)
{
    episode_t episode = {.sim = sim, .plan = plan, .result = result};
    const sim_session_t *dead;
    int64_t epoch;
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
                is_over &= episode.now_ms > apply_fault(&episode, &plan->faults[i]) + RECOVERY_MS;
        for (int i = 0; i < sim->clients_count - 1; i++)
            is_over &= drive(&episode, i) < 2 * WRITE_PAUSE_MS;
        measure_isolation(&episode);
        measure_leader_silence(&episode);
        count_departures(&episode);
        story_pass(sim, STEP_MS);
        if (episode.now_ms > EPISODE_MS_MAX)
            sim_fail(sim, "the ensemble does not recover from episode %d", number);
    }
    result->elections = highest_epoch(sim) - epoch;
}
