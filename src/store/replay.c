/* replay.c -- reads the logs above a snapshot, and repairs or refuses their end.
 *
 * The question is whether acknowledged writes could be lost; txnlog_end.h answers it.  A write that
 * a crash interrupted was never acknowledged: its remains are cut off with a warning, and saved first
 * if they include whole records.  After all other damage the server refuses to start, reports the
 * place, and changes no file.
 *
 * A Java follower whose synchronisation fails logs the same transactions again: 1 2 1 2 3.  They are
 * skipped.  The last ones that repeat are compared with the first copies, because logs of two
 * histories overlap in the same way.
 *
 * Rules for each kind of damage: docs/developing/data-safety.md, "Damage".
 *
 * Facts: FileTxnLog.java (FileTxnIterator). */
#include "store/replay.h"

#include <inttypes.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/bytes.h"
#include "base/file_in_use.h"
#include "base/log.h"
#include "base/plat.h"
#include "base/plat_identity.h"
#include "checksum/checksum.h"
#include "store/continuity.h"
#include "store/log_copy.h"
#include "store/needed.h"
#include "store/recover.h"
#include "store/txnlog_end.h"

/* Of the end of a log that is looked at: longer than nearly all records. */
#define END_BYTES ((size_t)2 * 1024 * 1024)

/* Refuse the load with a note: where, what, and which command helps. */
static apr_status_t refuse(zk_replay_t *replay, const char *path, int64_t offset, int64_t zxid,
                           const char *why)
{
    int64_t good = replay->seen_zxid > 0 ? replay->seen_zxid : 0;
    const char *word = zk_store_word(path, replay->scratch);

    return zk_note(
        replay->note, ZK_E_CORRUPT,
        "log file '%s' is damaged at offset %" PRId64 " (zxid 0x%" PRIx64
        "): %s; nothing was changed. Look at it with 'zktool txnlog %s'; to give up what "
        "follows zxid 0x%" PRIx64 ", put in its place what 'zktool txnlog -c -z 0x%" PRIx64
        " %s' makes; a member of an ensemble may also start from an empty directory",
        path, offset, (uint64_t)zxid, why, word, (uint64_t)good, (uint64_t)good, word);
}

/* ---- records ---- */

/* Before a new epoch or an empty last log, no gap in zxids shows lost records: check whether the
 * file before has unread records above AFTER_ZXID. */
static apr_status_t check_stop(zk_replay_t *replay, int64_t after_zxid)
{
    const char *path = replay->stopped_in;
    zk_txnlog_reader_t *reader;
    zk_txnlog_behind_t behind;
    apr_status_t rv;

    if (path == NULL)
        return APR_SUCCESS;
    rv = zk_txnlog_reader_open(&reader, path, replay->store->options.record_bytes_max,
                               replay->scratch, replay->note);
    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_txnlog_look_behind(reader, replay->stopped_at, after_zxid, &behind, replay->note);
    zk_txnlog_reader_close(reader);
    if (rv == APR_SUCCESS && behind.has_record)
        rv = refuse(replay, path, replay->stopped_at, behind.zxid,
                    "records follow that cannot be reached");
    return rv;
}

/* Of the header only: a Java server may log a transaction once with its digest, and once without. */
static zk_replay_known_t known_of(const zk_txnlog_item_t *item)
{
    const zk_txn_header_t *header = &item->txn.header;
    uint64_t request = (uint64_t)(uint32_t)header->cxid << 32 | (uint32_t)header->type;

    return (zk_replay_known_t){item->zxid,
                               ((uint64_t)header->time * 31 + (uint64_t)header->client_id) * 31 + request};
}

/* Is ITEM, which is not above the highest record so far, a copy of an earlier one? */
static bool is_repeated(const zk_replay_t *replay, const zk_txnlog_item_t *item)
{
    int64_t oldest =
        replay->known_count > ZK_REPLAY_KNOWN_MAX ? replay->known_count - ZK_REPLAY_KNOWN_MAX : 0;
    int64_t low = oldest;
    int64_t high = replay->known_count;

    if (item->zxid <= replay->loaded->snapshot_zxid)
        return true;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        const zk_replay_known_t *known = &replay->known[middle % ZK_REPLAY_KNOWN_MAX];

        if (known->zxid == item->zxid)
            return known->mark == known_of(item).mark;
        if (known->zxid < item->zxid)
            low = middle + 1;
        else
            high = middle;
    }
    return oldest > 0 && low == oldest; /* too long ago to compare */
}

