/* problems.c -- finds what is wrong with the ensemble or this server, and says what helps.
 *
 * Every entry has a title, which tells what is wrong, and a help, which tells what to do.  "bad" means that clients are
 * not served, or will not be soon; "warn" that this can become so. */
#include "console/console_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "tls/inspect.h"

#define HOUR_MS (INT64_C(60) * 60 * 1000)
#define DAY_MS (24 * HOUR_MS)

enum {
    CERTIFICATE_DAYS = 30,
    DISK_HOURS = 12,
    LAG_MAX = 1000,        /* txns */
    OUTSTANDING_MAX = 500, /* requests */
    RECENT_SAMPLES = 30,   /* five minutes */
    RETAINED_MIN = 3,      /* snapshots */
    SYNC_SLOW_US = 100 * 1000
};

static void add(zk_json_writer_t *json, const char *level, const char *help, const char *format,
                ...) ZK_PRINTF(4, 5);

static void add(zk_json_writer_t *json, const char *level, const char *help, const char *format,
                ...)
{
    char title[400];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(title, sizeof(title), format, arguments);
    va_end(arguments);
    zk_json_open_object(json, NULL);
    zk_json_text(json, "level", level);
    zk_json_text(json, "title", title);
    zk_json_text(json, "help", help);
    zk_json_close(json);
}

/* ---- the ensemble ---- */

static void find_missing(const zk_console_ensemble_t *ensemble, zk_json_writer_t *json)
{
    for (int32_t i = 0; i < ensemble->count; i++) {
        const zk_console_member_t *member = &ensemble->members[i];

        if (member->has_answered || member->is_self)
            continue;
        if (member->port == 0)
            add(json, "warn",
                "Add its port for clients to its server line, as ;PORT at the end, on all servers.",
                "The state of server %" PRId64 " (%s) is unknown", member->sid, member->host);
        else
            add(json, "warn",
                "Start it, or look at its log. If it runs, look whether this machine reaches its "
                "port for clients.",
                "Server %" PRId64 " (%s) does not answer", member->sid, member->host);
    }
}

static void judge_quorum(const zk_console_server_t *server, const zk_console_ensemble_t *ensemble,
                         zk_json_writer_t *json)
{
    int32_t needed = ensemble->voters / 2 + 1;
    int32_t serving = 0;
    int32_t unknown = 0;

    for (int32_t i = 0; i < ensemble->count; i++) {
        serving += ensemble->members[i].is_voter && ensemble->members[i].has_answered;
        unknown += ensemble->members[i].is_voter && ensemble->members[i].port == 0;
    }
    if (!server->is_serving || server->is_read_only) {
        add(json, "bad",
            "Start the servers that are down. If they run, look whether they reach each other at "
            "the ports of their server lines.",
            "No quorum: %" PRId32 " of %" PRId32 " voters are heard, %" PRId32
            " are needed. Nothing can be written",
            server->voters_heard, ensemble->voters, needed);
        return;
    }
    if (ensemble->is_hierarchical || unknown > 0)
        return; /* a majority is no quorum there, or not all could be asked */
    if (serving < ensemble->voters && serving <= needed)
        add(json, "bad", "Bring a missing server back before you stop or restart another one.",
            "Quorum at risk: %" PRId32 " of %" PRId32
            " voters serve, and if another one fails, nothing can be written",
            serving, ensemble->voters);
    else if (ensemble->voters == 2)
        add(json, "warn", "Add a third voter, or make one of them an observer.",
            "Two voters need each other: if one fails, nothing can be written");
    else if (ensemble->voters % 2 == 0)
        add(json, "warn", "Add a voter, or make one of them an observer.",
            "%" PRId32 " voters survive no more failures than %" PRId32 " do", ensemble->voters,
            ensemble->voters - 1);
}

static void find_lagging(const zk_console_ensemble_t *ensemble, zk_json_writer_t *json)
{
    const zk_console_member_t *leader = NULL;

    for (int32_t i = 0; i < ensemble->count; i++)
        if (strcmp(ensemble->members[i].mode, "leader") == 0)
            leader = &ensemble->members[i];
    for (int32_t i = 0; leader != NULL && i < ensemble->count; i++) {
        const zk_console_member_t *member = &ensemble->members[i];

        if (member->has_answered && member->zxid >> 32 == leader->zxid >> 32 &&
            leader->zxid - member->zxid > LAG_MAX)
            add(json, "warn", "Look at the load, the disk and the network of that server.",
                "Server %" PRId64 " is %" PRId64 " changes behind the leader", member->sid,
                leader->zxid - member->zxid);
    }
}

static void compare_servers(const zk_console_ensemble_t *ensemble, zk_json_writer_t *json)
{
    const zk_console_member_t *first = NULL;

    for (int32_t i = 0; i < ensemble->count; i++) {
        const zk_console_member_t *member = &ensemble->members[i];

        if (member->servers[0] == '\0')
            continue;
        if (first != NULL && strcmp(first->servers, member->servers) != 0) {
            add(json, "bad",
                "Make the server lines of all members equal, and restart those that were wrong one "
                "after the other.",
                "Servers %" PRId64 " and %" PRId64 " have different lists of servers", first->sid,
                member->sid);
            return;
        }
        first = first == NULL ? member : first;
    }
}

