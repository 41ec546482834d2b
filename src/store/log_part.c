/* log_part.c -- reads the part of the log that a learner lacks.
 *
 * It is usable only without a gap: it begins with the last record of the learner or the next one of
 * that epoch, or, if the learner has no record of an epoch yet, with a record older than that epoch or
 * with the very first one; and each record follows the one before (continuity.h, ZOOKEEPER-2846).
 *
 * Records after the last sync may be incomplete; they end the part.
 *
 * Facts: TxnLogProposalIterator.java, LearnerHandler.java; docs/developing/quorum-protocol.md. */
#include "store/datadir.h"

#include <inttypes.h>

#include "store/continuity.h"
#include "store/log_marks.h"

typedef struct log_file_part {
    int64_t after;
    int64_t seen;  /* zxid of the highest record so far; -1: none */
    bool anchored; /* the learner's last record is in this log, or it has none of its epoch */
    bool ended;    /* the caller has ended the read */
    int64_t *epoch_end;
    zk_log_end_t end;
    zk_snapshot_list_t snapshots;
    bool (*record)(void *baton, int64_t zxid, zk_str_t payload);
    void *baton;
} log_file_part_t;

/* Is it certain that the history has nothing between the two records of LINK?  ZooKeeper continues a log after a
 * leader's snapshot, which leaves a gap.  A purge may have removed that snapshot, unless an older one remains. */
static bool is_epoch_end(const zk_log_link_t *link, const zk_snapshot_list_t *snapshots, apr_pool_t *scratch)
{
    bool shows_gaps = link->named == link->after;

    for (size_t i = 0; i < snapshots->count; i++)
        shows_gaps |= snapshots->files[i].zxid <= link->after;
    return shows_gaps && zk_log_leads_on(link, snapshots, scratch);
}

/* Add one record; false when the part is not usable. */
static bool take(log_file_part_t *part, const zk_txnlog_item_t *item, apr_pool_t *scratch)
{
    int64_t before = part->seen;
    const zk_log_link_t link = {before, before > part->after ? before : part->after, item->zxid,
                                item->named_before, part->end};

    if (item->zxid <= before) /* a Java server has logged it again */
        return true;
    part->seen = item->zxid;
    part->end.path = NULL;
    if (item->zxid <= part->after) {
        part->anchored = item->zxid == part->after || zk_store_is_epoch_start(part->after);
        return true;
    }
    if (part->epoch_end != NULL && before > 0 && before <= part->after && item->zxid > part->after + 1 &&
        is_epoch_end(&(zk_log_link_t){before, before, item->zxid, link.named, link.end}, &part->snapshots, scratch))
        *part->epoch_end = before;
    part->anchored = part->anchored || zk_store_is_epoch_start(part->after) || item->zxid == part->after + 1;
    if (!part->anchored || !zk_log_leads_on(&link, &part->snapshots, scratch))
        return false;
    part->ended = !part->record(part->baton, item->zxid, item->payload);
    return true;
}

/* *USABLE false: there is a gap, or damage. */
static apr_status_t read_file(zk_store_t *store, log_file_part_t *part, const zk_data_file_t *file, bool *usable,
                              apr_pool_t *scratch, zk_note_t *note)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item = {.offset = 0};
    zk_log_mark_t last = {.file_zxid = file->zxid};
    const char *path = file->path;
    apr_status_t rv =
        zk_txnlog_reader_open(&reader, path, store->options.record_bytes_max, scratch, note);

    if (rv != APR_SUCCESS)
        return rv;
    if (store->part_marks != NULL && part->seen < 0)
        part->seen = zk_log_marks_skip(store->part_marks, reader, file->zxid, part->after);
    part->anchored |= part->seen >= 0 && (part->seen == part->after || zk_store_is_epoch_start(part->after));
    while (*usable && !part->ended) {
        rv = zk_txnlog_next(reader, &item, note);
        if (rv != APR_SUCCESS || item.find == ZK_TXNLOG_END || item.find == ZK_TXNLOG_PARTIAL) {
            part->end = (zk_log_end_t){path, item.offset, false};
            break;
        }
        *usable = item.find == ZK_TXNLOG_RECORD && take(part, &item, scratch);
        if (*usable)
            last = (zk_log_mark_t){file->zxid, item.zxid, zk_txnlog_reader_place(reader, item.offset)};
    }
    if (store->part_marks != NULL)
        zk_log_marks_add(store->part_marks, &last);
    zk_txnlog_reader_close(reader);
    return rv;
}

apr_status_t zk_store_read_log(zk_store_t *store, int64_t zxid, int64_t *epoch_end,
                               bool (*record)(void *baton, int64_t zxid, zk_str_t payload),
                               void *baton, apr_pool_t *scratch, zk_note_t *note)
{
    log_file_part_t part = {.after = zxid, .seen = -1, .epoch_end = epoch_end, .record = record, .baton = baton};
    const zk_data_file_t *files;
    size_t count;
    size_t i;
    bool usable = true;
    apr_status_t rv = zk_data_files_list(&files, &count, store->log_dir, "log", scratch, note);

    if (rv == APR_SUCCESS)
        rv = zk_data_files_list(&part.snapshots.files, &part.snapshots.count, store->snapshot_dir,
                                "snapshot", scratch, note);
    for (i = zk_data_files_find_log(files, count, zxid); rv == APR_SUCCESS && usable && !part.ended && i < count; i++)
        if (i == 0 || files[i].zxid != files[i - 1].zxid)
            rv = read_file(store, &part, &files[i], &usable, scratch, note);
    if (rv == APR_SUCCESS && (!usable || !part.anchored))
        rv = zk_note(note, ZK_E_NOT_FOUND, "the log does not lead on from zxid 0x%" PRIx64,
                     (uint64_t)zxid);
    return rv;
}
