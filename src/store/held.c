/* held.c -- finds the highest zxid in damaged files.
 *
 * A member whose data does not load gets the data of its peers.  They may continue without its vote
 * only if they have everything that it held, so this rather returns too high a zxid: a damaged
 * record counts as if it were whole, and a snapshot holds at least the zxid in its name.  If damage
 * hides where the next record begins, whole records are searched for further on.  If there are
 * none, but other bytes than padding, the end is unknown. */
#include "store/held.h"

#include <inttypes.h>

#include "store/datadir.h"
#include "store/txnlog_read.h"

/* After damage at ITEM that hides the next record, move to the next whole one, or to the end. */
static apr_status_t skip_damage(zk_txnlog_reader_t *reader, const zk_txnlog_item_t *item,
                                int64_t zxid, bool *found, zk_note_t *note)
{
    zk_txnlog_behind_t behind;
    apr_status_t rv = zk_txnlog_look_behind(reader, item->offset, zxid, &behind, note);

    *found = rv == APR_SUCCESS && behind.has_record;
    if (*found)
        zk_txnlog_reader_seek(reader, behind.offset);
    if (rv == APR_SUCCESS && !*found && !behind.only_zeros)
        return zk_note(note, ZK_E_CORRUPT, "the log can not be read from offset %" PRId64 " on",
                       item->offset);
    return rv;
}

/* Raise *ZXID to the last record of the log at PATH. */
static apr_status_t read_log(const zk_store_t *store, const char *path, int64_t *zxid,
                             apr_pool_t *scratch, zk_note_t *note)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    bool found = true;
    apr_status_t rv =
        zk_txnlog_reader_open(&reader, path, store->options.record_bytes_max, scratch, note);

    if (rv != APR_SUCCESS)
        return rv;
    while (rv == APR_SUCCESS && found) {
        rv = zk_txnlog_next(reader, &item, note);
        if (rv != APR_SUCCESS)
            break;
        /* A zeroed block looks like the end of the log. */
        if (item.find == ZK_TXNLOG_END || item.find == ZK_TXNLOG_PARTIAL || item.find == ZK_TXNLOG_BAD_LENGTH)
            rv = skip_damage(reader, &item, *zxid, &found, note);
        else if (item.find == ZK_TXNLOG_RECORD && item.zxid > *zxid)
            *zxid = item.zxid;
        else if (item.find != ZK_TXNLOG_RECORD)
            ++*zxid;
    }
    zk_txnlog_reader_close(reader);
    return rv;
}

static apr_status_t find_highest(const zk_store_t *store, int64_t *zxid, apr_pool_t *scratch, zk_note_t *note)
{
    const zk_data_file_t *snapshots;
    const zk_data_file_t *logs;
    size_t snapshots_count = 0;
    size_t logs_count = 0;
    apr_status_t rv =
        zk_store_files_list(store, &snapshots, &snapshots_count, "snapshot", scratch, note);

    *zxid = 0;
    if (rv == APR_SUCCESS)
        rv = zk_store_files_list(store, &logs, &logs_count, "log", scratch, note);
    if (rv == APR_SUCCESS && logs_count > 0) {
        *zxid = logs[logs_count - 1].zxid;
        rv = read_log(store, logs[logs_count - 1].path, zxid, scratch, note);
    }
    if (rv == APR_SUCCESS && logs_count > 1) { /* the last one may only repeat a part of it */
        int64_t earlier = logs[logs_count - 2].zxid;

        (void)read_log(store, logs[logs_count - 2].path, &earlier, scratch, NULL);
        *zxid = earlier > *zxid ? earlier : *zxid;
    }
    if (snapshots_count > 0 && snapshots[snapshots_count - 1].zxid > *zxid)
        *zxid = snapshots[snapshots_count - 1].zxid;
    return rv;
}

/* The zxid that the files held when their damage was found; 0: unknown. */
static int64_t recorded_zxid(const zk_store_t *store, apr_pool_t *scratch)
{
    zk_marker_t marker;

    (void)zk_marker_read(&marker, store->snapshot_dir, ZK_STORE_NO_VOTE, scratch, NULL);
    return marker.state == ZK_MARKER_VALID ? marker.numbers[0] : 0;
}

apr_status_t zk_store_update_vote(const zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch, zk_note_t *note)
{
    int64_t held = recorded_zxid(store, scratch);
    bool is_marked = true;
    apr_status_t rv = zk_store_marker_find(store, ZK_STORE_NO_VOTE, &is_marked, scratch, note);

    if (!atomic_load(&store->is_damaged) && held > 0 && last_zxid >= held)
        return zk_store_marker_remove(store, ZK_STORE_NO_VOTE, scratch, note);
    if (rv != APR_SUCCESS || is_marked || !atomic_load(&store->is_damaged))
        return rv;
    if (find_highest(store, &held, scratch, NULL) == APR_SUCCESS &&
        zk_epoch_save(store, ZK_STORE_NO_VOTE, held, scratch, NULL) == APR_SUCCESS)
        return APR_SUCCESS;
    return zk_store_marker_set(store, ZK_STORE_NO_VOTE, scratch, note);
}

/* Restored data has epoch files too, but has acknowledged nothing to a leader. */
static bool has_entered_epoch(const zk_store_t *store, apr_pool_t *scratch)
{
    bool is_restored = false;
    int64_t epoch;

    if (zk_epoch_read(&epoch, store, "currentEpoch", scratch, NULL) == APR_ENOENT)
        return false;
    (void)zk_standing_find(store, ZK_STORE_UNCONFIRMED, epoch, &is_restored, scratch, NULL);
    return !is_restored;
}

apr_status_t zk_store_record_lost_logs(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    /* A standalone server may be running on a member's data, and the member's next start would not notice the loss. */
    if (store->lacks_logs && !store->options.is_only_voter &&
        (store->options.others_vote || has_entered_epoch(store, scratch)))
        return zk_store_marker_set(store, ZK_STORE_NO_VOTE, scratch, note);
    return APR_SUCCESS;
}

apr_status_t zk_store_end_repair(const zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch, zk_note_t *note)
{
    /* Without a zxid in the marker, only a leader can return the vote. */
    if (recorded_zxid(store, scratch) > last_zxid)
        return zk_store_marker_set(store, ZK_STORE_NO_VOTE, scratch, note);
    return zk_store_update_vote(store, last_zxid, scratch, note);
}

apr_status_t zk_store_held_zxid(const zk_store_t *store, int64_t *zxid, apr_pool_t *scratch,
                                zk_note_t *note)
{
    zk_store_t view = zk_store_view_damaged(store);
    int64_t in_place = recorded_zxid(store, scratch);
    apr_status_t rv = find_highest(&view, zxid, scratch, note);

    if (atomic_load(&store->awaits_logs))
        return zk_note(note, ZK_E_CORRUPT, "the transaction logs are missing");
    if (rv == APR_SUCCESS && atomic_load(&store->is_damaged))
        rv = find_highest(store, &in_place, scratch, note);
    if (in_place > *zxid)
        *zxid = in_place;
    return rv;
}