/* Of the snapshots above the loaded one only a damaged one shows a break: no server goes on from an unfinished one. */
static bool leads_on(const zk_replay_t *replay, const zk_log_link_t *link)
{
    static const zk_snapshot_list_t none = {NULL, 0};

    return replay->damaged_zxid >= 0 ? zk_store_leads_on(replay->store, link, replay->scratch)
                                     : zk_log_leads_on(link, &none, replay->scratch);
}

static apr_status_t check_order(zk_replay_t *replay, const char *path, const zk_txnlog_item_t *item)
{
    int64_t before = replay->loaded->last_zxid;
    const zk_log_link_t link = {
        .seen = before, .after = before, .zxid = item->zxid, .named = item->named_before};

    if (item->zxid < replay->seen_zxid)
        return refuse(replay, path, item->offset, item->zxid,
                      "its zxid is lower than the one before, and it repeats no earlier record");
    if (item->zxid > ZK_ZXID_MAX)
        return refuse(replay, path, item->offset, item->zxid, "the zxid is out of range");
    if (item->zxid <= replay->loaded->snapshot_zxid || item->zxid == before)
        return APR_SUCCESS;
    if (replay->first_is_free && replay->loaded->txns_count == 0)
        return APR_SUCCESS;
    if (item->zxid != before + 1 && zk_log_may_follow(before, item->zxid)) {
        apr_status_t rv = check_stop(replay, replay->seen_zxid);

        if (rv != APR_SUCCESS)
            return rv;
    }
    if (!leads_on(replay, &link))
        return zk_note(replay->note, ZK_E_CORRUPT,
                       "transactions are missing: after zxid 0x%" PRIx64 " comes 0x%" PRIx64
                       " in log file '%s' at offset %" PRId64
                       "; nothing was changed. If a log file was moved away, put it back. To give up the later "
                       "transactions, %s. 'zktool check %s %s' shows what each file holds",
                       (uint64_t)before, (uint64_t)item->zxid, path, item->offset,
                       item->offset == ZK_TXNLOG_HEADER_BYTES ? "move this log and all later ones away"
                                                              : "use 'zktool recover'",
                       zk_store_word(replay->store->options.data_dir, replay->scratch),
                       zk_store_word(replay->store->log_parent, replay->scratch));
    return APR_SUCCESS;
}

static apr_status_t take_record(zk_replay_t *replay, const char *path, const zk_txnlog_item_t *item)
{
    bool repeats = item->zxid <= replay->seen_zxid && is_repeated(replay, item);
    apr_status_t rv = repeats ? APR_SUCCESS : check_order(replay, path, item);

    if (rv != APR_SUCCESS)
        return rv;
    replay->recent[replay->recent_count++ % ZK_STORE_GROUP_RECORDS_MAX] = item->offset;
    replay->last_end = item->end_offset;
    if (repeats)
        return APR_SUCCESS;
    replay->seen_zxid = item->zxid;
    replay->stopped_in = NULL;
    replay->known[replay->known_count++ % ZK_REPLAY_KNOWN_MAX] = known_of(item);
    if (item->zxid <= replay->loaded->snapshot_zxid)
        return APR_SUCCESS;
    if (replay->sink->txn != NULL) {
        rv = replay->sink->txn(replay->sink->baton, &item->txn, item->payload);
        if (rv != APR_SUCCESS)
            return zk_note(replay->note, rv,
                           "record of zxid 0x%" PRIx64 " in '%s' at offset %" PRId64
                           " was not accepted",
                           (uint64_t)item->zxid, path, item->offset);
    }
    replay->loaded->last_zxid = item->zxid;
    replay->loaded->txns_count++;
    return APR_SUCCESS;
}

/* ---- the end of a file ---- */

