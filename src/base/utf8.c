/* utf8.c -- decodes and encodes UTF-8. */
#include "base/utf8.h"

size_t zk_utf8_next(const void *text, size_t size, uint32_t *point)
{
    size_t length = zk_utf8_decode(text, size, point);

    return length > 0 ? length : 1;
}

bool zk_utf8_is_valid(const void *text, size_t size)
{
    size_t length = 1;
    uint32_t point;

    for (size_t at = 0; at < size && length > 0; at += length)
        length = zk_utf8_decode((const uint8_t *)text + at, size - at, &point);
    return length > 0;
}

size_t zk_utf8_boundary(const void *text, size_t at)
{
    const uint8_t *bytes = text;

    for (int steps = 1; steps < ZK_UTF8_BYTES_MAX && at > 0 && zk_utf8_is_continuation(bytes[at]); steps++)
        at--;
    return at;
}

size_t zk_utf8_encode(void *to, uint32_t point)
{
    static const uint8_t leads[ZK_UTF8_BYTES_MAX + 1] = {0, 0, 0xc0, 0xe0, 0xf0};
    size_t length = point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
    uint8_t *bytes = to;

    for (size_t i = length - 1; i > 0; i--, point >>= 6)
        bytes[i] = (uint8_t)(0x80 | (point & 0x3f));
    bytes[0] = (uint8_t)(leads[length] | point);
    return length;
}

void zk_utf8_append(zk_buffer_t *out, uint32_t point)
{
    uint8_t bytes[ZK_UTF8_BYTES_MAX];
    size_t size = zk_utf8_encode(bytes, point);

    zk_buffer_append(out, bytes, size);
}

int zk_utf16_encode(uint32_t units[2], uint32_t point)
{
    units[0] = point < 0x10000 ? point : 0xd800 + ((point - 0x10000) >> 10);
    units[1] = 0xdc00 + (point & 0x3ff);
    return point < 0x10000 ? 1 : 2;
}
