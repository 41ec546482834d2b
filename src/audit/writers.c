/* writers.c -- keeps the notes of who has written, and reads and writes them as lines. */
#include "audit/writers.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/hex.h"

enum { FIELDS = 4, ESCAPE_BYTES = 4, NUMBERS_BYTES = 2 * 18 + 3 };

typedef struct zk_writers_generation generation_t;

typedef struct writer_note {
    const struct writer_note *older; /* of the same session */
    int64_t zxid;
    uint64_t mark;
    uint16_t address_bytes, identity_bytes;
    char text[]; /* both */
} writer_note_t;

static void forget(generation_t *generation)
{
    if (generation->arena != NULL)
        zk_arena_destroy(generation->arena);
    zk_map64_free(&generation->newest);
    memset(generation, 0, sizeof(*generation));
}

void zk_writers_free(zk_writers_t *writers)
{
    forget(&writers->generations[0]);
    forget(&writers->generations[1]);
}

/* ---- adding ---- */

/* Copy TEXT to TO, which has room for ZK_WRITER_TEXT_BYTES_MAX and one more; returns the size of the copy. */
static size_t copy_text(char *to, zk_str_t text)
{
    static const char rest[] = "...";
    size_t size = 0, kept = 0;

    for (size_t i = 0; i < zk_str_size(text); i++) {
        uint8_t byte = (uint8_t)text.data[i];
        bool is_control = byte < ' ' || byte == 0x7f;

        if (size + sizeof(rest) - 1 <= ZK_WRITER_TEXT_BYTES_MAX && (byte & 0xc0) != 0x80)
            kept = size; /* a character begins here */
        if (size + (is_control ? ESCAPE_BYTES : 1) > ZK_WRITER_TEXT_BYTES_MAX) {
            memcpy(to + kept, rest, sizeof(rest) - 1);
            return kept + sizeof(rest) - 1;
        }
        if (is_control)
            size += (size_t)snprintf(to + size, ESCAPE_BYTES + 1, "\\x%02x", byte);
        else
            to[size++] = (char)byte;
    }
    return size;
}

static generation_t *generation_with_room(zk_writers_t *writers)
{
    generation_t *newer = &writers->generations[0];

    if (newer->line_bytes >= ZK_WRITERS_GENERATION_BYTES) {
        forget(&writers->generations[1]);
        writers->generations[1] = *newer;
        memset(newer, 0, sizeof(*newer));
    }
    if (newer->arena == NULL)
        newer->arena = zk_arena_create();
    return newer;
}

void zk_writers_add(zk_writers_t *writers, const zk_writer_t *writer, uint64_t mark, zk_buffer_t *lines)
{
    generation_t *generation = generation_with_room(writers);
    char numbers[NUMBERS_BYTES], text[2 * ZK_WRITER_TEXT_BYTES_MAX + 1];
    int numbers_bytes = snprintf(numbers, sizeof(numbers), "0x%" PRIx64 "\t0x%" PRIx64 "\t",
                                 (uint64_t)writer->session_id, (uint64_t)writer->zxid);
    size_t address_bytes = copy_text(text, writer->address);
    size_t identity_bytes = copy_text(text + address_bytes, writer->identity);
    writer_note_t *note = zk_arena_alloc(generation->arena, sizeof(*note) + address_bytes + identity_bytes);

    note->zxid = writer->zxid;
    note->mark = mark;
    note->address_bytes = (uint16_t)address_bytes;
    note->identity_bytes = (uint16_t)identity_bytes;
    memcpy(note->text, text, address_bytes + identity_bytes);
    note->older = zk_map64_set(&generation->newest, (uint64_t)writer->session_id, note);
    generation->line_bytes += (size_t)numbers_bytes + address_bytes + identity_bytes + 2;
    if (lines == NULL)
        return;
    zk_buffer_append(lines, numbers, (size_t)numbers_bytes);
    zk_buffer_append(lines, text, address_bytes);
    zk_buffer_append(lines, "\t", 1);
    zk_buffer_append(lines, text + address_bytes, identity_bytes);
    zk_buffer_append(lines, "\n", 1);
}

/* ---- lines ---- */

static bool read_number(zk_str_t text, int64_t *value)
{
    uint64_t number = 0;

    if (text.length < 3 || text.length > 18 || memcmp(text.data, "0x", 2) != 0)
        return false;
    for (int32_t i = 2; i < text.length; i++) {
        const int digit = zk_hex_value(text.data[i]);

        if (digit < 0 || (text.data[i] >= 'A' && text.data[i] <= 'F'))
            return false;
        number = number << 4 | (uint64_t)digit;
    }
    *value = (int64_t)number;
    return true;
}

/* A line that was cut, and has the next one behind it, has too many fields or no number in the first. */
static void add_line(zk_writers_t *writers, const char *line, const char *end)
{
    zk_str_t fields[FIELDS];
    zk_writer_t writer;

    for (int i = 0; i < FIELDS; i++) {
        const char *stop = line;

        while (stop < end && (uint8_t)*stop >= ' ')
            stop++;
        if (i < FIELDS - 1 ? stop == end || *stop != '\t' : stop != end)
            return;
        fields[i] = zk_str_n(line, (size_t)(stop - line));
        line = stop + 1;
    }
    writer = (zk_writer_t){0, 0, fields[2], fields[3]};
    if (read_number(fields[0], &writer.session_id) && read_number(fields[1], &writer.zxid))
        zk_writers_add(writers, &writer, 0, NULL);
}

void zk_writers_add_lines(zk_writers_t *writers, zk_str_t lines)
{
    size_t at = 0;
    const char *end;

    while (at < zk_str_size(lines) && (end = memchr(lines.data + at, '\n', zk_str_size(lines) - at)) != NULL) {
        add_line(writers, lines.data + at, end);
        at = (size_t)(end - lines.data) + 1;
    }
}

/* ---- finding ---- */

uint64_t zk_writers_mark(const zk_writers_t *writers, int64_t session_id)
{
    const writer_note_t *note = zk_map64_get(&writers->generations[0].newest, (uint64_t)session_id);

    return note != NULL ? note->mark : 0;
}

zk_writer_t zk_writers_find(const zk_writers_t *writers, int64_t session_id, int64_t zxid)
{
    const zk_writer_t unknown = {session_id, 0, ZK_STR_NULL, ZK_STR_NULL};

    for (int i = 0; i < 2; i++) {
        const writer_note_t *note = zk_map64_get(&writers->generations[i].newest, (uint64_t)session_id);

        for (int count = 1; note != NULL && note->zxid > zxid; note = note->older)
            if (note->older != NULL && count++ == ZK_WRITER_NOTES_MAX)
                return unknown;
        if (note != NULL)
            return (zk_writer_t){session_id, note->zxid, zk_str_n(note->text, note->address_bytes),
                                 zk_str_n(note->text + note->address_bytes, note->identity_bytes)};
    }
    return unknown;
}

void zk_writer_merge(zk_writer_t *known, const zk_writer_t *other)
{
    if (!zk_str_is_null(other->address) && (zk_str_is_null(known->address) || other->zxid > known->zxid))
        *known = *other;
}
