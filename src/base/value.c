/* value.c -- converts the text of a value to a number or a list, by Java's rules.
 *
 * Facts: Integer.parseInt (sign, decimal digits, nothing else), Integer.decode (also 0x, 0X, # and
 * octal after a leading zero), Double.parseDouble, String.split and String.trim of the JDK. */
#include "base/value.h"

#include <errno.h>
#include <float.h>
#include <stdlib.h>
#include <string.h>
#include <apr_cstr.h>
#include <apr_strings.h>

#include "base/hex.h"

static int digit_of(char c, int base)
{
    const int digit = zk_hex_value(c);

    return digit < base ? digit : -1;
}

/* Digits of BASE to the end of TEXT, at least one; false beyond MIN..MAX. */
static bool parse_digits(const char *text, int base, bool negative, int64_t *value, int64_t min,
                         int64_t max)
{
    uint64_t limit = negative ? (uint64_t)INT64_MAX + 1 : (uint64_t)INT64_MAX;
    uint64_t sum = 0;

    if (*text == '\0')
        return false;
    for (; *text != '\0'; text++) {
        int digit = digit_of(*text, base);

        if (digit < 0 || sum > (limit - (uint64_t)digit) / (uint64_t)base)
            return false;
        sum = sum * (uint64_t)base + (uint64_t)digit;
    }
    if (negative)
        *value = sum == limit ? INT64_MIN : -(int64_t)sum;
    else
        *value = (int64_t)sum;
    return *value >= min && *value <= max;
}

static bool pass_sign(const char **text)
{
    bool negative = **text == '-';

    if (negative || **text == '+')
        (*text)++;
    return negative;
}

bool zk_value_parse_int(const char *text, int64_t *value, int64_t min, int64_t max)
{
    bool negative = pass_sign(&text);

    return parse_digits(text, 10, negative, value, min, max);
}

bool zk_value_decode_int(const char *text, int64_t *value, int64_t min, int64_t max)
{
    bool negative = pass_sign(&text);
    int base = 10;

    if (text[0] == '0' && (text[1] == 'x' || text[1] == 'X')) {
        base = 16;
        text += 2;
    } else if (text[0] == '#') {
        base = 16;
        text += 1;
    } else if (text[0] == '0' && text[1] != '\0') {
        base = 8;
        text += 1;
    }
    return parse_digits(text, base, negative, value, min, max);
}

bool zk_value_parse_real(const char *text, double *value)
{
    const char *at = text;
    char *end = NULL;

    pass_sign(&at);
    if (digit_of(*at, 10) < 0 && *at != '.') /* no inf, nan, hexadecimal or blanks */
        return false;
    if (at[0] == '0' && (at[1] == 'x' || at[1] == 'X'))
        return false;
    errno = 0;
    *value = strtod(text, &end);
    return end != text && *end == '\0' && errno == 0 && *value >= -DBL_MAX && *value <= DBL_MAX;
}

bool zk_value_same_word(const char *a, const char *b)
{
    return apr_cstr_casecmp(a, b) == 0;
}

const char *zk_value_trim(const char *text, apr_pool_t *pool)
{
    size_t size;

    while (*text != '\0' && (unsigned char)*text <= 0x20)
        text++;
    size = strlen(text);
    while (size > 0 && (unsigned char)text[size - 1] <= 0x20)
        size--;
    return apr_pstrmemdup(pool, text, size);
}

bool zk_value_is_blank(zk_str_t text)
{
    for (size_t i = 0; i < zk_str_size(text); i++)
        if ((unsigned char)text.data[i] > ' ')
            return false;
    return true;
}

apr_array_header_t *zk_value_split(const char *text, char separator, apr_pool_t *pool)
{
    apr_array_header_t *pieces = apr_array_make(pool, 4, sizeof(const char *));

    for (;;) {
        const char *end = strchr(text, separator);

        if (end == NULL)
            break;
        APR_ARRAY_PUSH(pieces, const char *) = apr_pstrmemdup(pool, text, (size_t)(end - text));
        text = end + 1;
    }
    APR_ARRAY_PUSH(pieces, const char *) = apr_pstrdup(pool, text);
    while (pieces->nelts > 1 && *APR_ARRAY_IDX(pieces, pieces->nelts - 1, const char *) == '\0')
        apr_array_pop(pieces);
    return pieces;
}
