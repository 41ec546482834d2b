/* txnlog_end.h -- decides why the readable records of a log end, for the server and all tools. */
#ifndef ZK_STORE_TXNLOG_END_H
#define ZK_STORE_TXNLOG_END_H

#include "store/txnlog_read.h"

typedef enum zk_txnlog_verdict {
    ZK_TXNLOG_CLEAN,  /* only padding follows, or a running server has appended records meanwhile */
    ZK_TXNLOG_TORN,   /* the remains of an interrupted write, without a whole record */
    ZK_TXNLOG_HOLE,   /* bytes that were never written, then whole records: a power failure, or a live copy */
    ZK_TXNLOG_DAMAGED /* synced records may be unreadable */
} zk_txnlog_verdict_t;

typedef struct zk_txnlog_end {
    zk_txnlog_verdict_t verdict;
    const char *why;           /* a clause for messages */
    zk_txnlog_behind_t behind; /* the next whole record; not searched for if the reader can continue by itself */
} zk_txnlog_end_t;

/* Judge ITEM, which READER has just returned and which is not a valid record.  Records up to SEEN_ZXID that follow it
 * are ignored.  ITEM's payload becomes invalid.  After a failure to read, the verdict is ZK_TXNLOG_DAMAGED. */
apr_status_t zk_txnlog_judge_end(zk_txnlog_end_t *end, zk_txnlog_reader_t *reader, const zk_txnlog_item_t *item,
                                 int64_t seen_zxid, apr_pool_t *scratch, zk_note_t *note);

/* The warning for a hole at OFFSET of the log PATH, in POOL. */
const char *zk_txnlog_describe_hole(const char *path, int64_t offset, apr_pool_t *pool);

#endif
