/* pasted.c -- finds the characters that text from a web page or an input method has instead of ASCII. */
#include "base/pasted.h"

#include <stdlib.h>
#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/utf8.h"

enum { WIDE_COLON = 0xff1a, WIDE_EQUALS = 0xff1d };

static const zk_pasted_t table[] = {
    {0x2010, 0x2015, ZK_PASTED_DASH, "a typographic dash"},
    {0x2022, 0x2022, ZK_PASTED_DASH, "a bullet"},
    {0x2212, 0x2212, ZK_PASTED_DASH, "a minus sign"},
    {0xff0d, 0xff0d, ZK_PASTED_DASH, "a wide dash"},
    {0x2018, 0x201f, ZK_PASTED_QUOTE, "a typographic quote"},
    {0xff02, 0xff02, ZK_PASTED_QUOTE, "a wide quote"},
    {0x00a0, 0x00a0, ZK_PASTED_SPACE, "a no-break space"},
    {0x2000, 0x200d, ZK_PASTED_SPACE, "a typographic space"},
    {0x202f, 0x202f, ZK_PASTED_SPACE, "a no-break space"},
    {0x205f, 0x205f, ZK_PASTED_SPACE, "a typographic space"},
    {0x3000, 0x3000, ZK_PASTED_SPACE, "a wide space"},
    {0x0000, 0x0000, ZK_PASTED_INVISIBLE, "a NUL, as in text that is appended as UTF-16"},
    {0x00ad, 0x00ad, ZK_PASTED_INVISIBLE, "a soft hyphen"},
    {0x200e, 0x200f, ZK_PASTED_INVISIBLE, "an invisible character"},
    {0x2028, 0x202e, ZK_PASTED_INVISIBLE, "an invisible character"},
    {0x2060, 0x206f, ZK_PASTED_INVISIBLE, "an invisible character"},
    {0xfeff, 0xfeff, ZK_PASTED_INVISIBLE, "a byte order mark"},
    {0xff03, 0xff03, ZK_PASTED_SIGN, "a wide '#'"},
    {WIDE_COLON, WIDE_COLON, ZK_PASTED_SIGN, "a wide ':'"},
    {0xff1b, 0xff1b, ZK_PASTED_SIGN, "a wide ';'"},
    {WIDE_EQUALS, WIDE_EQUALS, ZK_PASTED_SIGN, "a wide '='"},
    {0xff5b, 0xff5b, ZK_PASTED_SIGN, "a wide '{'"},
    {0xff5d, 0xff5d, ZK_PASTED_SIGN, "a wide '}'"},
};

const zk_pasted_t *zk_pasted_lookup(int32_t point)
{
    for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++)
        if ((uint32_t)point >= table[i].first && (uint32_t)point <= table[i].last)
            return &table[i];
    return NULL;
}

static bool is_non_ascii_letter(uint32_t point)
{
    return point >= 0x80 && zk_pasted_lookup((int32_t)point) == NULL;
}

static bool counts_after_start(zk_pasted_kind_t kind, uint32_t before, uint32_t after, bool is_name)
{
    if (kind == ZK_PASTED_DASH || kind == ZK_PASTED_QUOTE)
        return false;
    return !is_name || (kind != ZK_PASTED_SIGN && !(is_non_ascii_letter(before) && is_non_ascii_letter(after)));
}

static int32_t find(const char *text, size_t size, bool is_name)
{
    uint32_t before = 0;

    for (size_t at = 0; at < size;) {
        uint32_t point, after = 0;
        size_t next = at + zk_utf8_next(text + at, size - at, &point);
        const zk_pasted_t *pasted = zk_pasted_lookup((int32_t)point);

        if (next < size)
            (void)zk_utf8_next(text + next, size - next, &after);
        if (pasted != NULL && (at == 0 || counts_after_start(pasted->kind, before, after, is_name)))
            return (int32_t)point;
        before = point;
        at = next;
    }
    return ZK_PASTED_NONE;
}

int32_t zk_pasted_in_word(const char *word, size_t size)
{
    return find(word, size, false);
}

int32_t zk_pasted_in_name(const char *name, size_t size)
{
    return find(name, size, true);
}

/* Read the character at AT, in UTF-8 or as \uXXXX, into *POINT.  Returns its bytes. */
static size_t read_character(const char *at, size_t size, uint32_t *point)
{
    char digits[5] = "";

    if (size >= 6 && at[0] == '\\' && at[1] == 'u')
        memcpy(digits, at + 2, 4);
    if (strspn(digits, "0123456789abcdefABCDEF") != 4)
        return zk_utf8_next(at, size, point);
    *point = (uint32_t)strtoul(digits, NULL, 16);
    return 6;
}

int32_t zk_pasted_in_keyword(char keyword[ZK_KEYWORD_BYTES], const char *text, size_t size)
{
    int32_t first = ZK_PASTED_NONE;
    size_t length = 0;

    for (size_t at = 0; at < size && length < ZK_KEYWORD_BYTES - 1;) {
        uint32_t point;

        at += read_character(text + at, size - at, &point);
        if (point == 0 || point >= 0x80)
            first = first == ZK_PASTED_NONE ? (int32_t)point : first;
        else if (strchr(ZK_KEYWORD_LETTERS, (int)point) != NULL)
            keyword[length++] = (char)point;
        else if (length > 0 || !apr_isspace(point))
            break;
        if (length > 0 && (point == WIDE_EQUALS || point == WIDE_COLON))
            break; /* a password may follow */
    }
    keyword[length] = '\0';
    return first;
}

const char *zk_pasted_describe(int32_t point, apr_pool_t *pool)
{
    const zk_pasted_t *pasted = zk_pasted_lookup(point);

    if (point == ZK_UTF8_REPLACEMENT)
        return "a character that is not in UTF-8";
    return pasted != NULL ? apr_psprintf(pool, "the character U+%04X (%s)", (unsigned)point, pasted->name)
                          : apr_psprintf(pool, "the character U+%04X", (unsigned)point);
}
