/* files.c -- finds the logs and snapshots in a list of folders, and sorts them by zxid. */
#include "history/history.h"

#include <stdlib.h>
#include <string.h>

#include <apr_file_info.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/file.h"
#include "store/datadir.h"

/* The folder with DIR's files: version-2 in it, or DIR itself. */
static const char *files_dir(const char *dir, apr_pool_t *pool)
{
    const char *below = apr_pstrcat(pool, dir, "/" ZK_STORE_VERSION_DIR, NULL);

    if (zk_file_is_dir(below, pool))
        return below;
    return dir;
}

/* Add the COUNT files FOUND in one folder to FILES.  Of several at the same zxid only the one with
 * the plainest name counts, as at a server's start. */
static void add_files(apr_array_header_t *files, const zk_data_file_t *found, size_t count,
                      const zk_snapshot_list_t *beside)
{
    zk_history_file_t *last = NULL;
    size_t i;

    for (i = 0; i < count; i++) {
        zk_history_file_t file = {found[i].path, found[i].zxid, INT64_MAX, found[i].bytes, beside, NULL};

        if (i > 0 && found[i].zxid == found[i - 1].zxid)
            continue;
        if (last != NULL)
            last->next_zxid = file.zxid;
        last = &APR_ARRAY_PUSH(files, zk_history_file_t);
        *last = file;
    }
}

/* Add the files in DIR to LOGS and SNAPSHOTS, and the snapshots also to ALL (of zk_data_file_t).
 * Snapshots are listed first, so that a running server has none that the logs do not reach. */
static apr_status_t add_folder(apr_array_header_t *logs, apr_array_header_t *snapshots,
                               apr_array_header_t *all, const char *dir, apr_pool_t *pool,
                               zk_note_t *note)
{
    zk_snapshot_list_t *beside = apr_pcalloc(pool, sizeof(*beside));
    const zk_data_file_t *found;
    size_t count;
    size_t i;
    apr_status_t rv = zk_data_files_list(&beside->files, &beside->count, dir, "snapshot", pool, note);

    if (rv == APR_SUCCESS)
        rv = zk_data_files_list(&found, &count, dir, "log", pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    add_files(logs, found, count, beside);
    add_files(snapshots, beside->files, beside->count, beside);
    for (i = 0; i < beside->count; i++)
        APR_ARRAY_PUSH(all, zk_data_file_t) = beside->files[i];
    return APR_SUCCESS;
}

/* The highest epoch that the server of the folder DIR has seen. */
static int64_t epoch_of(const char *dir, apr_pool_t *pool)
{
    static const char *const names[] = {"acceptedEpoch", "currentEpoch"};
    const zk_store_t folder = {.snapshot_dir = dir};
    int64_t highest = 0;
    int64_t epoch;
    size_t i;

    for (i = 0; i < 2; i++)
        if (zk_epoch_read(&epoch, &folder, names[i], pool, NULL) == APR_SUCCESS && epoch > highest)
            highest = epoch;
    return highest;
}

static int compare_files(const void *left, const void *right)
{
    const zk_history_file_t *a = left;
    const zk_history_file_t *b = right;
    int a_is_packed = zk_data_name_compression(a->path) != ZK_COMPRESSION_NONE;
    int b_is_packed = zk_data_name_compression(b->path) != ZK_COMPRESSION_NONE;

    if (a->zxid != b->zxid)
        return a->zxid < b->zxid ? -1 : 1;
    if (a_is_packed != b_is_packed)
        return a_is_packed - b_is_packed;
    return strcmp(a->path, b->path);
}

static const zk_history_file_t *sort_files(const apr_array_header_t *files, size_t *count)
{
    *count = (size_t)files->nelts;
    if (files->nelts > 1)
        qsort(files->elts, *count, sizeof(zk_history_file_t), compare_files);
    return (const zk_history_file_t *)(void *)files->elts;
}

/* Is the folder DIR new in SEEN (of apr_finfo_t)?  Adds it. */
static bool is_new(apr_array_header_t *seen, const apr_finfo_t *dir)
{
    int i;

    for (i = 0; i < seen->nelts; i++) {
        const apr_finfo_t *other = &APR_ARRAY_IDX(seen, i, apr_finfo_t);

        if (other->inode == dir->inode && other->device == dir->device)
            return false;
    }
    APR_ARRAY_PUSH(seen, apr_finfo_t) = *dir;
    return true;
}

apr_status_t zk_history_open(zk_history_t **history, const char *const *dirs, size_t count,
                             apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *logs = apr_array_make(pool, 64, sizeof(zk_history_file_t));
    apr_array_header_t *snapshots = apr_array_make(pool, 16, sizeof(zk_history_file_t));
    apr_array_header_t *all = apr_array_make(pool, 16, sizeof(zk_data_file_t));
    apr_array_header_t *seen = apr_array_make(pool, 4, sizeof(apr_finfo_t));
    zk_history_t *made = apr_pcalloc(pool, sizeof(*made));
    size_t i;

    *history = NULL;
    made->pool = pool;
    made->folders = "";
    made->dirs = apr_pcalloc(pool, (count + 1) * sizeof(*made->dirs));
    for (i = 0; i < count; i++) {
        const char *dir = dirs[i] != NULL ? files_dir(dirs[i], pool) : NULL;
        apr_finfo_t info;
        apr_status_t rv;

        if (dir == NULL)
            continue;
        rv = apr_stat(&info, dir, APR_FINFO_TYPE | APR_FINFO_IDENT, pool);
        if (rv == APR_SUCCESS && info.filetype != APR_DIR)
            return zk_note(note, ZK_E_NOT_FOUND, "'%s' is not a directory", dir);
        if (rv != APR_SUCCESS)
            return zk_note(note, rv, "cannot look into '%s'", dir);
        if (!is_new(seen, &info))
            continue;
        made->dirs[made->dirs_count++] = dir;
        made->folders =
            apr_pstrcat(pool, made->folders, *made->folders == '\0' ? "'" : ", '", dir, "'", NULL);
        rv = add_folder(logs, snapshots, all, dir, pool, note);
        if (rv != APR_SUCCESS)
            return rv;
        made->epoch = epoch_of(dir, pool) > made->epoch ? epoch_of(dir, pool) : made->epoch;
    }
    if (logs->nelts + snapshots->nelts == 0)
        return zk_note(note, ZK_E_NOT_FOUND, "there are no logs and no snapshots in %s",
                       made->folders);
    made->logs = sort_files(logs, &made->logs_count);
    made->snapshots = sort_files(snapshots, &made->snapshots_count);
    made->all_beside =
        (zk_snapshot_list_t){(const zk_data_file_t *)(void *)all->elts, (size_t)all->nelts};
    *history = made;
    return APR_SUCCESS;
}

bool zk_history_begins_after(const zk_history_t *history, int64_t zxid)
{
    const zk_txnlog_item_t *item = NULL;
    zk_history_reader_t *reader;
    apr_pool_t *scratch;
    bool begins;

    if (history->logs_count == 0 || !zk_log_may_follow(zxid, history->logs[0].zxid))
        return false;
    if (history->logs[0].zxid == zxid + 1)
        return true;
    apr_pool_create(&scratch, history->pool);
    zk_history_reader_open(&reader, history, zxid, false, scratch);
    begins = zk_history_next(reader, &item, NULL) == APR_SUCCESS;
    apr_pool_destroy(scratch);
    return begins;
}

bool zk_history_has_beginning(const zk_history_t *history)
{
    return zk_history_begins_after(history, 0);
}
