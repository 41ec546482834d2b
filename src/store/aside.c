/* aside.c -- renames data files that must not be loaded again, instead of deleting them at once.
 *
 * There are three reasons.  A leader has replaced or truncated our data, which may have been another
 * history (ZOOKEEPER-2846): `superseded`, kept for a while (purge.c), or `unmerged` if no ensemble
 * has ever stored it, kept until an operator deletes it.  Or the data does not load:
 * `damaged`, kept for an operator to examine, and for restore.c.  Or damaged files were restored in
 * place of these: `replaced`.  Upstream and we read every name that begins with `log.` or
 * `snapshot.`, whatever follows, so the first dot is replaced too: log.5 becomes log-5.superseded.
 *
 * An install is decided by one rename: tmp-snapshot.received-snapshot.<zxid>, whole and synced,
 * becomes install-snapshot.<zxid>.  Before it the old files are the state, unchanged, and a start
 * removes the received snapshot; after it the file of that name alone is the state, whatever other
 * files there are, and a start finishes the install after a crash.  Releases and tools that do not
 * know the name ignore it.
 *
 *   1. Every file that could be loaded is put aside, and both directories are synced, before the
 *      snapshot gets its name snapshot.<zxid>.  With old logs in the directory the state would be a
 *      mixture: their records above the zxid, which may be of another history, would be replayed
 *      onto it.
 *   2. Directories are synced even if there was no file to rename: an earlier attempt may have
 *      renamed files and ended before the sync.
 *
 * Facts: Util.java (getZxidFromName); docs/developing/data-safety.md. */
#include "store/datadir.h"

#include <inttypes.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/log.h"
#include "store/log_copy.h"
#include "store/logged.h"
#include "store/needed.h"
#include "store/owner.h"

/* If a file was put aside under this name earlier, rename that one with a number. */
static apr_status_t keep_older(const zk_store_t *store, const char *path, apr_pool_t *scratch)
{
    const char *to = path;
    apr_finfo_t info;
    int number;

    for (number = 1; apr_stat(&info, to, APR_FINFO_TYPE, scratch) == APR_SUCCESS; number++)
        to = apr_psprintf(scratch, "%s.%d", path, number);
    return to == path ? APR_SUCCESS : zk_disk_replace(path, to, store->faults);
}

static const char *path_aside(const char *dir, const zk_data_file_t *file, const char *suffix, apr_pool_t *pool)
{
    char *name = apr_pstrcat(pool, file->name, suffix, NULL);

    *strchr(name, '.') = '-';
    return apr_pstrcat(pool, dir, "/", name, NULL);
}

static apr_status_t put_aside(const zk_store_t *store, const char *dir, const zk_data_file_t *file,
                              const char *suffix, apr_pool_t *scratch, zk_note_t *note)
{
    const char *to = path_aside(dir, file, suffix, scratch);
    apr_status_t rv;

    rv = strcmp(suffix, ZK_STORE_SUPERSEDED) == 0 ? APR_SUCCESS : keep_older(store, to, scratch);
    if (rv == APR_SUCCESS)
        rv = zk_disk_replace(file->path, to, store->faults);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot rename '%s' to '%s'", file->path, to);
    zk_info("Put aside: %s is now %s", file->path, to + strlen(dir) + 1);
    return APR_SUCCESS;
}

apr_status_t zk_store_put_log_aside(const zk_store_t *store, const zk_data_file_t *log, apr_pool_t *scratch,
                                    zk_note_t *note)
{
    apr_status_t rv = put_aside(store, store->log_dir, log, ZK_STORE_SUPERSEDED, scratch, note);

    if (rv == APR_SUCCESS)
        zk_log_report_given_up(store, path_aside(store->log_dir, log, ZK_STORE_SUPERSEDED, scratch), scratch);
    return rv;
}

void zk_store_supersede_log(const zk_store_t *store, const zk_data_file_t *log, apr_pool_t *scratch)
{
    zk_note_t note;

    if (put_aside(store, store->log_dir, log, ZK_STORE_SUPERSEDED, scratch, &note) != APR_SUCCESS)
        zk_warn("Remove the truncated log before the next start: %s", note.text);
    (void)zk_disk_sync_dir(store->log_dir, store->faults, NULL);
}

