/* history_start.c -- finds how far back the snapshots and logs of a data directory reach.
 *
 * Restoring a znode needs a snapshot from before the change, and the logs after that snapshot.  A cleanup job may have
 * left older snapshots without logs, or older logs without a snapshot; neither counts. */
#include "store/history_start.h"

#include "store/continuity.h"

/* True if the logs, which begin at LOG_ZXID, have the transaction after SNAPSHOT.  NEXT is the following snapshot.  The
 * first zxid of an epoch may follow any zxid, so it continues only the last snapshot before it. */
static bool is_continued(const zk_data_file_t *snapshot, const zk_data_file_t *next, int64_t log_zxid)
{
    return log_zxid <= snapshot->zxid || (zk_log_may_follow(snapshot->zxid, log_zxid) && next->zxid >= log_zxid);
}

int64_t zk_store_history_start_ms(const zk_store_t *store, apr_pool_t *scratch)
{
    const zk_data_file_t *snapshots, *logs;
    size_t snapshots_count, logs_count, first = 0;

    if (zk_store_files_list(store, &snapshots, &snapshots_count, "snapshot", scratch, NULL) != APR_SUCCESS ||
        zk_store_files_list(store, &logs, &logs_count, "log", scratch, NULL) != APR_SUCCESS || snapshots_count == 0)
        return -1;
    while (first + 1 < snapshots_count &&
           (logs_count == 0 || !is_continued(&snapshots[first], &snapshots[first + 1], logs[0].zxid)))
        first++;
    return apr_time_as_msec(snapshots[first].mtime);
}
