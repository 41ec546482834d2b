/* times.c -- finds the zxid that belongs to a time, by a search over the first records of files.
 *
 * The times of records are those of the leader's clock.  They increase, except for a step back when
 * a leader with another clock takes over; what was at a time then ends with the first later
 * record. */
#include "history/history.h"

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

/* The last file that begins at or before TIME_MS, or the first file.  Files without a record are
 * passed over. */
static size_t find_file(const zk_history_t *history, int64_t time_ms, apr_pool_t *scratch)
{
    size_t low = 0;
    size_t high = history->logs_count;
    size_t best = 0;

    while (low < high) {
        size_t middle = low + (high - low) / 2;
        size_t readable = middle;
        int64_t found = first_time(history, readable, scratch);

        while (found < 0 && readable > low)
            found = first_time(history, --readable, scratch);
        if (found > time_ms) {
            high = readable;
        } else {
            best = found >= 0 ? readable : best;
            low = middle + 1;
        }
    }
    return best;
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

int64_t zk_history_find_time(const zk_history_t *history, int64_t time_ms, apr_pool_t *scratch,
                             zk_note_t *gap)
{
    const zk_txnlog_item_t *item;
    zk_history_reader_t *reader;
    int64_t zxid = -1;
    size_t number;

    if (history->logs_count == 0)
        return -1;
    number = find_file(history, time_ms, scratch);
    zk_history_reader_open(&reader, history, history->logs[number].zxid - 1, true, scratch);
    while ((item = next_there_is(reader, gap)) != NULL && item->txn.header.time <= time_ms)
        zxid = item->zxid;
    zk_history_reader_close(reader);
    return zxid;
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
