/* txnlog_read.c -- reads one log file: header, records, padding.
 *
 * Format: 16 bytes of header, then records: int64 Adler-32, int32 length, payload, byte 'B'.  The
 * checksum covers the payload only; the comment in FileTxnLog.java claims more, but its code does
 * the same.  A length of 0 is padding, whatever the checksum.  Proof: tests/golden.
 *
 * Bytes are read in large blocks into one window, and records are decoded in place.  The window
 * grows to hold one record, but only after its length was checked.
 *
 * A record may be longer than this server's limit: a Java server with a larger jute.maxbuffer wrote
 * it.  Its checksum decides, and is computed in small pieces before the window grows for it, so
 * that a damaged length costs no memory.
 *
 * Invariants
 *   1. base + (at - window) is the file offset of the next byte to be read.
 *   2. a returned view is valid only until the next call, because the window moves. */
#include "store/txnlog_read.h"

#include <inttypes.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/arena.h"
#include "base/file_in_use.h"
#include "base/file_readers.h"
#include "checksum/checksum.h"
#include "store/datadir.h"
#include "store/read_ahead.h"
#include "store/snapshot_stream.h"

#define WINDOW_BYTES ((size_t)1 << 20)
/* Unpacked at once: a reader may want only a few records. */
#define UNPACK_BYTES ((size_t)64 << 10)
/* Bytes of the file in memory during the search for a whole record after a damaged one. */
#define SEARCH_BYTES ((int64_t)16 << 20)
#define SEARCH_SUMMED_BYTES_MAX ((int64_t)256 << 20)
/* The cost of reading one byte elsewhere in the file, in the limit of that search. */
#define SEARCH_PROBE_BYTES 4096

struct zk_txnlog_reader {
    const char *path;
    zk_file_reader_t *registration;
    apr_file_t *file;             /* NULL: memory, or a packed file */
    zk_read_ahead_t *ahead;       /* NULL: the calling thread reads the file */
    int64_t ahead_at;             /* offset of the next byte that `ahead` has */
    const uint8_t *memory;        /* the whole content, when there is no file */
    zk_snapshot_stream_t *packed; /* unpacks a file of an archive; NULL for others */
    int64_t packed_end;           /* see zk_txnlog_reader_packed_end */
    int64_t size; /* of the file when it was opened; later growth is ignored.  INT64_MAX for
                            * a packed one */
    uint8_t *window;
    size_t capacity;
    size_t start; /* of the unread bytes in window */
    size_t end;
    int64_t base; /* file offset of window[0] */
    int64_t record_bytes_max;
    int32_t version;
    int64_t dbid;
    zk_arena_t *arena;
};

/* Read up to SIZE bytes of the file from OFFSET; *GOT is less only at its end. */
static apr_status_t read_at(zk_txnlog_reader_t *reader, int64_t offset, void *to, size_t size,
                            size_t *got, zk_note_t *note)
{
    apr_off_t where = (apr_off_t)offset;
    apr_size_t done = 0;
    apr_status_t rv;

    *got = 0;
    if (reader->file == NULL) {
        if (offset < reader->size) {
            int64_t left = reader->size - offset;

            *got = left < (int64_t)size ? (size_t)left : size;
            memcpy(to, reader->memory + offset, *got);
        }
        return APR_SUCCESS;
    }
    if (reader->ahead != NULL && offset == reader->ahead_at) {
        rv = zk_read_ahead_next(reader->ahead, to, size, &done);
        reader->ahead_at += (int64_t)done;
    } else {
        rv = apr_file_seek(reader->file, APR_SET, &where);
        if (rv == APR_SUCCESS)
            rv = apr_file_read_full(reader->file, to, size, &done);
    }
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EOF(rv))
        return zk_note(note, rv, "cannot read '%s' at offset %" PRId64, reader->path, offset);
    *got = done;
    return APR_SUCCESS;
}

/* Fill the window, from start 0, to at least SIZE bytes of the packed file.  A length in the file
 * cannot be compared with the file's size, so the window grows only when it is full of real
 * bytes. */
