/* base64.c -- encodes and decodes base64 in the standard alphabet, by the functions of APR that need no pool. */
#include "base/base64.h"

#include <apr_encode.h>

void zk_base64_encode(zk_buffer_t *out, const void *bytes, size_t size)
{
    size_t room = (size + 2) / 3 * 4 + 1; /* APR adds a NUL */
    apr_size_t length = 0;
    apr_status_t rv;

    if (size == 0)
        return;
    rv = apr_encode_base64_binary((char *)zk_buffer_extend(out, room), bytes, (apr_ssize_t)size, APR_ENCODE_NONE,
                                  &length);
    ZK_ASSERT(rv == APR_SUCCESS && length < room);
    out->length -= room - length;
}

static bool is_digit(char c)
{
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '+' || c == '/';
}

/* The form is checked here: APR also takes the alphabet of URLs, and wrong padding. */
bool zk_base64_decode(zk_buffer_t *out, zk_str_t text)
{
    size_t digits = zk_str_size(text);
    apr_size_t size = 0;
    apr_status_t rv;

    if (digits == 0)
        return true;
    if (digits % 4 == 0 && text.data[digits - 1] == '=')
        digits -= text.data[digits - 2] == '=' ? 2 : 1;
    if (digits % 4 == 1)
        return false;
    for (size_t i = 0; i < digits; i++)
        if (!is_digit(text.data[i]))
            return false;
    rv = apr_decode_base64_binary(zk_buffer_extend(out, digits), text.data, (apr_ssize_t)digits, APR_ENCODE_NONE,
                                  &size);
    out->length -= rv == APR_SUCCESS ? digits - size : digits;
    return rv == APR_SUCCESS;
}
