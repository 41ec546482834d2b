/* log_marks.c -- remembers places in logs; see log_marks.h. */
#include "store/log_marks.h"

static void lock(const zk_log_marks_t *marks)
{
    if (marks->lock != NULL)
        apr_thread_mutex_lock(marks->lock);
}

static void unlock(const zk_log_marks_t *marks)
{
    if (marks->lock != NULL)
        apr_thread_mutex_unlock(marks->lock);
}

void zk_log_marks_add(zk_log_marks_t *marks, const zk_log_mark_t *mark)
{
    if (mark->place.offset == 0)
        return;
    lock(marks);
    marks->items[marks->next] = *mark;
    marks->next = (marks->next + 1) % ZK_LOG_MARKS_MAX;
    unlock(marks);
}

int64_t zk_log_marks_skip(const zk_log_marks_t *marks, zk_txnlog_reader_t *reader, int64_t file_zxid,
                          int64_t after)
{
    static const zk_txnlog_place_t first = {.offset = ZK_TXNLOG_HEADER_BYTES};
    zk_log_mark_t best = {.zxid = -1};
    zk_txnlog_item_t item;

    lock(marks);
    for (size_t i = 0; i < ZK_LOG_MARKS_MAX; i++) {
        const zk_log_mark_t *mark = &marks->items[i];

        if (mark->file_zxid == file_zxid && mark->place.offset > 0 && mark->zxid <= after && mark->zxid > best.zxid)
            best = *mark;
    }
    unlock(marks);
    if (best.zxid < 0)
        return -1;
    if (zk_txnlog_reader_go_to(reader, &best.place) == APR_SUCCESS &&
        zk_txnlog_next(reader, &item, NULL) == APR_SUCCESS && item.find == ZK_TXNLOG_RECORD &&
        item.zxid == best.zxid)
        return item.zxid;
    (void)zk_txnlog_reader_go_to(reader, &first); /* if this fails, so does the next read */
    return -1;
}
