/* fuzz_long_xids.c -- takes its input as what a client sends first, and answers each request with its own bytes.
 *
 * The replies are translated in pieces of the size that the last byte gives.  Each must come out with the request's
 * length and body, and with its xid where that is positive. */
#include "fuzz.h"

#include <string.h>

#include "wire/frame.h"
#include "wire/long_xids.h"

static void collect(void *baton, const void *bytes, size_t size)
{
    zk_buffer_append(baton, bytes, size);
}

/* Echo the LENGTH bytes at BODY, which were ORIGINAL before they were translated. */
static void echo(zk_long_xids_t *xids, uint8_t *body, const uint8_t *original, size_t length, size_t piece)
{
    size_t skipped = zk_long_xids_request(xids, body, length);
    zk_buffer_t reply = ZK_BUFFER_INIT, sent = ZK_BUFFER_INIT;
    size_t mark = zk_frame_begin(&reply);

    zk_buffer_append(&reply, body + skipped, length - skipped);
    zk_frame_end(&reply, mark);
    for (size_t at = 0, size = zk_buffer_size(&reply); at < size; at += piece)
        zk_long_xids_replies(xids, zk_buffer_bytes(&reply) + at, size - at < piece ? size - at : piece, collect, &sent);
    ZK_ASSERT(zk_buffer_size(&sent) == ZK_FRAME_PREFIX_BYTES + length && zk_get_u32(zk_buffer_bytes(&sent)) == length);
    ZK_ASSERT(memcmp(zk_buffer_bytes(&sent) + 12, original + 8, length - 8) == 0);
    if (skipped > 0 && (int64_t)zk_get_u64(original) >= INT32_MIN)
        ZK_ASSERT(zk_get_u64(zk_buffer_bytes(&sent) + ZK_FRAME_PREFIX_BYTES) == zk_get_u64(original));
    zk_buffer_free(&reply);
    zk_buffer_free(&sent);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint8_t *copy = zk_malloc(size + 1);
    zk_long_xids_t xids = {.last = 0};
    zk_opening_t opening;
    zk_frame_t frame;

    memcpy(copy, size > 0 ? data : (const uint8_t *)"", size);
    if (zk_long_xids_open(&opening, copy, size) && opening.has_long_xids)
        for (size_t at = opening.skipped;
             zk_frame_scan(&frame, copy + at, size - at, INT32_MAX) == ZK_FRAME_WHOLE && frame.length >= 8;
             at += frame.bytes)
            echo(&xids, copy + at + ZK_FRAME_PREFIX_BYTES, data + at + ZK_FRAME_PREFIX_BYTES, (size_t)frame.length,
                 (size_t)data[size - 1] + 1);
    zk_free(copy);
    return 0;
}
