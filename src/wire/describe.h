/* describe.h -- defines the descriptor of a record, for the codec and for generators of test
 * records.
 *
 * Other code identifies a record by its descriptor's address and calls wire/codec.h. */
#ifndef ZK_WIRE_DESCRIBE_H
#define ZK_WIRE_DESCRIBE_H

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "wire/records.h"

typedef enum zk_field_kind {
    ZK_KIND_BOOL,
    ZK_KIND_INT,
    ZK_KIND_LONG,
    ZK_KIND_STRING,  /* zk_str_t, printed as text */
    ZK_KIND_BYTES,   /* zk_str_t */
    ZK_KIND_RECORD,  /* an embedded struct */
    ZK_KIND_STRINGS, /* zk_str_vector_t */
    ZK_KIND_VECTOR   /* {int32_t count; struct *items} */
} zk_field_kind_t;

typedef struct zk_field_desc {
    uint16_t kind;                /* zk_field_kind_t */
    uint16_t offset;              /* in the struct */
    const zk_record_desc_t *type; /* of the embedded record, or of the vector's items */
    const char *name;
} zk_field_desc_t;

typedef bool zk_record_decoder_t(void *record, zk_reader_t *reader, zk_arena_t *arena);
typedef void zk_record_encoder_t(const void *record, zk_buffer_t *buffer);

#define ZK_RECORD(r) zk_record_decoder_t zk_decode_record_##r;
#define ZK_F_BOOL(r, f)
#define ZK_F_INT(r, f)
#define ZK_F_LONG(r, f)
#define ZK_F_STRING(r, f)
#define ZK_F_BYTES(r, f)
#define ZK_F_RECORD(r, f, type)
#define ZK_F_STRINGS(r, f)
#define ZK_F_VECTOR(r, f, type)
#define ZK_END(r) zk_record_encoder_t zk_encode_record_##r;
#include "wire/records.def"
#include "wire/undef.def"

struct zk_record_desc {
    const char *name;
    const zk_field_desc_t *fields; /* in order of bytes */
    uint16_t field_count;
    uint32_t bytes_min;    /* minimum encoded size, with null strings and vectors */
    uint32_t struct_bytes; /* sizeof */
    zk_record_decoder_t *decode;
    zk_record_encoder_t *encode;
};

/* Any vector of records as used by the codec: zk_X_vector_t for every X has this layout. */
typedef struct zk_any_vector {
    int32_t count;
    void *items;
} zk_any_vector_t;

#endif
