/* times.c -- finds the zxid that belongs to a time, by a search over the first records of files.
 *
 * The times of records are those of the leader's clock, so they go back when that clock is corrected, or when a leader
 * with another clock takes over.  A time can then occur more than once, and the logs do not show which clock was right.
 * Reading all logs would take too long, so the search reads those in which the time is likely to occur. */
#include "history/history.h"

#include <inttypes.h>

typedef struct log_start {
    int64_t zxid, time_ms;
} log_start_t;

/* An occurrence of the time is a record that is not later, and whose successor is later or absent. */
typedef struct time_search {
    int64_t time_ms;
    int64_t open_zxid;             /* of the last record read; -1 if it is later */
    int64_t first_zxid, last_zxid; /* occurrences; -1: none */
    zk_note_t gap;                 /* after the first occurrence */
} time_search_t;

/* The time of the first record of file NUMBER; -1 if it has none. */
static int64_t first_time(const zk_history_t *history, size_t number, apr_pool_t *scratch)
{
    zk_txnlog_reader_t *log;
    zk_txnlog_item_t item;
    int64_t time_ms = -1;
    apr_pool_t *pool;

    apr_pool_create(&pool, scratch);
    if (zk_txnlog_reader_open_packed(&log, history->logs[number].path, ZK_HISTORY_RECORD_BYTES_MAX,
                                     pool, NULL) == APR_SUCCESS) {
        if (zk_txnlog_next(log, &item, NULL) == APR_SUCCESS && item.find == ZK_TXNLOG_RECORD)
            time_ms = item.txn.header.time;
        zk_txnlog_reader_close(log);
    }
    apr_pool_destroy(pool);
    return time_ms;
}

/* The starts of the first file, and of all others that have a record.  One more element marks the end. */
static const log_start_t *read_starts(const zk_history_t *history, apr_pool_t *scratch)
{
    log_start_t *starts = apr_palloc(scratch, (history->logs_count + 1) * sizeof(*starts));
    size_t count = 0;

    for (size_t i = 0; i < history->logs_count; i++) {
        if (count > 0 && history->logs[i].zxid == starts[count - 1].zxid)
            continue;
        starts[count] = (log_start_t){history->logs[i].zxid, first_time(history, i, scratch)};
        if (count == 0 || starts[count].time_ms >= 0)
            count++;
    }
    starts[count] = (log_start_t){INT64_MAX, INT64_MAX};
    return starts;
}

/* The next record after any gap, which GAP (may be NULL) then describes; NULL at the end. */
static const zk_txnlog_item_t *next_there_is(zk_history_reader_t *reader, zk_note_t *gap)
{
    const zk_txnlog_item_t *item;

    if (gap != NULL)
        gap->text[0] = '\0';
    while (zk_history_next(reader, &item, gap) != APR_SUCCESS)
        ;
    return item;
}

/* Search from START up to and including the first record of the next file. */
static void search_file(time_search_t *search, const zk_history_t *history, const log_start_t *start,
                        apr_pool_t *scratch)
{
    const zk_txnlog_item_t *item;
    zk_history_reader_t *reader;
    zk_note_t gap;

    zk_history_reader_open(&reader, history, start->zxid - 1, true, scratch);
    do {
        item = next_there_is(reader, &gap);
        if (item != NULL && item->txn.header.time <= search->time_ms) {
            search->open_zxid = item->zxid;
        } else if (search->open_zxid >= 0) {
            if (search->first_zxid < 0) {
                search->first_zxid = search->open_zxid;
                search->gap = gap;
            }
            search->last_zxid = search->open_zxid;
            search->open_zxid = -1;
        } else if (search->first_zxid < 0 && start->time_ms < 0 && *gap.text != '\0') {
            search->gap = gap;
        }
    } while (item != NULL && item->zxid < start[1].zxid);
    zk_history_reader_close(reader);
}

int64_t zk_history_find_time(const zk_history_t *history, int64_t time_ms, apr_pool_t *scratch,
                             zk_note_t *doubt)
{
    time_search_t search = {time_ms, -1, -1, -1, {""}};
    const log_start_t *starts = read_starts(history, scratch);

    for (const log_start_t *start = starts; start->zxid != INT64_MAX; start++) {
        /* The file that spans the time, and the next, which may begin with the wrong clock of a fresh boot. */
        bool is_near = start[1].time_ms > time_ms &&
                       (start == starts || start->time_ms <= time_ms || start[-1].time_ms <= time_ms);
        bool goes_back = start->time_ms > time_ms && start[1].time_ms < start->time_ms;

        if (is_near || goes_back || start[1].zxid == INT64_MAX)
            search_file(&search, history, start, scratch);
    }
    if (doubt == NULL)
        return search.first_zxid;
    *doubt = search.gap;
    if (search.first_zxid != search.last_zxid)
        zk_note(doubt, APR_SUCCESS,
                "a clock was set back, so that time occurs first after zxid 0x%" PRIx64
                " and last after zxid 0x%" PRIx64 "; give a zxid instead",
                (uint64_t)search.first_zxid, (uint64_t)search.last_zxid);
    return search.last_zxid;
}

int64_t zk_history_time_after(const zk_history_t *history, int64_t zxid, apr_pool_t *scratch)
{
    const zk_txnlog_item_t *item;
    zk_history_reader_t *reader;
    int64_t time_ms;

    zk_history_reader_open(&reader, history, zxid, true, scratch);
    item = next_there_is(reader, NULL);
    time_ms = item != NULL ? item->txn.header.time : -1;
    zk_history_reader_close(reader);
    return time_ms;
}
