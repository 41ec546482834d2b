/* command_internal.h -- declares what the files that answer commands (command_*.c) share. */
#ifndef ZK_ADMIN_COMMAND_INTERNAL_H
#define ZK_ADMIN_COMMAND_INTERNAL_H

#include "admin/command.h"
#include "base/json.h"
#include "admin/metrics_values.h"
#include "tree/tree.h"
#include "tree/watch.h"

struct zk_expiries;

struct zk_command {
    const zk_command_row_t *row; /* NULL: unknown */
    char *name;                  /* as asked for */
    char *argument;
    const char *withheld; /* why names of znodes are left out; NULL: they are not */
    zk_json_writer_t json;
    bool has_begun, has_failed;
    zk_buffer_t environment; /* key and value in turn, each with its NUL */

    /* Where a long answer continues.  `part` counts the parts of an answer as its function defines them. */
    int part;
    uint32_t cursor;
    int64_t last; /* session, zxid or the like written last; 0: none */
    zk_watch_place_t watches;
    zk_ephemerals_place_t ephemerals;
    bool has_group; /* a group of entries is open ... */
    uint32_t group; /* ... the one with this number */
    struct zk_expiries *expiries;
    zk_metric_reader_t *metrics; /* of `monitor` */
    const zk_metric_row_t *metric;
};

/* Let the answer be ERROR alone. */
void zk_command_fail(zk_command_t *command, const char *error);

/* ---- command_server.c ---- */
bool zk_command_configuration(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_connection_stat_reset(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_dirs(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_environment(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_get_trace_mask(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_hash(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_initial_configuration(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_is_read_only(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_last_snapshot(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_ruok(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_set_trace_mask(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_stat_reset(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_system_properties(zk_command_t *command, const zk_admin_facts_t *facts);

/* ---- command_stats.c ---- */
bool zk_command_monitor(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_server_stats(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_stats(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_connections(zk_command_t *command, const zk_admin_facts_t *facts);

/* ---- command_ensemble.c ---- */
bool zk_command_leader(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_observer_connection_stat_reset(zk_command_t *command,
                                               const zk_admin_facts_t *facts);
bool zk_command_observers(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_voting_view(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_zabstate(zk_command_t *command, const zk_admin_facts_t *facts);

/* ---- command_lists.c ---- */
bool zk_command_dump(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_watch_summary(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_watches(zk_command_t *command, const zk_admin_facts_t *facts);
bool zk_command_watches_by_path(zk_command_t *command, const zk_admin_facts_t *facts);
void zk_expiries_free(struct zk_expiries *expiries);

#endif
