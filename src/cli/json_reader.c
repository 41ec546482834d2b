/* json_reader.c -- reads JSON, for import.
 *
 * Format: RFC 8259. */
#include "cli/json_reader.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/utf8.h"

zk_cli_json_t zk_cli_json_reader(zk_str_t text, zk_arena_t *arena, zk_note_t *note)
{
    const uint8_t *bytes = (const uint8_t *)text.data;
    zk_cli_json_t json = {bytes, bytes, bytes + zk_str_size(text), arena, note, false};

    return json;
}

bool zk_cli_json_fail(zk_cli_json_t *json, const char *format, ...)
{
    zk_note_t what;
    va_list arguments;

    if (json->has_failed)
        return false;
    json->has_failed = true;
    va_start(arguments, format);
    vsnprintf(what.text, sizeof(what.text), format, arguments);
    va_end(arguments);
    zk_note(json->note, APR_SUCCESS, "column %ld: %s", (long)(json->at - json->start) + 1,
            what.text);
    return false;
}

static void skip_blanks(zk_cli_json_t *json)
{
    while (json->at < json->end &&
           (*json->at == ' ' || *json->at == '\t' || *json->at == '\r' || *json->at == '\n'))
        json->at++;
}

/* Read C, which must come next. */
static bool take(zk_cli_json_t *json, char c)
{
    skip_blanks(json);
    if (json->has_failed)
        return false;
    if (json->at == json->end)
        return zk_cli_json_fail(json, "unexpected end of line; expected %c", c);
    if (*json->at != (uint8_t)c)
        return zk_cli_json_fail(json, "%c should stand here", c);
    json->at++;
    return true;
}

bool zk_cli_json_open(zk_cli_json_t *json, char bracket)
{
    return take(json, bracket);
}

bool zk_cli_json_more(zk_cli_json_t *json, char bracket, bool *is_first)
{
    bool was_first = *is_first;

    *is_first = false;
    skip_blanks(json);
    if (json->has_failed)
        return false;
    if (json->at < json->end && *json->at == (uint8_t)bracket) {
        json->at++;
        return false;
    }
    return was_first || take(json, ',');
}

zk_str_t zk_cli_json_key(zk_cli_json_t *json)
{
    zk_str_t key = zk_cli_json_take_string(json);

    take(json, ':');
    return key;
}

static bool take_hex(zk_cli_json_t *json, uint32_t *unit)
{
    int i;

    *unit = 0;
    for (i = 0; i < 4; i++, json->at++) {
        int c = json->at < json->end ? *json->at : 0;
        int digit = c >= '0' && c <= '9'   ? c - '0'
                    : c >= 'a' && c <= 'f' ? c - 'a' + 10
                    : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                           : -1;

        if (digit < 0)
            return zk_cli_json_fail(json, "four hexadecimal digits should follow \\u");
        *unit = *unit << 4 | (uint32_t)digit;
    }
    return true;
}

/* Read the part after \u, with the second half of a pair. */
static bool take_escaped(zk_cli_json_t *json, uint32_t *point)
{
    uint32_t low;

    if (!take_hex(json, point))
        return false;
    if (*point < 0xd800 || *point > 0xdfff)
        return true;
    if (*point > 0xdbff || json->end - json->at < 6 || json->at[0] != '\\' || json->at[1] != 'u')
        return zk_cli_json_fail(json, "half of a surrogate pair");
    json->at += 2;
    if (!take_hex(json, &low))
        return false;
    if (low < 0xdc00 || low > 0xdfff)
        return zk_cli_json_fail(json, "half of a surrogate pair");
    *point = 0x10000 + ((*point - 0xd800) << 10) + (low - 0xdc00);
    return true;
}

/* Read the part after a backslash. */
static bool take_escape(zk_cli_json_t *json, uint32_t *point)
{
    static const char letters[] = "\"\\/bfnrt";
    static const char meant[] = "\"\\/\b\f\n\r\t";
    int c = json->at < json->end ? *json->at : 0;
    const char *letter = c != 0 ? strchr(letters, c) : NULL;

    if (letter != NULL) {
        json->at++;
        *point = (uint8_t)meant[letter - letters];
        return true;
    }
    if (c != 'u')
        return zk_cli_json_fail(json, "no escape of JSON");
    json->at++;
    return take_escaped(json, point);
}

/* Read one character of a string, which may be escaped. */
static bool take_character(zk_cli_json_t *json, uint32_t *point)
{
    size_t length;

    if (*json->at == '\\') {
        json->at++;
        return take_escape(json, point);
    }
    length = zk_utf8_decode(json->at, (size_t)(json->end - json->at), point);
    if (length == 0)
        return zk_cli_json_fail(json, "bytes that are not UTF-8");
    if (*point < 0x20)
        return zk_cli_json_fail(json, "a control character in a string");
    json->at += length;
    return true;
}

zk_str_t zk_cli_json_take_string(zk_cli_json_t *json)
{
    const uint8_t *start;
    uint8_t *text;
    size_t size = 0;

    if (!take(json, '"'))
        return ZK_STR_NULL;
    start = json->at;
    while (json->at < json->end && *json->at != '"') /* where it ends at the latest */
        json->at += *json->at == '\\' && json->end - json->at > 1 ? 2 : 1;
    text = zk_arena_alloc(json->arena, (size_t)(json->at - start) + 1);
    json->at = start;
    while (json->at < json->end && *json->at != '"') {
        uint32_t point = 0;

        if (!take_character(json, &point))
            return ZK_STR_NULL;
        size += zk_utf8_encode(text + size, point);
    }
    if (!take(json, '"'))
        return ZK_STR_NULL;
    text[size] = '\0';
    return zk_str_n((const char *)text, size);
}

int64_t zk_cli_json_take_integer(zk_cli_json_t *json, int64_t min, int64_t max)
{
    bool is_negative;
    int64_t value = 0;
    const uint8_t *start;

    skip_blanks(json);
    start = json->at;
    is_negative = json->at < json->end && *json->at == '-';
    json->at += is_negative ? 1 : 0;
    while (json->at < json->end && *json->at >= '0' && *json->at <= '9' && value < INT64_MAX / 16)
        value = value * 10 + (*json->at++ - '0');
    if (json->at == start + (is_negative ? 1 : 0) ||
        (json->at < json->end && strchr(".eE0123456789", *json->at) != NULL) ||
        (start[is_negative ? 1 : 0] == '0' && json->at - start > (is_negative ? 2 : 1))) {
        json->at = start;
        zk_cli_json_fail(json, "a whole number should stand here");
        return min;
    }
    value = is_negative ? -value : value;
    if (value < min || value > max) {
        json->at = start;
        zk_cli_json_fail(json, "a number from %" PRId64 " to %" PRId64 " should stand here", min,
                         max);
        return min;
    }
    return value;
}

bool zk_cli_json_take_word(zk_cli_json_t *json, const char *word)
{
    size_t length = strlen(word);

    skip_blanks(json);
    if (json->has_failed || (size_t)(json->end - json->at) < length ||
        memcmp(json->at, word, length) != 0)
        return false;
    json->at += length;
    return true;
}

bool zk_cli_json_finish(zk_cli_json_t *json)
{
    skip_blanks(json);
    if (!json->has_failed && json->at != json->end)
        zk_cli_json_fail(json, "more than one JSON value in a line");
    return !json->has_failed;
}
