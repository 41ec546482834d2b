/* outbox.c -- writes copied bytes and blobs to a stream in their order, with few system calls.  See outbox.h.
 *
 * A plain socket gets all pieces in one call.  A relay takes blobs by reference.  Any other layer copies what it gets
 * anyway, and makes a packet of each call, so the pieces are put together for it. */
#include "transport/outbox.h"

#include <string.h>

#include "transport/socket.h"

enum { PIECES_MAX = 128, JOINED_BYTES = 64 * 1024 };

/* Of one zk_outbox_write: a peer that reads fast must not keep the thread for long. */
#define WRITTEN_MAX ((size_t)4 * 1024 * 1024)

typedef struct waiting_blob {
    zk_blob_t *blob;
    uint32_t from, size; /* what is left of it */
    size_t after;        /* so many copied bytes are between the blob before and this one */
} waiting_blob_t;

typedef struct zk_outbox_blobs {
    size_t first, end, capacity; /* of items */
    size_t placed;               /* the sum of their `after` */
    waiting_blob_t items[];
} zk_outbox_blobs_t;

/* ---- the account ---- */

static void count_holder(zk_outbox_account_t *account, const zk_blob_t *blob, intptr_t change)
{
    uint64_t key = (uintptr_t)blob;
    intptr_t before = (intptr_t)zk_map64_get(&account->holders, key);

    if (before == 0)
        account->held_bytes += blob->size;
    if (before + change > 0) {
        (void)zk_map64_set(&account->holders, key, (void *)(before + change));
        return;
    }
    (void)zk_map64_remove(&account->holders, key);
    account->held_bytes -= blob->size;
}

size_t zk_outbox_memory(const zk_outbox_t *outbox)
{
    return outbox->copied.capacity + (outbox->blobs != NULL ? outbox->blobs->capacity * sizeof(waiting_blob_t) : 0);
}

size_t zk_outbox_share(const zk_outbox_t *outbox, const zk_outbox_account_t *account)
{
    const zk_outbox_blobs_t *blobs = outbox->blobs;
    size_t bytes = 0;

    if (blobs == NULL)
        return 0;
    for (size_t i = blobs->first; i < blobs->end; i++) {
        const zk_blob_t *blob = blobs->items[i].blob;
        size_t holders = (uintptr_t)zk_map64_get(&account->holders, (uintptr_t)blob);

        bytes += (blob->size + holders - 1) / holders;
    }
    return bytes;
}

/* ---- the content ---- */

static zk_outbox_blobs_t *with_room(zk_outbox_blobs_t *blobs)
{
    size_t count = blobs != NULL ? blobs->end - blobs->first : 0, capacity = count * 2 + 4;
    zk_outbox_blobs_t *made;

    if (blobs != NULL && blobs->end < blobs->capacity)
        return blobs;
    made = zk_malloc(sizeof(*made) + capacity * sizeof(waiting_blob_t));
    *made = (zk_outbox_blobs_t){0, count, capacity, blobs != NULL ? blobs->placed : 0};
    if (blobs != NULL)
        memcpy(made->items, blobs->items + blobs->first, count * sizeof(waiting_blob_t));
    zk_free(blobs);
    return made;
}

void zk_outbox_add_blob(zk_outbox_t *outbox, zk_outbox_account_t *account, zk_blob_t *blob, size_t from, size_t size)
{
    zk_outbox_blobs_t *blobs = with_room(outbox->blobs);
    size_t copied = zk_buffer_size(&outbox->copied);

    ZK_ASSERT(size > 0 && from + size <= blob->size);
    blobs->items[blobs->end++] = (waiting_blob_t){blob, (uint32_t)from, (uint32_t)size, copied - blobs->placed};
    blobs->placed = copied;
    outbox->blobs = blobs;
    outbox->blob_bytes += size;
    account->waiting_bytes += size;
    count_holder(account, blob, 1);
}

static size_t lesser(size_t a, size_t b)
{
    return a < b ? a : b;
}

/* Drop SIZE bytes from the front. */
static void consume(zk_outbox_t *outbox, zk_outbox_account_t *account, size_t size)
{
    while (outbox->blobs != NULL) {
        zk_outbox_blobs_t *blobs = outbox->blobs;
        waiting_blob_t *first = &blobs->items[blobs->first];
        size_t copied = lesser(size, first->after), own = lesser(size - copied, first->size);

        zk_buffer_consume(&outbox->copied, copied);
        first->after -= copied;
        blobs->placed -= copied;
        first->from += (uint32_t)own;
        first->size -= (uint32_t)own;
        outbox->blob_bytes -= own;
        account->waiting_bytes -= own;
        size -= copied + own;
        if (first->size > 0)
            return;
        count_holder(account, first->blob, -1);
        zk_blob_release(first->blob);
        if (++blobs->first == blobs->end) {
            zk_free(blobs);
            outbox->blobs = NULL;
        }
    }
    zk_buffer_consume(&outbox->copied, size);
}

