/* json.c -- writes JSON piece by piece into a buffer, indented or as one line. */
#include "base/json.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/base64.h"
#include "base/mask.h"
#include "base/status.h"
#include "base/utf8.h"

/* ---- structure ---- */

void zk_json_begin(zk_json_writer_t *json, zk_buffer_t *out)
{
    *json = (zk_json_writer_t){.out = out};
}

void zk_json_begin_line(zk_json_writer_t *json, zk_buffer_t *out)
{
    *json = (zk_json_writer_t){.out = out, .is_line = true};
    zk_json_open_object(json, NULL);
}

void zk_json_end_line(zk_json_writer_t *json)
{
    zk_json_close(json);
    ZK_ASSERT(json->depth == 0);
    zk_buffer_append(json->out, "\n", 1);
}

static bool is_in_array(const zk_json_writer_t *json)
{
    return json->depth > 0 && (json->arrays >> (json->depth - 1) & 1u) != 0;
}

/* A new line, indented by the objects that are open; arrays do not count. */
static void break_line(zk_json_writer_t *json)
{
    static const char blanks[2 * ZK_JSON_DEPTH_MAX + 1] =
        "                                                                ";
    int32_t objects = 0;

    for (int32_t i = 0; i < json->depth; i++)
        objects += (json->arrays >> i & 1u) == 0;
    zk_buffer_append(json->out, "\n", 1);
    zk_buffer_append(json->out, blanks, 2 * (size_t)objects);
}

/* What stands before a member or element. */
static void separate(zk_json_writer_t *json)
{
    uint32_t bit;

    if (json->depth == 0)
        return;
    bit = 1u << (json->depth - 1);
    if ((json->filled & bit) != 0)
        zk_buffer_append(json->out, ",", 1);
    json->filled |= bit;
    if (json->is_line)
        return;
    if (is_in_array(json))
        zk_buffer_append(json->out, " ", 1);
    else
        break_line(json);
}

static void put_string(zk_buffer_t *out, zk_str_t text, bool is_line);

void zk_json_key(zk_json_writer_t *json, zk_str_t key)
{
    ZK_ASSERT(!json->has_key && json->depth > 0 && !is_in_array(json));
    separate(json);
    put_string(json->out, key, json->is_line);
    zk_buffer_append(json->out, json->is_line ? ":" : " : ", json->is_line ? 1 : 3);
    json->has_key = true;
}

/* Everything before a value. */
static void begin_value(zk_json_writer_t *json, const char *key)
{
    if (key != NULL)
        zk_json_key(json, zk_str(key));
    else if (!json->has_key)
        separate(json);
    json->has_key = false;
}

static void open_level(zk_json_writer_t *json, const char *key, bool is_array)
{
    uint32_t bit = 1u << json->depth;

    ZK_ASSERT(json->depth < ZK_JSON_DEPTH_MAX);
    begin_value(json, key);
    zk_buffer_append(json->out, is_array ? "[" : "{", 1);
    json->arrays = is_array ? json->arrays | bit : json->arrays & ~bit;
    json->filled &= ~bit;
    json->depth++;
}

void zk_json_open_object(zk_json_writer_t *json, const char *key)
{
    open_level(json, key, false);
}

void zk_json_open_array(zk_json_writer_t *json, const char *key)
{
    open_level(json, key, true);
}

void zk_json_close(zk_json_writer_t *json)
{
    bool was_array = is_in_array(json);
    bool was_filled;

    ZK_ASSERT(json->depth > 0 && !json->has_key);
    was_filled = (json->filled >> (json->depth - 1) & 1u) != 0;
    json->depth--;
    if (!json->is_line && was_filled && !was_array)
        break_line(json);
    else if (!json->is_line)
        zk_buffer_append(json->out, " ", 1);
    zk_buffer_append(json->out, was_array ? "]" : "}", 1);
}

/* ---- strings ---- */

/* Append the escape of POINT: in an indented document as Jackson spells it. */
static void put_escape(zk_buffer_t *out, uint32_t point, bool is_line)
{
    static const char letters[] = "btn\0fr"; /* 8 to 13 */
    int letter = point == '"' || point == '\\' ? (int)point : point >= 8 && point <= 13 ? letters[point - 8] : 0;

    if (letter != 0 && !(is_line && (letter == 'b' || letter == 'f')))
        zk_buffer_printf(out, "\\%c", letter);
    else if (point == ZK_UTF8_REPLACEMENT && !is_line)
        zk_utf8_append(out, point);
    else
        zk_buffer_printf(out, is_line ? "\\u%04x" : "\\u%04X", (unsigned)point);
}

