/* times.c -- finds the record that belongs to a time or a zxid, by a search over the first records of files.
 *
 * The times of records are those of the leader's clock, so they go back when that clock is corrected, or when a leader
 * with another clock takes over.  A time can then occur more than once, and the logs do not show which clock was right.
 * Reading all logs would take too long, so the search reads those in which the time is likely to occur.
 *
 * An archive can have thousands of logs on an object store, where each open is a request.  So the search bisects,
 * and then looks at the logs around its result.  It looks at all logs only if it notices a time that goes back. */
#include "history/history.h"

#include <inttypes.h>

enum { NEIGHBORS = 8 }; /* on each side */

typedef struct log_start {
    int64_t zxid, time_ms;
} log_start_t;

/* An occurrence of the time is a record that is not later, and whose successor is later or absent. */
typedef struct time_search {
    int64_t time_ms;
    bool wants_first;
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

/* Narrow the files from *FIRST to before *END down to those around TIME_MS.  False if a time goes back. */
static bool bisect(const zk_history_t *history, int64_t time_ms, size_t *first, size_t *end, apr_pool_t *scratch)
{
    size_t low = *first, high = *end - 1;
    int64_t low_ms = first_time(history, low, scratch), high_ms = first_time(history, high, scratch);

    if (high_ms < 0) /* the newest log may have no record yet */
        high_ms = first_time(history, --high, scratch);
    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;
        int64_t middle_ms = first_time(history, middle, scratch);

        if (middle_ms < low_ms || middle_ms > high_ms)
            return false;
        *(middle_ms <= time_ms ? &low : &high) = middle;
        *(middle_ms <= time_ms ? &low_ms : &high_ms) = middle_ms;
    }
    *first = low > NEIGHBORS ? low - NEIGHBORS : 0;
    *end = high + NEIGHBORS < *end ? high + NEIGHBORS : *end;
    return true;
}

/* The starts of file FIRST, and of all others before END that have a record.  One more element marks the end. */
static const log_start_t *read_starts(const zk_history_t *history, size_t first, size_t end, apr_pool_t *scratch)
{
    log_start_t *starts = apr_palloc(scratch, (end - first + 1) * sizeof(*starts));
    size_t count = 0;

    for (size_t i = first; i < end; i++) {
        if (count > 0 && history->logs[i].zxid == starts[count - 1].zxid)
            continue;
        starts[count] = (log_start_t){history->logs[i].zxid, first_time(history, i, scratch)};
        if (count == 0 || starts[count].time_ms >= 0)
            count++;
    }
    starts[count] = (log_start_t){INT64_MAX, INT64_MAX};
    return starts;
}

/* The starts of the files around TIME_MS; NULL if all files must be looked at. */
static const log_start_t *read_near_starts(const zk_history_t *history, int64_t time_ms, bool *has_last,
                                           apr_pool_t *scratch)
{
    size_t first = 0, end = history->logs_count;
    const log_start_t *starts, *start;

    if (end <= 4 * NEIGHBORS || !bisect(history, time_ms, &first, &end, scratch))
        return NULL;
    starts = read_starts(history, first, end, scratch);
    for (start = starts; start[1].zxid != INT64_MAX; start++)
        if (start[1].time_ms < start->time_ms)
            return NULL;
    if (end < history->logs_count && start->time_ms <= time_ms)
        return NULL;
    *has_last = end == history->logs_count;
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

static bool is_found(const time_search_t *search)
{
    return search->wants_first && search->first_zxid >= 0;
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
    } while (item != NULL && item->zxid < start[1].zxid && !is_found(search));
    zk_history_reader_close(reader);
}

int64_t zk_history_find_time(const zk_history_t *history, int64_t time_ms, apr_pool_t *scratch,
                             zk_note_t *doubt)
{
    time_search_t search = {time_ms, doubt == NULL, -1, -1, -1, {""}};
    bool has_last = true;
    const log_start_t *starts = read_near_starts(history, time_ms, &has_last, scratch);

    if (starts == NULL)
        starts = read_starts(history, 0, history->logs_count, scratch);
    for (const log_start_t *start = starts; start->zxid != INT64_MAX && !is_found(&search); start++) {
        /* The file that spans the time, and the next, which may begin with the wrong clock of a fresh boot. */
        bool is_near = start[1].time_ms > time_ms &&
                       (start == starts || start->time_ms <= time_ms || start[-1].time_ms <= time_ms);
        bool goes_back = start->time_ms > time_ms && start[1].time_ms < start->time_ms;

        if (start[1].zxid == INT64_MAX ? has_last : is_near || goes_back)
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

int64_t zk_history_find_zxid(const zk_history_t *history, int64_t zxid, apr_pool_t *scratch)
{
    int64_t found = -1;

    for (size_t i = history->logs_count; i > 0 && found < 0; i--) { /* a file may have no record */
        const zk_txnlog_item_t *item;
        zk_history_reader_t *reader;

        if (history->logs[i - 1].zxid > zxid)
            continue;
        zk_history_reader_open(&reader, history, history->logs[i - 1].zxid - 1, true, scratch);
        while (found < zxid && (item = next_there_is(reader, NULL)) != NULL && item->zxid <= zxid)
            found = item->zxid;
        zk_history_reader_close(reader);
    }
    return found;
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
