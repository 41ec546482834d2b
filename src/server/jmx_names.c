/* jmx_names.c -- serves metrics by the names that Prometheus's JMX exporter gives to those of a Java server.
 *
 * Each number or switch of an MBean is a sample zookeeper_ATTRIBUTE, with labels for the MBean's place:
 *
 *     the ensemble                      none
 *       each member                     replicaId
 *         this server, while it serves  replicaId, memberType; none if it is standalone
 *           its tree                    the same; in an ensemble the name has InMemoryDataTree_ too
 *
 * Several MBeans have attributes of one name, and the samples of a family must be adjacent, so all are collected first.
 *
 * Facts: examples/zookeeper.yaml of prometheus/jmx_exporter; upstream's *MXBean.java. */
#include "server/jmx_names.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <apr_lib.h>

#include "admin/http_inquiry.h"
#include "admin/prometheus.h"
#include "admin/prometheus_text.h"

typedef struct jmx_sample {
    const char *attribute;   /* NULL: it has been written */
    int64_t sid;             /* -1: no label */
    const char *member_type; /* NULL: no label */
    double value;
} jmx_sample_t;

typedef struct jmx_scrape {
    zk_http_inquiry_t http;
    const zk_config_t *config;
    zk_buffer_t samples; /* of jmx_sample_t */
    jmx_sample_t next;   /* has the labels of the present MBean */
} jmx_scrape_t;

static void add_real(jmx_scrape_t *scrape, const char *attribute, double value)
{
    scrape->next.attribute = attribute;
    scrape->next.value = value;
    zk_buffer_append(&scrape->samples, &scrape->next, sizeof(scrape->next));
}

static void add(jmx_scrape_t *scrape, const char *attribute, int64_t value)
{
    add_real(scrape, attribute, (double)value);
}

/* ---- the MBeans ---- */

/* What a member and a server both have. */
static void add_limits(jmx_scrape_t *scrape)
{
    const zk_config_t *config = scrape->config;

    add(scrape, "TickTime", config->tick_ms);
    add(scrape, "MinSessionTimeout", config->session_timeout_min_ms);
    add(scrape, "MaxSessionTimeout", config->session_timeout_max_ms);
    add(scrape, "MaxClientCnxnsPerHost", config->connections_per_ip_max);
    add(scrape, "MaxCnxns", config->connections_max);
}

static void add_settings(jmx_scrape_t *scrape)
{
    const zk_config_t *config = scrape->config;

    add(scrape, "JuteMaxBufferSize", config->frame_bytes_max);
    add(scrape, "ConnectionMaxTokens", config->connection_tokens);
    add(scrape, "ConnectionTokenFillTime", config->connection_fill_ms);
    add(scrape, "ConnectionTokenFillCount", config->connection_fill_count);
    add(scrape, "ConnectionFreezeTime", config->connection_freeze_ms);
    add_real(scrape, "ConnectionDropIncrease", config->connection_drop_increase);
    add_real(scrape, "ConnectionDropDecrease", config->connection_drop_decrease);
    add_real(scrape, "ConnectionDecreaseRatio", config->connection_decrease_ratio * config->connection_tokens);
    add(scrape, "RequestThrottleLimit", config->throttle_requests_max);
    add(scrape, "RequestThrottleStallTime", config->throttle_stall_ms);
    add(scrape, "RequestThrottleDropStale", config->throttle_drop_stale);
    add(scrape, "ThrottledOpWaitTime", config->throttled_op_wait_ms);
    add(scrape, "RequestStaleLatencyCheck", config->stale_latency_check);
    add(scrape, "RequestStaleConnectionCheck", config->stale_connection_check);
    add(scrape, "LargeRequestMaxBytes", config->large_request_bytes_max);
    add(scrape, "LargeRequestThreshold", config->large_request_threshold);
    /* These tune what only a Java server has: the key's value, or without a key the default. */
    add(scrape, "FlushDelay", config->flush_delay_ms);
    add(scrape, "MaxWriteQueuePollTime",
        config->write_queue_poll_ms >= 0 ? config->write_queue_poll_ms : config->flush_delay_ms / 3);
    add(scrape, "MaxBatchSize", config->sync_batch_max);
    add(scrape, "CommitProcMaxReadBatchSize", -1);
    add(scrape, "CommitProcMaxCommitBatchSize", 1);
    add(scrape, "ResponseCachingEnabled", false);
}

