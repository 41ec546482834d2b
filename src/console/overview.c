/* overview.c -- writes the data of the console's first page: the state of this server and of the ensemble, statistics
 * of the last hour, and problems. */
#include "console/console_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "admin/environment.h"

enum { FIRST_MS_MAX = 3000 };

/* ---- this server ---- */

static void read_replica(zk_console_server_t *server, const zk_admin_facts_t *facts)
{
    const zk_replica_stats_t *stats = zk_replica_stats(facts->replica);
    const zk_tree_t *tree = zk_replica_tree(facts->replica);

    server->zxid = zk_replica_shown_zxid(facts->replica);
    server->znodes = zk_tree_count(tree);
    server->data_bytes = zk_tree_approximate_bytes(tree);
    server->ephemerals = zk_tree_ephemerals_count(tree);
    server->watches = zk_watch_count(zk_replica_watches(facts->replica));
    server->sessions = zk_session_count(zk_replica_sessions(facts->replica));
    server->outstanding = stats->outstanding;
    server->received = stats->packets_received;
    server->latency_count = stats->latency_count;
    server->latency_total_ms = stats->latency_total_ms;
    server->latency_max_ms = stats->latency_max_ms;
}

static bool read_server(zk_console_question_t *question, const zk_admin_facts_t *facts)
{
    zk_console_server_t *server = (zk_console_server_t *)question;
    const zk_zab_t *zab = zk_replica_zab(facts->replica);

    read_replica(server, facts);
    snprintf(server->role, sizeof(server->role), "%s", facts->server_state);
    server->is_member = facts->peer_state != NULL;
    snprintf(server->peer_state, sizeof(server->peer_state), "%s",
             server->is_member ? facts->peer_state : "");
    server->is_serving = facts->is_serving;
    server->is_read_only = facts->is_read_only;
    server->wall_ms = facts->wall_ms;
    server->uptime_ms = facts->mono_ms - facts->started_mono_ms;
    server->connections = zk_net_count(facts->net);
    server->disk_free_bytes = facts->disk_free_bytes;
    server->disk_full_in_ms = facts->disk_full_in_ms;
    server->archive_waiting_logs = facts->archive_waiting_logs;
    server->quorum_size = facts->quorum_size;
    if (server->is_member) {
        zk_str_t text = zk_zab_servers(zab)->text;

        if (facts->client_ports != NULL)
            server->client_ports = *facts->client_ports;
        server->voters_heard = zk_zab_heard(zab);
        server->servers = zk_calloc(1, zk_str_size(text) + 1);
        memcpy(server->servers, text.data, zk_str_size(text));
    }
    return false;
}

static void clear_server(zk_console_question_t *question)
{
    zk_free(((zk_console_server_t *)question)->servers);
}

zk_console_server_t *zk_console_ask_server(zk_console_t *console)
{
    zk_console_server_t *server = zk_calloc(1, sizeof(*server));

    server->question.read = read_server;
    server->question.clear = clear_server;
    server->sid = console->config->distributed ? console->config->server_id : -1;
    if (zk_console_ask(console, &server->question))
        return server;
    zk_console_release(&server->question);
    return NULL;
}

/* ---- the answer ---- */

static void write_server(const zk_console_server_t *server, zk_json_writer_t *json)
{
    zk_json_open_object(json, "server");
    zk_json_integer(json, "id", server->sid);
    zk_json_text(json, "role", server->role);
    zk_json_text(json, "version", zk_environment_version());
    zk_json_bool(json, "serving", server->is_serving);
    zk_json_bool(json, "read_only", server->is_read_only);
    zk_json_integer(json, "time", server->wall_ms);
    zk_json_integer(json, "uptime_ms", server->uptime_ms);
    zk_json_hex(json, "zxid", server->zxid);
    zk_json_integer(json, "znodes", server->znodes);
    zk_json_integer(json, "data_bytes", server->data_bytes);
    zk_json_integer(json, "ephemerals", server->ephemerals);
    zk_json_integer(json, "watches", server->watches);
    zk_json_integer(json, "sessions", server->sessions);
    zk_json_integer(json, "connections", server->connections);
    zk_json_integer(json, "outstanding", server->outstanding);
    zk_json_integer(json, "disk_free_bytes", server->disk_free_bytes);
    zk_json_integer(json, "disk_full_in_ms", server->disk_full_in_ms);
    zk_json_close(json);
}

