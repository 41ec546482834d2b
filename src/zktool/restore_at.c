/* restore_at.c -- zktool restore-at: makes the data directory of a new server, or those
 * of a whole new ensemble, from the state at a moment.
 *
 * The restored state begins a new epoch, above all that the old servers have seen: no zxid is given
 * to two transactions, and clients that saw later ones may connect.  Counters of sequential names
 * are those of that moment.  Sessions are kept with their ephemerals, and expire if their clients do
 * not come back.  The list of servers in /zookeeper/config is not restored: a new ensemble has its
 * own.
 *
 * Everything is written below DIR/tmp-restore, and version-2 gets its place when it is complete and
 * durable.  A failure leaves nothing. */
#include "zktool/tool.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "base/plat.h"
#include "history/save.h"
#include "store/datadir.h"
#include "zktool/at.h"
#include "zktool/history_progress.h"
#include "zktool/restore_backup.h"
#include "zktool/text.h"

#define UNFINISHED "tmp-restore"

enum { ID_MAX = 255, IDS_MAX = 32 };

typedef struct restore_job {
    const char *source; /* a file that is read: what is written is as private */
    zk_tool_t *tool;
    const char *at;
    const char *to;
    const char *ids; /* "1,2,3"; NULL: one server without an id */
    int id_list[IDS_MAX];
    int ids_count;
    bool dry_run;
    bool made_dir; /* DIR did not exist */
    zk_past_t *past;
    int64_t epoch; /* of the new data */
} restore_job_t;

/* ---- arguments ---- */

static bool read_ids(restore_job_t *job)
{
    const char *at = job->ids;

    while (at != NULL && job->ids_count < IDS_MAX) {
        char *end;
        long id = *at >= '0' && *at <= '9' ? strtol(at, &end, 10) : -1;
        int i;

        if (id < 0 || id > ID_MAX || (*end != ',' && *end != '\0'))
            return false;
        for (i = 0; i < job->ids_count; i++)
            if (job->id_list[i] == id)
                return false;
        job->id_list[job->ids_count++] = (int)id;
        if (*end == '\0')
            return true;
        at = end + 1;
    }
    return at == NULL;
}

static bool has_parent(const char *dir, apr_pool_t *pool)
{
    char *whole, *parent;

    return apr_filepath_merge(&whole, NULL, dir, 0, pool) == APR_SUCCESS &&
           apr_filepath_merge(&parent, whole, "..", 0, pool) == APR_SUCCESS && zk_tool_is_dir(parent, pool);
}

/* DIR must be empty, or not exist; then it is created. */
static apr_status_t take_dir(restore_job_t *job, zk_note_t *note)
{
    apr_pool_t *pool = job->tool->pool;
    apr_finfo_t info;
    apr_dir_t *dir;
    apr_status_t rv = apr_dir_open(&dir, job->to, pool);

    if (APR_STATUS_IS_ENOENT(rv) && job->dry_run)
        return has_parent(job->to, pool) ? APR_SUCCESS : zk_note(note, rv, "cannot create '%s'", job->to);
    if (APR_STATUS_IS_ENOENT(rv)) {
        rv = apr_dir_make(job->to, APR_FPROT_OS_DEFAULT, pool);
        job->made_dir = rv == APR_SUCCESS;
        return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot create '%s'", job->to);
    }
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot look into '%s'", job->to);
    while ((rv = apr_dir_read(&info, APR_FINFO_NAME, dir)) == APR_SUCCESS || rv == APR_INCOMPLETE)
        if (strcmp(info.name, ".") != 0 && strcmp(info.name, "..") != 0 &&
            strcmp(info.name, "lost+found") != 0) {
            zk_note(note, ZK_E_USAGE,
                    "'%s' has '%s' in it, and nothing is overwritten: name an empty directory, or "
                    "one that does not exist",
                    job->to, info.name);
            apr_dir_close(dir);
            return ZK_E_USAGE;
        }
    apr_dir_close(dir);
    return APR_SUCCESS;
}

/* ---- writing ---- */