static apr_status_t cut_tail(zk_replay_t *replay, const char *path, const zk_txnlog_item_t *item)
{
    replay->loaded->torn_tail = true;
    zk_warn(
        "Last transaction was partial: log file %s is torn at offset %" PRId64
        ", in the record%s 0x%" PRIx64 "; %s there",
        path, item->offset, item->has_zxid ? " of zxid" : " after zxid",
        (uint64_t)(item->has_zxid ? item->zxid : (replay->seen_zxid > 0 ? replay->seen_zxid : 0)),
        replay->repair ? "cut" : "to be cut");
    if (!replay->repair)
        return APR_SUCCESS;
    return zk_store_cut_file(replay->store, path, item->offset, replay->scratch, replay->note);
}

/* Save LOG under a new name that no server reads or purges, and cut it at the hole at OFFSET. */
static apr_status_t cut_hole(zk_replay_t *replay, const zk_data_file_t *log, int64_t offset)
{
    zk_store_t *store = replay->store;
    apr_pool_t *scratch = replay->scratch;
    const char *name = apr_psprintf(scratch, "%s/log-%" APR_UINT64_T_HEX_FMT ".torn", store->log_dir,
                                    (apr_uint64_t)log->zxid);
    const char *saved = name;
    apr_file_t *file;
    apr_finfo_t info;
    apr_status_t rv;

    replay->loaded->torn_tail = true;
    if (!replay->repair)
        return APR_SUCCESS;
    for (int number = 1; apr_stat(&info, saved, APR_FINFO_TYPE, scratch) == APR_SUCCESS; number++)
        saved = apr_psprintf(scratch, "%s.%d", name, number);
    rv = plat_copy_create(&file, saved, APR_FOPEN_EXCL, log->path, scratch);
    if (rv == APR_SUCCESS) {
        rv = zk_log_copy_whole(store, log->path, file, scratch);
        if (rv == APR_SUCCESS)
            rv = zk_disk_sync_dir(store->log_dir, store->faults, NULL);
        if (rv != APR_SUCCESS)
            (void)apr_file_remove(saved, scratch);
    }
    if (rv != APR_SUCCESS)
        return zk_note(replay->note, rv, "cannot save '%s' as '%s' before truncating it", log->path, saved);
    zk_warn("The %s. The log is truncated, and the original is saved as '%s'",
            zk_txnlog_describe_hole(log->path, offset, scratch), saved);
    return zk_store_cut_file(store, log->path, offset, scratch, replay->note);
}

/* A record above the limit that is not complete: damage, or an unfinished write of a server with a
 * larger limit.  With that limit set here, the two can be distinguished. */
static const char *describe_length(const zk_replay_t *replay, const zk_txnlog_item_t *item)
{
    if (item->length < 0)
        return "the length is negative";
    return apr_psprintf(replay->scratch,
                        "the record is not whole, and its length of %" APR_INT64_T_FMT
                        " bytes is above this server's limit of %" APR_INT64_T_FMT
                        " (if the server that wrote it had a larger jute.maxbuffer, start with the "
                        "same)",
                        item->length, replay->store->options.record_bytes_max);
}

/* The records of FILE end with ITEM, which is not a valid one: continue, repair or refuse. */
static apr_status_t take_end(zk_replay_t *replay, zk_txnlog_reader_t *reader, const zk_data_file_t *file,
                             const zk_txnlog_item_t *item, bool is_last)
{
    zk_txnlog_end_t end;
    apr_status_t rv;

    if (!is_last) {
        replay->stopped_in = file->path;
        replay->stopped_at = item->offset;
        if (item->find == ZK_TXNLOG_END || item->find == ZK_TXNLOG_PARTIAL)
            return APR_SUCCESS; /* the next log shows whether records are missing */
    }
    rv = zk_txnlog_judge_end(&end, reader, item, replay->seen_zxid, replay->scratch, replay->note);
    if (rv != APR_SUCCESS || end.verdict == ZK_TXNLOG_CLEAN)
        return rv;
    if (end.verdict == ZK_TXNLOG_TORN && is_last)
        return cut_tail(replay, file->path, item);
    if (end.verdict == ZK_TXNLOG_TORN && item->find == ZK_TXNLOG_BAD_LENGTH)
        return APR_SUCCESS;
    /* Files that were set aside have lost the paddock.zxid that proved their damage. */
    if (end.verdict == ZK_TXNLOG_HOLE && is_last && replay->store->aside == NULL)
        return cut_hole(replay, file, item->offset);
    return refuse(replay, file->path, item->offset, item->has_zxid ? item->zxid : end.behind.zxid,
                  item->find == ZK_TXNLOG_BAD_LENGTH ? describe_length(replay, item) : end.why);
}