static const zk_console_member_t *find_leader(const zk_console_ensemble_t *ensemble)
{
    for (int32_t i = 0; i < ensemble->count; i++)
        if (strcmp(ensemble->members[i].mode, "leader") == 0)
            return &ensemble->members[i];
    return NULL;
}

/* Txns that MEMBER is behind LEADER; -1: not known.  One that has none of the present epoch lacks all of it. */
static int64_t lag_of(const zk_console_member_t *member, const zk_console_member_t *leader)
{
    if (leader == NULL || !member->has_answered || member->zxid >> 32 > leader->zxid >> 32)
        return -1;
    if (member->zxid >> 32 < leader->zxid >> 32)
        return leader->zxid & UINT32_MAX;
    return member->zxid < leader->zxid ? leader->zxid - member->zxid : 0;
}

static void write_member(const zk_console_member_t *member, const zk_console_member_t *leader,
                         zk_json_writer_t *json)
{
    zk_json_open_object(json, NULL);
    zk_json_integer(json, "id", member->sid);
    zk_json_text(json, "host", member->host);
    zk_json_integer(json, "port", member->port);
    zk_json_bool(json, "self", member->is_self);
    zk_json_bool(json, "voter", member->is_voter);
    zk_json_bool(json, "answers", member->has_answered);
    if (member->has_answered) {
        zk_json_text(json, "mode", member->mode);
        zk_json_text(json, "version", member->version);
        zk_json_hex(json, "zxid", member->zxid);
        zk_json_integer(json, "behind", lag_of(member, leader));
        zk_json_integer(json, "connections", member->connections);
        zk_json_integer(json, "outstanding", member->outstanding);
        zk_json_integer(json, "received", member->received);
        zk_json_real(json, "latency_ms", member->latency_ms);
        zk_json_integer(json, "latency_max_ms", member->latency_max_ms);
    } else {
        zk_json_text(json, "why", member->why);
    }
    zk_json_close(json);
}

/* Copy the last known state of the ensemble; the first look waits for it. */
static void look(zk_console_t *console, zk_console_ensemble_t *ensemble)
{
    int64_t end_ms = plat_monotonic_ms() + FIRST_MS_MAX;

    zk_console_lock(console);
    console->looked_ms = plat_monotonic_ms();
    (void)apr_thread_cond_broadcast(console->changed); /* for the clock */
    while (console->ensemble.asked_ms == 0 && plat_monotonic_ms() < end_ms &&
           !atomic_load(&console->is_stopping))
        (void)apr_thread_cond_timedwait(console->changed, console->lock, apr_time_from_msec(200));
    *ensemble = console->ensemble;
    zk_console_unlock(console);
}

void zk_console_answer_overview(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    zk_console_server_t *server = zk_console_ask_server(console);
    zk_console_ensemble_t *ensemble;
    zk_buffer_t out = ZK_BUFFER_INIT;
    zk_json_writer_t json;

    (void)body;
    if (server == NULL) {
        zk_http_refuse(exchange, 503, "this server is busy or ends; try again in a few seconds");
        return;
    }
    ensemble = zk_calloc(1, sizeof(*ensemble));
    look(console, ensemble);
    zk_json_begin(&json, &out);
    zk_json_open_object(&json, NULL);
    write_server(server, &json);
    zk_json_open_array(&json, "members");
    for (int32_t i = 0; i < ensemble->count; i++)
        write_member(&ensemble->members[i], find_leader(ensemble), &json);
    zk_json_close(&json);
    zk_console_write_problems(console, server, ensemble, &json);
    if (zk_http_query(exchange, "history", 0) != NULL)
        zk_console_write_history(console, &json);
    zk_json_close(&json);
    zk_console_answer_json(exchange, &out);
    zk_free(ensemble);
    zk_console_release(&server->question);
}
