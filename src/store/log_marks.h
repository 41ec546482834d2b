/* log_marks.h -- remembers places in logs, so that a reader can go on at once where another has ended.
 *
 * A mark is only a hint: what it points to is compared before it is used.  Threads can share marks that have a lock. */
#ifndef ZK_STORE_LOG_MARKS_H
#define ZK_STORE_LOG_MARKS_H

#include <apr_thread_mutex.h>

#include "store/txnlog_read.h"

enum { ZK_LOG_MARKS_MAX = 1024 };

/* Where the record of ZXID begins. */
typedef struct zk_log_mark {
    int64_t file_zxid; /* in the name of its file */
    int64_t zxid;
    zk_txnlog_place_t place; /* offset 0: no mark */
} zk_log_mark_t;

typedef struct zk_log_marks {
    zk_log_mark_t items[ZK_LOG_MARKS_MAX]; /* the oldest is replaced */
    size_t next;
    apr_thread_mutex_t *lock; /* may be NULL */
} zk_log_marks_t;

void zk_log_marks_add(zk_log_marks_t *marks, const zk_log_mark_t *mark);

/* READER has just opened the log of FILE_ZXID: move it past the last marked record that is not above AFTER.  Returns
 * the zxid of that record; -1, with READER at the first record, if there is none. */
int64_t zk_log_marks_skip(const zk_log_marks_t *marks, zk_txnlog_reader_t *reader, int64_t file_zxid,
                          int64_t after);

#endif