/* Put the files of KIND in DIR up to ZXID_MAX aside, then sync DIR.  The oldest go first: logs
 * without their beginning are not taken for a history. */
static apr_status_t put_kind_aside(const zk_store_t *store, const char *dir, const char *kind,
                                   int64_t zxid_max, const char *suffix, int32_t *count,
                                   apr_pool_t *scratch, zk_note_t *note)
{
    const zk_data_file_t *files;
    size_t found;
    size_t i;
    apr_status_t rv = zk_data_files_list(&files, &found, dir, kind, scratch, note);

    for (i = 0; rv == APR_SUCCESS && i < found && files[i].zxid <= zxid_max; i++) {
        rv = put_aside(store, dir, &files[i], suffix, scratch, note);
        *count += rv == APR_SUCCESS;
    }
    return rv == APR_SUCCESS ? zk_disk_sync_dir(dir, store->faults, note) : rv;
}

apr_status_t zk_store_put_aside(const zk_store_t *store, int64_t zxid_max, const char *suffix,
                                int32_t *count, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = put_kind_aside(store, store->snapshot_dir, "snapshot", zxid_max, suffix,
                                     count, scratch, note);

    zk_logged_forget(store, scratch);
    if (rv == APR_SUCCESS)
        rv = put_kind_aside(store, store->log_dir, "log", zxid_max, suffix, count, scratch, note);
    return rv;
}

/* ---- installing ---- */

/* Find the file in the snapshot directory whose name is PREFIX followed by that of a snapshot of
 * WANTED (-1: of any zxid); FILE->path NULL without one. */
static apr_status_t find(const zk_store_t *store, const char *prefix, int64_t wanted,
                         zk_data_file_t *file, apr_pool_t *pool, zk_note_t *note)
{
    size_t length = strlen(prefix);
    const char *const *names;
    apr_status_t rv = zk_dir_list(&names, store->snapshot_dir, pool, note);

    memset(file, 0, sizeof(*file));
    for (; file->path == NULL && *names != NULL; names++) {
        if (strncmp(*names, prefix, length) != 0 ||
            !zk_data_name_parse(*names + length, "snapshot", &file->zxid, &file->parts) ||
            (wanted >= 0 && file->zxid != wanted))
            continue;
        file->name = *names;
        file->path = apr_pstrcat(pool, store->snapshot_dir, "/", *names, NULL);
    }
    return APR_STATUS_IS_ENOENT(rv) ? APR_SUCCESS : rv;
}

apr_status_t zk_store_install_under_way(const zk_store_t *store, zk_data_file_t *file,
                                        apr_pool_t *pool, zk_note_t *note)
{
    return find(store, ZK_STORE_INSTALL_PREFIX, -1, file, pool, note);
}

/* Rename FROM to NAME in the snapshot directory, durably. */
static apr_status_t rename_durably(const zk_store_t *store, const char *from, const char *name,
                                   apr_pool_t *scratch, zk_note_t *note)
{
    const char *to = apr_pstrcat(scratch, store->snapshot_dir, "/", name, NULL);
    apr_status_t rv = zk_disk_replace(from, to, store->faults);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot rename '%s' to '%s'", from, to);
    return zk_disk_sync_dir(store->snapshot_dir, store->faults, note);
}

/* Is the data that of a standalone server, which joins an ensemble for the first time?  The newest files are renamed
 * last, so the result is the same after a crash. */
static bool is_standalone_data(const zk_store_t *store, apr_pool_t *scratch)
{
    const bool is_member = store->options.others_vote || store->options.is_only_voter;
    int64_t epoch, zxid = zk_data_files_newest(store->log_dir, "log", scratch);

    if (zxid < 0)
        zxid = zk_data_files_newest(store->snapshot_dir, "snapshot", scratch);
    (void)zk_epoch_read(&epoch, store, "currentEpoch", scratch, NULL);
    return is_member && epoch == 0 && zxid > 0 && zxid >> 32 == 0;
}

