/* backup_job_command.c -- takes a backup, stores it under a name with its time, and deletes old backups: backup-job.
 *
 * Invariants
 *   1. Nothing is deleted before the new backup is verified, stored, and listed at its location.
 *   2. Only files with the names of backup_name.h are deleted, and only if they are older than the new backup.
 *   3. A backup of an empty tree never causes the deletion of a backup with data. */
#include <apr_env.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/moment.h"
#include "base/plat.h"
#include "client/requests.h"
#include "wire/code.h"
#include "zkcli/backup_command.h"
#include "zkcli/backup_location.h"
#include "zkcli/backup_name.h"
#include "zkcli/commands.h"
#include "zkcli/tools.h"

#define METRIC "paddock_backup_last_success_timestamp_seconds"

enum { PARTIAL_KEEP_MS = 24 * 3600 * 1000 /* a younger partial file may belong to a job that is still running */ };

typedef struct job_run {
    zk_shell_t *shell;
    zk_backup_location_t location;
    zk_backup_location_t staging; /* the directory in which the file is written and verified */
    int64_t keep, keep_for_ms;    /* 0: the option was not given */
    const char *metrics_file;     /* or NULL */
    int64_t time_ms;
    const char *name;
    zk_cli_backup_summary_t summary;
    zk_note_t note;
} job_run_t;

static int report_failure(job_run_t *job)
{
    zk_buffer_printf(&job->shell->err, "backup-job: %s\n", job->note.text);
    return ZK_CLI_FAILED;
}

static bool read_arguments(job_run_t *job, const zk_arguments_t *arguments)
{
    const char *span = zk_arguments_value(arguments, "--keep-for");

    job->metrics_file = zk_arguments_value(arguments, "--metrics-file");
    if (job->shell->options.command.count == 0) {
        zk_note(&job->note, APR_SUCCESS, "this command runs only from the command line of zkcli");
        return false;
    }
    if (span != NULL && (!zk_moment_read_span(&job->keep_for_ms, span) || job->keep_for_ms <= 0)) {
        zk_note(&job->note, APR_SUCCESS, "option '--keep-for' needs a duration such as 12h, 30d or 4w, not '%s'", span);
        return false;
    }
    return zk_arguments_number(&job->keep, arguments, "--keep", 1, INT32_MAX, &job->note) &&
           zk_backup_location_parse(&job->location, arguments->words[0],
                                    zk_arguments_value(arguments, "--rclone-config"), job->shell->scratch,
                                    &job->note) == APR_SUCCESS;
}

static apr_status_t write_metric(job_run_t *job, int64_t seconds)
{
    const char *text = apr_psprintf(job->shell->scratch,
                                    "# HELP " METRIC " When zkcli backup-job last succeeded; 0 if it never has.\n"
                                    "# TYPE " METRIC " gauge\n" METRIC " %" APR_INT64_T_FMT "\n",
                                    (apr_int64_t)seconds);

    return zk_file_write(job->metrics_file, zk_str(text), 0, job->shell->scratch, &job->note);
}

/* An alert needs a sample even if the job never succeeds.  A failure here must not prevent the backup. */
static void create_metric(job_run_t *job)
{
    apr_status_t rv = zk_file_find(job->metrics_file, job->shell->scratch, NULL);

    if (APR_STATUS_IS_ENOENT(rv))
        (void)write_metric(job, 0);
}

/* ---- the new backup ---- */

/* A missing directory is not created, because its volume may not be mounted. */
static apr_status_t find_staging(job_run_t *job)
{
    apr_array_header_t *names;
    char *tmpdir;
    apr_status_t rv;

    job->staging = job->location;
    if (!job->location.is_remote)
        return zk_backup_location_list(&names, &job->location, &job->note);
    job->staging.is_remote = false;
    /* APR would silently replace an unusable TMPDIR with /tmp, which may be in memory. */
    if (apr_env_get(&tmpdir, "TMPDIR", job->shell->scratch) == APR_SUCCESS && *tmpdir != '\0') {
        job->staging.path = tmpdir;
        return APR_SUCCESS;
    }
    rv = apr_temp_dir_get(&job->staging.path, job->shell->scratch);
    return rv == APR_SUCCESS ? rv : zk_note(&job->note, rv, "cannot find a temporary directory; set TMPDIR");
}

/* The sync proves that the member has a quorum, and every acknowledged write. */
static int download(job_run_t *job, const char *file)
{
    zk_shell_t *shell = job->shell;
    int32_t code;

    if (!zk_cli_may_write_backup(shell, file, false))
        return ZK_CLI_FAILED;
    if (!zk_client_wait_connected(shell->client, shell->options.timeout_ms) && zk_client_is_alive(shell->client)) {
        zk_note(&job->note, APR_SUCCESS, "no connection to '%s': %s", shell->connect,
                zk_client_last_failure(shell->client)->text);
        zk_cli_fail_unconnected(shell);
        return report_failure(job);
    }
    code = zk_client_sync(shell->client, zk_str("/"), shell->arena);
    if (code == ZK_CODE_OK)
        return zk_cli_download_backup(shell, file, &job->summary);
    (void)zk_cli_finish(shell, code, "/");
    return ZK_CLI_FAILED;
}