static apr_status_t unpack(zk_txnlog_reader_t *reader, size_t size, zk_note_t *note)
{
    size_t got = 1;
    apr_status_t rv = APR_SUCCESS;

    while (rv == APR_SUCCESS && got > 0 && reader->end < size) {
        size_t room;

        if (reader->end == reader->capacity) {
            reader->capacity = reader->capacity == 0 ? WINDOW_BYTES : reader->capacity * 2;
            reader->window = zk_realloc(reader->window, reader->capacity);
        }
        room = reader->capacity - reader->end;
        rv = zk_snapshot_stream_read(reader->packed, reader->window + reader->end,
                                     room < UNPACK_BYTES ? room : UNPACK_BYTES, &got, note);
        reader->end += got;
    }
    return rv;
}

/* Make at least SIZE bytes available from start, fewer only at the end of the file. */
static apr_status_t fill(zk_txnlog_reader_t *reader, size_t size, zk_note_t *note)
{
    size_t have = reader->end - reader->start;
    size_t got;
    apr_status_t rv;

    if (have >= size)
        return APR_SUCCESS;
    if (reader->start > 0) {
        memmove(reader->window, reader->window + reader->start, have);
        reader->base += (int64_t)reader->start;
        reader->start = 0;
        reader->end = have;
    }
    if (reader->packed != NULL)
        return unpack(reader, size, note);
    if (reader->capacity < size || reader->window == NULL) {
        reader->capacity = size > WINDOW_BYTES ? size : WINDOW_BYTES;
        reader->window = zk_realloc(reader->window, reader->capacity);
    }
    rv = read_at(reader, reader->base + (int64_t)have, reader->window + have,
                 reader->capacity - have, &got, note);
    reader->end = have + got;
    return rv;
}

static apr_status_t close_reader(void *data)
{
    zk_txnlog_reader_t *reader = data;

    zk_read_ahead_end(reader->ahead);
    reader->ahead = NULL;
    if (reader->file != NULL)
        apr_file_close(reader->file);
    reader->file = NULL;
    zk_file_readers_remove(reader->registration);
    if (reader->packed != NULL)
        zk_snapshot_stream_close(reader->packed);
    reader->packed = NULL;
    zk_free(reader->window);
    reader->window = NULL;
    if (reader->arena != NULL)
        zk_arena_destroy(reader->arena);
    reader->arena = NULL;
    return APR_SUCCESS;
}

static apr_status_t read_header(zk_txnlog_reader_t *reader, zk_note_t *note)
{
    const uint8_t *at;
    apr_status_t rv = fill(reader, ZK_TXNLOG_HEADER_BYTES, note);

    if (rv != APR_SUCCESS)
        return rv;
    if (reader->end < ZK_TXNLOG_HEADER_BYTES)
        return zk_note(note, ZK_E_CORRUPT, "log file '%s' ends inside its header, after %zu bytes",
                       reader->path, reader->end);
    at = reader->window;
    if (at[0] == 0x1f && at[1] == 0x8b)
        return zk_note(
            note, ZK_E_CORRUPT,
            "log file '%s' is compressed with gzip, and no server reads it so: unpack it "
            "with gunzip",
            reader->path);
    if (zk_get_u32(at) != ZK_TXNLOG_MAGIC)
        return zk_note(note, ZK_E_CORRUPT,
                       "log file '%s' begins with 0x%08" PRIx32
                       ", which is not a log's magic number",
                       reader->path, zk_get_u32(at));
    reader->version = (int32_t)zk_get_u32(at + 4);
    reader->dbid = (int64_t)zk_get_u64(at + 8);
    reader->start = ZK_TXNLOG_HEADER_BYTES;
    return APR_SUCCESS;
}

static apr_status_t start_reader(zk_txnlog_reader_t **out, zk_txnlog_reader_t *reader,
                                 apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv;

    reader->arena = zk_arena_create();
    apr_pool_cleanup_register(pool, reader, close_reader, apr_pool_cleanup_null);
    rv = read_header(reader, note);
    if (rv == APR_SUCCESS)
        *out = reader;
    else
        close_reader(reader);
    return rv;
}

