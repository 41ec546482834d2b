/* record_encoders.c -- generates an encoder for each record of records.def.
 *
 * An encoder first computes the size, so that the buffer's capacity is checked only once. */
#include "wire/describe.h"

#define FOR_ITEMS(vector, statement)                                                               \
    for (int32_t i = 0; i < (vector).count; i++)                                                   \
        statement;

#define ZK_RECORD(r)                                                                               \
    static inline size_t size_##r(const zk_##r##_t *record)                                        \
    {                                                                                              \
        size_t size = 0;
#define ZK_F_BOOL(r, f) size += 1;
#define ZK_F_INT(r, f) size += 4;
#define ZK_F_LONG(r, f) size += 8;
#define ZK_F_STRING(r, f) size += 4 + zk_str_size(record->f);
#define ZK_F_BYTES(r, f) ZK_F_STRING(r, f)
#define ZK_F_RECORD(r, f, type) size += size_##type(&record->f);
#define ZK_F_STRINGS(r, f) ZK_F_INT(r, f) FOR_ITEMS(record->f, size += 4 + zk_str_size(record->f.items[i]))
#define ZK_F_VECTOR(r, f, type) ZK_F_INT(r, f) FOR_ITEMS(record->f, size += size_##type(&record->f.items[i]))
#define ZK_END(r)                                                                                  \
        (void)record;                                                                              \
        return size;                                                                               \
    }
#include "wire/records.def"
#include "wire/undef.def"

/* Each put function writes at AT, and returns the end of what it wrote. */
static inline uint8_t *put_int(uint8_t *at, int32_t value)
{
    zk_put_u32(at, (uint32_t)value);
    return at + 4;
}

static inline uint8_t *put_long(uint8_t *at, int64_t value)
{
    zk_put_u64(at, (uint64_t)value);
    return at + 8;
}

static inline uint8_t *put_count(uint8_t *at, int32_t count)
{
    return put_int(at, count < 0 ? -1 : count);
}

static inline uint8_t *put_str(uint8_t *at, zk_str_t str)
{
    at = put_count(at, str.length);
    if (str.length > 0)
        memcpy(at, str.data, (size_t)str.length);
    return at + zk_str_size(str);
}

#define PUT_VECTOR(vector, put_item)                                                               \
    at = put_count(at, (vector).count);                                                            \
    FOR_ITEMS(vector, at = put_item)
#define ZK_RECORD(r)                                                                               \
    static inline uint8_t *put_##r(uint8_t *at, const zk_##r##_t *record)                          \
    {
#define ZK_F_BOOL(r, f) *at++ = record->f ? 1 : 0;
#define ZK_F_INT(r, f) at = put_int(at, record->f);
#define ZK_F_LONG(r, f) at = put_long(at, record->f);
#define ZK_F_STRING(r, f) at = put_str(at, record->f);
#define ZK_F_BYTES(r, f) at = put_str(at, record->f);
#define ZK_F_RECORD(r, f, type) at = put_##type(at, &record->f);
#define ZK_F_STRINGS(r, f) PUT_VECTOR(record->f, put_str(at, record->f.items[i]))
#define ZK_F_VECTOR(r, f, type) PUT_VECTOR(record->f, put_##type(at, &record->f.items[i]))
#define ZK_END(r)                                                                                  \
        return at;                                                                                 \
    }                                                                                              \
    void zk_encode_record_##r(const void *record, zk_buffer_t *buffer)                             \
    {                                                                                              \
        put_##r(zk_buffer_extend(buffer, size_##r(record)), record);                               \
    }
#include "wire/records.def"
#include "wire/undef.def"
