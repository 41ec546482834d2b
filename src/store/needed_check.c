/* needed_check.c -- decides whether the needed files are in place, and where the server may write if they are not.
 *
 * A server writes only into the directory that it opened.  A cleanup job and a restore both remove files, but a new
 * snapshot would undo the restore.  The store is therefore detached from its paths while
 *   - a path leads to another directory, or to none; or
 *   - needed files are lost, and so are the directory's lock file and current log; or
 *   - needed files are lost with the current log, and another program has put a snapshot there, or has removed all logs
 *     and snapshots.  A cleanup job spares the newest one, because the server keeps it young.  A new log without any
 *     snapshot is a restore in progress.
 *
 * A reset or a restore removes the snapshots, so deleted logs beside an intact snapshot directory are repaired.  Any
 * other emptied directory is repaired only for a client's write, which must not be acknowledged from memory. */
#include "store/needed_internal.h"

#include <string.h>

#include <apr_file_io.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/plat_identity.h"
#include "base/plat_in_use.h"
#include "base/plat_sync.h"
#include "store/standalone_run.h"

/* The lock file and the newest data file stay this young, so that a cleanup job that selects by age spares them. */
enum { AGE_SECONDS_MAX = 60 };

/* File times come from a clock that advances in ticks, of up to 10 ms on Linux and 16 ms on Windows.  Some file
 * systems also round them down to one or two seconds. */
enum { FILE_CLOCK_LAG_MS = 50, FILE_TIME_ROUNDING_MS = 2000 };

/* ---- the check ---- */

static bool is_at(const char *path, zk_identity_t identity, apr_pool_t *scratch)
{
    return zk_identity_inspect(path, identity, 0, scratch) == ZK_DATA_IN_PLACE;
}

/* The newest needed file that is lost, or NULL. */
static const needed_file_t *find_lost(const needed_view_t *view, apr_pool_t *scratch)
{
    for (size_t i = view->count; i > 0; i--)
        if (zk_needed_state(&view->files[i - 1], scratch) != ZK_DATA_IN_PLACE)
            return &view->files[i - 1];
    return NULL;
}

static bool has_current_log(const needed_view_t *view, apr_pool_t *scratch)
{
    const needed_file_t *log = view->ends_with_log ? &view->files[view->count - 1] : NULL;

    return log != NULL && log->state == ZK_DATA_IN_PLACE && is_at(log->path, log->identity, scratch) &&
           !zk_needed_is_older_copy(log, scratch);
}

/* Can the snapshot at PATH, with CTIME, have arrived or changed since the files were last complete?  Where a copy can
 * keep its ctime, nothing rules that out once the server's own snapshot is lost. */
static bool may_be_new(zk_needed_t *needed, const char *path, apr_time_t ctime, apr_pool_t *scratch)
{
    const needed_view_t view = zk_needed_view(needed, scratch);
    const needed_file_t *own = view.files;

    if (view.count > 0 && !zk_needed_is_log(own->path)) {
        if (plat_copy_can_keep_ctime() && zk_needed_state(own, scratch) != ZK_DATA_IN_PLACE)
            return true;
        if (strcmp(own->path, path) == 0 && ctime == own->version.ctime)
            return false;
    }
    return ctime > view.known_until;
}

/* Has another program put SNAPSHOT there, or changed its attributes, since the files were last complete? */
static bool is_touched(zk_needed_t *needed, const zk_data_file_t *snapshot, apr_pool_t *scratch)
{
    apr_finfo_t info;

    /* Cleanup and backup jobs that compress, empty or link files also change the ctime. */
    return (snapshot->parts <= 2 || needed->compresses) &&
           plat_file_identify(&info, snapshot->path, scratch) == APR_SUCCESS && info.size > 0 && info.nlink == 1 &&
           !atomic_load(&needed->expects_snapshot) && may_be_new(needed, snapshot->path, info.ctime, scratch);
}

