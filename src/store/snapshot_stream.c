/* snapshot_stream.c -- decompresses a snapshot while it is read.
 *
 * gzip is read through zlib, several members in a row as upstream accepts them; the snappy stream block by block, where
 * a second stream header in place of a block's length begins a new stream.  Sizes in a file are checked against a limit
 * before memory is allocated.
 *
 * Facts: SnapStream.java; snappy-java's SnappyInputStream.java. */
#include "store/snapshot_stream.h"

#include <string.h>

#include <apr_strings.h>
#include <zlib.h>

#include "base/bytes.h"
#include "base/file_in_use.h"
#include "base/file_readers.h"
#include "store/datadir.h"
#include "store/read_ahead.h"
#include "store/snappy.h"

#define INPUT_BYTES ((size_t)256 << 10)
/* Writers make far smaller blocks than this; a larger size in a file is damage. */
#define SNAPPY_CLAIM_BYTES_MAX ((uint32_t)64 << 20)

enum { MEMBERS_MAX = 32 };

/* ---- raw input ---- */

struct zk_snapshot_stream {
    const char *path;
    zk_compression_t compression;
    zk_file_reader_t *registration;
    apr_file_t *file;       /* NULL: memory */
    zk_read_ahead_t *ahead; /* NULL: the calling thread reads the file */
    const uint8_t *memory;  /* the unread rest of it */
    size_t memory_left;
    uint8_t *input; /* compressed bytes not yet used, for gzip */
    z_stream zip;
    bool zip_open;
    bool zip_inside; /* inside a gzip member */
    bool zip_any;    /* at least one member was read completely */
    zk_gzip_member_t members[MEMBERS_MAX]; /* a ring of the latest ones */
    size_t member;                         /* the one that is being read */
    uint8_t *packed; /* one snappy block */
    size_t packed_capacity;
    uint8_t *block; /* the same block unpacked */
    size_t block_capacity;
    size_t block_at;
    size_t block_end;
};

/* Read up to SIZE raw bytes; *GOT is less only at the end. */
static apr_status_t read_raw(zk_snapshot_stream_t *stream, void *to, size_t size, size_t *got,
                             zk_note_t *note)
{
    apr_size_t done = 0;
    apr_status_t rv;

    if (stream->file == NULL) {
        *got = size < stream->memory_left ? size : stream->memory_left;
        if (*got > 0)
            memcpy(to, stream->memory, *got);
        stream->memory += *got;
        stream->memory_left -= *got;
        return APR_SUCCESS;
    }
    rv = stream->ahead != NULL ? zk_read_ahead_next(stream->ahead, to, size, &done)
                               : apr_file_read_full(stream->file, to, size, &done);
    *got = done;
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EOF(rv))
        return zk_note(note, rv, "cannot read '%s'", stream->path);
    return APR_SUCCESS;
}

static apr_status_t close_stream(void *data)
{
    zk_snapshot_stream_t *stream = data;

    if (stream->zip_open)
        inflateEnd(&stream->zip);
    stream->zip_open = false;
    zk_read_ahead_end(stream->ahead);
    stream->ahead = NULL;
    if (stream->file != NULL)
        apr_file_close(stream->file);
    stream->file = NULL;
    zk_file_readers_remove(stream->registration);
    zk_free(stream->input);
    zk_free(stream->packed);
    zk_free(stream->block);
    stream->input = NULL;
    stream->packed = NULL;
    stream->block = NULL;
    return APR_SUCCESS;
}

static apr_status_t ended_early(const zk_snapshot_stream_t *stream, zk_note_t *note)
{
    zk_note(note, ZK_E_CORRUPT, "'%s' ends in the middle of its compressed data", stream->path);
    return APR_EOF;
}

/* ---- gzip ---- */

static apr_status_t start_gzip(zk_snapshot_stream_t *stream, zk_note_t *note)
{
    stream->input = zk_malloc(INPUT_BYTES);
    if (inflateInit2(&stream->zip, 15 + 16) != Z_OK)
        return zk_note(note, APR_ENOMEM, "cannot start zlib");
    stream->zip_open = true;
    return APR_SUCCESS;
}

/* Refill the input; sets *END when the file has none left. */
static apr_status_t fill_gzip(zk_snapshot_stream_t *stream, bool *end, zk_note_t *note)
{
    size_t got = 0;
    apr_status_t rv = APR_SUCCESS;

    *end = false;
    if (stream->zip.avail_in > 0)
        return APR_SUCCESS;
    rv = read_raw(stream, stream->input, INPUT_BYTES, &got, note);
    stream->zip.next_in = stream->input;
    stream->zip.avail_in = (uInt)got;
    *end = got == 0;
    return rv;
}

