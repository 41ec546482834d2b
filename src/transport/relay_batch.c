/* relay_batch.c -- collects what one side of a relay tells the other, so that it is handed over at once. */
#include "transport/relay_internal.h"

#include <string.h>

enum { SPARES_MAX = 8 };
#define SPARE_BYTES_MAX ((size_t)512 * 1024)

static size_t aligned(size_t size)
{
    return (size + 7) & ~(size_t)7;
}

zk_relay_batch_t *zk_relay_batch_get(zk_relay_spares_t *spares)
{
    zk_relay_batch_t *batch = spares->first;

    if (batch == NULL)
        return zk_calloc(1, sizeof(*batch));
    spares->first = batch->next;
    spares->count--;
    return batch;
}

void zk_relay_batch_give(zk_relay_spares_t *spares, zk_relay_batch_t *batch)
{
    if (batch == NULL)
        return;
    if (spares->count == SPARES_MAX || batch->items.capacity > SPARE_BYTES_MAX) {
        zk_relay_batch_free(batch);
        return;
    }
    zk_buffer_clear(&batch->items);
    batch->next = spares->first;
    spares->first = batch;
    spares->count++;
}

void zk_relay_batch_free(zk_relay_batch_t *batch)
{
    if (batch == NULL)
        return;
    zk_buffer_free(&batch->items);
    zk_free(batch);
}

void zk_relay_spares_free(zk_relay_spares_t *spares)
{
    while (spares->first != NULL)
        zk_relay_batch_free(zk_relay_batch_get(spares));
}

zk_relay_item_t *zk_relay_batch_add(zk_relay_batch_t *batch, zk_relayed_t *conn,
                                    zk_relay_what_t what, size_t size)
{
    zk_relay_item_t *item = (void *)zk_buffer_extend(&batch->items, sizeof(*item) + aligned(size));

    *item = (zk_relay_item_t){.conn = conn, .what = what, .size = (uint32_t)size};
    return item;
}

void zk_relay_batch_cut(zk_relay_batch_t *batch, zk_relay_item_t *item, size_t size)
{
    ZK_ASSERT(size <= item->size);
    batch->items.length -= aligned(item->size) - aligned(size);
    item->size = (uint32_t)size;
    if (size == 0)
        batch->items.length -= sizeof(*item);
}

zk_relay_item_t *zk_relay_batch_next(const zk_relay_batch_t *batch, size_t *at)
{
    zk_relay_item_t *item;

    if (*at >= batch->items.length)
        return NULL;
    item = (void *)(batch->items.data + *at);
    *at += sizeof(*item) + aligned(item->size);
    return item;
}

zk_relay_item_t *zk_relay_batch_take(zk_relay_batch_t *batch)
{
    return zk_relay_batch_next(batch, &batch->items.start);
}

void zk_relay_batch_skip(zk_relay_batch_t *batch, size_t size)
{
    zk_relay_item_t *first = (void *)zk_buffer_bytes(&batch->items);
    zk_relay_item_t rest = *first;
    uint8_t *to;

    ZK_ASSERT(size < rest.size);
    rest.size -= (uint32_t)size;
    batch->items.start += aligned(first->size) - aligned(rest.size);
    to = zk_buffer_bytes(&batch->items);
    memmove(to + sizeof(rest), zk_relay_item_bytes(first) + size, rest.size);
    memcpy(to, &rest, sizeof(rest));
}