static void add_figures(jmx_scrape_t *scrape, const zk_admin_facts_t *facts)
{
    const zk_replica_stats_t *stats = zk_replica_stats(facts->replica);
    const zk_net_handshakes_t *handshakes = zk_net_handshakes(facts->net);
    int64_t data_bytes = 0, log_bytes = 0;

    facts->directory_bytes(facts->baton, &data_bytes, &log_bytes);
    add(scrape, "PacketsReceived", stats->packets_received + facts->metrics->words_received);
    add(scrape, "PacketsSent", stats->packets_sent + facts->metrics->words_sent);
    add(scrape, "NumAliveConnections", zk_net_count(facts->net));
    add(scrape, "OutstandingRequests", stats->outstanding);
    add(scrape, "MinRequestLatency", stats->latency_min_ms);
    add_real(scrape, "AvgRequestLatency",
             stats->latency_count > 0 ? (double)stats->latency_total_ms / (double)stats->latency_count : 0);
    add(scrape, "MaxRequestLatency", stats->latency_max_ms);
    add(scrape, "LastClientResponseSize", stats->response_last_bytes);
    add(scrape, "MinClientResponseSize", stats->response_min_bytes);
    add(scrape, "MaxClientResponseSize", stats->response_max_bytes);
    add(scrape, "TxnLogElapsedSyncTime", facts->last_sync_ms);
    add(scrape, "FsyncThresholdExceedCount", facts->slow_syncs_count);
    add(scrape, "DataDirSize", data_bytes);
    add(scrape, "LogDirSize", log_bytes);
    add(scrape, "AuthFailedCount", handshakes->failed);
    add(scrape, "NonMTLSLocalConnCount", handshakes->plain_local);
    add(scrape, "NonMTLSRemoteConnCount", handshakes->plain_remote);
}

static void add_server(jmx_scrape_t *scrape, const zk_admin_facts_t *facts)
{
    bool is_member = scrape->next.member_type != NULL;

    add_limits(scrape);
    add_settings(scrape);
    add_figures(scrape, facts);
    add(scrape, is_member ? "InMemoryDataTree_NodeCount" : "NodeCount", zk_tree_count(zk_replica_tree(facts->replica)));
    add(scrape, is_member ? "InMemoryDataTree_WatchCount" : "WatchCount",
        zk_watch_count(zk_replica_watches(facts->replica)));
}

/* At a learner these wait for the leader. */
static int64_t count_connecting(const zk_admin_facts_t *facts)
{
    zk_replica_client_view_t view;
    uint32_t slot = 0;
    int64_t count = 0;

    while (zk_replica_next_client(facts->replica, &slot, &view))
        count += view.is_connecting;
    return count;
}

/* What a server has that learners connect to, if IS_MASTER. */
static void add_sync_limits(jmx_scrape_t *scrape, bool is_master)
{
    add(scrape, "MaxConcurrentSnapSyncs", is_master ? scrape->config->snap_syncs_max : -1);
    add(scrape, "MaxConcurrentDiffSyncs", is_master ? scrape->config->diff_syncs_max : -1);
}

static void add_role(jmx_scrape_t *scrape, const zk_admin_facts_t *facts)
{
    const zk_zab_t *zab = zk_replica_zab(facts->replica);
    bool has_proposals = facts->proposals_count > 0;

    if (facts->is_read_only) {
        scrape->next.member_type = "ReadOnlyServer";
        return;
    }
    if (zk_zab_state(zab) == ZK_SERVER_LEADING) {
        scrape->next.member_type = "Leader";
        add(scrape, "ElectionTimeTaken", zk_zab_election_ms(zab));
        add(scrape, "LastProposalSize", has_proposals ? facts->last_proposal_bytes : -1);
        add(scrape, "MinProposalSize", has_proposals ? facts->min_proposal_bytes : -1);
        add(scrape, "MaxProposalSize", has_proposals ? facts->max_proposal_bytes : -1);
        add_sync_limits(scrape, true);
        return;
    }
    scrape->next.member_type = zk_zab_state(zab) == ZK_SERVER_OBSERVING ? "Observer" : "Follower";
    add(scrape, "PendingRevalidationCount", count_connecting(facts));
    if (zk_zab_state(zab) == ZK_SERVER_OBSERVING)
        return;
    add(scrape, "ElectionTimeTaken", zk_zab_election_ms(zab));
    add(scrape, "ObserverMasterPacketSizeLimit",
        zk_zab_is_observer_master(zab) ? scrape->config->observer_master_bytes_max : -1);
    add_sync_limits(scrape, zk_zab_is_observer_master(zab));
}

