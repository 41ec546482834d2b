/* reply_parts.c -- adds to the parts of a long reply, cuts and frees them. */
#include "replica/requests/reply_parts.h"

#include "base/bytes.h"
#include "base/status.h"

/* The parts of a very long reply fill large pages each: many small pages take long to give back, all at once. */
#define PART_BYTES ((size_t)256 * 1024)
#define LARGE_PART_BYTES ((size_t)(2048 - 128) * 1024)
#define PART_SPARE_BYTES ((size_t)128 * 1024) /* for what comes last */
#define SMALL_PARTS 64

static size_t part_bytes(size_t number)
{
    return number < SMALL_PARTS ? PART_BYTES : LARGE_PART_BYTES;
}

static void reserve_part(zk_reply_parts_t *reply)
{
    if (reply->count < reply->capacity)
        return;
    reply->capacity = reply->capacity * 2 + 8;
    reply->parts = zk_realloc(reply->parts, reply->capacity * sizeof(*reply->parts));
}

zk_buffer_t *zk_reply_parts_open(zk_reply_parts_t *reply)
{
    size_t count = reply->count;

    if (count > 0 && zk_buffer_size(&reply->parts[count - 1]) < part_bytes(count - 1))
        return &reply->parts[count - 1];
    reserve_part(reply);
    reply->parts[reply->count] = ZK_BUFFER_INIT;
    if (count > 0) /* the first part grows on demand: thousands of replies may wait with only a header */
        zk_buffer_take_large(&reply->parts[count], part_bytes(count) + PART_SPARE_BYTES);
    return &reply->parts[reply->count++];
}

void zk_reply_parts_count(zk_reply_parts_t *reply, const zk_buffer_t *part, size_t size)
{
    reply->bytes += (int64_t)(zk_buffer_size(part) - size);
}

void zk_reply_parts_sum(zk_reply_parts_t *reply)
{
    size_t i;

    reply->bytes = 0;
    for (i = 0; i < reply->count; i++)
        reply->bytes += (int64_t)zk_buffer_size(&reply->parts[i]);
}

void zk_reply_parts_put(zk_reply_parts_t *reply, size_t offset, int32_t number)
{
    zk_put_u32(zk_buffer_bytes(&reply->parts[0]) + offset, (uint32_t)number);
}

void zk_reply_parts_cut(zk_reply_parts_t *reply, size_t count, size_t size)
{
    while (reply->count > count)
        zk_buffer_free(&reply->parts[--reply->count]);
    reply->parts[reply->count - 1].length = size;
}

void zk_reply_parts_append(zk_reply_parts_t *reply, zk_reply_parts_t *other)
{
    for (size_t i = 0; i < other->count; i++) {
        reserve_part(reply);
        reply->parts[reply->count++] = other->parts[i];
    }
    reply->bytes += other->bytes;
    other->count = 0;
    other->bytes = 0;
}

void zk_reply_parts_clear(zk_reply_parts_t *reply)
{
    while (reply->count > 0)
        zk_buffer_free(&reply->parts[--reply->count]);
    reply->bytes = 0;
}

void zk_reply_parts_free(zk_reply_parts_t *reply)
{
    zk_reply_parts_clear(reply);
    zk_free(reply->parts);
}
