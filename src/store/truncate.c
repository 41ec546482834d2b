/* truncate.c -- removes transactions that a new leader does not have.
 *
 * The logs are cut after the last record to keep.  A snapshot with newer transactions would restore
 * the removed ones, so it is removed too; its name alone does not show that, because upstream's
 * snapshots are fuzzy and may hold effects of later transactions than the one they are named after
 * (ZOOKEEPER-4837).
 *
 * The records that a leader lacks were acknowledged if a majority has started without its data.  A member cannot tell
 * them from uncommitted proposals, so it keeps them as *.superseded, as it does when it receives a snapshot.
 *
 * Order: first read all files and decide; then remove snapshots, newest first, then logs, newest
 * first, then cut. After a crash in between the directory still loads some state from before the
 * truncation, and the leader requests it again.
 *
 * Facts: FileTxnLog.java (truncate), ZKDatabase.java (truncateLog). */
#include "store/datadir.h"

#include <inttypes.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/log.h"
#include "store/continuity.h"
#include "store/log_copy.h"
#include "store/log_marks.h"
#include "store/logged.h"
#include "store/needed.h"
#include "store/recover.h"
#include "store/snapshot_read.h"
#include "store/txnlog_read.h"

/* ---- snapshots with newer transactions ---- */

static apr_status_t see_node(void *baton, zk_str_t path, zk_str_t data, int64_t acl_id,
                             const zk_stat_persisted_t *stat)
{
    int64_t *newest = baton;

    (void)path;
    (void)data;
    (void)acl_id;
    if (stat->czxid > *newest)
        *newest = stat->czxid;
    if (stat->mzxid > *newest)
        *newest = stat->mzxid;
    if (stat->pzxid > *newest)
        *newest = stat->pzxid;
    return APR_SUCCESS;
}

/* Set *STAYS if the snapshot is complete and holds no transaction above ZXID.  Fails if the file cannot be read,
 * because it may be the only copy of its transactions. */
static apr_status_t check_snapshot(const zk_data_file_t *file, int64_t zxid, bool *stays, apr_pool_t *scratch,
                                   zk_note_t *note)
{
    int64_t newest = file->zxid;
    zk_store_sink_t sink = {.baton = &newest, .node = see_node};
    zk_snapshot_info_t info;
    apr_status_t rv;

    *stays = false;
    if (file->zxid > zxid || zk_snapshot_is_unfinished(file->path, scratch))
        return APR_SUCCESS;
    rv = zk_snapshot_read(file->path, INT32_MAX, &sink, &info, scratch, NULL);
    if (rv == ZK_E_CORRUPT || rv == ZK_E_TOO_LARGE)
        return APR_SUCCESS;
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot read snapshot '%s'", file->path);
    *stays = newest <= zxid && (!info.has_digest || info.digest_zxid <= zxid) &&
             (!info.has_last_zxid || info.last_zxid <= zxid);
    return APR_SUCCESS;
}

/* ---- where to cut ---- */

typedef struct cut {
    int64_t offset;
    zk_txnlog_find_t found; /* at that offset */
    int64_t zxid;           /* of a record there */
} cut_t;

/* Find the place in FILE after the last record that is not above ZXID.  With MARKS, the search begins at the nearest
 * mark instead of checking the whole file. */