/* ---- this server ---- */

/* What helps against a disk that fills, and is not done already. */
static const char *disk_help(const zk_config_t *config, const zk_console_server_t *server)
{
#define STOPS " A server whose disk is full stops."
    if (config->purge_interval_ms <= 0)
        return "Free space, or set autopurge.purgeInterval, which deletes old snapshots and logs." STOPS;
    if (server->archive_waiting_logs > 1)
        return "Free space, and look at the archive: logs are not purged before it has them." STOPS;
    if (config->snap_retain_count > RETAINED_MIN)
        return "Free space, or lower autopurge.snapRetainCount, so that fewer snapshots and logs "
               "are kept." STOPS;
    return "Old snapshots and logs are purged already. Free space or enlarge the disk, and look "
           "which clients write so much (sessions)." STOPS;
#undef STOPS
}

static void judge_disk(const zk_config_t *config, const zk_console_server_t *server,
                       zk_json_writer_t *json)
{
    int64_t hours = server->disk_full_in_ms / HOUR_MS;

    if (server->disk_full_in_ms >= 0 && hours < DISK_HOURS)
        add(json, hours < 1 ? "bad" : "warn", disk_help(config, server),
            "At the rate of the last minutes the disk will be full within %" PRId64 " h",
            hours + 1);
    else if (server->disk_free_bytes >= 0 && server->disk_free_bytes < 2 * server->data_bytes)
        add(json, "warn", "Free space on the disk of dataDir: a snapshot needs it.",
            "The disk has room for less than two copies of the data");
}

/* The mean time of a sync in the last minutes. */
static int64_t recent_sync_us(zk_console_t *console)
{
    int64_t total = 0;
    int count = 0;
    uint32_t end;

    zk_console_lock(console);
    end = console->samples_count;
    for (uint32_t i = end > RECENT_SAMPLES ? end - RECENT_SAMPLES : 0; i < end; i++) {
        const zk_console_sample_t *sample = &console->samples[i % ZK_CONSOLE_SAMPLES];

        total += sample->sync_us;
        count += sample->sync_us > 0;
    }
    zk_console_unlock(console);
    return count > 0 ? total / count : 0;
}

static bool has_own_log_dir(const zk_config_t *config)
{
    return config->data_log_dir_absolute != NULL &&
           strcmp(config->data_log_dir_absolute, config->data_dir_absolute) != 0;
}

static void judge_load(zk_console_t *console, const zk_console_server_t *server,
                       zk_json_writer_t *json)
{
    int64_t sync_us = recent_sync_us(console);

    if (sync_us > SYNC_SLOW_US)
        add(json, "warn",
            !has_own_log_dir(console->config)
                ? "Every write waits for it. Give the log a disk of its own (dataLogDir), without "
                  "other work."
                : "Every write waits for it. Take other work off that disk, or use a faster one.",
            "The disk of the log is slow: a sync takes %" PRId64 " ms on average", sync_us / 1000);
    if (server->outstanding > OUTSTANDING_MAX)
        add(json, "warn", "Look at the disk of the log, and which clients send so much (sessions).",
            "%" PRId64 " requests wait for an answer", server->outstanding);
}

static void judge_certificate(const zk_tls_t *tls, const char *key, zk_json_writer_t *json)
{
    int64_t expires_ms = tls != NULL ? zk_tls_expires(tls) * 1000 : 0;
    int64_t days = (expires_ms - plat_wall_ms()) / DAY_MS;

    if (expires_ms == 0 || days > CERTIFICATE_DAYS)
        return;
    add(json, expires_ms < plat_wall_ms() ? "bad" : "warn",
        zk_tls_has_system_key(tls)
            ? "Put the thumbprint of a new certificate into the configuration, and restart this server."
            : "Replace the file: new connections use the new certificate within seconds, without a restart.",
        expires_ms < plat_wall_ms() ? "The certificate of %s has expired"
                                    : "The certificate of %s expires in %" PRId64 " days",
        key, days);
}

void zk_console_write_problems(zk_console_t *console, const zk_console_server_t *server,
                               const zk_console_ensemble_t *ensemble, zk_json_writer_t *json)
{
    zk_json_open_array(json, "problems");
    if (server->is_member) {
        judge_quorum(server, ensemble, json);
        find_missing(ensemble, json);
        find_lagging(ensemble, json);
        compare_servers(ensemble, json);
    }
    judge_disk(console->config, server, json);
    judge_load(console, server, json);
    judge_certificate(console->config->client_tls, "ssl.keyStore.location", json);
    judge_certificate(console->config->quorum_tls, "ssl.quorum.keyStore.location", json);
    zk_json_close(json);
}
