/* audit_log.c -- writes the audit log: a file with each change, and who made it.
 *
 * The main thread makes the lines; base/log_output passes them to the thread that writes them with
 * base/log_file, which renames files that have grown.
 *
 * Invariants
 *   1. Only the thread that writes opens or touches the file: its folder may hang, and the server starts, serves and
 *      stops all the same.  So that thread uses no memory of others.
 *   2. An event is missing only if the log of the server says so, and zk_audit_log_lost counts it.  Where events and
 *      log share standard output, standard error tells of what hangs or fails there.
 *   3. `file` and `failure` belong to the thread that writes. */
#include "server/audit_log.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <apr_allocator.h>
#include <apr_strings.h>
#include <apr_user.h>

#include "audit/event.h"
#include "audit/line.h"
#include "base/budget.h"
#include "base/log.h"
#include "base/log_file.h"
#include "base/log_output.h"
#include "base/log_settings.h"
#include "base/plat.h"
#include "store/datadir.h"

enum {
    STALL_MS_MAX = 2000, /* at the end of the process */
    REPEAT_MS = 60000,   /* between two messages that the file cannot be written */
    HUNG_MS = 10000,     /* of one write, before the log says so */
    LINES_BYTES = 65536 /* made before the thread gets them */
};

struct zk_audit_log {
    const char *path;
    const char *version_dir; /* lines have its paths and ACLs, so the file is as private */
    int64_t bytes_max;
    int kept;
    bool is_json;
    bool is_stdout;
    const char *user; /* who the server is, for its own events */
    apr_pool_t *pool;
    zk_log_file_t *file; /* NULL before the first write */
    zk_log_output_t *output;
    zk_log_output_t *errors;     /* standard error, if events go to standard output; else NULL */
    _Atomic(int64_t) unwritten;  /* events that standard output has refused, or the replica has omitted */
    atomic_bool must_reopen;
    _Atomic(int64_t) writing_since_ms; /* 0: the thread is not in a write */
    int64_t told_hung_ms;              /* that time, of the write that the log has warned of */
    zk_buffer_t lines; /* since the last zk_audit_log_flush */
    int64_t time_ms;
    char time[ZK_LOG_TIME_BYTES]; /* time_ms, as the lines show it */
    struct {
        int64_t passed; /* events that were not written, since the last ones that were */
        int64_t told_ms; /* 0: the file works */
    } failure;
};

/* Log an error where it can be read although the events cannot be written.  Never blocks. */
static void complain(zk_audit_log_t *log, const char *format, ...) ZK_PRINTF(2, 3);

static void complain(zk_audit_log_t *log, const char *format, ...)
{
    zk_buffer_t message = ZK_BUFFER_INIT, line = ZK_BUFFER_INIT;
    va_list arguments;

    va_start(arguments, format);
    zk_buffer_vprintf(&message, format, arguments);
    va_end(arguments);
    zk_buffer_append(&message, "", 1);
    zk_log_format(&line, ZK_LOG_ERROR, __FILE__, __LINE__, (const char *)zk_buffer_bytes(&message));
    if (log->errors != NULL)
        zk_log_output_write(log->errors, (const char *)zk_buffer_bytes(&line), zk_buffer_size(&line));
    else
        zk_log_pass((const char *)zk_buffer_bytes(&line), zk_buffer_size(&line));
    zk_buffer_free(&line);
    zk_buffer_free(&message);
}

/* ---- the thread ---- */

static int64_t count_lines(const char *bytes, size_t size)
{
    int64_t count = 0;
    size_t i;

    for (i = 0; i < size; i++)
        count += bytes[i] == '\n' ? 1 : 0;
    return count;
}

static apr_status_t write_file(zk_audit_log_t *log, const char *bytes, size_t size)
{
    bool must_reopen = atomic_exchange(&log->must_reopen, false);

    if (log->file == NULL) {
        if (zk_log_file_open_private(&log->file, log->path, log->version_dir, log->bytes_max, log->kept,
                                     log->pool, NULL) == APR_SUCCESS)
            zk_info("The audit log is written to '%s'", log->path);
    } else if (must_reopen) {
        zk_log_file_reopen(log->file);
    }
    return size > 0 ? zk_log_file_append(log->file, bytes, size) : APR_SUCCESS;
}

