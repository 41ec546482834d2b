/* codec.c -- decodes, encodes, prints and compares all records through their descriptors. */
#include "wire/codec.h"

#include <inttypes.h>

#include "wire/describe.h"

bool zk_record_decode(const zk_record_desc_t *desc, void *record, zk_reader_t *reader,
                      zk_arena_t *arena)
{
    return desc->decode(record, reader, arena);
}

void zk_record_encode(const zk_record_desc_t *desc, const void *record, zk_buffer_t *buffer)
{
    desc->encode(record, buffer);
}

/* ---- print ---- */

static void print_str(zk_str_t str, zk_buffer_t *buffer)
{
    size_t size = zk_str_size(str);
    size_t i;

    if (zk_str_is_null(str)) {
        zk_buffer_append(buffer, "null", 4);
        return;
    }
    zk_buffer_append(buffer, "\"", 1);
    for (i = 0; i < size; i++) {
        unsigned char c = (unsigned char)str.data[i];

        if (c == '"' || c == '\\')
            zk_buffer_printf(buffer, "\\%c", c);
        else if (c >= 0x20 && c < 0x7f)
            zk_buffer_append(buffer, &c, 1);
        else
            zk_buffer_printf(buffer, "\\x%02x", c);
    }
    zk_buffer_append(buffer, "\"", 1);
}

static void print_vector(const zk_record_desc_t *type, const zk_any_vector_t *vector,
                         zk_buffer_t *buffer)
{
    size_t step = type == NULL ? sizeof(zk_str_t) : type->struct_bytes;
    const char *item = vector->items;
    int32_t i;

    if (vector->count < 0) {
        zk_buffer_append(buffer, "null", 4);
        return;
    }
    zk_buffer_append(buffer, "[", 1);
    for (i = 0; i < vector->count; i++) {
        if (i > 0)
            zk_buffer_append(buffer, ", ", 2);
        if (type == NULL)
            print_str(*(const zk_str_t *)(const void *)item, buffer);
        else
            zk_record_print(type, item, buffer);
        item += step;
    }
    zk_buffer_append(buffer, "]", 1);
}

static void print_field(const zk_field_desc_t *field, const void *from, zk_buffer_t *buffer)
{
    switch ((zk_field_kind_t)field->kind) {
    case ZK_KIND_BOOL:
        zk_buffer_printf(buffer, "%s", *(const bool *)from ? "true" : "false");
        break;
    case ZK_KIND_INT:
        zk_buffer_printf(buffer, "%" PRId32, *(const int32_t *)from);
        break;
    case ZK_KIND_LONG:
        zk_buffer_printf(buffer, "%" PRId64, *(const int64_t *)from);
        break;
    case ZK_KIND_STRING:
    case ZK_KIND_BYTES:
        print_str(*(const zk_str_t *)from, buffer);
        break;
    case ZK_KIND_RECORD:
        zk_record_print(field->type, from, buffer);
        break;
    case ZK_KIND_STRINGS: {
        const zk_str_vector_t *strings = from;
        zk_any_vector_t vector = {strings->count, strings->items};

        print_vector(NULL, &vector, buffer);
        break;
    }
    case ZK_KIND_VECTOR:
        print_vector(field->type, from, buffer);
        break;
    }
}

void zk_record_print(const zk_record_desc_t *desc, const void *record, zk_buffer_t *buffer)
{
    uint16_t i;

    zk_buffer_printf(buffer, "%s{", desc->name);
    for (i = 0; i < desc->field_count; i++) {
        const zk_field_desc_t *field = &desc->fields[i];

        zk_buffer_printf(buffer, "%s%s=", i > 0 ? ", " : "", field->name);
        print_field(field, (const char *)record + field->offset, buffer);
    }
    zk_buffer_append(buffer, "}", 1);
}

/* ---- compare ---- */

static bool strings_equal(const zk_str_vector_t *a, const zk_str_vector_t *b)
{
    int32_t i;

    if (a->count != b->count)
        return a->count < 0 && b->count < 0;
    for (i = 0; i < a->count; i++)
        if (!zk_str_equal(a->items[i], b->items[i]))
            return false;
    return true;
}

static bool vectors_equal(const zk_record_desc_t *type, const zk_any_vector_t *a,
                          const zk_any_vector_t *b)
{
    size_t at = 0;
    int32_t i;

    if (a->count != b->count)
        return a->count < 0 && b->count < 0;
    for (i = 0; i < a->count; i++) {
        if (!zk_record_equal(type, (const char *)a->items + at, (const char *)b->items + at))
            return false;
        at += type->struct_bytes;
    }
    return true;
}

static bool fields_equal(const zk_field_desc_t *field, const void *a, const void *b)
{
    switch ((zk_field_kind_t)field->kind) {
    case ZK_KIND_BOOL:
        return *(const bool *)a == *(const bool *)b;
    case ZK_KIND_INT:
        return *(const int32_t *)a == *(const int32_t *)b;
    case ZK_KIND_LONG:
        return *(const int64_t *)a == *(const int64_t *)b;
    case ZK_KIND_STRING:
    case ZK_KIND_BYTES:
        return zk_str_equal(*(const zk_str_t *)a, *(const zk_str_t *)b);
    case ZK_KIND_RECORD:
        return zk_record_equal(field->type, a, b);
    case ZK_KIND_STRINGS:
        return strings_equal(a, b);
    case ZK_KIND_VECTOR:
        break;
    }
    return vectors_equal(field->type, a, b);
}

bool zk_record_equal(const zk_record_desc_t *desc, const void *a, const void *b)
{
    uint16_t i;

    for (i = 0; i < desc->field_count; i++) {
        const zk_field_desc_t *field = &desc->fields[i];

        if (!fields_equal(field, (const char *)a + field->offset, (const char *)b + field->offset))
            return false;
    }
    return true;
}

/* ---- the handshake ---- */

bool zk_connect_request_decode(zk_connect_request_t *request, bool *has_read_only,
                               zk_reader_t *reader)
{
    request->protocol_version = zk_read_int(reader);
    request->last_zxid_seen = zk_read_long(reader);
    request->time_out = zk_read_int(reader);
    request->session_id = zk_read_long(reader);
    request->passwd = zk_read_str(reader);
    *has_read_only = !reader->failed && zk_reader_left(reader) > 0;
    request->read_only = *has_read_only && zk_read_bool(reader);
    return !reader->failed;
}

void zk_connect_response_encode(const zk_connect_response_t *response, bool has_read_only,
                                zk_buffer_t *buffer)
{
    zk_write_int(buffer, response->protocol_version);
    zk_write_int(buffer, response->time_out);
    zk_write_long(buffer, response->session_id);
    zk_write_str(buffer, response->passwd);
    if (has_read_only)
        zk_write_bool(buffer, response->read_only);
}