static void put_string(zk_buffer_t *out, zk_str_t text, bool is_line)
{
    const uint8_t *bytes = (const uint8_t *)text.data;
    size_t size = zk_str_size(text);
    size_t start = 0; /* of the bytes that are copied as they are */
    size_t at = 0;

    zk_buffer_append(out, "\"", 1);
    while (at < size) {
        uint32_t point = bytes[at];
        size_t length = point < 0x80 ? 1 : zk_utf8_decode(bytes + at, size - at, &point);

        if (length > 0 && point >= 0x20 && point != '"' && point != '\\' &&
            !(point >= 0x7f && is_line && zk_is_masked(point))) {
            at += length;
            continue;
        }
        zk_buffer_append(out, bytes + start, at - start);
        put_escape(out, point, is_line);
        at += length > 0 ? length : 1;
        start = at;
    }
    if (size > start)
        zk_buffer_append(out, bytes + start, size - start);
    zk_buffer_append(out, "\"", 1);
}

void zk_json_quote(zk_buffer_t *out, zk_str_t text)
{
    put_string(out, text, true);
}

/* ---- values ---- */

void zk_json_raw(zk_json_writer_t *json, const char *key, zk_str_t value)
{
    begin_value(json, key);
    zk_buffer_append(json->out, value.data, zk_str_size(value));
}

void zk_json_null(zk_json_writer_t *json, const char *key)
{
    zk_json_raw(json, key, zk_str("null"));
}

void zk_json_bool(zk_json_writer_t *json, const char *key, bool value)
{
    zk_json_raw(json, key, zk_str(value ? "true" : "false"));
}

void zk_json_string(zk_json_writer_t *json, const char *key, zk_str_t value)
{
    if (zk_str_is_null(value)) {
        zk_json_null(json, key);
        return;
    }
    begin_value(json, key);
    put_string(json->out, value, json->is_line);
}

void zk_json_text(zk_json_writer_t *json, const char *key, const char *value)
{
    zk_json_string(json, key, zk_str(value));
}

void zk_json_hex(zk_json_writer_t *json, const char *key, int64_t value)
{
    begin_value(json, key);
    zk_buffer_printf(json->out, "\"0x%" PRIx64 "\"", (uint64_t)value);
}

void zk_json_base64(zk_json_writer_t *json, const char *key, zk_str_t value)
{
    if (zk_str_is_null(value)) {
        zk_json_null(json, key);
        return;
    }
    zk_json_raw(json, key, zk_str("\""));
    zk_base64_encode(json->out, value.data, zk_str_size(value));
    zk_buffer_append(json->out, "\"", 1);
}

/* By hand: a listing has millions of them, and printf takes several times as long. */
void zk_json_integer(zk_json_writer_t *json, const char *key, int64_t value)
{
    char text[24];
    size_t at = sizeof(text);
    uint64_t left = value < 0 ? 0 - (uint64_t)value : (uint64_t)value;

    do
        text[--at] = (char)('0' + left % 10);
    while ((left /= 10) > 0);
    if (value < 0)
        text[--at] = '-';
    zk_json_raw(json, key, zk_str_n(text + at, sizeof(text) - at));
}

/* Print the digits D.DDDE with the decimal point where EXPONENT puts it, and at least one digit on either
 * side. */
static void place_point(const char *digits, int exponent, char *text, size_t size)
{
    int count = (int)strlen(digits);

    if (exponent < 0)
        snprintf(text, size, "0.%.*s%s", -exponent - 1, "0000000", digits);
    else if (exponent + 1 >= count)
        snprintf(text, size, "%s%.*s.0", digits, exponent + 1 - count, "0000000");
    else
        snprintf(text, size, "%.*s.%s", exponent + 1, digits, digits + exponent + 1);
}

void zk_json_real(zk_json_writer_t *json, const char *key, double value)
{
    char scientific[40];
    char digits[24];
    char text[48];
    double size = fabs(value);
    size_t count = 0;
    int precision = 0;
    int exponent;

    if (isnan(value) || isinf(value)) {
        zk_json_text(json, key, isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity");
        return;
    }
    do
        snprintf(scientific, sizeof(scientific), "%.*e", precision, size);
    while (strtod(scientific, NULL) != size && ++precision < 17);
    exponent = (int)strtol(strchr(scientific, 'e') + 1, NULL, 10);
    for (const char *at = scientific; *at != 'e'; at++)
        if (*at >= '0' && *at <= '9')
            digits[count++] = *at;
    digits[count] = '\0';
    if (size == 0 || (size >= 1e-3 && size < 1e7))
        place_point(digits, exponent, text, sizeof(text));
    else
        snprintf(text, sizeof(text), "%c.%sE%d", digits[0], count > 1 ? digits + 1 : "0", exponent);
    begin_value(json, key);
    if (signbit(value))
        zk_buffer_append(json->out, "-", 1);
    zk_buffer_append(json->out, text, strlen(text));
}
