/* mask.c -- shows characters that a terminal would act on as text. */
#include "base/mask.h"

#include "base/plat_terminal.h"
#include "base/utf8.h"

bool zk_is_masked(uint32_t point)
{
    if (point < 0x7f)
        return point < 0x20 && point != '\n' && point != '\t';
    return point <= 0x9f || point == 0x61c || point == 0x200e || point == 0x200f ||
           (point >= 0x2028 && point <= 0x202e) || (point >= 0x2066 && point <= 0x206f) || point == 0xfeff;
}

/* The bytes at the start of TEXT that need no mask. */
static size_t plain_size(const uint8_t *text, size_t size)
{
    size_t at = 0;

    while (at < size) {
        uint32_t point = text[at];
        size_t length = point < 0x80 ? 1 : zk_utf8_decode(text + at, size - at, &point);
        bool ends_line = point == '\r' && at + 1 < size && text[at + 1] == '\n';

        if (length == 0 || (zk_is_masked(point) && !ends_line))
            break;
        at += length;
    }
    return at;
}

void zk_mask(zk_buffer_t *out, const void *text, size_t size)
{
    const uint8_t *bytes = text;
    size_t at = 0;

    while (at < size) {
        size_t plain = plain_size(bytes + at, size - at);
        uint32_t point;

        zk_buffer_append(out, bytes + at, plain);
        at += plain;
        if (at == size)
            break;
        at += zk_utf8_next(bytes + at, size - at, &point);
        if (zk_is_masked(point))
            zk_buffer_printf(out, point < 0x100 ? "\\x%02x" : "\\u%04x", (unsigned)point);
        else
            zk_utf8_append(out, point);
    }
}

/* The system is asked only about text that needs a mask, so ordinary output costs no system call. */
bool zk_mask_write(FILE *to, const void *text, size_t size)
{
    zk_buffer_t masked = ZK_BUFFER_INIT;
    bool is_written;

    if (size == 0)
        return true;
    if (plain_size(text, size) == size || !plat_is_terminal(to))
        return fwrite(text, 1, size, to) == size;
    zk_mask(&masked, text, size);
    is_written = fwrite(zk_buffer_bytes(&masked), 1, zk_buffer_size(&masked), to) == zk_buffer_size(&masked);
    zk_buffer_free(&masked);
    return is_written;
}
