/* restore_at.c -- zktool restore-at: makes the data directory of a new server, or those
 * of a whole new ensemble, from the state at a moment.
 *
 * The restored state begins a new epoch, above all that the old servers have seen: no zxid is given
 * to two transactions, and clients that saw later ones may connect.  Counters of sequential names
 * are those of that moment.  Sessions are kept with their ephemerals, and expire if their clients do
 * not come back.  The list of servers in /zookeeper/config is not restored: a new ensemble has its
 * own. */
#include "zktool/tool.h"

#include <inttypes.h>

#include "zktool/at.h"
#include "zktool/history_progress.h"
#include "zktool/new_dirs.h"
#include "zktool/text.h"

typedef struct restore_job {
    const char *source; /* a file that is read: what is written is as private */
    zk_tool_t *tool;
    const char *at;
    zk_new_dirs_t dirs;
    zk_past_t *past;
    int64_t epoch; /* of the new data */
} restore_job_t;

/* The highest epoch of HISTORY. */
static int64_t last_epoch(const zk_history_t *history, const zk_past_t *past, apr_pool_t *pool)
{
    int64_t last = zk_history_find_time(history, INT64_MAX, pool, NULL);
    int64_t epoch = history->epoch;

    if (past->zxid > last)
        last = past->zxid;
    if (history->snapshots_count > 0 &&
        history->snapshots[history->snapshots_count - 1].zxid > last)
        last = history->snapshots[history->snapshots_count - 1].zxid;
    return last >> 32 > epoch ? last >> 32 : epoch;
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
        job->epoch = zk_new_dirs_choose_epoch(&job->dirs, last_epoch(history, job->past, pool));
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

    fprintf(out, "%s %" PRId64 " znodes as of zxid 0x%" PRIx64, job->dirs.dry_run ? "would restore" : "restored",
            zk_tree_count(job->past->tree) - 1 /* the root counts twice */, (uint64_t)job->past->zxid);
    if (job->past->time_ms > 0)
        fprintf(out, " (%s)", zk_cli_time(job->past->time_ms, ZK_TIME_ISO).text);
    fprintf(out, ", as the beginning of epoch %" PRId64 "\n", job->epoch);
    zk_new_dirs_print(&job->dirs);
}

int zk_tool_restore_at(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    restore_job_t job = {.tool = tool, .at = zk_arguments_value(arguments, "--at")};
    zk_note_t note = {""};
    int code = zk_new_dirs_parse(&job.dirs, tool, arguments);
    apr_status_t rv;

    if (code != ZK_TOOL_OK)
        return code;
    job.dirs.dry_run = zk_arguments_has(arguments, "--dry-run");
    rv = zk_new_dirs_take(&job.dirs, &note);
    if (rv != APR_SUCCESS)
        return zk_tool_fail(tool, "restore", rv, &note);
    rv = load(&job, arguments, &note);
    if (rv == APR_SUCCESS && !job.dirs.dry_run)
        rv = zk_new_dirs_write(&job.dirs, job.past, job.epoch, job.source, &note);
    if (rv == APR_SUCCESS && !job.dirs.dry_run)
        rv = zk_new_dirs_finish(&job.dirs, &note);
    if (rv == APR_SUCCESS) {
        say_done(&job);
        return ZK_TOOL_OK;
    }
    zk_new_dirs_remove(&job.dirs);
    return zk_tool_fail(tool, "restore", rv, &note);
}