static apr_status_t find_cut(const zk_store_t *store, const zk_data_file_t *file, const zk_log_marks_t *marks,
                             int64_t zxid, cut_t *cut, apr_pool_t *scratch, zk_note_t *note)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    zk_txnlog_behind_t behind = {.has_record = false};
    int64_t last = -1;
    apr_status_t rv;

    *cut = (cut_t){.found = ZK_TXNLOG_END};
    rv = zk_txnlog_reader_open(&reader, file->path, store->options.record_bytes_max, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (marks != NULL)
        last = zk_log_marks_skip(marks, reader, file->zxid, zxid);
    for (;;) {
        rv = zk_txnlog_next(reader, &item, note);
        if (rv != APR_SUCCESS || item.find != ZK_TXNLOG_RECORD || item.zxid > zxid)
            break;
        last = item.zxid > last ? item.zxid : last;
    }
    /* Records after damage cannot be read; they must not be cut off if they could be ones to
     * keep. */
    if (rv == APR_SUCCESS && (item.find == ZK_TXNLOG_PARTIAL || item.find == ZK_TXNLOG_END))
        rv = zk_txnlog_look_behind(reader, item.offset + 1, last, &behind, note);
    zk_txnlog_reader_close(reader);
    if (rv != APR_SUCCESS)
        return rv;
    if (item.find == ZK_TXNLOG_BAD_CHECKSUM || item.find == ZK_TXNLOG_BAD_BODY ||
        item.find == ZK_TXNLOG_BAD_LENGTH || (behind.has_record && behind.zxid <= zxid))
        return zk_note(note, ZK_E_CORRUPT,
                       "log file '%s' is damaged at offset %" PRId64
                       ", before the place to truncate it; look at it with 'zktool txnlog %s'",
                       file->path, item.offset, zk_store_word(file->path, scratch));
    *cut = (cut_t){item.offset, item.find, item.zxid};
    return APR_SUCCESS;
}

static apr_status_t remove_file(const zk_store_t *store, const char *path, apr_pool_t *scratch,
                                zk_note_t *note)
{
    apr_status_t rv = zk_disk_remove(path, store->faults, scratch);

    zk_info("Removing file: %s", path);
    if (rv != APR_SUCCESS && !APR_STATUS_IS_ENOENT(rv))
        return zk_note(note, rv, "cannot remove '%s'", path);
    return APR_SUCCESS;
}

/* The number of snapshots, counted from the oldest, that can be kept.  Snapshots are written one at
 * a time, so if one holds no newer transactions, neither do the older ones. */
static apr_status_t count_staying(size_t *staying, const zk_data_file_t *files, size_t count, int64_t zxid,
                                  apr_pool_t *scratch, zk_note_t *note)
{
    for (*staying = count; *staying > 0; (*staying)--) {
        bool stays;
        apr_status_t rv = check_snapshot(&files[*staying - 1], zxid, &stays, scratch, note);

        if (rv != APR_SUCCESS || stays)
            return rv;
    }
    return APR_SUCCESS;
}

/* A Java server that has logged transactions again may have later ones than ZXID in the COUNT LOGS before the one that
 * was cut, too. */
static apr_status_t cut_overlap(zk_store_t *store, const zk_data_file_t *logs, size_t count,
                                int64_t zxid, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    for (; rv == APR_SUCCESS && count > 0; count--) {
        cut_t cut;

        rv = find_cut(store, &logs[count - 1], NULL, zxid, &cut, scratch, NULL);
        if (rv != APR_SUCCESS && rv != ZK_E_CORRUPT && !APR_STATUS_IS_ENOENT(rv))
            return zk_note(note, rv, "cannot read log file '%s'", logs[count - 1].path);
        if (cut.found != ZK_TXNLOG_RECORD)
            return APR_SUCCESS;
        rv = zk_store_cut_file(store, logs[count - 1].path, cut.offset, scratch, note);
    }
    return rv;
}

/* Remove the COUNT LOGS from KEPT on, and cut the one before them at CUT unless that is its end.  With
 * SAVES_RECORDS, they remain as *.superseded. */
static apr_status_t cut_logs(zk_store_t *store, const zk_data_file_t *logs, size_t count, size_t kept, cut_t cut,
                             bool saves_records, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    for (size_t i = count; rv == APR_SUCCESS && i > kept; i--)
        rv = saves_records ? zk_store_put_log_aside(store, &logs[i - 1], scratch, note)
                           : remove_file(store, logs[i - 1].path, scratch, note);
    if (rv == APR_SUCCESS && kept < count)
        rv = zk_disk_sync_dir(store->log_dir, store->faults, note);
    if (rv == APR_SUCCESS && saves_records && cut.found == ZK_TXNLOG_RECORD)
        zk_log_copy_end(store, logs[kept - 1].path, cut.offset, cut.zxid, scratch);
    if (rv == APR_SUCCESS && cut.found != ZK_TXNLOG_END)
        rv = zk_store_cut_file(store, logs[kept - 1].path, cut.offset, scratch, note);
    return rv;
}

