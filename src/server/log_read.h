/* log_read.h -- collects the records of the log that a learner lacks, in several steps and on any thread. */
#ifndef ZK_SERVER_LOG_READ_H
#define ZK_SERVER_LOG_READ_H

#include "server/disk_thread.h"

typedef struct zk_log_read {
    zk_disk_report_t *report; /* with the records above its zxid so far */
    size_t capacity;          /* of the report's arrays */
    int64_t bytes_left;
    bool is_part; /* the limit ends the read, instead of failing it */
} zk_log_read_t;

/* Add the next records of STORE to READ, up to its limit or the end of the log, and set the status of its report. */
void zk_log_read_continue(zk_log_read_t *read, zk_store_t *store);

/* Has READ reached its limit? */
bool zk_log_read_is_full(const zk_log_read_t *read);

#endif
