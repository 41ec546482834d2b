/* log_range.h -- reads the log on from a zxid, a part at a time, while the server goes on writing it.
 *
 * The caller remembers the zxid, not a place in a file, so it may come back after a restart or ask another
 * server.  Marks make the common case fast: whoever goes on where a part has ended finds the place at once. */
#ifndef ZK_STORE_LOG_RANGE_H
#define ZK_STORE_LOG_RANGE_H

#include "store/log_marks.h"
#include "store/store.h"

typedef struct zk_log_range {
    int64_t after_zxid;
    int64_t upto_zxid; /* everything up to it is on disk */
    int64_t bytes_max; /* of the log, after which the part ends; at least one record is read */
    bool (*txn)(void *baton, const zk_txn_decoded_t *txn); /* false: the part ends with this one */
    void *baton;
} zk_log_range_t;

/* Pass the records of RANGE to its callback, oldest first and none twice.  ZK_E_NOT_FOUND, without a call, when the
 * log does not lead on from after_zxid: *OLDEST_ZXID is then the next one from which it does, -1 without any.  MARKS
 * belongs to the calling thread. */
apr_status_t zk_store_read_range(const zk_store_t *store, const zk_log_range_t *range,
                                 zk_log_marks_t *marks, int64_t *oldest_zxid, apr_pool_t *scratch,
                                 zk_note_t *note);

#endif