/* Lines that are not taken, for the reason RV, go to the log of the server, unless that is where they have failed. */
static void pass_on(zk_audit_log_t *log, apr_status_t rv, const char *bytes, size_t size)
{
    int64_t now_ms = plat_monotonic_ms();
    zk_note_t note;

    if (log->failure.told_ms == 0 || now_ms - log->failure.told_ms >= REPEAT_MS) {
        zk_note(&note, rv, "cannot write the audit log '%s'", log->path);
        complain(log, "%s; its events are %s until it can be written. audit.file names another place", note.text,
                 log->is_stdout ? "lost" : "in this log");
        log->failure.told_ms = now_ms;
    }
    if (log->is_stdout)
        atomic_fetch_add(&log->unwritten, count_lines(bytes, size));
    else
        zk_log_pass(bytes, size);
    log->failure.passed += count_lines(bytes, size);
}

static void write_lines(void *baton, const char *bytes, size_t size)
{
    zk_audit_log_t *log = baton;
    apr_status_t rv;

    if (log->is_stdout && size == 0)
        return;
    atomic_store(&log->writing_since_ms, plat_monotonic_ms());
    rv = log->is_stdout ? zk_log_output_write_through(bytes, size) : write_file(log, bytes, size);
    atomic_store(&log->writing_since_ms, 0);
    if (rv != APR_SUCCESS) {
        pass_on(log, rv, bytes, size);
    } else if (size > 0 && log->failure.passed > 0) {
        zk_log_write(ZK_LOG_WARN, __FILE__, __LINE__,
                     "The audit log '%s' can be written again; up to %" PRId64 " events are missing there%s", log->path,
                     log->failure.passed, log->is_stdout ? "" : ", and are in this log");
        log->failure.passed = log->failure.told_ms = 0;
    }
}

/* ---- start and stop ---- */

/* The principal that the server has by Kerberos, else the user of this process. */
static const char *user_name(const zk_config_t *config, apr_pool_t *pool)
{
    char *name = NULL;
    apr_uid_t uid;
    apr_gid_t gid;

    if (config->sasl_principal != NULL)
        return config->sasl_principal;
    if (apr_uid_current(&uid, &gid, pool) != APR_SUCCESS ||
        apr_uid_name_get(&name, uid, pool) != APR_SUCCESS || name == NULL)
        return "unknown";
    return name;
}

/* Standard error may be the same pipe, so it has a thread too.  Without one, errors go to the log. */
static void use_stdout(zk_audit_log_t *log)
{
    zk_log_output_report_inline(log->output);
    log->errors = zk_log_output_for_errors(LINES_BYTES, log->pool);
    zk_info("The audit log is written to standard output");
}

static apr_status_t start_thread(zk_audit_log_t *log, const zk_config_t *config, zk_note_t *note)
{
    log->path = apr_pstrdup(log->pool, config->audit_file);
    log->version_dir = apr_pstrcat(log->pool, config->data_dir_absolute, "/" ZK_STORE_VERSION_DIR, NULL);
    log->bytes_max = (int64_t)config->audit_file_mb << 20;
    log->kept = config->audit_old_files;
    log->is_json = strcmp(config->audit_format, "json") == 0;
    log->is_stdout = strcmp(config->audit_file, ZK_CONFIG_STDOUT) == 0;
    log->user = user_name(config, log->pool);
    if (zk_log_output_create(&log->output, write_lines, log, "the audit log",
                             (size_t)zk_budget_least_bytes(ZK_BUDGET_AUDIT)) != APR_SUCCESS)
        return zk_note(note, APR_EGENERAL, "no thread could be started for the audit log");
    if (log->is_stdout)
        use_stdout(log);
    else
        zk_log_output_nudge(log->output); /* it opens the file */
    return APR_SUCCESS;
}

apr_status_t zk_audit_log_start(zk_audit_log_t **out, const zk_config_t *config, zk_note_t *note)
{
    apr_allocator_t *allocator;
    zk_audit_log_t *log;
    apr_pool_t *pool;
    apr_status_t rv;

    *out = NULL;
    zk_info("ZooKeeper audit is %s.", config->audit_enabled ? "enabled" : "disabled");
    if (!config->audit_enabled)
        return APR_SUCCESS;
    /* Not a child of another pool: the thread may still be blocked when that one is destroyed. */
    rv = apr_allocator_create(&allocator);
    if (rv == APR_SUCCESS)
        rv = apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, allocator);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "no memory for the audit log");
    apr_allocator_owner_set(allocator, pool);
    log = apr_pcalloc(pool, sizeof(*log));
    log->pool = pool;
    log->lines = ZK_BUFFER_INIT;
    rv = start_thread(log, config, note);
    if (rv == APR_SUCCESS)
        *out = log;
    else
        apr_pool_destroy(pool);
    return rv;
}

