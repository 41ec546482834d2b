/* command_stats.c -- writes the answers with figures of the server and of its connections.
 *
 * TLS connections stand in `secure_connections`.  A connection without a session has only the first five members. */
#include "admin/command_internal.h"

#include <stdio.h>
#include <string.h>

#include "admin/metrics_mntr.h"
#include "base/version.h"
#include "wire/opcode.h"

/* An entry of `connections` costs about as much as ten numbers. */
enum { CLIENTS_PER_STEP = 40, SLOTS_PER_STEP = 4000, METRICS_PER_STEP = 20 };

/* ---- connections ---- */

/* Java's selection keys: 1 read, 4 write. */
static int64_t interest_of(const zk_admin_facts_t *facts, const zk_replica_client_view_t *view)
{
    unsigned interest = zk_net_interest(facts->net, view->client);

    return (view->paused ? 0 : interest & 1u) | (interest & 2u) << 1;
}

static void write_session(zk_json_writer_t *json, const zk_replica_client_view_t *view)
{
    bool has_latency = view->latency_count > 0;

    zk_json_integer(json, "session_id", view->session_id);
    zk_json_text(json, "last_operation", zk_opcode(view->last_op)->abbreviation);
    zk_json_integer(json, "established", view->established_wall_ms);
    zk_json_integer(json, "session_timeout", view->timeout_ms);
    zk_json_integer(json, "last_cxid", view->last_cxid);
    zk_json_integer(json, "last_zxid", view->last_zxid);
    zk_json_integer(json, "last_response_time", view->last_response_mono_ms);
    zk_json_integer(json, "last_latency", view->last_latency_ms);
    zk_json_integer(json, "min_latency", has_latency ? view->min_latency_ms : 0);
    zk_json_integer(json, "avg_latency",
                    has_latency ? view->total_latency_ms / view->latency_count : 0);
    zk_json_integer(json, "max_latency", view->max_latency_ms);
}

static void write_client(zk_json_writer_t *json, const zk_admin_facts_t *facts,
                         const zk_replica_client_view_t *view, bool is_brief)
{
    char address[ZK_NET_ADDRESS_BYTES + 8];

    snprintf(address, sizeof(address), "%.*s:%u", (int)view->address.length, view->address.data,
             zk_net_peer_port(facts->net, view->client));
    zk_json_open_object(json, NULL);
    zk_json_text(json, "remote_socket_address", address);
    zk_json_integer(json, "interest_ops", interest_of(facts, view));
    zk_json_integer(json, "outstanding_requests", view->outstanding);
    zk_json_integer(json, "packets_received", view->received);
    zk_json_integer(json, "packets_sent", view->sent);
    if (!is_brief && view->session_id != 0)
        write_session(json, view);
    zk_json_close(json);
}

/* Write more of one list of clients; false when it is complete. */
static bool list_clients(zk_command_t *command, const zk_admin_facts_t *facts, bool is_secure,
                         bool is_brief)
{
    zk_replica_client_view_t view;
    uint32_t first_slot = command->cursor;
    int written = 0;

    while (zk_replica_next_client(facts->replica, &command->cursor, &view)) {
        if (zk_net_is_secure(facts->net, view.client) == is_secure) {
            write_client(&command->json, facts, &view, is_brief);
            written++;
        }
        if (written == CLIENTS_PER_STEP || command->cursor - first_slot >= SLOTS_PER_STEP)
            return true;
    }
    return false;
}

/* Write both lists, from PART on. */
static bool write_clients(zk_command_t *command, const zk_admin_facts_t *facts, int part,
                          bool is_brief)
{
    static const char *const names[] = {"connections", "secure_connections"};
    int list = (command->part - part) / 2;

    if ((command->part - part) % 2 == 0) {
        zk_json_open_array(&command->json, names[list]);
        command->cursor = 0;
        command->part++;
    }
    if (list_clients(command, facts, list == 1, is_brief))
        return true;
    zk_json_close(&command->json);
    command->part++;
    return list == 0;
}

bool zk_command_connections(zk_command_t *command, const zk_admin_facts_t *facts)
{
    return write_clients(command, facts, 0, false);
}

/* ---- figures ---- */

static void write_sizes(zk_json_writer_t *json, const char *name, int64_t last, int64_t min,
                        int64_t max)
{
    zk_json_open_object(json, name);
    zk_json_integer(json, "last_buffer_size", last);
    zk_json_integer(json, "min_buffer_size", min);
    zk_json_integer(json, "max_buffer_size", max);
    zk_json_close(json);
}

static void write_average(zk_json_writer_t *json, const char *name, int64_t total, int64_t count)
{
    zk_buffer_t text = ZK_BUFFER_INIT;

    zk_metrics_print_average(total, count, &text);
    zk_json_raw(json, name, zk_buffer_str(&text));
    zk_buffer_free(&text);
}

