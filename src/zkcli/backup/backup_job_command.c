/* backup_job_command.c -- takes a backup, stores it under a name with its time, and deletes old backups: backup-job.
 *
 * Nothing is deleted before the new backup is verified, stored, and listed at its location. */
#include <apr_env.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/moment.h"
#include "base/plat.h"
#include "zkcli/backup/backup_location.h"
#include "zkcli/backup/backup_members.h"
#include "zkcli/backup/backup_name.h"
#include "zkcli/backup/backup_retention.h"
#include "zkcli/commands.h"
#include "zkcli/tools.h"

#define METRIC "paddock_backup_last_success_timestamp_seconds"

enum { KEEP_FOR_MS_MIN = 3600 * 1000 /* other backup programs read 6m as six months */ };

typedef struct job_run {
    zk_shell_t *shell;
    zk_backup_location_t location;
    zk_backup_location_t staging; /* the directory in which the file is written and verified */
    zk_backup_retention_t retention;
    const char *metrics_file; /* or NULL */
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
    if (span != NULL &&
        (!zk_moment_read_span(&job->retention.keep_for_ms, span) || job->retention.keep_for_ms < KEEP_FOR_MS_MIN)) {
        zk_note(&job->note, APR_SUCCESS,
                "option '--keep-for' needs a duration of at least one hour, such as 12h, 30d or 4w, not '%s'. Write "
                "months in days: 180d for six months", span);
        return false;
    }
    return zk_arguments_number(&job->retention.keep, arguments, "--keep", 1, INT32_MAX, &job->note) &&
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

static int store_backup(job_run_t *job)
{
    zk_shell_t *shell = job->shell;
    const char *partial = zk_backup_name(ZK_BACKUP_PARTIAL, job->retention.time_ms, shell->scratch), *file;

    if (find_staging(job) != APR_SUCCESS)
        return report_failure(job);
    file = zk_backup_location_path(&job->staging, partial);
    if (!zk_cli_may_write_backup(shell, file, false) || zk_backup_from_members(shell, file, &job->summary) != ZK_CLI_OK)
        return ZK_CLI_FAILED;
    job->retention.has_data = job->summary.has_data;
    job->name = zk_backup_name(job->summary.has_data ? ZK_BACKUP_DATA : ZK_BACKUP_EMPTY, job->retention.time_ms,
                               shell->scratch);
    if (zk_backup_location_store(&job->location, &job->staging, partial, job->name, &job->note) != APR_SUCCESS)
        return report_failure(job);
    return ZK_CLI_OK;
}

/* ---- retention ---- */

static apr_status_t delete_expired(job_run_t *job, const apr_array_header_t *names)
{
    const apr_array_header_t *expired = zk_backup_find_expired(&job->retention, names, job->shell->scratch);

    for (int i = 0; i < expired->nelts && !plat_interrupt_seen(); i++) {
        const char *name = APR_ARRAY_IDX(expired, i, const char *);
        apr_status_t rv = zk_backup_location_delete(&job->location, name, &job->note);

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

        if (zk_backup_is_leftover(&job->retention, name))
            (void)zk_backup_location_delete(&job->staging, name, &ignored);
    }
}

static void report_backup(job_run_t *job, const char *newest, bool has_future)
{
    zk_shell_t *shell = job->shell;

    zk_cli_print_backup(shell, zk_backup_location_path(&job->location, job->name), &job->summary);
    if (!job->summary.has_data)
        zk_buffer_printf(&shell->err, "warning: the tree is empty, so all backups with data are kept\n");
    if (zk_backup_name_compare(newest, job->retention.time_ms) > 0 && !has_future)
        zk_buffer_printf(&shell->err, "warning: '%s' has a later time than this backup. Unless another job has just "
                                      "written it, check the clocks\n", newest);
    zk_shell_flush(shell);
}

static apr_status_t apply_retention(job_run_t *job)
{
    apr_array_header_t *names;
    const char *future;
    apr_status_t rv = zk_backup_location_list(&names, &job->location, &job->note);

    if (rv != APR_SUCCESS)
        return rv;
    if (!zk_backup_names_contain(names, job->name))
        return zk_note(&job->note, ZK_E_NOT_FOUND, "'%s' does not list the new backup %s", job->location.path,
                       job->name);
    future = zk_backup_find_future(&job->retention, names);
    for (int i = names->nelts - 1; i >= 0; i--)
        if (zk_backup_name_kind(APR_ARRAY_IDX(names, i, const char *)) != ZK_BACKUP_PARTIAL) {
            report_backup(job, APR_ARRAY_IDX(names, i, const char *), future != NULL);
            break;
        }
    if (future != NULL)
        return zk_note(&job->note, ZK_E_USAGE,
                       "the backup is stored, but nothing was deleted, because '%s' is more than a day in the future: "
                       "check the clocks. If this machine's is right, rename that file, or a restore takes it for the "
                       "newest backup", zk_backup_location_path(&job->location, future));
    if (job->location.is_remote)
        clean_staging(job);
    return delete_expired(job, names);
}

int zk_cli_run_backup_job(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    job_run_t job = {.shell = shell, .retention.time_ms = plat_wall_ms()};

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
