/* spelling.c -- writes znode paths with characters that are unsafe for a terminal as text to type,
 * and reads them. */
#include "zkcli/shell/spelling.h"

#include <stdint.h>
#include <string.h>
#include <apr_strings.h>

#include "base/hex.h"
#include "base/mask.h"
#include "base/utf8.h"

static const char opening[] = "$'/";

static bool is_escaped(uint32_t point)
{
    return zk_is_masked(point) || point == '\n' || point == '\t' || point == ' ' ||
           point == '\'';
}

bool zk_cli_needs_spelling(const char *path)
{
    const uint8_t *at = (const uint8_t *)path;
    size_t left = strlen(path);
    size_t length;

    for (; left > 0; at += length, left -= length) {
        uint32_t point;

        length = zk_utf8_next(at, left, &point);
        if (point == '\n' || point == '\t' || zk_is_masked(point))
            return true;
    }
    return strpbrk(path, " ") != NULL && strchr(path, '"') != NULL && strchr(path, '\'') != NULL;
}

void zk_cli_spell_path(zk_buffer_t *to, const char *path)
{
    const uint8_t *at = (const uint8_t *)path;
    size_t left = strlen(path);
    size_t length;

    zk_buffer_append(to, "$'", 2);
    for (; left > 0; at += length, left -= length) {
        uint32_t point;

        length = zk_utf8_next(at, left, &point);
        if (is_escaped(point))
            zk_buffer_printf(to, point < 0x100 ? "\\x%02x" : "\\u%04x", (unsigned)point);
        else if (point == '\\')
            zk_buffer_append(to, "\\\\", 2);
        else
            zk_buffer_append(to, at, length);
    }
}

/* Read DIGITS lowercase hexadecimal digits at TEXT; -1 if they are not such digits. */
static int32_t read_hex(const char *text, int digits)
{
    int32_t number = 0;
    int i;

    for (i = 0; i < digits; i++) {
        const int digit = zk_hex_value(text[i]);

        if (digit < 0 || (text[i] >= 'A' && text[i] <= 'F'))
            return -1;
        number = number * 16 + digit;
    }
    return number;
}

const char *zk_cli_read_spelling(const char *word, apr_pool_t *pool)
{
    const char *at = word + sizeof(opening) - 2; /* the slash */
    char *path;
    char *to;

    if (strncmp(word, opening, sizeof(opening) - 1) != 0)
        return NULL;
    path = to = apr_palloc(pool, strlen(word) + 1);
    while (*at != '\0' && *at != '\'') {
        int digits = *at != '\\' ? 0 : at[1] == 'x' ? 2 : at[1] == 'u' ? 4 : 0;
        int32_t point = digits > 0 ? read_hex(at + 2, digits) : (unsigned char)at[0];

        if (point <= 0 || (*at == '\\' && digits == 0 && at[1] != '\\'))
            return NULL;
        if (digits > 0)
            to += zk_utf8_encode(to, (uint32_t)point);
        else
            *to++ = *at;
        at += digits > 0 ? 2 + digits : *at == '\\' ? 2 : 1;
    }
    *to = '\0';
    return *at == '\0' || at[1] == '\0' ? path : NULL;
}