apr_status_t zk_txnlog_reader_open(zk_txnlog_reader_t **reader, const char *path,
                                   int64_t record_bytes_max, apr_pool_t *pool, zk_note_t *note)
{
    zk_txnlog_reader_t *made = apr_pcalloc(pool, sizeof(*made));
    apr_finfo_t info;
    apr_status_t rv;

    ZK_ASSERT(record_bytes_max > 0);
    *reader = NULL;
    made->path = apr_pstrdup(pool, path);
    made->record_bytes_max = record_bytes_max;
    made->registration = zk_file_readers_add(path, ZK_FILE_USE_LONG_READ, pool);
    rv = zk_file_open(&made->file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, pool);
    if (rv == APR_SUCCESS)
        rv = apr_file_info_get(&info, APR_FINFO_SIZE, made->file);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot open log file '%s'", path);
    made->size = info.size;
    return start_reader(reader, made, pool, note);
}

apr_status_t zk_txnlog_reader_open_packed(zk_txnlog_reader_t **reader, const char *path,
                                          int64_t record_bytes_max, apr_pool_t *pool,
                                          zk_note_t *note)
{
    zk_txnlog_reader_t *made;
    apr_status_t rv;

    if (zk_data_name_compression(path) != ZK_COMPRESSION_GZIP)
        return zk_txnlog_reader_open(reader, path, record_bytes_max, pool, note);
    made = apr_pcalloc(pool, sizeof(*made));
    *reader = NULL;
    made->path = apr_pstrdup(pool, path);
    made->record_bytes_max = record_bytes_max;
    made->size = INT64_MAX;
    rv = zk_snapshot_stream_open(&made->packed, path, pool, note);
    return rv == APR_SUCCESS ? start_reader(reader, made, pool, note) : rv;
}

apr_status_t zk_txnlog_reader_open_memory(zk_txnlog_reader_t **reader, const void *data,
                                          size_t size, int64_t record_bytes_max, apr_pool_t *pool,
                                          zk_note_t *note)
{
    zk_txnlog_reader_t *made = apr_pcalloc(pool, sizeof(*made));

    ZK_ASSERT(record_bytes_max > 0);
    *reader = NULL;
    made->path = "(memory)";
    made->record_bytes_max = record_bytes_max;
    made->memory = data;
    made->size = (int64_t)size;
    return start_reader(reader, made, pool, note);
}

void zk_txnlog_read_ahead(zk_txnlog_reader_t *reader)
{
    ZK_ASSERT(reader->file != NULL && reader->ahead == NULL);
    reader->ahead_at = reader->base + (int64_t)reader->end;
    reader->ahead = zk_read_ahead_begin(reader->path, reader->ahead_at, reader->size);
}

void zk_txnlog_reader_close(zk_txnlog_reader_t *reader)
{
    close_reader(reader);
}

const char *zk_txnlog_reader_path(const zk_txnlog_reader_t *reader)
{
    return reader->path;
}

int64_t zk_txnlog_reader_packed_end(const zk_txnlog_reader_t *reader)
{
    return reader->packed != NULL ? reader->packed_end : -1;
}

int32_t zk_txnlog_reader_version(const zk_txnlog_reader_t *reader)
{
    return reader->version;
}

int64_t zk_txnlog_reader_dbid(const zk_txnlog_reader_t *reader)
{
    return reader->dbid;
}

void zk_txnlog_reader_seek(zk_txnlog_reader_t *reader, int64_t offset)
{
    reader->base = offset;
    reader->start = reader->end = 0;
}

zk_txnlog_place_t zk_txnlog_reader_place(const zk_txnlog_reader_t *reader, int64_t offset)
{
    zk_txnlog_place_t place = {.offset = offset};

    if (reader->packed != NULL)
        place.member = zk_snapshot_stream_member(reader->packed, offset);
    return place;
}

apr_status_t zk_txnlog_reader_go_to(zk_txnlog_reader_t *reader, const zk_txnlog_place_t *place)
{
    apr_status_t rv;

    zk_txnlog_reader_seek(reader, reader->packed != NULL ? place->member.plain : place->offset);
    if (reader->packed == NULL)
        return APR_SUCCESS;
    rv = zk_snapshot_stream_go_to(reader->packed, &place->member);
    while (rv == APR_SUCCESS && reader->base + (int64_t)reader->end < place->offset) {
        reader->start = reader->end;
        rv = fill(reader, 1, NULL);
        if (rv == APR_SUCCESS && reader->end == 0)
            rv = APR_EOF;
    }
    if (rv == APR_SUCCESS)
        reader->start = (size_t)(place->offset - reader->base);
    return rv;
}