/* The number of LOGS that begin at ZXID or before. */
static size_t count_kept(const zk_data_file_t *logs, size_t count, int64_t zxid)
{
    while (count > 0 && logs[count - 1].zxid > zxid)
        count--;
    return count;
}

static apr_status_t truncate_files(zk_store_t *store, int64_t zxid, apr_pool_t *scratch,
                                   zk_note_t *note)
{
    const zk_data_file_t *snapshots;
    const zk_data_file_t *logs;
    size_t snapshots_count;
    size_t logs_count;
    size_t staying;
    size_t i;
    size_t kept;
    cut_t cut = {.found = ZK_TXNLOG_END};
    apr_status_t rv;

    rv = zk_data_files_list(&snapshots, &snapshots_count, store->snapshot_dir, "snapshot", scratch,
                            note);
    if (rv == APR_SUCCESS)
        rv = zk_data_files_list(&logs, &logs_count, store->log_dir, "log", scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    kept = count_kept(logs, logs_count, zxid);
    rv = count_staying(&staying, snapshots, snapshots_count, zxid, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (staying == 0 && !(kept > 0 && zk_store_is_first_zxid(logs[0].zxid)))
        return zk_note(note, ZK_E_NO_SNAPSHOT,
                       "no snapshot in '%s' is old enough to truncate to zxid 0x%" PRIx64,
                       store->snapshot_dir, (uint64_t)zxid);
    if (kept > 0)
        rv = find_cut(store, &logs[kept - 1], NULL, zxid, &cut, scratch, note);
    if (rv == ZK_E_CORRUPT && staying > 0 && snapshots[staying - 1].zxid == zxid) {
        kept--; /* a good snapshot of just this zxid needs no log */
        rv = APR_SUCCESS;
    }
    for (i = snapshots_count; rv == APR_SUCCESS && i > staying; i--)
        rv = remove_file(store, snapshots[i - 1].path, scratch, note);
    if (rv == APR_SUCCESS && staying < snapshots_count)
        rv = zk_disk_sync_dir(store->snapshot_dir, store->faults, note);
    if (rv == APR_SUCCESS)
        rv = cut_logs(store, logs, logs_count, kept, cut, true, scratch, note);
    if (rv == APR_SUCCESS && kept > 0)
        rv = cut_overlap(store, logs, kept - 1, zxid, scratch, note);
    return rv;
}

apr_status_t zk_store_truncate(zk_store_t *store, int64_t zxid, apr_pool_t *scratch,
                               zk_note_t *note)
{
    apr_status_t rv;

    zk_store_hold_files(store);
    store->last_zxid = 0; /* the load that follows finds it */
    zk_needed_forget(store);
    zk_logged_forget(store, scratch);
    rv = truncate_files(store, zxid, scratch, note);
    zk_store_let_files_go(store);
    return rv;
}

static apr_status_t withdraw_records(zk_store_t *store, int64_t zxid, apr_pool_t *scratch, zk_note_t *note)
{
    const zk_data_file_t *logs;
    size_t count, kept;
    cut_t cut = {.found = ZK_TXNLOG_END};
    apr_status_t rv = zk_data_files_list(&logs, &count, store->log_dir, "log", scratch, note);

    if (rv != APR_SUCCESS)
        return rv;
    kept = count_kept(logs, count, zxid);
    if (kept > 0)
        rv = find_cut(store, &logs[kept - 1], store->part_marks, zxid, &cut, scratch, note);
    if (rv == APR_SUCCESS)
        rv = cut_logs(store, logs, count, kept, cut, false, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    store->last_zxid = zxid;
    zk_needed_cut(store, zxid, kept > 0 ? logs[kept - 1].path : NULL, cut.offset);
    return APR_SUCCESS;
}

apr_status_t zk_store_withdraw(zk_store_t *store, int64_t zxid, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv;

    zk_store_hold_files(store);
    zk_logged_forget(store, scratch);
    rv = withdraw_records(store, zxid, scratch, note);
    zk_store_let_files_go(store);
    return rv;
}