static bool is_all_zero(const char *path, apr_pool_t *scratch)
{
    char *block = apr_palloc(scratch, 65536);
    apr_file_t *file;
    apr_size_t got = 65536;
    apr_status_t rv;

    if (zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, scratch) != APR_SUCCESS)
        return false;
    while ((rv = apr_file_read(file, block, &got)) == APR_SUCCESS && block[0] == 0 &&
           memcmp(block, block + 1, got - 1) == 0)
        got = 65536;
    apr_file_close(file);
    return APR_STATUS_IS_EOF(rv);
}

/* A crash can leave the newest file without a header; no write in it was ever acknowledged. */
static apr_status_t remove_stillborn(zk_replay_t *replay, const char *path)
{
    apr_status_t rv = APR_SUCCESS;

    zk_warn("Delete empty tail log file to recover from corruption file: %s", path);
    if (!replay->repair)
        return APR_SUCCESS;
    rv = zk_disk_remove(path, replay->store->faults, replay->scratch);
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(replay->store->log_dir, replay->store->faults, NULL);
    if (rv != APR_SUCCESS)
        return zk_note(replay->note, rv, "cannot remove '%s'", path);
    return APR_SUCCESS;
}

static apr_status_t replay_file(zk_replay_t *replay, const zk_data_file_t *file, bool is_last)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    zk_str_t payloads[ZK_STORE_AHEAD_MAX];
    uint64_t number = 0;
    apr_status_t rv;

    if (is_last &&
        (file->bytes < ZK_TXNLOG_HEADER_BYTES || is_all_zero(file->path, replay->scratch)))
        return remove_stillborn(replay, file->path);
    rv = zk_txnlog_reader_open(&reader, file->path, replay->store->options.record_bytes_max,
                               replay->scratch, replay->note);
    if (rv == APR_SUCCESS)
        zk_txnlog_read_ahead(reader);
    replay->last_path = file->path;
    replay->last_end = ZK_TXNLOG_HEADER_BYTES;
    replay->recent_count = 0;
    while (rv == APR_SUCCESS) {
        if (replay->sink->ahead != NULL && number++ % ZK_STORE_AHEAD_MAX == 0)
            replay->sink->ahead(replay->sink->baton, payloads,
                                zk_txnlog_peek(reader, payloads, ZK_STORE_AHEAD_MAX));
        rv = zk_txnlog_next(reader, &item, replay->note);
        if (rv != APR_SUCCESS)
            break;
        if (item.find != ZK_TXNLOG_RECORD) {
            rv = take_end(replay, reader, file, &item, is_last);
            break;
        }
        rv = take_record(replay, file->path, &item);
    }
    if (reader != NULL)
        zk_txnlog_reader_close(reader);
    if (rv == APR_SUCCESS && replay->repair && replay->recent_count > 0)
        zk_needed_add_log(replay->store, file->path, replay->seen_zxid, replay->last_end);
    if (rv == APR_SUCCESS && replay->last_end < file->bytes / 2)
        APR_ARRAY_PUSH(replay->padded, zk_data_file_t) = *file;
    return rv;
}

/* Read the END_BYTES of FILE that end at offset END, if it has more. */
static bool read_before(apr_file_t *file, int64_t end, uint8_t *block)
{
    return end > (int64_t)END_BYTES &&
           plat_file_read_at(file, block, END_BYTES, end - (int64_t)END_BYTES) == APR_SUCCESS;
}