void zk_audit_log_stop(zk_audit_log_t *log)
{
    bool has_ended;

    if (log == NULL)
        return;
    zk_audit_log_flush(log);
    zk_buffer_free(&log->lines);
    has_ended = zk_log_output_close(log->output, STALL_MS_MAX);
    if (!has_ended)
        complain(log, "The audit log '%s' takes no more lines: the last ones are missing", log->path);
    if (log->errors != NULL && !zk_log_output_close(log->errors, STALL_MS_MAX))
        has_ended = false;
    if (!has_ended)
        return; /* a thread still uses the memory */
    if (log->errors != NULL)
        zk_log_output_free(log->errors);
    zk_log_output_free(log->output);
    apr_pool_destroy(log->pool);
}

int64_t zk_audit_log_lost(zk_audit_log_t *log)
{
    return log == NULL ? 0 : zk_log_output_dropped(log->output) + atomic_load(&log->unwritten);
}

void zk_audit_log_count_lost(zk_audit_log_t *log, int64_t events)
{
    if (log != NULL && events > 0)
        atomic_fetch_add(&log->unwritten, events);
}

void zk_audit_log_reopen(zk_audit_log_t *log)
{
    if (log == NULL)
        return;
    atomic_store(&log->must_reopen, true);
    zk_log_output_nudge(log->output);
}

/* ---- events ---- */

/* Let lines show WALL_MS from now on, as local time. */
static void set_time(zk_audit_log_t *log, int64_t wall_ms)
{
    if (wall_ms != log->time_ms)
        zk_log_time(log->time, wall_ms, log->is_json);
    log->time_ms = wall_ms;
}

static void write_event(zk_audit_log_t *log, zk_audit_event_t *event)
{
    if (zk_str_is_null(event->fields[ZK_AUDIT_USER]))
        event->fields[ZK_AUDIT_USER] = zk_str(log->user);
    if (log->is_json)
        zk_audit_line_json(&log->lines, log->time, event);
    else
        zk_audit_line_text(&log->lines, log->time, event);
    if (zk_buffer_size(&log->lines) >= LINES_BYTES)
        zk_audit_log_flush(log);
}

static void tell_hung(zk_audit_log_t *log)
{
    int64_t since_ms = atomic_load(&log->writing_since_ms);

    if (since_ms == 0 || since_ms == log->told_hung_ms || plat_monotonic_ms() - since_ms < HUNG_MS)
        return;
    log->told_hung_ms = since_ms;
    complain(log, "The audit log '%s' has taken nothing for %d s; %s? The server goes on; up to %d MiB of events wait, "
             "and further ones are missing", log->path, HUNG_MS / 1000,
             log->is_stdout ? "has its reader stopped" : "is its folder on a mount that hangs",
             (int)((zk_budget_least_bytes(ZK_BUDGET_AUDIT) + (1 << 20) - 1) >> 20));
}

void zk_audit_log_flush(zk_audit_log_t *log)
{
    if (log == NULL)
        return;
    tell_hung(log);
    if (zk_buffer_size(&log->lines) == 0)
        return;
    zk_log_output_write(log->output, (const char *)zk_buffer_bytes(&log->lines),
                        zk_buffer_size(&log->lines));
    zk_buffer_clear(&log->lines);
}

void zk_audit_log_write(zk_audit_log_t *log, zk_str_t events, int64_t wall_ms)
{
    zk_reader_t reader = zk_reader(events.data, zk_str_size(events));
    zk_audit_event_t event;

    if (log == NULL)
        return;
    set_time(log, wall_ms);
    while (zk_audit_event_decode(&event, &reader))
        write_event(log, &event);
}

void zk_audit_log_server(zk_audit_log_t *log, const char *operation, const char *result)
{
    zk_audit_log_admin(log, NULL, NULL, operation, result);
}

void zk_audit_log_admin(zk_audit_log_t *log, const char *user, const char *address,
                        const char *operation, const char *result)
{
    zk_audit_event_t event = zk_audit_event();

    if (log == NULL)
        return;
    event.fields[ZK_AUDIT_USER] = zk_str(user);
    event.fields[ZK_AUDIT_IP] = zk_str(address);
    event.fields[ZK_AUDIT_OPERATION] = zk_str(operation);
    event.fields[ZK_AUDIT_RESULT] = zk_str(result);
    set_time(log, plat_wall_ms());
    write_event(log, &event);
}

void zk_audit_log_start_failed(const zk_config_t *config)
{
    zk_audit_log_t *log = NULL;
    zk_note_t note;

    if (!config->audit_enabled || zk_audit_log_start(&log, config, &note) != APR_SUCCESS)
        return;
    zk_audit_log_server(log, "serverStart", ZK_AUDIT_FAILURE);
    zk_audit_log_stop(log);
}