static void end_member(zk_snapshot_stream_t *stream)
{
    zk_gzip_member_t next = stream->members[stream->member];

    next.packed += (int64_t)stream->zip.total_in;
    next.plain += (int64_t)stream->zip.total_out;
    stream->member = (stream->member + 1) % MEMBERS_MAX;
    stream->members[stream->member] = next;
    stream->zip_inside = false;
    stream->zip_any = true;
    inflateReset(&stream->zip);
}

zk_gzip_member_t zk_snapshot_stream_member(const zk_snapshot_stream_t *stream, int64_t plain)
{
    size_t i;

    for (i = 0; i < MEMBERS_MAX; i++) {
        const zk_gzip_member_t *member = &stream->members[(stream->member + MEMBERS_MAX - i) % MEMBERS_MAX];

        if (member->plain <= plain)
            return *member;
    }
    return (zk_gzip_member_t){0, 0};
}

apr_status_t zk_snapshot_stream_go_to(zk_snapshot_stream_t *stream, const zk_gzip_member_t *member)
{
    apr_off_t offset = (apr_off_t)member->packed;

    ZK_ASSERT(stream->zip_open && stream->file != NULL && stream->ahead == NULL);
    inflateReset(&stream->zip);
    stream->zip.avail_in = 0;
    stream->zip_inside = stream->zip_any = false;
    memset(stream->members, 0, sizeof(stream->members));
    stream->members[stream->member] = *member;
    return apr_file_seek(stream->file, APR_SET, &offset);
}

static apr_status_t read_gzip(zk_snapshot_stream_t *stream, void *to, size_t size, size_t *got,
                              zk_note_t *note)
{
    uInt room = size > INT32_MAX ? INT32_MAX : (uInt)size;
    bool end;
    int result;

    stream->zip.next_out = to;
    stream->zip.avail_out = room;
    while (stream->zip.avail_out > 0) {
        apr_status_t rv = fill_gzip(stream, &end, note);

        if (rv != APR_SUCCESS)
            return rv;
        if (end && (stream->zip_inside || !stream->zip_any))
            return ended_early(stream, note);
        if (end || (!stream->zip_inside && stream->zip_any && stream->zip.next_in[0] != 0x1f))
            break; /* other bytes after the last member are ignored, as in Java */
        stream->zip_inside = true;
        result = inflate(&stream->zip, Z_NO_FLUSH);
        if (result == Z_STREAM_END) {
            end_member(stream);
        } else if (result != Z_OK && result != Z_BUF_ERROR) {
            return zk_note(note, ZK_E_CORRUPT, "'%s' is not valid gzip: %s", stream->path,
                           stream->zip.msg != NULL ? stream->zip.msg : "damaged");
        }
    }
    *got = room - stream->zip.avail_out;
    return APR_SUCCESS;
}

/* ---- snappy ---- */

static apr_status_t bad_snappy(const zk_snapshot_stream_t *stream, const char *why, zk_note_t *note)
{
    return zk_note(note, ZK_E_CORRUPT, "'%s' is not a valid snappy stream: %s", stream->path, why);
}

static apr_status_t start_snappy(zk_snapshot_stream_t *stream, zk_note_t *note)
{
    uint8_t head[sizeof(zk_snappy_head)];
    size_t got;
    apr_status_t rv = read_raw(stream, head, sizeof(head), &got, note);

    if (rv != APR_SUCCESS)
        return rv;
    if (got < sizeof(head))
        return ended_early(stream, note);
    if (memcmp(head, zk_snappy_head, 8) != 0)
        return bad_snappy(stream, "wrong magic number", note);
    return APR_SUCCESS;
}

/* Read the length of the next block into *SIZE; 0 at the end of the stream. */
static apr_status_t next_snappy_size(zk_snapshot_stream_t *stream, uint32_t *size, zk_note_t *note)
{
    uint8_t bytes[12];
    size_t got;
    apr_status_t rv;

    for (;;) {
        *size = 0;
        rv = read_raw(stream, bytes, 4, &got, note);
        if (rv != APR_SUCCESS || got < 4)
            return rv; /* an end within the length counts as a normal end, as in Java */
        *size = zk_get_u32(bytes);
        if (*size != zk_get_u32(zk_snappy_head))
            break;
        rv = read_raw(stream, bytes, sizeof(bytes), &got, note);
        if (rv != APR_SUCCESS)
            return rv;
        if (got < sizeof(bytes))
            return ended_early(stream, note);
    }
    if (*size > SNAPPY_CLAIM_BYTES_MAX)
        return bad_snappy(stream, "a block is too long", note);
    return APR_SUCCESS;
}