static void note_zxid(zk_txnlog_item_t *item, const uint8_t *payload, size_t size)
{
    item->has_zxid = size >= 20;
    item->zxid = item->has_zxid ? (int64_t)zk_get_u64(payload + 12) : 0;
}

/* The whole record at start is in the window: check its checksum and body, and move past it. */
static void judge_whole(zk_txnlog_reader_t *reader, zk_txnlog_item_t *item)
{
    const uint8_t *payload = reader->window + reader->start + 12;
    size_t size = (size_t)item->length;

    item->payload = zk_str_n((const char *)payload, size);
    item->computed = zk_adler32(1, payload, size);
    item->end_offset = item->offset + item->length + ZK_TXNLOG_RECORD_OVERHEAD;
    zk_arena_reset(reader->arena);
    if (item->offset == ZK_TXNLOG_HEADER_BYTES && reader->dbid > 0 && reader->dbid < item->zxid)
        item->named_before = reader->dbid;
    item->decoded = zk_txn_decode(&item->txn, payload, size, reader->arena);
    if (item->checksum != (int64_t)item->computed)
        item->find = ZK_TXNLOG_BAD_CHECKSUM;
    else
        item->find = item->decoded ? ZK_TXNLOG_RECORD : ZK_TXNLOG_BAD_BODY;
    reader->start += size + ZK_TXNLOG_RECORD_OVERHEAD;
}

/* *WHOLE: the record at OFFSET has its end byte, and its LENGTH bytes of payload have CHECKSUM.
 * They are read in small pieces. */
static apr_status_t sum_record(zk_txnlog_reader_t *reader, int64_t offset, int32_t length,
                               int64_t checksum, bool *whole, zk_note_t *note)
{
    int64_t at = offset + 12;
    int64_t end = at + length;
    uint32_t sum = 1;
    uint8_t piece[4096];
    size_t got = 0;
    apr_status_t rv;

    *whole = false;
    if (length <= 0 || end + 1 > reader->size)
        return APR_SUCCESS;
    rv = read_at(reader, end, piece, 1, &got, note);
    if (rv != APR_SUCCESS || got != 1 || piece[0] != ZK_TXNLOG_END_BYTE)
        return rv;
    for (; at < end; at += (int64_t)got) {
        rv = read_at(reader, at, piece,
                     end - at < (int64_t)sizeof(piece) ? (size_t)(end - at) : sizeof(piece), &got,
                     note);
        if (rv != APR_SUCCESS || got == 0)
            return rv;
        sum = zk_adler32(sum, piece, got);
    }
    *whole = checksum == (int64_t)sum;
    return APR_SUCCESS;
}