static void write_figures(zk_json_writer_t *json, const zk_admin_facts_t *facts)
{
    const zk_replica_stats_t *stats = zk_replica_stats(facts->replica);
    const zk_net_handshakes_t *handshakes = zk_net_handshakes(facts->net);
    int64_t data_bytes = 0;
    int64_t log_bytes = 0;

    facts->directory_bytes(facts->baton, &data_bytes, &log_bytes);
    zk_json_open_object(json, "server_stats");
    zk_json_integer(json, "packets_sent", stats->packets_sent + facts->metrics->words_sent);
    zk_json_integer(json, "packets_received",
                    stats->packets_received + facts->metrics->words_received);
    zk_json_integer(json, "fsync_threshold_exceed_count", facts->slow_syncs_count);
    write_sizes(json, "client_response_stats", stats->response_last_bytes,
                stats->response_min_bytes, stats->response_max_bytes);
    zk_json_integer(json, "data_dir_size", data_bytes);
    zk_json_integer(json, "log_dir_size", log_bytes);
    zk_json_bool(json, "provider_null", false);
    zk_json_integer(json, "last_processed_zxid", zk_replica_shown_zxid(facts->replica));
    zk_json_text(json, "server_state", facts->server_state);
    zk_json_integer(json, "outstanding_requests", stats->outstanding);
    write_average(json, "avg_latency", stats->latency_total_ms, stats->latency_count);
    zk_json_integer(json, "max_latency", stats->latency_max_ms);
    zk_json_integer(json, "min_latency", stats->latency_min_ms);
    zk_json_integer(json, "num_alive_client_connections", zk_net_count(facts->net));
    zk_json_integer(json, "auth_failed_count", handshakes->failed);
    zk_json_integer(json, "non_mtlsremote_conn_count", handshakes->plain_remote);
    zk_json_integer(json, "non_mtlslocal_conn_count", handshakes->plain_local);
    zk_json_integer(json, "uptime", facts->mono_ms - facts->started_mono_ms);
    zk_json_close(json);
}

bool zk_command_server_stats(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const zk_replica_stats_t *stats = zk_replica_stats(facts->replica);
    bool has_proposals = facts->proposals_count > 0;
    zk_json_writer_t *json = &command->json;

    zk_json_text(json, "version", zk_version_line());
    zk_json_bool(json, "read_only", facts->is_read_only);
    write_figures(json, facts);
    write_sizes(json, "client_response", stats->response_last_bytes, stats->response_min_bytes,
                stats->response_max_bytes);
    if (strcmp(facts->server_state, "leader") == 0)
        write_sizes(json, "proposal_stats", has_proposals ? facts->last_proposal_bytes : -1,
                    has_proposals ? facts->min_proposal_bytes : -1,
                    has_proposals ? facts->max_proposal_bytes : -1);
    zk_json_integer(json, "node_count", zk_tree_count(zk_replica_tree(facts->replica)));
    return false;
}

bool zk_command_stats(zk_command_t *command, const zk_admin_facts_t *facts)
{
    if (command->part == 0) {
        command->part++;
        (void)zk_command_server_stats(command, facts);
        return true;
    }
    return write_clients(command, facts, 1, true);
}

/* ---- monitor ---- */

/* Write a line "zk_<name>TAB<number>" of `mntr` as a member. */
static void write_metric(zk_json_writer_t *json, const char *line, size_t size)
{
    const char *tab = memchr(line, '\t', size);

    zk_json_key(json, zk_str_n(line + 3, (size_t)(tab - line) - 3));
    zk_json_raw(json, NULL, zk_str_n(tab + 1, size - (size_t)(tab + 1 - line)));
}

/* Write the metrics that READER has next; returns whether there are more. */
static bool write_metrics(zk_command_t *command, const zk_admin_facts_t *facts, zk_buffer_t *text)
{
    zk_metric_value_t value;

    for (int i = 0; i < METRICS_PER_STEP; i++) {
        if (command->metric != NULL &&
            zk_metric_reader_next_value(command->metrics, facts, &value)) {
            zk_metrics_print_value(command->metric, &value, text);
            continue;
        }
        command->metric = zk_metric_reader_next_row(command->metrics, facts);
        if (command->metric == NULL)
            return false;
    }
    return true;
}

bool zk_command_monitor(zk_command_t *command, const zk_admin_facts_t *facts)
{
    zk_buffer_t text = ZK_BUFFER_INIT;
    bool has_more;
    const char *at;
    const char *end;

    if (command->part++ == 0) {
        zk_json_text(&command->json, "version", zk_version_line());
        zk_json_text(&command->json, "server_state", facts->server_state);
        if (facts->peer_state != NULL)
            zk_json_text(&command->json, "peer_state", facts->peer_state);
        if (strcmp(facts->server_state, "observer") == 0)
            zk_json_integer(&command->json, "observer_master_id",
                            zk_zab_master(zk_replica_zab(facts->replica)));
    }
    has_more = write_metrics(command, facts, &text);
    at = (const char *)zk_buffer_bytes(&text);
    for (end = at == NULL ? NULL : at + zk_buffer_size(&text); at != end;) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));

        write_metric(&command->json, at, (size_t)(stop - at));
        at = stop + 1;
    }
    zk_buffer_free(&text);
    return has_more;
}