static apr_status_t write_id(const char *dir, int id, apr_pool_t *pool)
{
    const char *text = apr_psprintf(pool, "%d\n", id);
    apr_file_t *file;
    apr_status_t rv = apr_file_open(&file, apr_pstrcat(pool, dir, "/myid", NULL),
                                    APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_EXCL,
                                    APR_FPROT_OS_DEFAULT, pool);

    if (rv != APR_SUCCESS)
        return rv;
    rv = apr_file_write_full(file, text, strlen(text), NULL);
    if (rv == APR_SUCCESS)
        rv = plat_file_datasync(file);
    apr_file_close(file);
    return rv;
}

/* Write the files of version-2 below DIR/tmp-restore. */
static apr_status_t write_files(restore_job_t *job, const char *dir, apr_pool_t *pool, zk_note_t *note)
{
    const char *temp = apr_pstrcat(pool, dir, "/" UNFINISHED, NULL);
    const zk_store_options_t options = {.data_dir = temp, .force_sync = true};
    zk_store_t *store;
    const char *path;
    apr_status_t rv;

    zk_store_describe(&store, &options, pool);
    rv = apr_dir_make_recursive(zk_store_snapshot_dir(store), APR_FPROT_OS_DEFAULT, pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create '%s'", zk_store_snapshot_dir(store));
    plat_copy_restrict(zk_store_snapshot_dir(store), job->source, pool);
    return zk_past_restore(job->past, store, job->epoch, &path, pool, note);
}

/* Make DIR a data directory, with myid unless ID is negative. */
static apr_status_t make_server(restore_job_t *job, const char *dir, int id, zk_note_t *note)
{
    apr_pool_t *pool = job->tool->pool;
    const char *temp = apr_pstrcat(pool, dir, "/" UNFINISHED, NULL);
    apr_status_t rv = write_files(job, dir, pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    if (id >= 0)
        rv = write_id(dir, id, pool);
    if (rv == APR_SUCCESS)
        rv = zk_file_replace_within(apr_pstrcat(pool, temp, "/" ZK_STORE_VERSION_DIR, NULL),
                                    apr_pstrcat(pool, dir, "/" ZK_STORE_VERSION_DIR, NULL), ZK_PATIENCE_COMMAND);
    if (rv == APR_SUCCESS)
        rv = apr_dir_remove(temp, pool);
    if (rv == APR_SUCCESS)
        rv = plat_dir_sync(dir);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write into '%s'", dir);
}

/* Remove what is in DIR, which this command made; folders at most DEPTH deep. */
static void empty_dir(const char *dir, int depth, apr_pool_t *pool)
{
    apr_finfo_t info;
    apr_dir_t *handle;
    apr_status_t rv;

    if (apr_dir_open(&handle, dir, pool) != APR_SUCCESS)
        return;
    while ((rv = apr_dir_read(&info, APR_FINFO_NAME, handle)) == APR_SUCCESS ||
           rv == APR_INCOMPLETE) {
        const char *path = apr_pstrcat(pool, dir, "/", info.name, NULL);

        if (strcmp(info.name, ".") == 0 || strcmp(info.name, "..") == 0 ||
            strcmp(info.name, "lost+found") == 0 ||
            apr_stat(&info, path, APR_FINFO_TYPE | APR_FINFO_LINK, pool) != APR_SUCCESS)
            continue;
        if (info.filetype != APR_DIR) {
            apr_file_remove(path, pool);
        } else if (depth > 0) {
            empty_dir(path, depth - 1, pool);
            apr_dir_remove(path, pool);
        }
    }
    apr_dir_close(handle);
}

static apr_status_t make_all(restore_job_t *job, zk_note_t *note)
{
    apr_pool_t *pool = job->tool->pool;
    apr_status_t rv = APR_SUCCESS;
    int i;

    if (job->ids_count == 0)
        rv = make_server(job, job->to, -1, note);
    for (i = 0; rv == APR_SUCCESS && i < job->ids_count; i++) {
        const char *dir = apr_psprintf(pool, "%s/%d", job->to, job->id_list[i]);

        rv = apr_dir_make(dir, APR_FPROT_OS_DEFAULT, pool);
        if (rv != APR_SUCCESS)
            return zk_note(note, rv, "cannot create '%s'", dir);
        rv = make_server(job, dir, job->id_list[i], note);
    }
    return rv == APR_SUCCESS && job->ids_count > 0 ? plat_dir_sync(job->to) : rv;
}

/* ---- the state ---- */

/* An epoch above those of HISTORY. */
static int64_t next_epoch(const zk_history_t *history, const zk_past_t *past, apr_pool_t *pool)
{
    int64_t last = zk_history_find_time(history, INT64_MAX, pool, NULL);
    int64_t epoch = history->epoch;

    if (past->zxid > last)
        last = past->zxid;
    if (history->snapshots_count > 0 &&
        history->snapshots[history->snapshots_count - 1].zxid > last)
        last = history->snapshots[history->snapshots_count - 1].zxid;
    return zk_tool_restored_epoch(last >> 32 > epoch ? last >> 32 : epoch);
}

static apr_status_t load(restore_job_t *job, const zk_arguments_t *arguments, zk_note_t *note)
{
    zk_tool_progress_t progress;
    apr_pool_t *pool = job->tool->pool;
    zk_history_t *history;
    apr_status_t rv = zk_tool_open_history(&history, arguments->words, arguments->count, pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    if (history->snapshots_count > 0)
        job->source = history->snapshots[history->snapshots_count - 1].path;
    zk_tool_progress_begin(&progress, job->tool, history);
    rv = zk_tool_open_past(&job->past, history, "--at", job->at, "/", pool, note);
    if (rv == APR_SUCCESS)
        job->epoch = next_epoch(history, job->past, pool);
    zk_tool_progress_clear(&progress);
    if (rv != APR_SUCCESS)
        return rv;
    if (!zk_past_agrees(job->past))
        fprintf(job->tool->err,
                "restore: warning: the tree at zxid 0x%" PRIx64
                " does not have the digest that the log says; compare it with a server's\n",
                (uint64_t)job->past->zxid);
    return APR_SUCCESS;
}

static void say_done(const restore_job_t *job)
{
    FILE *out = job->tool->out;
    int i;

    fprintf(out, "%s %" PRId64 " znodes as of zxid 0x%" PRIx64, job->dry_run ? "would restore" : "restored",
            zk_tree_count(job->past->tree) - 1 /* the root counts twice */, (uint64_t)job->past->zxid);
    if (job->past->time_ms > 0)
        fprintf(out, " (%s)", zk_cli_time(job->past->time_ms, ZK_TIME_ISO).text);
    fprintf(out, ", as the beginning of epoch %" PRId64 "\n", job->epoch);
    if (job->ids_count == 0)
        fprintf(out, "  dataDir=%s\n", job->to);
    for (i = 0; i < job->ids_count; i++)
        fprintf(out, "  server.%d: dataDir=%s/%d\n", job->id_list[i], job->to, job->id_list[i]);
}

int zk_tool_restore_at(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    restore_job_t job = {.tool = tool,
                 .at = zk_arguments_value(arguments, "--at"),
                 .to = zk_arguments_value(arguments, "--to"),
                 .ids = zk_arguments_value(arguments, "--ids"),
                 .dry_run = zk_arguments_has(arguments, "--dry-run")};
    zk_note_t note = {""};
    apr_status_t rv;

    if (!read_ids(&job))
        return zk_tool_refuse(tool, arguments,
                              "option '--ids' needs up to %d different numbers from 0 to %d, such as 1,2,3; not '%s'",
                              IDS_MAX, ID_MAX, job.ids);
    rv = take_dir(&job, &note);
    if (rv != APR_SUCCESS)
        return zk_tool_fail(tool, "restore", rv, &note);
    rv = load(&job, arguments, &note);
    if (rv == APR_SUCCESS && !job.dry_run)
        rv = make_all(&job, &note);
    if (rv == APR_SUCCESS) {
        say_done(&job);
        return ZK_TOOL_OK;
    }
    if (!job.dry_run)
        empty_dir(job.to, 4, tool->pool);
    if (job.made_dir)
        apr_dir_remove(job.to, tool->pool);
    return zk_tool_fail(tool, "restore", rv, &note);
}