/* The zxid of the record that ends where the SIZE bytes at BLOCK end; -1: there is none. */
static int64_t zxid_at_end(const uint8_t *block, size_t size)
{
    size_t length = ZK_TXN_HEADER_BYTES;

    if (size == 0 || block[size - 1] != ZK_TXNLOG_END_BYTE)
        return -1;
    for (; length + ZK_TXNLOG_RECORD_OVERHEAD <= size; length++) {
        const uint8_t *at = block + size - length - ZK_TXNLOG_RECORD_OVERHEAD;

        if (zk_get_u32(at + 8) == length && zk_get_u64(at) == zk_adler32(1, at + 12, length))
            return (int64_t)zk_get_u64(at + 24);
    }
    return -1;
}

/* The zxid of the last record of the log at PATH, without reading what is before it; -1: not known. */
static int64_t last_zxid_of(const char *path, int64_t bytes, apr_pool_t *scratch)
{
    uint8_t *block = zk_malloc(END_BYTES);
    int64_t zxid = -1;
    size_t used = 0;
    apr_file_t *file;

    if (zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, scratch) == APR_SUCCESS) {
        while (used == 0 && read_before(file, bytes, block)) {
            for (used = END_BYTES; used > 0 && block[used - 1] == 0;)
                used--;
            bytes -= (int64_t)(END_BYTES - used);
        }
        if (used > 0 && read_before(file, bytes, block))
            zxid = zxid_at_end(block, END_BYTES);
        apr_file_close(file);
    }
    zk_free(block);
    return zxid;
}

/* Does FILES[AT] begin right after the snapshot, while the file before it ends at or below the snapshot? */
static bool needs_no_earlier(const zk_replay_t *replay, const zk_data_file_t *files, size_t at)
{
    int64_t snapshot_zxid = replay->loaded->snapshot_zxid;
    int64_t last_zxid;

    if (!replay->loaded->has_snapshot || at == 0 || files[at].zxid != snapshot_zxid + 1 ||
        files[at].bytes <= ZK_TXNLOG_HEADER_BYTES || is_all_zero(files[at].path, replay->scratch))
        return false;
    last_zxid = last_zxid_of(files[at - 1].path, files[at - 1].bytes, replay->scratch);
    return last_zxid >= 0 && last_zxid <= snapshot_zxid;
}

/* Files that hold records above the snapshot: those with a name above it and, unless its end shows
 * that it is not needed, the one before.  Of several files with the same zxid only the one with the
 * fewest parts in its name is read: the others are output of a tool. */
apr_status_t zk_replay_logs(zk_replay_t *replay, const zk_data_file_t *files, size_t count)
{
    size_t first = 0;
    size_t last = count;
    size_t i;
    apr_status_t rv = APR_SUCCESS;

    for (i = 0; i < count; i++)
        if ((files[i].zxid <= replay->loaded->snapshot_zxid ||
             needs_no_earlier(replay, files, i)) &&
            (i == 0 || files[i].zxid != files[i - 1].zxid))
            first = i;
    while (last > 1 && files[last - 1].zxid == files[last - 2].zxid)
        last--;
    for (i = first; rv == APR_SUCCESS && i < count; i++) {
        if (i > 0 && files[i].zxid == files[i - 1].zxid) {
            zk_warn("Ignoring %s: another log file begins at the same zxid", files[i].path);
            continue;
        }
        /* An emptied log from before the snapshot counts as deleted: the next log shows whether records are missing. */
        if (files[i].bytes > 0 || files[i].zxid > replay->loaded->snapshot_zxid || i + 1 == last)
            rv = replay_file(replay, &files[i], i + 1 == last);
    }
    return rv == APR_SUCCESS ? check_stop(replay, replay->loaded->last_zxid) : rv;
}

/* ---- the end of the last log ---- */

/* Write again the records that one failed sync can have covered, before they are trusted. */
apr_status_t zk_replay_settle(zk_replay_t *replay)
{
    int64_t from = 0;

    if (replay->last_path == NULL)
        return APR_SUCCESS;
    if (replay->recent_count > ZK_STORE_GROUP_RECORDS_MAX)
        from = replay->recent[replay->recent_count % ZK_STORE_GROUP_RECORDS_MAX];
    return zk_store_settle_tail(replay->store, replay->last_path, from, replay->last_end,
                                replay->scratch, replay->note);
}
