/* outbox.h -- collects what the server of --limit has for one client, and sends it with one call. */
#ifndef ZK_BENCH_OUTBOX_H
#define ZK_BENCH_OUTBOX_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Its own bytes, and after them some that all clients share.  Begins with zeros; the owner frees BYTES. */
typedef struct outbox {
    uint8_t *bytes;
    size_t room, size, sent;
    const uint8_t *shared;
    size_t shared_size;
} outbox_t;

/* Where up to MOST bytes of a frame may be written, after its length. */
uint8_t *outbox_begin(outbox_t *outbox, size_t most);

/* End that frame with the bytes before END, and then SHARED_SIZE bytes at SHARED.  These are not copied unless another
 * frame follows, and must not change until they are sent or outbox_unshare() is called. */
void outbox_end(outbox_t *outbox, const uint8_t *end, const uint8_t *shared, size_t shared_size);

/* Copy the shared bytes that are not sent yet. */
void outbox_unshare(outbox_t *outbox);

/* Send as much as the socket FD takes.  Returns whether nothing is left. */
bool outbox_send(outbox_t *outbox, int fd);

#endif