apr_status_t zk_store_finish_install(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    zk_data_file_t file;
    const char *name;
    int32_t count = 0;
    bool is_kept;
    apr_status_t rv = zk_store_install_under_way(store, &file, scratch, note);

    if (rv != APR_SUCCESS || file.path == NULL)
        return rv;
    /* A file that exists is not durable yet: the process may have ended right after the rename. */
    rv = zk_disk_sync_dir(store->snapshot_dir, store->faults, note);
    if (rv != APR_SUCCESS)
        return rv;
    name = file.name + strlen(ZK_STORE_INSTALL_PREFIX);
    zk_needed_forget(store);
    is_kept = file.zxid > 0 && is_standalone_data(store, scratch);
    rv = zk_store_put_aside(store, INT64_MAX, is_kept ? ZK_STORE_UNMERGED : ZK_STORE_SUPERSEDED, &count, scratch, note);
    if (is_kept) {
        atomic_store(&store->has_unmerged, true);
        zk_warn("The leader's data replaces this server's data from a standalone run, which is kept in the files "
                "*" ZK_STORE_UNMERGED);
    }
    if (rv == APR_SUCCESS)
        rv = rename_durably(store, file.path, name, scratch, note);
    if (rv == APR_SUCCESS)
        zk_needed_set_snapshot(store, apr_pstrcat(scratch, store->snapshot_dir, "/", name, NULL), file.zxid, 1);
    return rv;
}

/* Make the snapshot of ZXID, received or already present, the state. */
static apr_status_t decide(zk_store_t *store, int64_t zxid, apr_pool_t *scratch, zk_note_t *note)
{
    const char *prefix = ZK_STORE_RECEIVED_PREFIX;
    zk_data_file_t file;
    apr_status_t rv = find(store, prefix, zxid, &file, scratch, note);

    if (rv == APR_SUCCESS && file.path == NULL) {
        prefix = "";
        rv = find(store, prefix, zxid, &file, scratch, note);
    }
    if (rv != APR_SUCCESS)
        return rv;
    if (file.path == NULL)
        return zk_note(note, APR_ENOENT, "there is no snapshot of zxid 0x%" PRIx64 " in '%s'",
                       (uint64_t)zxid, store->snapshot_dir);
    return rename_durably(
        store, file.path,
        apr_pstrcat(scratch, ZK_STORE_INSTALL_PREFIX, file.name + strlen(prefix), NULL), scratch,
        note);
}

apr_status_t zk_store_install(zk_store_t *store, int64_t zxid, apr_pool_t *scratch, zk_note_t *note)
{
    int32_t count;
    apr_status_t rv;

    zk_store_hold_files(store);
    rv = zk_store_finish_install(store, scratch, note); /* finish an earlier install first */
    if (rv == APR_SUCCESS && atomic_load(&store->awaits_logs))
        rv = zk_owner_adopt_log_dir(store, scratch, note);
    if (rv == APR_SUCCESS && atomic_exchange(&store->is_damaged, false))
        rv = zk_store_set_aside(store, &count, scratch, note);
    if (rv == APR_SUCCESS)
        rv = decide(store, zxid, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_finish_install(store, scratch, note);
    if (rv == APR_SUCCESS)
        store->last_zxid = zxid;
    zk_store_let_files_go(store);
    return rv;
}

/* ---- a server with damaged data has no vote ---- */

void zk_store_ignore_data(zk_store_t *store)
{
    atomic_store(&store->is_damaged, true);
}

apr_status_t zk_store_mark_no_vote(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    return zk_store_marker_set(store, ZK_STORE_NO_VOTE, scratch, note);
}

apr_status_t zk_store_may_vote(zk_store_t *store, bool *may_vote, apr_pool_t *scratch,
                               zk_note_t *note)
{
    bool found = true;
    apr_status_t rv = zk_store_marker_find(store, ZK_STORE_NO_VOTE, &found, scratch, note);

    *may_vote = !found && !atomic_load(&store->is_damaged) && !atomic_load(&store->awaits_logs);
    return rv;
}

apr_status_t zk_store_has_state(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = zk_standing_clear(store, scratch, note);

    return rv == APR_SUCCESS ? zk_store_marker_remove(store, ZK_STORE_NO_VOTE, scratch, note) : rv;
}

apr_status_t zk_store_set_aside(zk_store_t *store, int32_t *count, apr_pool_t *scratch,
                                zk_note_t *note)
{
    apr_status_t rv = zk_store_mark_no_vote(store, scratch, note);

    *count = 0;
    if (rv == APR_SUCCESS)
        rv = zk_store_put_aside(store, INT64_MAX, ZK_STORE_DAMAGED, count, scratch, note);
    return rv;
}
