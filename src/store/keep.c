/* keep.c -- keeps the files of another server in the data directory for a day.
 *
 * A Java server purges nothing by default, ours does.  An operator who starts ours on such a
 * directory for the first time may only want to try it, so the files there are kept for a day; our
 * own files are purged as usual, so that the disk does not fill.  After that day, spared.c may keep them while the
 * disk has room.
 *
 * The file paddock.keep records this for restarts: which data files are kept (those up to a zxid)
 * and until when.  Java ignores it.  Its time of modification shows when ours last ran here: data
 * files that are more than an hour newer were written by another server since, and then the day
 * begins again.  Restarts of our server do not change the time.
 *
 * With purging off the file is removed, so the day begins when an operator turns purging on. */
#include "store/datadir.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "store/needed.h"

/* More than three times the interval between two calls of zk_store_keep_touch. */
#define OTHERS_MS (INT64_C(3600) * 1000)

/* A summary of the files in the directories. */
typedef struct stock {
    int32_t files;
    int64_t bytes;
    int64_t zxid;      /* highest in a name; -1 without files */
    int64_t newest_ms; /* last modification */
} stock_t;

static const char *path_of(const zk_store_t *store, apr_pool_t *pool)
{
    return apr_pstrcat(pool, store->snapshot_dir, "/" ZK_STORE_KEEP_NAME, NULL);
}

/* Summarise the data files up to ZXID_MAX. */
static apr_status_t take_stock(const zk_store_t *store, int64_t zxid_max, stock_t *stock,
                               apr_pool_t *scratch, zk_note_t *note)
{
    const zk_data_file_t *files;
    size_t count;
    apr_status_t rv = APR_SUCCESS;

    *stock = (stock_t){.zxid = -1};
    for (int is_log = 0; rv == APR_SUCCESS && is_log < 2; is_log++) {
        rv = zk_store_files_list(store, &files, &count, is_log ? "log" : "snapshot", scratch, note);
        for (size_t i = 0; i < count && files[i].zxid <= zxid_max; i++) {
            stock->files++;
            stock->bytes += files[i].bytes;
            if (files[i].zxid > stock->zxid)
                stock->zxid = files[i].zxid;
            if (apr_time_as_msec(files[i].mtime) > stock->newest_ms)
                stock->newest_ms = apr_time_as_msec(files[i].mtime);
        }
    }
    return rv;
}

/* Read the file; *TOUCHED_MS receives when it was last modified.  False when it is missing, invalid or
 * unreadable: the day then begins again, which only keeps more files. */
static bool read_file(zk_store_t *store, int64_t *touched_ms, apr_pool_t *scratch)
{
    const char *path = path_of(store, scratch);
    apr_finfo_t info;
    zk_marker_t keep;

    (void)zk_marker_read(&keep, store->snapshot_dir, ZK_STORE_KEEP_NAME, scratch, NULL);
    if (keep.state != ZK_MARKER_VALID || apr_stat(&info, path, APR_FINFO_MTIME, scratch) != APR_SUCCESS)
        return false;
    *touched_ms = apr_time_as_msec(info.mtime);
    store->kept_zxid = keep.numbers[0];
    store->kept_until_ms = keep.numbers[1];
    return true;
}

static apr_status_t write_file(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    const char *text =
        apr_psprintf(scratch, "zxid=%" APR_UINT64_T_HEX_FMT "\nuntil=%" APR_INT64_T_FMT "\n",
                     (uint64_t)store->kept_zxid, store->kept_until_ms);

    return zk_disk_write_file(path_of(store, scratch), text, 0, store->faults, scratch, note);
}

/* Does the file exist, and are all data files written since then ours? */
static bool is_known(zk_store_t *store, const stock_t *stock, int64_t now_ms, apr_pool_t *scratch)
{
    int64_t touched_ms = 0;

    if (!read_file(store, &touched_ms, scratch) || stock->newest_ms > touched_ms + OTHERS_MS)
        return false;
    if (store->kept_until_ms > now_ms + ZK_STORE_KEEP_MS) /* the clock was set back */
        store->kept_until_ms = now_ms + ZK_STORE_KEEP_MS;
    zk_store_keep_touch(store, scratch);
    return true;
}

apr_status_t zk_store_keep(zk_store_t *store, bool purges, int64_t now_ms, zk_store_kept_t *kept,
                           apr_pool_t *scratch, zk_note_t *note)
{
    stock_t stock;
    apr_status_t rv;

    *kept = (zk_store_kept_t){0};
    store->kept_until_ms = 0;
    if (!purges) {
        (void)apr_file_remove(path_of(store, scratch), scratch);
        return APR_SUCCESS;
    }
    rv = take_stock(store, INT64_MAX, &stock, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (!is_known(store, &stock, now_ms, scratch)) {
        store->kept_zxid = stock.zxid;
        store->kept_until_ms = stock.files > 0 ? now_ms + ZK_STORE_KEEP_MS : 0;
        rv = write_file(store, scratch, note);
    }
    if (rv == APR_SUCCESS && now_ms < store->kept_until_ms) {
        rv = take_stock(store, store->kept_zxid, &stock, scratch, note);
        if (stock.files > 0)
            *kept = (zk_store_kept_t){store->kept_until_ms, stock.files, stock.bytes};
    }
    return rv;
}

void zk_store_keep_touch(const zk_store_t *store, apr_pool_t *scratch)
{
    if (zk_needed_verify(store->needed, NULL) == APR_SUCCESS)
        (void)apr_file_mtime_set(path_of(store, scratch), apr_time_now(), scratch);
}

int64_t zk_store_kept_zxid(const zk_store_t *store, int64_t now_ms)
{
    return now_ms < store->kept_until_ms ? store->kept_zxid : -1;
}

int64_t zk_store_foreign_zxid(const zk_store_t *store)
{
    return store->kept_until_ms > 0 ? store->kept_zxid : -1;
}

bool zk_store_is_keeping(const zk_store_t *store)
{
    return zk_store_kept_zxid(store, plat_wall_ms()) >= 0;
}

void zk_store_stop_keeping(zk_store_t *store)
{
    store->kept_until_ms = 0;
}
