/* copy.c -- copies one log or snapshot into the archive: compressed, checked, and complete or not
 * there.
 *
 * A copy is written under a temporary name, synced, read again and then renamed in its folder.  This needs nothing that
 * a mounted object store lacks: no lock, no append to a finished file, no rename across folders.
 *
 * Packing is fast rather than small: it takes its time from a server under load. */
#include "archive/copy.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "archive/records.h"
#include "base/file_in_use.h"
#include "base/plat.h"
#include "base/plat_sync.h"
#include "checksum/checksum.h"
#include "gzip/gzip.h"
#include "store/snapshot_read.h"
#include "store/snapshot_stream.h"
#include "store/txnlog_end.h"

#define PIECE_BYTES ((size_t)256 << 10)

/* One copy while it is written. */
typedef struct copy_writer {
    const char *temp;
    apr_file_t *file;
    zk_gzip_t *gzip;
    uint8_t *piece;  /* of the source */
    uint8_t *packed; /* the same piece as a member of the copy */
    size_t packed_room;
    int64_t bytes_max;           /* of the source that are copied */
    int64_t bytes, packed_bytes; /* so far */
    uint32_t sum;                /* CRC-32 of the packed bytes */
} copy_writer_t;

/* ---- writing ---- */

/* Write SIZE bytes of the source, which are in writer->piece. */
static apr_status_t add_piece(copy_writer_t *writer, size_t size, zk_note_t *note)
{
    size_t length =
        zk_gzip_pack(writer->gzip, writer->piece, size, writer->packed, writer->packed_room);
    apr_status_t rv = apr_file_write_full(writer->file, writer->packed, length, NULL);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot write '%s'", writer->temp);
    writer->sum = zk_crc32(writer->sum, writer->packed, length);
    writer->packed_bytes += (int64_t)length;
    writer->bytes += (int64_t)size;
    return APR_SUCCESS;
}

/* Copy all of SOURCE; RECORDS: it is a log, of which the padding is left out. */
static apr_status_t pack_all(copy_writer_t *writer, zk_snapshot_stream_t *source, zk_records_t *records,
                             const atomic_bool *is_stopped, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;
    size_t have = 0; /* bytes in writer->piece */
    size_t got = 1;

    while (rv == APR_SUCCESS && got > 0 &&
           (records == NULL || records->part != ZK_RECORDS_PADDING)) {
        size_t used;

        if (atomic_load(is_stopped))
            return zk_note(note, ZK_E_CLOSED, "the server stops");
        rv = zk_snapshot_stream_read(source, writer->piece + have, PIECE_BYTES - have, &got, note);
        if ((int64_t)(have + got) > writer->bytes_max - writer->bytes)
            got = (size_t)(writer->bytes_max - writer->bytes) - have;
        have += got;
        used = records == NULL ? have : zk_records_look(records, writer->piece, have, got == 0);
        if (rv == APR_SUCCESS && (used > 0 || writer->bytes == 0)) /* an empty file is not gzip */
            rv = add_piece(writer, used, note);
        have -= used;
        memmove(writer->piece, writer->piece + used, have);
    }
    return rv;
}

/* Some mounted object stores cannot sync, and store a file when it is closed. */
static apr_status_t sync_if_possible(apr_file_t *file)
{
    apr_status_t rv = plat_file_sync(file);

    return rv == EINVAL || rv == ENOSYS || rv == ENOTSUP ? APR_SUCCESS : rv;
}

static apr_status_t write_copy(copy_writer_t *writer, const char *path, zk_records_t *records,
                               const atomic_bool *is_stopped, apr_pool_t *scratch, zk_note_t *note)
{
    zk_snapshot_stream_t *source;
    apr_status_t closed;
    apr_status_t rv = zk_snapshot_stream_open(&source, path, scratch, note);

    if (rv != APR_SUCCESS)
        return rv;
    rv = plat_copy_create(&writer->file, writer->temp, 0, path, scratch);
    if (rv != APR_SUCCESS) {
        zk_snapshot_stream_close(source);
        return zk_note(note, rv, "cannot create '%s'", writer->temp);
    }
    rv = pack_all(writer, source, records, is_stopped, note);
    zk_snapshot_stream_close(source);
    if (rv == APR_SUCCESS) {
        rv = sync_if_possible(writer->file);
        if (rv != APR_SUCCESS)
            zk_note(note, rv, "cannot sync '%s'", writer->temp);
    }
    closed = apr_file_close(writer->file);
    if (rv == APR_SUCCESS && closed != APR_SUCCESS)
        return zk_note(note, closed, "cannot write '%s'", writer->temp);
    return rv;
}