static int store_backup(job_run_t *job)
{
    zk_shell_t *shell = job->shell;
    const char *partial = zk_backup_name(ZK_BACKUP_PARTIAL, job->time_ms, shell->scratch);

    if (find_staging(job) != APR_SUCCESS)
        return report_failure(job);
    if (download(job, zk_backup_location_path(&job->staging, partial)) != ZK_CLI_OK)
        return ZK_CLI_FAILED;
    zk_client_close(shell->client); /* the upload can take longer than the session timeout */
    job->name = zk_backup_name(job->summary.has_data ? ZK_BACKUP_DATA : ZK_BACKUP_EMPTY, job->time_ms, shell->scratch);
    if (zk_backup_location_store(&job->location, &job->staging, partial, job->name, &job->note) != APR_SUCCESS)
        return report_failure(job);
    return ZK_CLI_OK;
}

/* ---- retention ---- */

/* NEWER is the number of later backups with data, up to and including the new backup. */
static bool is_expired(const job_run_t *job, const char *name, int64_t newer)
{
    zk_backup_kind_t kind = zk_backup_name_kind(name);

    if (kind == ZK_BACKUP_PARTIAL)
        return zk_backup_name_compare(name, job->time_ms - PARTIAL_KEEP_MS) < 0;
    if (zk_backup_name_compare(name, job->time_ms) >= 0)
        return false;
    if (kind == ZK_BACKUP_EMPTY)
        return true;
    return job->summary.has_data && (job->keep > 0 || job->keep_for_ms > 0) && newer >= job->keep &&
           zk_backup_name_compare(name, job->time_ms - job->keep_for_ms) < 0;
}

static bool counts_for_keep(const job_run_t *job, const char *name)
{
    return zk_backup_name_kind(name) == ZK_BACKUP_DATA && zk_backup_name_compare(name, job->time_ms) <= 0;
}

/* Delete the expired files among NAMES, the oldest first. */
static apr_status_t delete_expired(job_run_t *job, const apr_array_header_t *names)
{
    int64_t newer = 0;

    for (int i = 0; i < names->nelts; i++)
        newer += counts_for_keep(job, APR_ARRAY_IDX(names, i, const char *));
    for (int i = 0; i < names->nelts && !plat_interrupt_seen(); i++) {
        const char *name = APR_ARRAY_IDX(names, i, const char *);
        apr_status_t rv;

        newer -= counts_for_keep(job, name);
        if (!is_expired(job, name, newer))
            continue;
        rv = zk_backup_location_delete(&job->location, name, &job->note);
        if (rv != APR_SUCCESS)
            return rv;
        zk_buffer_printf(&job->shell->out, "deleted %s\n", zk_backup_location_path(&job->location, name));
        zk_shell_flush(job->shell);
    }
    return APR_SUCCESS;
}

/* Failures are ignored, because the temporary directory can have files of other users. */
static void clean_staging(job_run_t *job)
{
    apr_array_header_t *names;
    zk_note_t ignored;

    (void)zk_backup_location_list(&names, &job->staging, &ignored);
    for (int i = 0; i < names->nelts; i++) {
        const char *name = APR_ARRAY_IDX(names, i, const char *);

        if (zk_backup_name_kind(name) == ZK_BACKUP_PARTIAL && is_expired(job, name, 0))
            (void)zk_backup_location_delete(&job->staging, name, &ignored);
    }
}

static void report_backup(job_run_t *job, const char *newest)
{
    zk_shell_t *shell = job->shell;

    zk_cli_print_backup(shell, zk_backup_location_path(&job->location, job->name), &job->summary);
    if (!job->summary.has_data)
        zk_buffer_printf(&shell->err, "warning: the tree is empty, so all backups with data are kept\n");
    if (zk_backup_name_compare(newest, job->time_ms) > 0)
        zk_buffer_printf(&shell->err, "warning: '%s' has a later time than this backup. Unless another job has just "
                                      "written it, check the clocks\n", newest);
    zk_shell_flush(shell);
}

static apr_status_t apply_retention(job_run_t *job)
{
    apr_array_header_t *names;
    apr_status_t rv = zk_backup_location_list(&names, &job->location, &job->note);

    if (rv != APR_SUCCESS)
        return rv;
    if (!zk_backup_names_contain(names, job->name))
        return zk_note(&job->note, ZK_E_NOT_FOUND, "'%s' does not list the new backup %s", job->location.path,
                       job->name);
    for (int i = names->nelts - 1; i >= 0; i--)
        if (zk_backup_name_kind(APR_ARRAY_IDX(names, i, const char *)) != ZK_BACKUP_PARTIAL) {
            report_backup(job, APR_ARRAY_IDX(names, i, const char *));
            break;
        }
    if (job->location.is_remote)
        clean_staging(job);
    return delete_expired(job, names);
}

int zk_cli_run_backup_job(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    job_run_t job = {.shell = shell, .time_ms = plat_wall_ms()};

    if (!read_arguments(&job, arguments))
        return zk_cli_refuse(shell, apr_pstrcat(shell->scratch, "backup-job: ", job.note.text, NULL));
    if (job.metrics_file != NULL)
        create_metric(&job);
    if (store_backup(&job) != ZK_CLI_OK)
        return ZK_CLI_FAILED;
    if (apply_retention(&job) != APR_SUCCESS ||
        (job.metrics_file != NULL && write_metric(&job, plat_wall_ms() / 1000) != APR_SUCCESS))
        return report_failure(&job);
    return ZK_CLI_OK;
}
