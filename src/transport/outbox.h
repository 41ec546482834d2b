/* outbox.h -- holds the output of one connection until its stream takes it: copied bytes, and blobs between them.
 *
 * A blob that is sent to many connections is in memory once.  The outboxes of one thread have an account, which counts
 * it once too. */
#ifndef ZK_TRANSPORT_OUTBOX_H
#define ZK_TRANSPORT_OUTBOX_H

#include "base/blob.h"
#include "base/buffer.h"
#include "base/map.h"
#include "transport/stream.h"

/* All zeros at first; `holders` is to be freed after the outboxes. */
typedef struct zk_outbox_account {
    zk_map64_t holders;   /* by the address of a blob: how often outboxes have it, as a pointer */
    size_t held_bytes;    /* of those blobs, each once */
    size_t waiting_bytes; /* the `blob_bytes` of all outboxes */
} zk_outbox_account_t;

/* All zeros: empty. */
typedef struct zk_outbox {
    zk_buffer_t copied; /* its user appends to it, and provides its memory */
    size_t blob_bytes;  /* that are not written */
    struct zk_outbox_blobs *blobs; /* NULL: none */
} zk_outbox_t;

static inline size_t zk_outbox_size(const zk_outbox_t *outbox)
{
    return zk_buffer_size(&outbox->copied) + outbox->blob_bytes;
}

/* The memory of OUTBOX, without that of the blobs themselves. */
size_t zk_outbox_memory(const zk_outbox_t *outbox);

/* Its share of the memory of the blobs: those who have one divide it evenly. */
size_t zk_outbox_share(const zk_outbox_t *outbox, const zk_outbox_account_t *account);

/* Append SIZE bytes of BLOB, from FROM on; they are not 0.  The outbox takes over a reference. */
void zk_outbox_add_blob(zk_outbox_t *outbox, zk_outbox_account_t *account, zk_blob_t *blob, size_t from, size_t size);

/* Write as much as STREAM takes, up to a few megabytes; *WRITTEN receives the number of bytes, also with a status other
 * than APR_SUCCESS, which is that of zk_stream_send. */
apr_status_t zk_outbox_write(zk_outbox_t *outbox, zk_outbox_account_t *account, zk_stream_t *stream, size_t *written);

/* Forget the content; `copied` keeps its memory. */
void zk_outbox_clear(zk_outbox_t *outbox, zk_outbox_account_t *account);

#endif