/* ---- checking ---- */

/* Read the copy again and compare it with what was written. */
static apr_status_t verify(copy_writer_t *writer, const atomic_bool *is_stopped, apr_pool_t *scratch,
                           zk_note_t *note)
{
    apr_file_t *file;
    uint32_t sum = 0;
    int64_t bytes = 0;
    apr_size_t got;
    apr_status_t rv = zk_file_open(&file, writer->temp, APR_FOPEN_READ | APR_FOPEN_BINARY, scratch);

    while (rv == APR_SUCCESS && !atomic_load(is_stopped)) {
        rv = apr_file_read_full(file, writer->piece, PIECE_BYTES, &got);
        sum = zk_crc32(sum, writer->piece, got);
        bytes += (int64_t)got;
    }
    if (rv == APR_SUCCESS)
        return zk_note(note, ZK_E_CLOSED, "the server stops");
    if (!APR_STATUS_IS_EOF(rv))
        return zk_note(note, rv, "cannot read '%s' again", writer->temp);
    apr_file_close(file);
    if (sum != writer->sum || bytes != writer->packed_bytes)
        return zk_note(note, ZK_E_CORRUPT, "'%s' reads back other bytes than were written",
                       writer->temp);
    return APR_SUCCESS;
}

/* Whether snapshot PATH loads. */
static bool is_good_snapshot(const char *path, apr_pool_t *scratch)
{
    static const zk_store_sink_t nothing = {.baton = NULL};
    zk_snapshot_info_t info;

    return zk_snapshot_read(path, INT32_MAX, &nothing, &info, scratch, NULL) == APR_SUCCESS;
}

/* ---- one file ---- */

/* Copy up to BYTES_MAX of PATH, a log if there are RECORDS, into FOLDER as NAME. */
static apr_status_t copy_file(zk_archive_copy_t *copy, const char *path, int64_t bytes_max, zk_records_t *records,
                              const char *folder, const char *name, const atomic_bool *is_stopped,
                              apr_pool_t *scratch, zk_note_t *note)
{
    copy_writer_t writer = {.temp = apr_pstrcat(scratch, folder, "/" ZK_ARCHIVE_TEMP_PREFIX, name, NULL),
                       .bytes_max = bytes_max,
                       .gzip = zk_gzip_create(),
                       .piece = zk_malloc(PIECE_BYTES)};
    const char *place = apr_pstrcat(scratch, folder, "/", name, NULL);
    apr_status_t rv;

    writer.packed_room = zk_gzip_room(writer.gzip, PIECE_BYTES);
    writer.packed = zk_malloc(writer.packed_room);
    rv = write_copy(&writer, path, records, is_stopped, scratch, note);
    if (rv == APR_SUCCESS)
        rv = verify(&writer, is_stopped, scratch, note);
    zk_gzip_free(writer.gzip);
    zk_free(writer.piece);
    zk_free(writer.packed);
    if (rv == APR_SUCCESS) {
        rv = zk_disk_replace(writer.temp, place, NULL);
        if (rv != APR_SUCCESS)
            zk_note(note, rv, "cannot rename '%s' to '%s', which the mount of archive.dir has to allow",
                    writer.temp, name);
    }
    if (rv != APR_SUCCESS) {
        (void)apr_file_remove(writer.temp, scratch);
        return rv;
    }
    copy->bytes = writer.bytes;
    copy->packed_bytes = writer.packed_bytes;
    return APR_SUCCESS;
}

/* Set *HIDES if the readable records of the log PATH are followed by more than padding or a torn record.  Reading
 * begins at OFFSET; SEEN_ZXID is the highest readable zxid. */
static apr_status_t find_hidden(bool *hides, const char *path, int64_t offset, int64_t seen_zxid, apr_pool_t *scratch,
                                zk_note_t *note)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    zk_txnlog_end_t end = {.verdict = ZK_TXNLOG_CLEAN};
    apr_status_t rv = zk_txnlog_reader_open(&reader, path, INT32_MAX, scratch, note);

    if (rv != APR_SUCCESS)
        return rv;
    zk_txnlog_reader_seek(reader, offset);
    do
        rv = zk_txnlog_next(reader, &item, note);
    while (rv == APR_SUCCESS && item.find == ZK_TXNLOG_RECORD);
    if (rv == APR_SUCCESS)
        rv = zk_txnlog_judge_end(&end, reader, &item, seen_zxid, scratch, note);
    *hides = rv == APR_SUCCESS && (end.verdict == ZK_TXNLOG_HOLE || end.verdict == ZK_TXNLOG_DAMAGED);
    zk_txnlog_reader_close(reader);
    return rv;
}

