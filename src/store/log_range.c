/* log_range.c -- reads the log on from a zxid, a part at a time, while the server goes on writing it.
 *
 * A part has no gap: each record follows the one before, and the first follows after_zxid (continuity.h).
 * Where records are missing (purged, replaced by a leader's snapshot, damaged) the part ends before the gap, and the
 * next one is refused with the zxid after which the log goes on.
 *
 * Files may be purged meanwhile: a file that is gone when it is opened counts as a gap. */
#include "store/log_range.h"

#include <inttypes.h>

#include "store/continuity.h"

typedef struct range_part {
    const zk_store_t *store;
    const zk_log_range_t *range;
    zk_log_marks_t *marks;
    int64_t seen;        /* zxid of the highest record so far; -1: none */
    int64_t passed;      /* records given to the caller */
    int64_t bytes;       /* of the log that were read */
    int64_t missed_zxid; /* the record before which there is a gap; -1: there is none */
    zk_log_mark_t last;  /* of the last record passed on */
    zk_log_end_t end;
    bool ended;
} range_part_t;

/* Handle one whole record. */
static void take(range_part_t *part, const zk_txnlog_item_t *item, int64_t file_zxid, apr_pool_t *scratch)
{
    int64_t after = part->passed > 0 ? part->seen : part->range->after_zxid;
    const zk_log_link_t link = {part->seen, after, item->zxid, item->named_before, part->end};

    if (item->zxid <= part->seen) /* a Java server has logged it again */
        return;
    if (item->zxid > part->range->upto_zxid) {
        part->ended = true;
        return;
    }
    if (item->zxid > after && !zk_store_leads_on(part->store, &link, scratch)) {
        part->missed_zxid = item->zxid;
        part->ended = true;
        return;
    }
    part->seen = item->zxid;
    part->end = (zk_log_end_t){.path = NULL};
    if (item->zxid <= after)
        return;
    part->passed++;
    part->last = (zk_log_mark_t){file_zxid, item->zxid, {.offset = item->offset}};
    part->bytes += item->length;
    part->ended =
        !part->range->txn(part->range->baton, &item->txn) || part->bytes >= part->range->bytes_max;
}

static apr_status_t read_file(range_part_t *part, const zk_data_file_t *file, apr_pool_t *scratch,
                              zk_note_t *note)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    apr_status_t rv = zk_txnlog_reader_open(&reader, file->path,
                                            part->store->options.record_bytes_max, scratch, note);

    if (rv != APR_SUCCESS) {
        part->end.is_damaged |= file->bytes >= ZK_TXNLOG_HEADER_BYTES;
        return rv;
    }
    if (part->seen == -1)
        part->seen = zk_log_marks_skip(part->marks, reader, file->zxid, part->range->after_zxid);
    while (rv == APR_SUCCESS && !part->ended) {
        rv = zk_txnlog_next(reader, &item, note);
        if (rv != APR_SUCCESS || item.find != ZK_TXNLOG_RECORD) {
            part->end = (zk_log_end_t){file->path, item.offset,
                                       part->end.is_damaged || rv != APR_SUCCESS ||
                                           (item.find != ZK_TXNLOG_END && item.find != ZK_TXNLOG_PARTIAL)};
            break; /* the next file shows whether anything is missing */
        }
        take(part, &item, file->zxid, scratch);
    }
    zk_txnlog_reader_close(reader);
    return rv;
}

apr_status_t zk_store_read_range(const zk_store_t *store, const zk_log_range_t *range,
                                 zk_log_marks_t *marks, int64_t *oldest_zxid, apr_pool_t *scratch,
                                 zk_note_t *note)
{
    range_part_t part = {.store = store, .range = range, .marks = marks, .seen = -1, .missed_zxid = -1};
    const zk_data_file_t *files;
    size_t count;
    size_t i;
    apr_status_t rv = zk_data_files_list(&files, &count, store->log_dir, "log", scratch, note);

    *oldest_zxid = -1;
    if (rv != APR_SUCCESS)
        return rv;
    for (i = zk_data_files_find_log(files, count, range->after_zxid + 1); i < count && !part.ended; i++) {
        rv = read_file(&part, &files[i], scratch, note);
        if (rv != APR_SUCCESS && part.passed == 0 && i + 1 == count)
            return rv;
    }
    zk_log_marks_add(marks, &part.last);
    if (part.passed > 0 || range->after_zxid >= range->upto_zxid)
        return APR_SUCCESS;
    if (part.missed_zxid > 0)
        *oldest_zxid = part.missed_zxid - 1;
    return zk_note(note, ZK_E_NOT_FOUND, "the log does not lead on from zxid 0x%" PRIx64,
                   (uint64_t)range->after_zxid);
}
