/* health_report.h -- reports the health of this server: disk, certificates, archive, settings and connections. */
#ifndef ZK_SERVER_HEALTH_REPORT_H
#define ZK_SERVER_HEALTH_REPORT_H

#include "admin/facts.h"
#include "admin/fourlw.h"
#include "config/config.h"
#include "peer/peer.h"
#include "replica/diagnostics/survey_health.h"
#include "server/certificates.h"
#include "server/health_settings.h"
#include "server/space.h"
#include "server/trend.h"

/* The history for the conditions that alerts.yml evaluates over a range of time. */
typedef struct zk_health_trends {
    zk_trend_t lost_leaders, fsyncs, slow_fsyncs, wrong_passwords, rejected_writes; /* counts */
    zk_trend_t watch_bytes;                                                         /* peaks */
} zk_health_trends_t;

typedef struct zk_health_sources {
    const zk_config_t *config;
    const zk_admin_facts_t *facts;
    zk_fourlw_t *words;
    zk_peers_t *peers; /* NULL: standalone */
    int64_t log_waiting_ms; /* how long the transaction log has had pending writes without finishing one */
    bool lacks_files;       /* see store/needed.h */
    zk_health_ports_t ports;
    bool has_failed_reload;
    bool has_public_client_port;     /* other hosts can connect to a client port without a certificate */
    zk_certificates_t *certificates; /* may be NULL */
    const zk_health_trends_t *trends;
    bool is_volume_hung; /* that of the snapshots and epochs */
    bool has_unmerged;   /* a leader has replaced standalone data, whose files are still there */
    bool has_other_log_dir; /* it started without its latest logs, and now writes into the directory that it found */
    bool is_list_unsaved;   /* a restart would read an older server list */
    int64_t history_ms;     /* how far back its snapshots and logs reach; -1: unknown */
    const zk_config_t *reloaded_config; /* of the last reload; NULL: there was none */
} zk_health_sources_t;

/* The measurements from which this server's problems follow; -1: unknown, or not applicable. */
typedef struct zk_health_readings {
    bool is_disk_hung, lacks_files, is_detached, is_log_lost, has_saved_again;
    bool has_failed_reload, has_public_client_port, has_unmerged, has_other_log_dir, is_list_unsaved;
    const char *unusable_file;    /* what is wrong with a certificate or JAAS file; NULL: nothing */
    const char *unmatched_rule;   /* a line of the subtree rules that matches nobody; NULL: there is none */
    bool may_name_znodes;
    zk_space_level_t disk_space_level;
    int64_t disk_free_bytes, disk_full_in_ms, fsync_ms;
    int64_t outstanding;
    bool is_tree_full, is_learner;
    int64_t tree_bytes, tree_bytes_max, watch_bytes_max, open_files, open_files_max;
    int64_t tree_kept_bytes;                      /* the part of tree_bytes that deleted znodes keep */
    int64_t rejected_writes, watch_bytes;         /* in the last five minutes */
    int64_t fsyncs, slow_fsyncs, wrong_passwords; /* in the last ten minutes */
    int64_t lost_leaders;                         /* in the last hour */
    int64_t archive_waiting_logs, archive_failing_ms, archive_lag_ms;
    int64_t wall_ms;
    int32_t highest_sequence;
    zk_str_t highest_sequence_path;
    zk_health_finding_vector_t replica_findings;
    zk_replica_t *replica; /* for the members that are joining, and the subtree rules; may be NULL */
} zk_health_readings_t;

/* The lag of the archive above which a warning is due; 0: no limit. */
int64_t zk_health_archive_lag_ms_max(const zk_config_t *config);

/* Fill the measurements and the findings of ANSWER, with memory from POOL. */
void zk_health_assess_server(zk_health_answer_t *answer, const zk_config_t *config,
                             const zk_health_readings_t *readings, apr_pool_t *pool);

/* Implements zk_health_reporter_t. */
bool zk_health_report(const zk_health_sources_t *sources, const zk_health_request_t *request, zk_buffer_t *out,
                      apr_pool_t *scratch);

#endif
