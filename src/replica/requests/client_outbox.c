/* client_outbox.c -- buffers the output that a client must not receive yet.
 *
 * Usually a response or an event is sent in the step that produces it.  Otherwise actions.c puts it into the client's
 * outbox, a single buffer with two sections:
 *
 *   connection <- [ held bytes ] <- [ queued bytes ] <- responses and events
 *
 * Output is queued while the response to an earlier long read is incomplete (long_reads.c).  That response enters
 * between the two sections.  Output is held during a failover, until the transactions that it depends on are known to
 * be committed (hold.c), and while the client has no lease (lease.c).  Those files enforce the memory limits.
 *
 * Invariants
 *   1. The bytes are in the order in which the client will receive them.
 *   2. Only a held or suspended client has held bytes, and only a client with a long read has queued bytes.
 *   3. An empty outbox owns no memory. */
#include "replica/requests/client_outbox.h"

static size_t queued_bytes(const zk_client_outbox_t *outbox)
{
    return zk_buffer_size(&outbox->buffer) - outbox->held_bytes;
}

/* Remove LENGTH bytes at OFFSET, and append them to OUT unless that is NULL. */
static void take(zk_buffer_t *buffer, size_t offset, size_t length, zk_buffer_t *out)
{
    uint8_t *bytes = zk_buffer_bytes(buffer);

    ZK_ASSERT(offset + length <= zk_buffer_size(buffer));
    if (length == 0)
        return;
    if (out != NULL)
        zk_buffer_append(out, bytes + offset, length);
    memmove(bytes + length, bytes, offset);
    zk_buffer_consume(buffer, length);
    zk_buffer_shrink(buffer, 0);
}

void zk_client_outbox_queue(zk_client_outbox_t *outbox, const uint8_t *bytes, size_t length)
{
    zk_buffer_append(&outbox->buffer, bytes, length);
}

void zk_client_outbox_take_queued(zk_client_outbox_t *outbox, size_t length, zk_buffer_t *out)
{
    take(&outbox->buffer, outbox->held_bytes, length, out);
}

void zk_client_outbox_hold(zk_client_outbox_t *outbox, const uint8_t *bytes, size_t length)
{
    size_t queued = queued_bytes(outbox);
    uint8_t *gap;

    if (length == 0)
        return;
    gap = zk_buffer_extend(&outbox->buffer, length) - queued;
    memmove(gap + length, gap, queued);
    memcpy(gap, bytes, length);
    outbox->held_bytes += length;
}

size_t zk_client_outbox_take_held(zk_client_outbox_t *outbox, zk_buffer_t *out)
{
    size_t length = outbox->held_bytes;

    take(&outbox->buffer, 0, length, out);
    outbox->held_bytes = 0;
    return length;
}

const char *zk_client_outbox_check(const zk_replica_client_t *client)
{
    const zk_client_outbox_t *outbox = &client->outbox;

    if ((outbox->held_bytes > 0 && client->held == NULL && !client->is_suspended) ||
        (queued_bytes(outbox) > 0 && client->long_read == NULL))
        return "has output that waits for nothing";
    if (zk_buffer_size(&outbox->buffer) == 0 && outbox->buffer.data != NULL)
        return "has an empty outbox that owns memory";
    return NULL;
}