/* Was the newest file old when it was deleted, for example after a clock step?  A deletion sets the ctime. */
static bool was_deleted_by_age(zk_needed_t *needed)
{
    apr_finfo_t info;
    bool is_known;

    (void)apr_thread_mutex_lock(needed->mutex);
    is_known = needed->newest != NULL &&
               apr_file_info_get(&info, APR_FINFO_MTIME | APR_FINFO_CTIME, needed->newest) == APR_SUCCESS;
    zk_needed_unlock(needed);
    return is_known && info.ctime - info.mtime > 2 * apr_time_from_sec(AGE_SECONDS_MAX);
}

/* Is the newest data file still linked somewhere, and not the current log in its place?  It may then be used there. */
static bool was_newest_moved(zk_needed_t *needed, apr_pool_t *scratch)
{
    needed_view_t view;
    bool is_linked;

    (void)apr_thread_mutex_lock(needed->mutex);
    is_linked = zk_file_has_links(needed->newest);
    zk_needed_unlock(needed);
    view = zk_needed_view(needed, scratch); /* only now, because the newest file may be a log that was just created */
    return is_linked && !has_current_log(&view, scratch);
}

static bool has_no_files(const char *dir, const char *prefix, apr_pool_t *scratch)
{
    const zk_data_file_t *files;
    size_t count;

    return zk_data_files_list(&files, &count, dir, prefix, scratch, NULL) == APR_SUCCESS && count == 0;
}

/* Is FILE the server's unchanged snapshot, or an earlier file that was already beside it?  A new ctime then only shows
 * a chmod or chown. */
static bool was_there_before(const needed_view_t *view, const zk_data_file_t *file, apr_pool_t *scratch)
{
    const needed_file_t *snapshot = view->files;

    return view->count > 0 && file->zxid <= snapshot->zxid &&
           zk_file_version_is_at(snapshot->path, snapshot->version, scratch) &&
           plat_file_birth_time(file->path) <= view->known_until;
}

/* Has another program changed the file at PATH since the files were last complete?  This uses no view, because the disk
 * thread may have created the file after the view was copied. */
static bool has_foreign_change(zk_needed_t *needed, const char *path, apr_pool_t *scratch)
{
    apr_finfo_t info;
    bool is_foreign;

    if (plat_file_identify(&info, path, scratch) != APR_SUCCESS)
        return false;
    (void)apr_thread_mutex_lock(needed->mutex);
    is_foreign = info.ctime > needed->known_until && info.ctime > zk_own_changes_find(needed->changes, path);
    zk_needed_unlock(needed);
    return is_foreign;
}

/* Is FILE new, or in the place of a needed file, since the files were last complete? */
static bool is_new_file(zk_needed_t *needed, const needed_view_t *view, const zk_data_file_t *file, apr_pool_t *scratch)
{
    for (size_t i = view->count; i > 0; i--)
        if (strcmp(view->files[i - 1].path, file->path) == 0)
            return zk_needed_state(&view->files[i - 1], scratch) != ZK_DATA_IN_PLACE &&
                   zk_file_version_read(file->path, scratch).ctime > view->known_until;
    return !was_there_before(view, file, scratch) && has_foreign_change(needed, file->path, scratch);
}

/* Has another program put a file of KIND into DIR since the files were last complete? */
static bool has_new_file(zk_needed_t *needed, const needed_view_t *view, const char *dir, const char *kind,
                         apr_pool_t *scratch)
{
    const zk_data_file_t *files;
    size_t count;

    if (zk_data_files_list(&files, &count, dir, kind, scratch, NULL) != APR_SUCCESS)
        return true;
    for (const zk_data_file_t *file = files; file < files + count; file++)
        if (is_new_file(needed, view, file, scratch))
            return true;
    return false;
}

