/* charset.c -- converts text between UTF-8 and legacy charsets. */
#include "base/charset.h"

#include "base/plat_gbk.h"
#include "base/utf8.h"

bool zk_charset_is_ascii(zk_str_t text)
{
    for (int32_t i = 0; i < text.length; i++)
        if ((uint8_t)text.data[i] >= 0x80)
            return false;
    return true;
}

void zk_charset_encode(zk_buffer_t *out, zk_charset_t charset, zk_str_t text)
{
    for (size_t at = 0, size = zk_str_size(text); at < size;) {
        uint32_t point, code;

        at += zk_utf8_next(text.data + at, size - at, &point);
        code = point >= 0x80 && charset == ZK_CHARSET_GBK ? plat_gbk_encode(point) : 0;
        if (code != 0)
            *zk_buffer_extend(out, 1) = (uint8_t)(code >> 8);
        else
            code = point < 0x80 ? point : (uint32_t)'?';
        *zk_buffer_extend(out, 1) = (uint8_t)code;
    }
}

bool zk_charset_decode(zk_buffer_t *out, zk_charset_t charset, zk_str_t bytes)
{
    bool is_valid = true;

    for (int32_t at = 0; at < bytes.length; at++) {
        uint32_t byte = (uint8_t)bytes.data[at], point = 0;

        if (charset == ZK_CHARSET_GBK && byte > 0x80 && at + 1 < bytes.length)
            point = plat_gbk_decode(byte << 8 | (uint8_t)bytes.data[at + 1]);
        if (point != 0)
            at++;
        else
            point = byte < 0x80 ? byte : (uint32_t)ZK_UTF8_REPLACEMENT;
        is_valid = is_valid && point != ZK_UTF8_REPLACEMENT;
        zk_utf8_append(out, point);
    }
    return is_valid;
}

/* Some common Chinese words in GBK, such as those for "directory" and "system", are also valid UTF-8.  Read that way,
 * they are two-byte characters from unrelated scripts, with second bytes from 0xa1.  Text that is all Latin-1 or all
 * Cyrillic is left as UTF-8. */
bool zk_charset_is_likely_utf8(zk_str_t bytes)
{
    bool is_latin = true, is_cyrillic = true;

    if (!zk_utf8_is_valid(bytes.data, zk_str_size(bytes)))
        return false;
    for (int32_t i = 0; i < bytes.length; i++) {
        uint8_t byte = (uint8_t)bytes.data[i];

        if (byte >= 0xe0 || (byte >= 0x80 && byte < 0xa1))
            return true;
        if (byte >= 0xc2) {
            is_latin = is_latin && byte <= 0xc3;
            is_cyrillic = is_cyrillic && (byte == 0xd0 || byte == 0xd1);
        }
    }
    return is_latin || is_cyrillic || !plat_gbk_is_code_page();
}
