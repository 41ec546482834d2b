/* record_decoders.c -- generates a decoder for each record of records.def.
 *
 * Decoding must be fast: it handles every request, reply, log record and packet.  It checks the
 * number of bytes left only for lengths and counts in the input.  At the beginning the minimum size
 * of the whole record is reserved; `spare` is the number of bytes above that.  A string uses bytes
 * of the spare, a vector the minimum size of all its items; a scalar needs no check, because its
 * bytes are already reserved.
 *
 * Invariants of the decoder
 *   1. bytes left = spare + minimum size of all fields not yet read.
 *   2. Memory is allocated only after a check that the vector's items fit into the spare, so for an
 *      input of n bytes at most a fixed multiple of n is allocated.
 *
 * The result is the same as reading field by field and failing at the first that passes the end.
 * Facts: upstream BinaryInputArchive.java.  Vector count -1 is null; any other negative count is
 * read as an empty vector; a boolean is true for any non-zero byte. */
#include "wire/describe.h"

typedef struct cursor {
    const uint8_t *at;
    size_t spare;
    zk_arena_t *arena;
} cursor_t;

static inline int32_t take_int(cursor_t *cursor)
{
    int32_t value = (int32_t)zk_get_u32(cursor->at);

    cursor->at += 4;
    return value;
}

static inline bool take_str(cursor_t *cursor, zk_str_t *str)
{
    int32_t length = take_int(cursor);

    str->length = length;
    if (length < 0) {
        str->data = NULL;
        return length == -1;
    }
    if ((size_t)length > cursor->spare)
        return false;
    cursor->spare -= (size_t)length;
    str->data = (const char *)cursor->at;
    cursor->at += length;
    return true;
}

/* Read the count of a vector whose items have at least ITEM_BYTES_MIN bytes and reserve those.
 * *COUNT is -1 for null; *ITEMS has room for COUNT items of ITEM_BYTES. */
static inline bool take_count(cursor_t *cursor, size_t item_bytes_min, size_t item_bytes,
                              int32_t *count, void **items)
{
    int32_t n = take_int(cursor);

    *items = NULL;
    *count = n == -1 ? -1 : 0;
    if (n <= 0)
        return true;
    if ((size_t)n > cursor->spare / item_bytes_min)
        return false;
    cursor->spare -= (size_t)n * item_bytes_min;
    *items = zk_arena_alloc(cursor->arena, (size_t)n * item_bytes);
    *count = n;
    return true;
}

static bool take_strings(cursor_t *cursor, zk_str_vector_t *vector)
{
    void *items;
    int32_t i;

    if (!take_count(cursor, 4, sizeof(zk_str_t), &vector->count, &items))
        return false;
    vector->items = items;
    for (i = 0; i < vector->count; i++)
        if (!take_str(cursor, &vector->items[i]))
            return false;
    return true;
}

static inline int64_t take_long(cursor_t *cursor)
{
    int64_t value = (int64_t)zk_get_u64(cursor->at);

    cursor->at += 8;
    return value;
}

typedef bool take_t(cursor_t *cursor, void *record);

static bool take_vector(cursor_t *cursor, const zk_record_desc_t *type, take_t *take, void *field)
{
    zk_any_vector_t *vector = field;
    int32_t i;

    if (!take_count(cursor, type->bytes_min, type->struct_bytes, &vector->count, &vector->items))
        return false;
    for (i = 0; i < vector->count; i++)
        if (!take(cursor, (char *)vector->items + (size_t)i * type->struct_bytes))
            return false;
    return true;
}

static inline bool decode(size_t bytes_min, take_t *take, void *record, zk_reader_t *reader, zk_arena_t *arena)
{
    size_t left = zk_reader_left(reader);
    cursor_t cursor = {reader->at, left - bytes_min, arena};

    if (reader->failed || left < bytes_min || !take(&cursor, record)) {
        reader->failed = true;
        return false;
    }
    ZK_ASSERT(cursor.at + cursor.spare == reader->end);
    reader->at = cursor.at;
    return true;
}

#define REQUIRE(is_taken)                                                                          \
    if (!(is_taken))                                                                               \
        return false;
#define ZK_RECORD(r)                                                                               \
    static inline bool take_##r(cursor_t *cursor, void *to)                                        \
    {                                                                                              \
        zk_##r##_t *record = to;
#define ZK_F_BOOL(r, f) record->f = *cursor->at++ != 0;
#define ZK_F_INT(r, f) record->f = take_int(cursor);
#define ZK_F_LONG(r, f) record->f = take_long(cursor);
#define ZK_F_STRING(r, f) REQUIRE(take_str(cursor, &record->f))
#define ZK_F_BYTES(r, f) REQUIRE(take_str(cursor, &record->f))
#define ZK_F_RECORD(r, f, type) REQUIRE(take_##type(cursor, &record->f))
#define ZK_F_STRINGS(r, f) REQUIRE(take_strings(cursor, &record->f))
#define ZK_F_VECTOR(r, f, type) REQUIRE(take_vector(cursor, &zk_record_##type, take_##type, &record->f))
#define ZK_END(r)                                                                                  \
        return true;                                                                               \
    }                                                                                              \
    bool zk_decode_record_##r(void *record, zk_reader_t *reader, zk_arena_t *arena)                \
    {                                                                                              \
        return decode(zk_record_##r.bytes_min, take_##r, record, reader, arena);                   \
    }
#include "wire/records.def"
#include "wire/undef.def"