static bool has_foreign_snapshot(zk_needed_t *needed, const needed_view_t *view, apr_pool_t *scratch)
{
    const zk_data_file_t *files;
    bool has_new_ctime = false;
    size_t count;

    if (zk_data_files_list(&files, &count, view->dirs[0].path, "snapshot", scratch, NULL) != APR_SUCCESS)
        return false;
    for (size_t i = 0; i < count; i++) {
        if (!is_touched(needed, &files[i], scratch))
            continue;
        if (!was_there_before(view, &files[i], scratch))
            return true;
        has_new_ctime = true;
    }
    /* `cp -a` onto an equal snapshot looks like a chmod, but the logs of that backup are new. */
    return has_new_ctime && has_new_file(needed, view, view->dirs[view->dirs_count - 1].path, "log", scratch);
}

/* Was DIR deleted, and is there a directory without data at its path? */
static bool is_recreated(const opened_dir_t *dir, apr_pool_t *scratch)
{
    return zk_identity_is_deleted(&dir->identity) && zk_identity_read(dir->path).is_known &&
           has_no_files(dir->path, "snapshot", scratch) && has_no_files(dir->path, "log", scratch);
}

static bool has_overwritten_log(const needed_view_t *view)
{
    return view->count > 0 && view->files[view->count - 1].state == ZK_DATA_OVERWRITTEN;
}

/* Were the lost files deleted and not moved, and has nothing taken their place? */
static bool is_emptied(zk_needed_t *needed, const needed_view_t *view, apr_pool_t *scratch)
{
    for (const opened_dir_t *dir = view->dirs; dir < view->dirs + view->dirs_count; dir++)
        if (!is_at(dir->path, dir->identity, scratch) && !is_recreated(dir, scratch))
            return false;
    return !has_overwritten_log(view) && !has_foreign_snapshot(needed, view, scratch) &&
           !has_new_file(needed, view, view->dirs[0].path, "snapshot", scratch) &&
           !has_new_file(needed, view, view->dirs[view->dirs_count - 1].path, "log", scratch) &&
           !was_newest_moved(needed, scratch);
}

/* Were only the files of the separate log directory deleted? */
static bool has_lost_only_logs(const needed_view_t *view, apr_pool_t *scratch)
{
    return view->dirs_count > 1 && !is_at(view->dirs[1].lock_path, view->dirs[1].lock, scratch) &&
           is_at(view->dirs[0].lock_path, view->dirs[0].lock, scratch) &&
           is_at(view->dirs[1].path, view->dirs[1].identity, scratch) &&
           zk_needed_state(&view->files[0], scratch) == ZK_DATA_IN_PLACE &&
           has_no_files(view->dirs[1].path, "log", scratch);
}

/* For lost files: does the content show a reset or a restore, and not a cleanup job? */
static bool is_replaced(zk_needed_t *needed, const needed_view_t *view, apr_pool_t *scratch)
{
    const char *log_dir = view->dirs[view->dirs_count - 1].path;

    if (!atomic_load(&needed->is_watched))
        return false;
    if (!has_no_files(view->dirs[0].path, "snapshot", scratch))
        return has_foreign_snapshot(needed, view, scratch);
    if (atomic_load(&needed->is_reclaiming))
        return false;
    return has_no_files(log_dir, "log", scratch) ? !was_deleted_by_age(needed)
                                                 : has_new_file(needed, view, log_dir, "log", scratch);
}

/* Does the path of directory INDEX still lead to the directory that was opened, with its content? */
static bool is_attached(zk_needed_t *needed, const needed_view_t *view, size_t index, apr_pool_t *scratch)
{
    const opened_dir_t *dir = &view->dirs[index];
    bool has_lock = is_at(dir->lock_path, dir->lock, scratch);

    if (!is_at(dir->path, dir->identity, scratch) || has_overwritten_log(view))
        return false;
    if (has_current_log(view, scratch))
        return has_lock || index == view->dirs_count - 1 || find_lost(view, scratch) == NULL;
    /* While dataDir is elsewhere, the log directory must still receive the writes that belong to it. */
    return find_lost(view, scratch) == NULL ||
           (has_lock && !(is_at(view->dirs[0].path, view->dirs[0].identity, scratch) &&
                          is_replaced(needed, view, scratch)));
}

