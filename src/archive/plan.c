/* plan.c -- decides which file is archived next, from the names in the data directory.
 *
 * Files are taken in the order of their zxids, so one number says what is done, and purging can
 * remove everything below it.
 *
 * A log is archived when it is finished and all of it is committed: when the first transaction of
 * the next log is.  Before that a new leader may still have transactions removed from it.
 *
 * A snapshot is archived if it saves work: when the logs since the last archived one have become
 * larger than it is, or after some time.  So snapshots never take more room than logs, even if the
 * server takes one each few seconds.  It is needed in any case if the archive has no earlier one,
 * or if a log is missing in between: after a snapshot from a leader, a restore, or a purge that had
 * to make room.  A start does not know what the archive has, so the next snapshot is archived, too. */
#include "archive/plan.h"

#include "store/continuity.h"

/* The first of the COUNT files of LIST with a zxid of at least ZXID; COUNT without one. */
static size_t find_from(const zk_data_file_t *list, size_t count, int64_t zxid)
{
    size_t i = 0;

    while (i < count && list[i].zxid < zxid)
        i++;
    return i;
}

/* Is the log at index I finished, and all of it committed? */
static bool is_finished(const zk_archive_files_t *files, size_t i, int64_t committed_zxid)
{
    size_t next = i + 1;

    while (next < files->logs_count && files->logs[next].zxid == files->logs[i].zxid)
        next++;
    return files->logs[i].zxid <= files->closed_zxid ||
           (next < files->logs_count && files->logs[next].zxid <= committed_zxid);
}

static void count_waiting(const zk_archive_files_t *files, size_t from, int64_t committed_zxid,
                          zk_archive_step_t *step)
{
    size_t i;

    for (i = from; i < files->logs_count && is_finished(files, i, committed_zxid); i++) {
        step->waiting_count++;
        step->waiting_bytes += files->logs[i].bytes;
    }
}

static bool is_worth_it(const zk_archive_plan_t *plan, const zk_data_file_t *snapshot,
                        int64_t now_ms, int64_t interval_ms)
{
    return !plan->is_whole || snapshot->zxid > plan->last_zxid ||
           plan->log_bytes > snapshot->bytes ||
           (plan->log_bytes > 0 && now_ms - plan->snapshot_ms > interval_ms);
}

zk_archive_plan_t zk_archive_plan(int64_t zxid)
{
    return (zk_archive_plan_t){.next_log = zxid, .next_snapshot = zxid, .awaited_zxid = -1};
}

int64_t zk_archive_plan_zxid(const zk_archive_plan_t *plan)
{
    return plan->next_log < plan->next_snapshot ? plan->next_log : plan->next_snapshot;
}

void zk_archive_next(zk_archive_plan_t *plan, const zk_archive_files_t *files,
                     int64_t committed_zxid, int64_t now_ms, int64_t interval_ms,
                     zk_archive_step_t *step)
{
    size_t log = find_from(files->logs, files->logs_count, plan->next_log);
    size_t snapshot = find_from(files->snapshots, files->snapshots_count, plan->next_snapshot);
    int64_t log_zxid = log < files->logs_count ? files->logs[log].zxid : INT64_MAX;
    int64_t snapshot_zxid =
        snapshot < files->snapshots_count ? files->snapshots[snapshot].zxid : INT64_MAX;
    int64_t oldest = log_zxid < snapshot_zxid ? log_zxid : snapshot_zxid;

    *step = (zk_archive_step_t){.kind = ZK_ARCHIVE_NOTHING};
    count_waiting(files, log, committed_zxid, step);
    if (plan->awaited_zxid >= zk_archive_plan_zxid(plan) && oldest > plan->awaited_zxid)
        plan->is_whole = false; /* it was removed before it could be archived */
    plan->awaited_zxid = oldest == INT64_MAX ? -1 : oldest;
    if (oldest == INT64_MAX)
        return;
    if (log_zxid < snapshot_zxid) {
        if (!is_finished(files, log, committed_zxid))
            return;
        step->kind = ZK_ARCHIVE_LOG;
        step->file = files->logs[log];
        return;
    }
    /* The beginning of an epoch may be restored data, which a leader replaces before this member serves. */
    if (committed_zxid < 0 && snapshot_zxid > 0 && (uint32_t)snapshot_zxid == 0)
        return;
    step->file = files->snapshots[snapshot];
    step->kind =
        is_worth_it(plan, &step->file, now_ms, interval_ms) ? ZK_ARCHIVE_SNAPSHOT : ZK_ARCHIVE_SKIP;
}

static void log_done(zk_archive_plan_t *plan, const zk_archive_copy_t *copy)
{
    plan->log_bytes += copy->bytes;
    if (copy->is_damaged || (copy->first_zxid > plan->last_zxid &&
                             !zk_log_may_follow(plan->last_zxid, copy->first_zxid)))
        plan->is_whole = false;
    if (copy->last_zxid > plan->last_zxid)
        plan->last_zxid = copy->last_zxid;
}

static void snapshot_done(zk_archive_plan_t *plan, const zk_archive_step_t *step,
                          const zk_archive_copy_t *copy, int64_t now_ms)
{
    if (copy->is_damaged)
        return;
    if (step->file.zxid > plan->last_zxid)
        plan->last_zxid = step->file.zxid;
    plan->is_whole = true;
    plan->log_bytes = 0;
    plan->snapshot_ms = now_ms;
}

void zk_archive_done(zk_archive_plan_t *plan, const zk_archive_step_t *step,
                     const zk_archive_copy_t *copy, int64_t now_ms)
{
    int64_t zxid = step->file.zxid;
    int64_t *own = step->kind == ZK_ARCHIVE_LOG ? &plan->next_log : &plan->next_snapshot;
    int64_t *other = step->kind == ZK_ARCHIVE_LOG ? &plan->next_snapshot : &plan->next_log;

    if (step->kind == ZK_ARCHIVE_LOG)
        log_done(plan, copy);
    else if (step->kind == ZK_ARCHIVE_SNAPSHOT)
        snapshot_done(plan, step, copy, now_ms);
    plan->awaited_zxid = -1;
    /* Files are taken in order, so all of the other kind before this one are done, too.  One of the same zxid
     * may be done already. */
    *own = zxid + 1;
    if (*other < zxid)
        *other = zxid;
}
