/* wire.h -- writes and reads the fields of ZooKeeper's client protocol for zkload. */
#ifndef ZK_BENCH_WIRE_H
#define ZK_BENCH_WIRE_H

#include <arpa/inet.h>
#include <stdint.h>
#include <string.h>

enum { OP_CREATE = 1, OP_DELETE = 2, OP_EXISTS = 3, OP_GET = 4, OP_SET = 5 };
enum { OP_CHILDREN = 8, OP_CHILDREN2 = 12, OP_MULTI = 14, OP_CLOSE = -11, MULTI_END = -1 };
enum { CREATE_EPHEMERAL = 1, CREATE_SEQUENTIAL = 2, READ_WATCH = 1 };
enum { ERROR_NO_NODE = -101, ERROR_NODE_EXISTS = -110 };
enum { REPLY_HEADER_BYTES = 16, MULTI_HEADER_BYTES = 9, SEQUENCE_DIGITS = 10 };

/* Each writes at P and returns the position after it. */
static inline uint8_t *put32(uint8_t *p, uint32_t value)
{
    value = htonl(value);
    memcpy(p, &value, 4);
    return p + 4;
}

static inline uint8_t *put64(uint8_t *p, uint64_t value)
{
    return put32(put32(p, (uint32_t)(value >> 32)), (uint32_t)value);
}

static inline uint8_t *put_bytes(uint8_t *p, const void *bytes, size_t size)
{
    p = put32(p, (uint32_t)size);
    memcpy(p, bytes, size);
    return p + size;
}

static inline uint8_t *put_string(uint8_t *p, const char *text)
{
    return put_bytes(p, text, strlen(text));
}

static inline uint8_t *put_zeros(uint8_t *p, size_t size)
{
    memset(p, 0, size);
    return p + size;
}

/* What comes before each operation OP of a multi and before its result; with MULTI_END, after the last. */
static inline uint8_t *put_multi_header(uint8_t *p, int op, int error)
{
    p = put32(p, (uint32_t)op);
    *p++ = op == MULTI_END;
    return put32(p, (uint32_t)error);
}

static inline uint32_t get32(const uint8_t *p)
{
    uint32_t value;
    memcpy(&value, p, 4);
    return ntohl(value);
}

#endif