apr_status_t zk_needed_verify(zk_needed_t *needed, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;
    apr_pool_t *scratch;
    needed_view_t view;

    if (needed == NULL)
        return APR_SUCCESS;
    scratch = zk_needed_create_pool();
    view = zk_needed_view(needed, scratch);
    for (size_t i = 0; rv == APR_SUCCESS && i < view.dirs_count; i++)
        if (!is_attached(needed, &view, i, scratch))
            rv = zk_note(note, ZK_E_DETACHED, "'%s' was moved, deleted or replaced", view.dirs[i].path);
    apr_pool_destroy(scratch);
    atomic_store(&needed->is_detached, rv != APR_SUCCESS);
    if (rv != APR_SUCCESS)
        atomic_store(&needed->is_doubted, true);
    return rv;
}

/* ---- whether a write may be acknowledged: inode numbers are no proof, and are not used ---- */

/* Is FILE in DIR, which was moved?  That does not count if the next start would find other data at the path. */
static bool was_moved_along(const needed_file_t *file, const opened_dir_t *dir, apr_pool_t *scratch)
{
    apr_off_t size = 0;

    return dir->identity.handle != NULL &&
           plat_dir_file_size(&size, dir->identity.handle, apr_filepath_name_get(file->path)) == APR_SUCCESS &&
           size >= file->bytes && has_no_files(dir->path, "snapshot", scratch) &&
           has_no_files(dir->path, "log", scratch);
}

static bool is_at_its_path(const needed_file_t *file, apr_pool_t *scratch)
{
    return zk_identity_inspect(file->path, (zk_identity_t){0}, file->bytes, scratch) == ZK_DATA_IN_PLACE &&
           !zk_needed_is_older_copy(file, scratch);
}

/* A member that starts with an older epoch than that of its log has no vote, so its writes would not count. */
static bool has_stale_epoch(const zk_store_t *store, apr_pool_t *scratch)
{
    const int64_t accepted = atomic_load(&store->needed->epoch);
    int64_t found;

    return accepted > 0 && zk_epoch_read(&found, store, "acceptedEpoch", scratch, NULL) == APR_SUCCESS &&
           found < accepted;
}

static bool has_all_files(const zk_store_t *store, const needed_view_t *view, apr_pool_t *scratch)
{
    for (const needed_file_t *file = view->files; file < view->files + view->count; file++) {
        const opened_dir_t *dir = &view->dirs[zk_needed_is_log(file->path) ? view->dirs_count - 1 : 0];

        if (file->state != ZK_DATA_IN_PLACE || (!was_moved_along(file, dir, scratch) && !is_at_its_path(file, scratch)))
            return false;
    }
    return !atomic_load(&store->needed->is_detached) ||
           (!zk_needed_is_newest_deleted(store->needed) && !has_stale_epoch(store, scratch));
}

/* Are the snapshot and the first closed log at their paths?  Cleanup jobs delete the oldest files first.  There can be
 * thousands of later logs, so those are left to the periodic check. */
static bool has_oldest_files(const zk_store_t *store, apr_pool_t *scratch)
{
    zk_needed_t *needed = zk_needed_lock(store);
    needed_file_t files[2] = {needed->snapshot};

    if (needed->logs_count > 1)
        files[1] = needed->logs[0];
    for (size_t i = 0; i < 2; i++)
        files[i].path = apr_pstrdup(scratch, files[i].path);
    zk_needed_unlock(needed);
    for (size_t i = 0; i < 2; i++)
        if (files[i].path != NULL && !is_at_its_path(&files[i], scratch))
            return false;
    return true;
}

bool zk_needed_is_stored(const zk_store_t *store, apr_pool_t *scratch)
{
    needed_view_t view;

    if (store->needed == NULL ||
        (!atomic_exchange(&store->needed->is_doubted, false) && has_oldest_files(store, scratch)))
        return true;
    view = zk_needed_view(store->needed, scratch);
    if (has_all_files(store, &view, scratch))
        return true;
    atomic_store(&store->needed->is_doubted, true);
    return false;
}

/* ---- writing while detached ---- */

