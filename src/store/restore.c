/* restore.c -- restores data files that were put aside as damaged, if they load.
 *
 * Release 0.1.0 treated a record above jute.maxbuffer as damage, and a member of an ensemble then
 * put all of its files aside.  If every member did so, no server was left with the state.
 *
 * A start restores them by itself only if no data can be lost by that: no leader has sent this
 * server a state since, and no transaction was logged.  The effect is then as if the server had
 * been stopped in the meantime.  Otherwise an administrator decides, with `zktool restore-damaged`.
 *
 * The files that a start would load are restored: the newest good snapshot and the logs from there
 * on.  Older files are left, because they may have been put aside at an earlier time.
 *
 * The restore takes effect with a file that holds the snapshot's zxid (ZK_STORE_RESTORING); from
 * then on every start continues until all files have their names.  While there is
 * ZK_STORE_REPLACING as well, the files in their places are the ones to be replaced. */
#include "store/restore.h"

#include <inttypes.h>
#include <string.h>

#include <apr_strings.h>

#include "base/log.h"
#include "store/datadir.h"
#include "store/recover.h"

/* No snapshot is to be restored: all logs are. */
#define WITHOUT_SNAPSHOT INT64_C(-1)

apr_status_t zk_store_look_aside(const zk_store_t *store, zk_store_aside_t *aside,
                                 apr_pool_t *scratch, zk_note_t *note)
{
    static const zk_store_sink_t nothing = {.baton = NULL};
    zk_store_t view = zk_store_view_damaged(store);
    size_t count = 0;
    apr_status_t rv = zk_store_count_files(&view, &count, scratch, note);

    *aside = (zk_store_aside_t){.count = (int32_t)count};
    if (rv != APR_SUCCESS || aside->count == 0)
        return rv;
    rv = zk_store_rehearse(&view, &nothing, &aside->loaded, scratch, &aside->why);
    aside->is_whole = rv == APR_SUCCESS;
    return rv == ZK_E_CORRUPT || rv == ZK_E_NO_SNAPSHOT ? APR_SUCCESS : rv;
}

/* ---- restoring ---- */

/* Rename FILE in DIR back to its original name, durably. */
static apr_status_t rename_back(const zk_store_t *store, const char *dir,
                                const zk_data_file_t *file, apr_pool_t *scratch, zk_note_t *note)
{
    size_t length = strlen(file->name) - strlen(ZK_STORE_DAMAGED);
    char *name = apr_pstrmemdup(scratch, file->name, length);
    const char *to;
    apr_status_t rv;

    *strchr(name, '-') = '.';
    to = apr_pstrcat(scratch, dir, "/", name, NULL);
    rv = zk_disk_replace(file->path, to, store->faults);
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(dir, store->faults, NULL);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot rename '%s' to '%s'", file->path, to);
    zk_info("Restored: %s", to);
    return APR_SUCCESS;
}

/* Restore the logs that a start from the snapshot of ZXID reads: from the newest to the one that
 * begins at ZXID or before it, which is renamed last, so that its presence shows that all are
 * restored. */
static apr_status_t restore_logs(const zk_store_t *store, int64_t zxid, apr_pool_t *scratch,
                                 zk_note_t *note)
{
    zk_store_t view = zk_store_view_damaged(store);
    const zk_data_file_t *files;
    size_t count = 0;
    apr_status_t rv = zk_store_files_list(store, &files, &count, "log", scratch, note);
    bool done = count > 0 && files[0].zxid <= zxid;

    if (rv == APR_SUCCESS)
        rv = zk_store_files_list(&view, &files, &count, "log", scratch, note);
    for (; rv == APR_SUCCESS && !done && count > 0; count--) {
        done = files[count - 1].zxid <= zxid;
        rv = rename_back(store, store->log_dir, &files[count - 1], scratch, note);
    }
    return rv;
}