static apr_status_t next_snappy_block(zk_snapshot_stream_t *stream, bool *end, zk_note_t *note)
{
    uint32_t size;
    uint32_t length;
    size_t header_bytes;
    size_t got;
    apr_status_t rv = next_snappy_size(stream, &size, note);

    *end = false;
    if (rv != APR_SUCCESS)
        return rv;
    if (size == 0) {
        *end = true;
        return APR_SUCCESS;
    }
    if (stream->packed_capacity < size) {
        stream->packed = zk_realloc(stream->packed, size);
        stream->packed_capacity = size;
    }
    rv = read_raw(stream, stream->packed, size, &got, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (got < size)
        return ended_early(stream, note);
    if (!zk_snappy_length(stream->packed, size, &length, &header_bytes) ||
        length > SNAPPY_CLAIM_BYTES_MAX)
        return bad_snappy(stream, "a block claims an impossible length", note);
    if (stream->block_capacity < length) {
        stream->block = zk_realloc(stream->block, length);
        stream->block_capacity = length;
    }
    stream->block_at = 0;
    stream->block_end = length;
    if (!zk_snappy_unpack(stream->packed, size, stream->block, length))
        return bad_snappy(stream, "a block does not unpack", note);
    return APR_SUCCESS;
}

static apr_status_t read_snappy(zk_snapshot_stream_t *stream, uint8_t *to, size_t size, size_t *got,
                                zk_note_t *note)
{
    bool end = false;

    *got = 0;
    while (*got < size) {
        size_t have = stream->block_end - stream->block_at;
        size_t part = have < size - *got ? have : size - *got;

        if (have == 0) {
            apr_status_t rv = next_snappy_block(stream, &end, note);

            if (rv != APR_SUCCESS)
                return rv;
            if (end)
                return APR_SUCCESS;
            continue;
        }
        memcpy(to + *got, stream->block + stream->block_at, part);
        stream->block_at += part;
        *got += part;
    }
    return APR_SUCCESS;
}

/* ---- all forms ---- */

static apr_status_t start_stream(zk_snapshot_stream_t **out, zk_snapshot_stream_t *stream,
                                 apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    apr_pool_cleanup_register(pool, stream, close_stream, apr_pool_cleanup_null);
    if (stream->compression == ZK_COMPRESSION_GZIP)
        rv = start_gzip(stream, note);
    else if (stream->compression == ZK_COMPRESSION_SNAPPY)
        rv = start_snappy(stream, note);
    if (rv != APR_SUCCESS)
        close_stream(stream);
    else
        *out = stream;
    return rv;
}

static apr_status_t open_file(zk_snapshot_stream_t **stream, const char *path, bool read_ahead,
                              apr_pool_t *pool, zk_note_t *note)
{
    zk_snapshot_stream_t *made = apr_pcalloc(pool, sizeof(*made));
    apr_finfo_t info;
    apr_status_t rv;

    *stream = NULL;
    made->path = apr_pstrdup(pool, path);
    made->compression = zk_data_name_compression(path);
    made->registration = zk_file_readers_add(path, ZK_FILE_USE_LONG_READ, pool);
    rv = zk_file_open(&made->file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot open snapshot '%s'", path);
    if (read_ahead && apr_file_info_get(&info, APR_FINFO_SIZE, made->file) == APR_SUCCESS)
        made->ahead = zk_read_ahead_begin(path, 0, info.size);
    return start_stream(stream, made, pool, note);
}

apr_status_t zk_snapshot_stream_open(zk_snapshot_stream_t **stream, const char *path,
                                     apr_pool_t *pool, zk_note_t *note)
{
    return open_file(stream, path, false, pool, note);
}

apr_status_t zk_snapshot_stream_open_ahead(zk_snapshot_stream_t **stream, const char *path,
                                           apr_pool_t *pool, zk_note_t *note)
{
    return open_file(stream, path, true, pool, note);
}

apr_status_t zk_snapshot_stream_open_memory(zk_snapshot_stream_t **stream, const void *data,
                                            size_t size, zk_compression_t compression,
                                            apr_pool_t *pool, zk_note_t *note)
{
    zk_snapshot_stream_t *made = apr_pcalloc(pool, sizeof(*made));

    *stream = NULL;
    made->path = "(memory)";
    made->compression = compression;
    made->memory = data;
    made->memory_left = size;
    return start_stream(stream, made, pool, note);
}

apr_status_t zk_snapshot_stream_read(zk_snapshot_stream_t *stream, void *to, size_t size,
                                     size_t *got, zk_note_t *note)
{
    *got = 0;
    if (stream->compression == ZK_COMPRESSION_GZIP)
        return read_gzip(stream, to, size, got, note);
    if (stream->compression == ZK_COMPRESSION_SNAPPY)
        return read_snappy(stream, to, size, got, note);
    return read_raw(stream, to, size, got, note);
}

void zk_snapshot_stream_close(zk_snapshot_stream_t *stream)
{
    close_stream(stream);
}