static void add_ensemble(jmx_scrape_t *scrape, const zk_admin_facts_t *facts)
{
    const zk_config_t *config = scrape->config;
    const zk_zab_t *zab = zk_replica_zab(facts->replica);
    const zk_server_list_t *servers = zk_zab_servers(zab);
    bool leads = facts->is_serving && zk_zab_state(zab) == ZK_SERVER_LEADING;

    add(scrape, "QuorumSize", servers->voters_count);
    add(scrape, "InitLimit", config->init_limit_ticks);
    add(scrape, "SyncLimit", config->sync_limit_ticks);
    add(scrape, "SslQuorum", config->ssl_quorum);
    add(scrape, "PortUnification", config->ssl_quorum_port_unification);
    add(scrape, "DigestEnabled", config->digest_enabled);
    add(scrape, "ObserverElectionDelayMS", config->observer_election_delay_ms);
    for (int32_t i = 0; i < servers->count; i++) {
        scrape->next.sid = servers->members[i].sid;
        if (scrape->next.sid != facts->server_id)
            add(scrape, "Leader", scrape->next.sid == zk_zab_leader(zab));
    }
    scrape->next.sid = facts->server_id;
    add(scrape, "Leader", facts->server_id == zk_zab_leader(zab));
    add(scrape, "PartOfEnsemble", zk_server_list_find(servers, facts->server_id) != NULL);
    add(scrape, "ConfigVersion", servers->version);
    add(scrape, "ElectionType", config->election_algorithm);
    add(scrape, "InitLimit", config->init_limit_ticks);
    add(scrape, "SyncLimit", config->sync_limit_ticks);
    add(scrape, "Tick", leads ? (facts->mono_ms - facts->started_mono_ms) / config->tick_ms : 0);
    add_limits(scrape);
    if (facts->is_serving)
        add_role(scrape, facts);
}

/* ---- the text ---- */

/* Write the samples from FIRST to END that have the attribute of FIRST, as a family whose name ends with SUFFIX. */
static void write_family(zk_buffer_t *out, const zk_config_exporter_t *exporter, const jmx_sample_t *first,
                         const jmx_sample_t *end, const char *suffix, const char *type)
{
    zk_prometheus_text_t text = {.out = out};
    char name[80], sid[24];

    snprintf(name, sizeof(name), "zookeeper_%s%s", first->attribute, suffix);
    for (char *at = name; exporter->has_lower_names && *at != '\0'; at++)
        *at = (char)apr_tolower(*at);
    zk_prometheus_begin(&text, name, type, "as the attribute of ZooKeeper's MBeans");
    for (const jmx_sample_t *sample = first; sample < end; sample++) {
        const char *member_label = exporter->has_lower_labels ? "membertype" : "memberType";

        if (sample->attribute == NULL || strcmp(sample->attribute, first->attribute) != 0)
            continue;
        snprintf(sid, sizeof(sid), "%" PRId64, sample->sid);
        text.label = sample->sid < 0 ? NULL : exporter->has_lower_labels ? "replicaid" : "replicaId";
        text.label_value = zk_str(sid);
        if (zk_prometheus_sample(&text, "", sample->member_type != NULL ? member_label : NULL, sample->member_type))
            zk_buffer_printf(out, "%.15g\n", sample->value);
    }
}

/* The example makes counters of a member's packets.  Older exporters leave their names as they are, and newer ones
 * append _total, so there are dashboards for both. */
static void write_samples(jmx_scrape_t *scrape, zk_buffer_t *out)
{
    const zk_config_exporter_t *exporter = &scrape->config->exporter;
    jmx_sample_t *all = (jmx_sample_t *)(uintptr_t)zk_buffer_bytes(&scrape->samples);
    size_t count = zk_buffer_size(&scrape->samples) / sizeof(*all);

    for (size_t i = 0; i < count; i++) {
        const char *attribute = all[i].attribute;
        bool is_counter;

        if (attribute == NULL)
            continue;
        is_counter = all[i].member_type != NULL && strncmp(attribute, "Packets", 7) == 0;
        write_family(out, exporter, all + i, all + count, "", is_counter ? "untyped" : "gauge");
        if (is_counter)
            write_family(out, exporter, all + i, all + count, "_total", "counter");
        for (size_t j = i; j < count; j++)
            if (all[j].attribute != NULL && strcmp(all[j].attribute, attribute) == 0)
                all[j].attribute = NULL;
    }
}

/* ---- HTTP ---- */

static bool step(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    jmx_scrape_t *scrape = (jmx_scrape_t *)inquiry;

    scrape->next.sid = -1;
    if (facts->peer_state != NULL)
        add_ensemble(scrape, facts);
    if (facts->is_serving)
        add_server(scrape, facts);
    write_samples(scrape, out);
    zk_buffer_free(&scrape->samples);
    return false;
}

static void destroy(zk_inquiry_t *inquiry)
{
    zk_free(inquiry);
}

static void answer(void *baton, zk_http_exchange_t *exchange)
{
    const zk_jmx_names_t *source = baton;
    jmx_scrape_t *scrape = zk_calloc(1, sizeof(*scrape));

    scrape->config = source->config;
    scrape->http.type = ZK_PROMETHEUS_CONTENT_TYPE;
    scrape->http.inquiry.step = step;
    scrape->http.inquiry.destroy = destroy;
    zk_http_inquire(&scrape->http, source->inquiries, exchange);
}

void zk_jmx_names_add_routes(zk_http_t *http, const zk_jmx_names_t *source)
{
    static const char *const paths[] = {"/metrics", "/"}; /* older exporters answer at both */

    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++)
        zk_http_add(http, &(zk_http_route_t){.path = paths[i], .methods = ZK_HTTP_GET, .handle = answer,
                                             .baton = (void *)source});
}
