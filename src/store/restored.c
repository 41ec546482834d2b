/* restored.c -- keeps the logs of a history that a restore has ended apart from the one that it begins.
 *
 * zktool makes a new dataDir, and knows nothing of a dataLogDir in which the old logs still are.  So it leaves the time
 * in ZK_STORE_UNSTARTED, and the first start moves the logs below the restored zxid away.  They keep their names, so
 * that zktool reads them with the old dataDir.
 *
 * A Java server ignores that file, and may have run on the restored data meanwhile.  So a log above the restored zxid
 * is never moved: it counts if it began after the restore, and else an administrator decides. */
#include "store/restored.h"

#include <inttypes.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/log.h"
#include "base/plat.h"
#include "store/datadir.h"
#include "store/txnlog_read.h"

apr_status_t zk_store_expect_old_logs(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = zk_store_marker_remove(store, ZK_STORE_RESTORED, scratch, note);

    zk_store_archived_forget(store->snapshot_dir, scratch);
    return rv != APR_SUCCESS ? rv
                             : zk_epoch_save(store, ZK_STORE_UNSTARTED, plat_wall_ms(), scratch, note);
}

/* Move the first COUNT of LOGS into a new folder that is named after ZXID. */
static apr_status_t move_away(const zk_store_t *store, const zk_data_file_t *logs, size_t count,
                              int64_t zxid, apr_pool_t *scratch, zk_note_t *note)
{
    const char *dir = apr_psprintf(scratch, "%s/before-restore-%" APR_UINT64_T_HEX_FMT,
                                   store->log_parent, (uint64_t)zxid);
    size_t i;
    apr_status_t rv = apr_dir_make(dir, APR_FPROT_OS_DEFAULT, scratch);

    if (rv == APR_SUCCESS)
        plat_copy_restrict(dir, store->log_dir, scratch);
    if (APR_STATUS_IS_EEXIST(rv)) /* an earlier start has ended here */
        rv = APR_SUCCESS;
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(store->log_parent, store->faults, NULL);
    for (i = 0; rv == APR_SUCCESS && i < count; i++) {
        const char *to = apr_pstrcat(scratch, dir, "/", logs[i].name, NULL);
        apr_finfo_t info;

        rv = apr_stat(&info, to, APR_FINFO_TYPE, scratch) == APR_SUCCESS
                 ? APR_EEXIST
                 : zk_disk_replace(logs[i].path, to, store->faults);
    }
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(dir, store->faults, NULL);
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(store->log_dir, store->faults, NULL);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv,
                       "the logs in '%s' (dataLogDir) are from before the restore, and cannot be moved "
                       "to '%s'; move them away and start again",
                       store->log_dir, dir);
    zk_warn("%zu logs in '%s' were from before the restore, and were moved to '%s'; remove that folder "
            "when nobody needs what the restore has undone",
            count, store->log_dir, dir);
    return APR_SUCCESS;
}

/* ZXID is that of the snapshot that was restored at TIME_MS. */
static apr_status_t part_logs(const zk_store_t *store, int64_t zxid, int64_t time_ms, bool repair,
                              apr_pool_t *scratch, zk_note_t *note)
{
    const zk_data_file_t *logs;
    size_t count;
    size_t old = 0;
    apr_status_t rv = zk_store_files_list(store, &logs, &count, "log", scratch, note);

    while (old < count && logs[old].zxid <= zxid)
        old++;
    if (old < count && zk_txnlog_began_before(logs[old].path, store->options.record_bytes_max, time_ms, scratch))
        return zk_note(note, ZK_E_CONFIG,
                       "the data in '%s' was restored, but log '%s' (dataLogDir) is from before that, and "
                       "would bring back what the restore has undone. Move all logs away from there; if "
                       "they were written after the restore, remove '%s/" ZK_STORE_UNSTARTED "' instead",
                       store->options.data_dir, logs[old].path, store->snapshot_dir);
    return old > 0 && repair ? move_away(store, logs, old, zxid, scratch, note) : rv;
}

apr_status_t zk_store_part_with_old_logs(const zk_store_t *store, bool repair, apr_pool_t *scratch,
                                         zk_note_t *note)
{
    const zk_data_file_t *snapshots;
    size_t count;
    zk_marker_t unstarted;
    apr_status_t rv = zk_store_files_list(store, &snapshots, &count, "snapshot", scratch, note);

    /* Data that was emptied or set back by hand has not been through the restore. */
    if (rv == APR_SUCCESS && repair &&
        zk_store_restored_zxid(store->snapshot_dir, scratch) > (count > 0 ? snapshots[count - 1].zxid : 0))
        rv = zk_store_marker_remove(store, ZK_STORE_RESTORED, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_marker_read(&unstarted, store->snapshot_dir, ZK_STORE_UNSTARTED, scratch, note);
    if (unstarted.state == ZK_MARKER_ABSENT)
        return APR_SUCCESS;
    /* A restored snapshot begins an epoch; a Java server may have purged it. */
    if (rv == APR_SUCCESS && count > 0 && (snapshots[0].zxid & INT64_C(0xffffffff)) == 0)
        rv = part_logs(store, snapshots[0].zxid, unstarted.numbers[0], repair, scratch, note);
    if (rv == APR_SUCCESS && repair)
        rv = zk_store_marker_remove(store, ZK_STORE_UNSTARTED, scratch, note);
    return rv;
}

apr_status_t zk_store_set_restored(zk_store_t *store, int64_t zxid, apr_pool_t *scratch,
                                   zk_note_t *note)
{
    store->last_zxid = zxid;
    return zk_epoch_save(store, ZK_STORE_RESTORED, zxid, scratch, note);
}

int64_t zk_store_restored_zxid(const char *snapshot_dir, apr_pool_t *scratch)
{
    zk_marker_t restored;

    (void)zk_marker_read(&restored, snapshot_dir, ZK_STORE_RESTORED, scratch, NULL);
    return restored.numbers[0];
}