/* Put what is to be replaced aside, if that is not done yet. */
static apr_status_t replace(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    int32_t count = 0;
    bool found = false;
    apr_status_t rv = zk_store_marker_find(store, ZK_STORE_REPLACING, &found, scratch, note);

    if (rv != APR_SUCCESS || !found)
        return rv;
    rv = zk_store_put_aside(store, INT64_MAX, ZK_STORE_REPLACED, &count, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_marker_remove(store, ZK_STORE_REPLACING, scratch, note);
    return rv;
}

/* Finish a restore that has begun. */
static apr_status_t go_on(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    zk_store_t view = zk_store_view_damaged(store);
    const zk_data_file_t *files = NULL;
    size_t count = 0;
    size_t i;
    zk_marker_t restoring;
    apr_status_t rv = zk_marker_read(&restoring, store->snapshot_dir, ZK_STORE_RESTORING, scratch, note);
    int64_t zxid = restoring.numbers[0];

    if (rv == APR_SUCCESS)
        rv = replace(store, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_files_list(&view, &files, &count, "snapshot", scratch, note);
    for (i = 0; rv == APR_SUCCESS && i < count; i++)
        if (files[i].zxid == zxid)
            rv = rename_back(store, store->snapshot_dir, &files[i], scratch, note);
    if (rv == APR_SUCCESS)
        rv = restore_logs(store, zxid, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_marker_remove(store, ZK_STORE_NO_VOTE, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_marker_remove(store, ZK_STORE_RESTORING, scratch, note);
    return rv;
}

apr_status_t zk_store_restore(zk_store_t *store, const zk_store_aside_t *aside, apr_pool_t *scratch,
                              zk_note_t *note)
{
    int64_t zxid = aside->loaded.has_snapshot ? aside->loaded.snapshot_zxid : WITHOUT_SNAPSHOT;
    apr_status_t rv;

    ZK_ASSERT(aside->is_whole);
    zk_store_hold_files(store);
    rv = zk_store_finish_install(store, scratch, note); /* else the next start would */
    if (rv == APR_SUCCESS)
        rv = zk_store_marker_set(store, ZK_STORE_REPLACING, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_epoch_save(store, ZK_STORE_RESTORING, zxid, scratch, note);
    if (rv == APR_SUCCESS)
        rv = go_on(store, scratch, note);
    zk_store_let_files_go(store);
    return rv;
}

/* ---- at a start ---- */

/* Is the directory unchanged since data was put aside?  The empty snapshot of a start is no state of a leader. */
static apr_status_t is_untouched(const zk_store_t *store, bool *untouched, apr_pool_t *scratch, zk_note_t *note)
{
    size_t count = 0;
    apr_status_t rv = zk_store_marker_find(store, ZK_STORE_NO_VOTE, untouched, scratch, note);

    if (rv == APR_SUCCESS)
        rv = zk_store_count_files(store, &count, scratch, note);
    *untouched &= count == 0 || (count == 1 && zk_data_files_newest(store->snapshot_dir, "snapshot", scratch) == 0);
    return rv;
}

apr_status_t zk_store_take_back(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    zk_store_t view = zk_store_view_damaged(store);
    zk_store_aside_t aside = {.count = 0};
    size_t count = 0;
    bool found = false;
    bool untouched = false;
    apr_status_t rv = zk_store_marker_find(store, ZK_STORE_RESTORING, &found, scratch, note);

    if (rv == APR_SUCCESS && found)
        rv = go_on(store, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_count_files(&view, &count, scratch, note);
    if (rv != APR_SUCCESS || count == 0)
        return rv;
    rv = is_untouched(store, &untouched, scratch, note);
    if (rv == APR_SUCCESS && untouched)
        rv = zk_store_look_aside(store, &aside, scratch, note);
    if (rv == APR_SUCCESS && aside.is_whole) {
        zk_warn("%d files that were put aside as damaged are whole, up to zxid 0x%" PRIx64
                ": they are restored, and this server has its vote again",
                (int)aside.count, (uint64_t)aside.loaded.last_zxid);
        return zk_store_restore(store, &aside, scratch, note);
    }
    if (rv == APR_SUCCESS)
        zk_info("%d files are still there that were put aside as damaged: 'zktool restore-damaged "
                "--dry-run %s %s' says whether they are whole; remove them when nobody needs them",
                (int)count, zk_store_word(store->options.data_dir, scratch),
                zk_store_word(store->log_parent, scratch));
    return rv;
}