static apr_status_t copy_log(zk_archive_copy_t *copy, const zk_data_file_t *file, int64_t bytes_max,
                             const char *folder, const atomic_bool *is_stopped, apr_pool_t *scratch, zk_note_t *note)
{
    const char *name =
        apr_psprintf(scratch, "log.%" APR_UINT64_T_HEX_FMT ".gz", (uint64_t)file->zxid);
    zk_records_t records = zk_records_begin();
    apr_status_t rv;

    *copy = (zk_archive_copy_t){0};
    rv = copy_file(copy, file->path, bytes_max, &records, folder, name, is_stopped, scratch, note);
    copy->first_zxid = records.first_zxid;
    copy->last_zxid = records.last_zxid;
    copy->is_damaged = records.is_damaged;
    if (rv != APR_SUCCESS || records.is_damaged || records.part == ZK_RECORDS_FILE_HEADER ||
        records.part == ZK_RECORDS_HEADER || zk_data_name_compression(file->name) != ZK_COMPRESSION_NONE)
        return rv;
    rv = find_hidden(&copy->is_damaged, file->path,
                     records.part == ZK_RECORDS_PADDING ? copy->bytes : ZK_TXNLOG_HEADER_BYTES, records.last_zxid,
                     scratch, note);
    if (copy->is_damaged && records.part == ZK_RECORDS_PADDING) /* the zeros were not padding */
        rv = copy_file(copy, file->path, bytes_max, NULL, folder, name, is_stopped, scratch, note);
    return rv;
}

apr_status_t zk_archive_copy_log(zk_archive_copy_t *copy, const zk_data_file_t *file,
                                 const char *folder, const atomic_bool *is_stopped,
                                 apr_pool_t *scratch, zk_note_t *note)
{
    return copy_log(copy, file, INT64_MAX, folder, is_stopped, scratch, note);
}

apr_status_t zk_archive_copy_active_log(zk_archive_copy_t *copy, const zk_data_file_t *file, int64_t archived_zxid,
                                        int64_t committed_zxid, const char *folder, const atomic_bool *is_stopped,
                                        apr_pool_t *scratch, zk_note_t *note)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    int64_t bytes = 0;
    apr_status_t rv = zk_txnlog_reader_open(&reader, file->path, INT32_MAX, scratch, note);

    *copy = (zk_archive_copy_t){.first_zxid = -1, .last_zxid = -1};
    if (rv != APR_SUCCESS) /* its header may not be written yet, or a leader's snapshot has just replaced it */
        return rv == ZK_E_CORRUPT || APR_STATUS_IS_ENOENT(rv) ? APR_SUCCESS : rv;
    while (!atomic_load(is_stopped) && (rv = zk_txnlog_next(reader, &item, note)) == APR_SUCCESS &&
           item.find == ZK_TXNLOG_RECORD && item.zxid <= committed_zxid)
        if (item.zxid > archived_zxid)
            bytes = item.end_offset;
    zk_txnlog_reader_close(reader);
    return rv != APR_SUCCESS || bytes == 0 ? rv : copy_log(copy, file, bytes, folder, is_stopped, scratch, note);
}

apr_status_t zk_archive_copy_snapshot(zk_archive_copy_t *copy, const zk_data_file_t *file,
                                      const char *folder, const atomic_bool *is_stopped,
                                      apr_pool_t *scratch, zk_note_t *note)
{
    const char *name =
        apr_psprintf(scratch, "snapshot.%" APR_UINT64_T_HEX_FMT ".gz", (uint64_t)file->zxid);

    *copy = (zk_archive_copy_t){.first_zxid = -1, .last_zxid = -1};
    if (!is_good_snapshot(file->path, scratch)) {
        copy->is_damaged = true;
        return APR_SUCCESS;
    }
    return copy_file(copy, file->path, INT64_MAX, NULL, folder, name, is_stopped, scratch, note);
}