void zk_outbox_clear(zk_outbox_t *outbox, zk_outbox_account_t *account)
{
    consume(outbox, account, zk_outbox_size(outbox));
}

/* ---- writing ---- */

/* List the first pieces of OUTBOX, which has blobs; returns their number. */
static int list_pieces(const zk_outbox_t *outbox, struct iovec pieces[PIECES_MAX])
{
    const zk_outbox_blobs_t *blobs = outbox->blobs;
    uint8_t *copied = zk_buffer_bytes(&outbox->copied);
    size_t last = zk_buffer_size(&outbox->copied) - blobs->placed;
    int count = 0;

    for (size_t i = blobs->first; i < blobs->end; i++) {
        const waiting_blob_t *item = &blobs->items[i];

        if (count + 3 > PIECES_MAX)
            return count;
        if (item->after > 0) {
            pieces[count++] = (struct iovec){.iov_base = (void *)copied, .iov_len = item->after};
            copied += item->after;
        }
        pieces[count++] = (struct iovec){.iov_base = (void *)(item->blob->bytes + item->from), .iov_len = item->size};
    }
    if (last > 0)
        pieces[count++] = (struct iovec){.iov_base = (void *)copied, .iov_len = last};
    return count;
}

/* These three offer the front of OUTBOX, which has blobs, to STREAM: *OFFERED bytes, of which it takes *TAKEN. */

static apr_status_t offer_pieces(const zk_outbox_t *outbox, const zk_stream_t *stream, size_t *offered, size_t *taken)
{
    struct iovec pieces[PIECES_MAX];
    int count = list_pieces(outbox, pieces);

    *offered = 0;
    for (int i = 0; i < count; i++)
        *offered += pieces[i].iov_len;
    return zk_socket_send_pieces(stream->socket, pieces, count, taken);
}

static apr_status_t offer_joined(const zk_outbox_t *outbox, zk_stream_t *stream, size_t *offered, size_t *taken)
{
    struct iovec pieces[PIECES_MAX];
    int count = list_pieces(outbox, pieces);
    uint8_t joined[JOINED_BYTES];

    *offered = 0;
    for (int i = 0; i < count && *offered < sizeof(joined); i++) {
        size_t size = lesser(pieces[i].iov_len, sizeof(joined) - *offered);

        memcpy(joined + *offered, pieces[i].iov_base, size);
        *offered += size;
    }
    *taken = *offered;
    return zk_stream_send(stream, joined, taken);
}

static apr_status_t offer_first(const zk_outbox_t *outbox, zk_stream_t *stream, size_t *offered, size_t *taken)
{
    const waiting_blob_t *first = &outbox->blobs->items[outbox->blobs->first];

    *taken = *offered = first->after > 0 ? first->after : first->size;
    if (first->after > 0)
        return zk_stream_send(stream, zk_buffer_bytes(&outbox->copied), taken);
    return stream->layer->send_blob(stream, first->blob, first->from, taken);
}

static apr_status_t offer(const zk_outbox_t *outbox, zk_stream_t *stream, size_t *offered, size_t *taken)
{
    if (outbox->blobs == NULL) {
        *taken = *offered = zk_buffer_size(&outbox->copied);
        return zk_stream_send(stream, zk_buffer_bytes(&outbox->copied), taken);
    }
    if (stream->layer == NULL)
        return offer_pieces(outbox, stream, offered, taken);
    return (stream->layer->send_blob != NULL ? offer_first : offer_joined)(outbox, stream, offered, taken);
}

apr_status_t zk_outbox_write(zk_outbox_t *outbox, zk_outbox_account_t *account, zk_stream_t *stream, size_t *written)
{
    apr_status_t rv = APR_SUCCESS;
    size_t offered = 0, taken = 0;

    *written = 0;
    while (rv == APR_SUCCESS && taken == offered && zk_outbox_size(outbox) > 0 && *written < WRITTEN_MAX) {
        rv = offer(outbox, stream, &offered, &taken);
        consume(outbox, account, taken);
        *written += taken;
    }
    return rv;
}