/* May a detached STORE write into its opened directory INDEX?  Not if the content was removed or replaced in place. */
static bool may_write(const zk_store_t *store, const needed_view_t *view, size_t index, apr_pool_t *scratch)
{
    const opened_dir_t *dir = &view->dirs[index];

    return is_at(dir->path, dir->identity, scratch) ? is_attached(store->needed, view, index, scratch)
                                                    : dir->identity.handle != NULL;
}

apr_status_t zk_needed_save_epoch(const zk_store_t *store, const char *name, int64_t epoch, apr_pool_t *scratch,
                                  zk_note_t *note)
{
    const needed_view_t view = zk_needed_view(store->needed, scratch);
    const char *text = apr_psprintf(scratch, "%" APR_INT64_T_FMT, epoch);
    apr_status_t rv = APR_SUCCESS;

    if (view.dirs[0].identity.handle != NULL && may_write(store, &view, 0, scratch))
        rv = plat_dir_replace_file(view.dirs[0].identity.handle, name, text, scratch);
    atomic_store(&store->needed->epoch, epoch);
    if (rv == APR_SUCCESS || APR_STATUS_IS_ENOENT(rv))
        return APR_SUCCESS;
    return zk_note(note, rv, "cannot save epoch %s in %s", text, name);
}

apr_status_t zk_needed_create_log(apr_file_t **file, const zk_store_t *store, const char *name, apr_pool_t *pool)
{
    const needed_view_t view = zk_needed_view(store->needed, pool);
    const opened_dir_t *dir = &view.dirs[view.dirs_count - 1];
    const char *path = apr_pstrcat(pool, dir->path, "/", name, NULL);
    const apr_int32_t flags = APR_FOPEN_READ | APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_EXCL;
    apr_status_t rv;

    if (!may_write(store, &view, view.dirs_count - 1, pool))
        return APR_ENOENT;
    zk_needed_begin_change(store, path);
    rv = dir->identity.handle != NULL ? plat_dir_create_file(file, dir->identity.handle, name, pool)
                                      : zk_disk_open(file, path, flags | PLAT_FOPEN_DENY_CHANGES, NULL, pool);
    if (rv != APR_SUCCESS)
        zk_needed_record_change(store, path, 0);
    return rv;
}

apr_status_t zk_needed_sync_log_dir(const zk_store_t *store, apr_pool_t *scratch)
{
    const needed_view_t view = zk_needed_view(store->needed, scratch);
    apr_file_t *handle = view.dirs[view.dirs_count - 1].identity.handle;
    apr_status_t rv = handle != NULL ? plat_file_sync(handle) : plat_dir_sync(store->log_dir);

    /* The directory was deleted, or its file system does not sync directories. */
    return APR_STATUS_IS_ENOENT(rv) || APR_STATUS_IS_EINVAL(rv) ? APR_SUCCESS : rv;
}

/* ---- the periodic check ---- */

static bool keep_young(const char *path, apr_pool_t *scratch)
{
    apr_time_t limit = apr_time_now() - apr_time_from_sec(AGE_SECONDS_MAX);
    apr_finfo_t info;

    return plat_file_identify(&info, path, scratch) == APR_SUCCESS &&
           (info.mtime < limit || info.atime < limit) && plat_file_touch(path, scratch) == APR_SUCCESS;
}

/* Keep the lock file of DIR young, or replace it.  That waits for the second check, because `rm -r` may be running. */
static void renew_lock(zk_store_t *store, size_t index, opened_dir_t dir, apr_pool_t *scratch)
{
    bool lacks_lock = !is_at(dir.lock_path, dir.lock, scratch);
    zk_needed_t *needed;
    apr_pool_t *pool;

    if (!lacks_lock)
        (void)keep_young(dir.lock_path, scratch);
    if (lacks_lock && dir.lacked_lock) {
        apr_pool_create(&pool, store->needed->pool);
        lacks_lock = zk_store_lock_again(store, index > 0, pool) != APR_SUCCESS;
        if (lacks_lock)
            apr_pool_destroy(pool);
        else
            dir.lock = zk_needed_hold_lock(dir.lock_path, pool);
    }
    dir.lacked_lock = lacks_lock;
    needed = zk_needed_lock(store);
    needed->dirs[index] = dir;
    zk_needed_unlock(needed);
}

