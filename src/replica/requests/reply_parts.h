/* reply_parts.h -- collects a long reply in parts, because one growing buffer would have to be copied. */
#ifndef ZK_REPLICA_REQUESTS_REPLY_PARTS_H
#define ZK_REPLICA_REQUESTS_REPLY_PARTS_H

#include "base/buffer.h"

/* All zeros: empty. */
typedef struct zk_reply_parts {
    zk_buffer_t *parts;
    size_t count, capacity;
    size_t sent;   /* parts that the caller has sent, and some of the next */
    int64_t bytes; /* of all parts, as far as they are counted */
} zk_reply_parts_t;

/* The buffer for what comes next; it may take any number of bytes. */
zk_buffer_t *zk_reply_parts_open(zk_reply_parts_t *reply);
/* Count what was added to PART since it had SIZE bytes. */
void zk_reply_parts_count(zk_reply_parts_t *reply, const zk_buffer_t *part, size_t size);
/* Count all parts again. */
void zk_reply_parts_sum(zk_reply_parts_t *reply);
/* Replace the number at OFFSET of the first part. */
void zk_reply_parts_put(zk_reply_parts_t *reply, size_t offset, int32_t number);
/* Keep COUNT parts, SIZE bytes of the last of them. */
void zk_reply_parts_cut(zk_reply_parts_t *reply, size_t count, size_t size);
/* Move the parts of OTHER to the end of REPLY, without a copy of their bytes. */
void zk_reply_parts_append(zk_reply_parts_t *reply, zk_reply_parts_t *other);
/* Remove all parts. */
void zk_reply_parts_clear(zk_reply_parts_t *reply);
void zk_reply_parts_free(zk_reply_parts_t *reply);

#endif
