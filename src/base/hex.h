/* hex.h -- reads and writes hexadecimal digits. */
#ifndef ZK_BASE_HEX_H
#define ZK_BASE_HEX_H

#include <stddef.h>
#include <stdint.h>

/* The value of the digit C, in either letter case; -1 if C is not a digit. */
static inline int zk_hex_value(char c)
{
    if (c >= '0' && c <= '9')
        return c - '0';
    if (c >= 'a' && c <= 'f')
        return c - 'a' + 10;
    return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}

/* Write the SIZE BYTES to OUT as 2 * SIZE lowercase digits and a NUL. */
static inline void zk_hex_write(char *out, const uint8_t *bytes, size_t size)
{
    static const char digits[] = "0123456789abcdef";

    for (size_t i = 0; i < size; i++) {
        out[2 * i] = digits[bytes[i] >> 4];
        out[2 * i + 1] = digits[bytes[i] & 15];
    }
    out[2 * size] = '\0';
}

#endif
