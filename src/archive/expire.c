/* expire.c -- removes archived files that no moment within archive.keep needs.
 *
 * A moment is rebuilt from the last snapshot before it and the logs since.  So the newest snapshot
 * that is older than archive.keep stays, with every log from the one that holds the transaction
 * after it.  It is read first: if it is damaged, an older one stays instead.
 *
 * The age of a snapshot is that of its file in the archive, which was written after the snapshot was
 * taken: so files stay rather too long than too short. */
#include "archive/expire.h"

#include <apr_file_io.h>

#include "base/log.h"
#include "base/plat_in_use.h"
#include "store/datadir.h"
#include "store/snapshot_read.h"

static bool is_good(const zk_data_file_t *snapshot, apr_pool_t *scratch)
{
    static const zk_store_sink_t nothing = {.baton = NULL};
    zk_snapshot_info_t info;
    zk_note_t note;

    if (zk_snapshot_read(snapshot->path, INT32_MAX, &nothing, &info, scratch, &note) == APR_SUCCESS)
        return true;
    zk_warn("A file in the archive cannot be used, so older ones are kept: %s", note.text);
    return false;
}

/* The index of the log that holds the transaction after ZXID, or ends before it. */
static size_t log_after(const zk_data_file_t *logs, size_t count, int64_t zxid)
{
    size_t i = 0;

    while (i + 1 < count && logs[i + 1].zxid <= zxid + 1)
        i++;
    return i;
}

/* Remove the first COUNT files. */
static apr_status_t remove_first(const zk_data_file_t *files, size_t count, int32_t *removed,
                                 apr_pool_t *scratch, zk_note_t *note)
{
    size_t i;

    for (i = 0; i < count; i++) {
        apr_status_t rv = apr_file_remove(files[i].path, scratch);

        if (rv != APR_SUCCESS && !APR_STATUS_IS_ENOENT(rv))
            return zk_note(note, rv, "cannot remove '%s'", files[i].path);
        zk_info("Removing archived file %s", files[i].path);
        (*removed)++;
    }
    return APR_SUCCESS;
}

apr_status_t zk_archive_expire(const char *folder, int64_t before_ms, size_t snapshots_min, int32_t *count,
                               apr_pool_t *scratch, zk_note_t *note)
{
    const zk_data_file_t *snapshots;
    const zk_data_file_t *logs;
    size_t snapshots_count;
    size_t logs_count;
    size_t base; /* index of the snapshot that stays */
    apr_status_t rv =
        zk_data_files_list(&snapshots, &snapshots_count, folder, "snapshot", scratch, note);

    *count = 0;
    if (rv == APR_SUCCESS)
        rv = zk_data_files_list(&logs, &logs_count, folder, "log", scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    for (base = snapshots_count; base > 0; base--)
        if (snapshots_count - base + 1 >= snapshots_min && apr_time_as_msec(snapshots[base - 1].mtime) <= before_ms)
            break;
    if (base == 0)
        return APR_SUCCESS;
    base--;
    if (base == 0 && log_after(logs, logs_count, snapshots[0].zxid) == 0)
        return APR_SUCCESS;
    while (!is_good(&snapshots[base], scratch))
        if (base-- == 0)
            return APR_SUCCESS;
    rv = remove_first(snapshots, base, count, scratch, note);
    if (rv == APR_SUCCESS)
        rv = remove_first(logs, log_after(logs, logs_count, snapshots[base].zxid), count, scratch, note);
    return plat_status_is_in_use(rv) ? APR_SUCCESS : rv; /* it and the newer files go the next time */
}