/* Lock the emptied directories again, so that their files count as lost and are repaired. */
static void reclaim(zk_store_t *store, const needed_view_t *view, apr_pool_t *scratch)
{
    atomic_store(&store->needed->is_reclaiming, true);
    for (size_t i = 0; i < view->dirs_count; i++) {
        opened_dir_t dir = view->dirs[i];

        dir.lacked_lock = true;
        if (is_recreated(&dir, scratch))
            dir.identity = zk_identity_hold(dir.path, store->needed->pool);
        renew_lock(store, i, dir, scratch);
    }
}

/* How much earlier than a change its file time can be, in the directories of VIEW. */
static apr_interval_time_t file_time_lag(const needed_view_t *view, apr_pool_t *scratch)
{
    for (size_t i = 0; i < view->dirs_count; i++)
        if (apr_time_usec(zk_file_version_read(view->dirs[i].path, scratch).ctime) == 0)
            return apr_time_from_msec(FILE_CLOCK_LAG_MS + FILE_TIME_ROUNDING_MS);
    return apr_time_from_msec(FILE_CLOCK_LAG_MS);
}

static zk_files_loss_t check(zk_store_t *store, bool must_store, apr_pool_t *scratch, zk_note_t *note)
{
    const apr_time_t began = apr_time_now();
    const needed_view_t view = zk_needed_view(store->needed, scratch);
    const needed_file_t *lost = find_lost(&view, scratch);

    atomic_store(&store->needed->is_watched, true);
    atomic_store(&store->needed->expects_snapshot, false); /* after a failed attempt */
    if (lost == NULL)
        atomic_store(&store->needed->is_reclaiming, false);
    else if ((must_store || has_lost_only_logs(&view, scratch)) && is_emptied(store->needed, &view, scratch))
        reclaim(store, &view, scratch);
    if (zk_needed_verify(store->needed, note) != APR_SUCCESS)
        return ZK_FILES_DETACHED;
    zk_standalone_run_renew(store, scratch); /* before a repair, after which writes are acknowledged again */
    if (lost != NULL) {
        atomic_store(&store->needed->is_doubted, true);
        zk_note(note, APR_SUCCESS, "'%s' was deleted or truncated", lost->path);
        return lost->zxid == ZK_NEEDED_OPEN ? ZK_FILES_LOST_OPEN_LOG : ZK_FILES_LOST;
    }
    zk_needed_advance_known(store, began - file_time_lag(&view, scratch));
    if (view.count > 0 && keep_young(view.files[view.count - 1].path, scratch))
        zk_needed_record_version(store, view.files[view.count - 1].path, scratch);
    for (size_t i = 0; i < view.dirs_count; i++)
        renew_lock(store, i, view.dirs[i], scratch);
    return ZK_FILES_COMPLETE;
}

static zk_files_loss_t check_held(zk_store_t *store, bool must_store, apr_pool_t *scratch, zk_note_t *note)
{
    zk_files_loss_t loss;
    needed_view_t view;

    if (store->needed == NULL)
        return ZK_FILES_COMPLETE;
    zk_store_hold_files(store); /* not during a truncation or an install */
    loss = check(store, must_store, scratch, note);
    view = zk_needed_view(store->needed, scratch);
    store->needed->is_beyond_repair = loss == ZK_FILES_DETACHED && !has_all_files(store, &view, scratch) &&
                                      (must_store || !is_emptied(store->needed, &view, scratch));
    zk_store_let_files_go(store);
    return loss;
}

zk_files_loss_t zk_needed_check(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    return check_held(store, false, scratch, note);
}

zk_files_loss_t zk_needed_reclaim(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    return check_held(store, true, scratch, note);
}

bool zk_needed_is_beyond_repair(const zk_store_t *store)
{
    return store->needed != NULL && store->needed->is_beyond_repair;
}