static apr_status_t read_item(zk_txnlog_reader_t *reader, zk_txnlog_item_t *item, zk_note_t *note)
{
    const uint8_t *at;
    size_t have;
    bool whole = false;
    apr_status_t rv = fill(reader, 12, note);

    memset(item, 0, offsetof(zk_txnlog_item_t, txn));
    item->payload = ZK_STR_NULL;
    item->find = ZK_TXNLOG_END;
    if (rv != APR_SUCCESS)
        return rv;
    have = reader->end - reader->start;
    item->offset = reader->base + (int64_t)reader->start;
    if (have < 12)
        return APR_SUCCESS;
    at = reader->window + reader->start;
    item->checksum = (int64_t)zk_get_u64(at);
    item->length = (int32_t)zk_get_u32(at + 8);
    if (item->length == 0)
        return APR_SUCCESS;
    if (item->length > reader->record_bytes_max && reader->packed == NULL)
        rv = sum_record(reader, item->offset, (int32_t)item->length, item->checksum, &whole, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (item->length < 0 || (item->length > reader->record_bytes_max && !whole)) {
        item->find = ZK_TXNLOG_BAD_LENGTH;
        note_zxid(item, at + 12, have - 12);
        return APR_SUCCESS;
    }
    if (item->length + ZK_TXNLOG_RECORD_OVERHEAD > reader->size - item->offset) {
        item->find = ZK_TXNLOG_PARTIAL; /* detected without allocating that much memory */
        note_zxid(item, at + 12, have - 12);
        return APR_SUCCESS;
    }
    rv = fill(reader, (size_t)item->length + ZK_TXNLOG_RECORD_OVERHEAD, note);
    if (rv != APR_SUCCESS)
        return rv;
    at = reader->window + reader->start;
    have = reader->end - reader->start;
    note_zxid(item, at + 12, have - 12 < (size_t)item->length ? have - 12 : (size_t)item->length);
    if (have < (size_t)item->length + ZK_TXNLOG_RECORD_OVERHEAD ||
        at[12 + item->length] != ZK_TXNLOG_END_BYTE) {
        item->find = ZK_TXNLOG_PARTIAL;
        return APR_SUCCESS;
    }
    judge_whole(reader, item);
    return APR_SUCCESS;
}

/* Raise packed_end for the SIZE bytes at DATA, which were unpacked from OFFSET. */
static void raise_packed_end(zk_txnlog_reader_t *reader, int64_t offset, const uint8_t *data, size_t size)
{
    while (size > 0 && data[size - 1] == 0)
        size--;
    if (size > 0 && offset + (int64_t)size > reader->packed_end)
        reader->packed_end = offset + (int64_t)size;
}

/* Records end in a packed file: only the checksums in the rest of it show whether damage is the cause. */
static apr_status_t check_rest(zk_txnlog_reader_t *reader, zk_note_t *note)
{
    uint8_t *block = zk_malloc(UNPACK_BYTES);
    size_t got = 1;
    apr_status_t rv = APR_SUCCESS;

    raise_packed_end(reader, reader->base, reader->window, reader->end);
    for (int64_t at = reader->base + (int64_t)reader->end; rv == APR_SUCCESS && got > 0; at += (int64_t)got) {
        rv = zk_snapshot_stream_read(reader->packed, block, UNPACK_BYTES, &got, note);
        if (rv == APR_SUCCESS)
            raise_packed_end(reader, at, block, got);
    }
    zk_free(block);
    return rv;
}

apr_status_t zk_txnlog_next(zk_txnlog_reader_t *reader, zk_txnlog_item_t *item, zk_note_t *note)
{
    apr_status_t rv = read_item(reader, item, note);

    if (reader->packed != NULL && rv == APR_SUCCESS && zk_str_is_null(item->payload))
        return check_rest(reader, note);
    return rv;
}

/* ---- bytes after a damaged record ---- */

/* Find the first byte from OFFSET on that is not zero; the size of the file when there is none. */
static apr_status_t skip_zeros(zk_txnlog_reader_t *reader, int64_t *offset, uint8_t *block,
                               zk_note_t *note)
{
    for (;;) {
        size_t got;
        size_t i = 0;
        apr_status_t rv = read_at(reader, *offset, block, WINDOW_BYTES, &got, note);

        if (rv == APR_SUCCESS && got == 0 && *offset < reader->size) /* a server has cut the padding meanwhile */
            reader->size = *offset;
        if (rv != APR_SUCCESS || got == 0)
            return rv;
        while (got - i >= sizeof(uint64_t)) {
            uint64_t word;

            memcpy(&word, block + i, sizeof(word));
            if (word != 0)
                break;
            i += sizeof(word);
        }
        while (i < got && block[i] == 0)
            i++;
        *offset += (int64_t)i;
        if (i < got)
            return APR_SUCCESS;
    }
}

/* Do the LEFT bytes at AT, from OFFSET in the file, begin with a whole record that follows
 * AFTER_ZXID?  *ZXID receives its zxid, else -1.  The bytes read for this are added to *SUMMED. */
static apr_status_t judge_candidate(zk_txnlog_reader_t *reader, const uint8_t *at, size_t left,
                                    int64_t offset, int64_t after_zxid, int64_t *zxid,
                                    int64_t *summed, zk_note_t *note)
{
    int32_t length = (int32_t)zk_get_u32(at + 8);
    bool whole = false;
    apr_status_t rv = APR_SUCCESS;

    *zxid = -1;
    if (zk_get_u32(at) != 0 || length < ZK_TXN_HEADER_BYTES ||
        length + (int64_t)ZK_TXNLOG_RECORD_OVERHEAD > reader->size - offset ||
        (int64_t)zk_get_u64(at + 24) <= after_zxid)
        return APR_SUCCESS;
    if (left < (size_t)length + ZK_TXNLOG_RECORD_OVERHEAD) {
        *summed += SEARCH_PROBE_BYTES;
        rv = sum_record(reader, offset, length, (int64_t)zk_get_u64(at), &whole, note);
    } else if (at[12 + (size_t)length] == ZK_TXNLOG_END_BYTE) {
        *summed += length;
        whole = zk_get_u32(at + 4) == zk_adler32(1, at + 12, (size_t)length);
    }
    if (whole)
        *zxid = (int64_t)zk_get_u64(at + 24);
    return rv;
}

/* Look for a whole record from OFFSET to the end of the file, a block at a time. */
static apr_status_t search_record(zk_txnlog_reader_t *reader, int64_t offset, int64_t after_zxid,
                                  zk_txnlog_behind_t *behind, zk_note_t *note)
{
    const size_t least = ZK_TXN_HEADER_BYTES + ZK_TXNLOG_RECORD_OVERHEAD;
    int64_t left = reader->size - offset;
    size_t capacity = left < SEARCH_BYTES ? (size_t)left : (size_t)SEARCH_BYTES;
    uint8_t *block = zk_malloc(capacity);
    int64_t summed = 0; /* limits the search in a file made to look full of records */
    size_t got = least;
    apr_status_t rv = APR_SUCCESS;

    while (rv == APR_SUCCESS && got >= least && !behind->has_record) {
        size_t i;

        rv = read_at(reader, offset, block, capacity, &got, note);
        for (i = 0; rv == APR_SUCCESS && i + least <= got && !behind->has_record; i++) {
            if (summed >= SEARCH_SUMMED_BYTES_MAX)
                got = 0;
            else
                rv = judge_candidate(reader, block + i, got - i, offset + (int64_t)i, after_zxid,
                                     &behind->zxid, &summed, note);
            behind->has_record = behind->zxid >= 0;
            behind->offset = offset + (int64_t)i;
        }
        offset += (int64_t)i;
    }
    if (!behind->has_record)
        behind->offset = behind->zxid = 0;
    zk_free(block);
    return rv;
}

apr_status_t zk_txnlog_look_behind(zk_txnlog_reader_t *reader, int64_t offset, int64_t after_zxid,
                                   zk_txnlog_behind_t *behind, zk_note_t *note)
{
    uint8_t *block = zk_malloc(WINDOW_BYTES);
    int64_t first = offset;
    apr_status_t rv;

    memset(behind, 0, sizeof(*behind));
    rv = skip_zeros(reader, &first, block, note);
    zk_free(block);
    behind->zeros_end = first;
    behind->only_zeros = rv == APR_SUCCESS && first >= reader->size;
    if (rv != APR_SUCCESS || behind->only_zeros)
        return rv;
    behind->zxid = -1;
    first = first - 8 > offset ? first - 8 : offset; /* a record may begin with zeros */
    return search_record(reader, first, after_zxid, behind, note);
}

size_t zk_txnlog_peek(const zk_txnlog_reader_t *reader, zk_str_t *payloads, size_t count)
{
    size_t at = reader->start;
    size_t found;

    for (found = 0; found < count && reader->end - at > ZK_TXNLOG_RECORD_OVERHEAD; found++) {
        uint32_t length = zk_get_u32(reader->window + at + 8);

        if (length == 0 || length > reader->end - at - ZK_TXNLOG_RECORD_OVERHEAD)
            break;
        payloads[found] = zk_str_n((const char *)reader->window + at + 12, length);
        at += ZK_TXNLOG_RECORD_OVERHEAD + length;
    }
    return found;
}

bool zk_txnlog_began_before(const char *path, int64_t record_bytes_max, int64_t time_ms, apr_pool_t *scratch)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    bool is_older;

    if (zk_txnlog_reader_open(&reader, path, record_bytes_max, scratch, NULL) != APR_SUCCESS)
        return false;
    is_older = zk_txnlog_next(reader, &item, NULL) == APR_SUCCESS && item.find == ZK_TXNLOG_RECORD &&
               item.txn.header.time < time_ms;
    zk_txnlog_reader_close(reader);
    return is_older;
}
