/* fuzz_txnlog.c -- reads a whole log file: header, records, padding, damage.
 *
 * Each input is read twice: unchanged, and with corrected checksums and end bytes, because a fuzzer
 * does not guess an Adler-32.  The reader must end, move forward, stay within the file, and accept
 * a record only with a right checksum and end byte.  Where it stops, the search for later records
 * must agree with the bytes.  Some inputs are also read as the compressed log of an archive. */
#include "fuzz.h"

#include <string.h>
#include <apr_file_io.h>
#include <apr_general.h>
#include <apr_strings.h>
#include <zlib.h>

#include "base/plat.h"
#include "store/txnlog_read.h"

enum { RECORD_BYTES_MAX = 65536 };

static void check_record(const zk_txnlog_item_t *item, const uint8_t *data, size_t size)
{
    size_t length = zk_str_size(item->payload);

    ZK_ASSERT(item->decoded && item->has_zxid);
    ZK_ASSERT(item->txn.header.zxid == item->zxid);
    ZK_ASSERT(item->length == (int64_t)length && length <= RECORD_BYTES_MAX);
    ZK_ASSERT(item->end_offset == item->offset + ZK_TXNLOG_RECORD_OVERHEAD + item->length);
    ZK_ASSERT(item->end_offset <= (int64_t)size);
    ZK_ASSERT(data[item->end_offset - 1] == ZK_TXNLOG_END_BYTE);
    ZK_ASSERT((uint64_t)item->checksum ==
              adler32(1, (const Bytef *)item->payload.data, (uInt)length));
}

static void check_behind(zk_txnlog_reader_t *reader, int64_t offset, const uint8_t *data,
                         size_t size)
{
    zk_txnlog_behind_t behind;
    zk_note_t note;
    bool only_zeros = true;
    size_t at;

    if (offset < 0 || offset > (int64_t)size)
        return;
    ZK_ASSERT(zk_txnlog_look_behind(reader, offset, 0, &behind, &note) == APR_SUCCESS);
    for (at = (size_t)offset; at < size; at++)
        if (data[at] != 0)
            only_zeros = false;
    ZK_ASSERT(behind.only_zeros == only_zeros);
    ZK_ASSERT(!behind.has_record || (behind.offset >= offset && behind.zxid > 0));
}

/* Read the file to its end. */
static void read_all(zk_txnlog_reader_t *reader, const uint8_t *data, size_t size)
{
    int64_t last_offset = 0;
    zk_txnlog_item_t item;
    zk_note_t note;
    size_t items;

    for (items = 0; items <= size; items++) {
        ZK_ASSERT(zk_txnlog_next(reader, &item, &note) == APR_SUCCESS);
        ZK_ASSERT(item.offset > last_offset && item.offset <= (int64_t)size);
        last_offset = item.offset;
        if (item.find == ZK_TXNLOG_RECORD)
            check_record(&item, data, size);
        else if (item.find != ZK_TXNLOG_BAD_CHECKSUM && item.find != ZK_TXNLOG_BAD_BODY)
            break;
    }
    ZK_ASSERT(items <= size);
    if (size % 16 == 0) /* the search reads megabytes: not each time */
        check_behind(reader, item.offset, data, size);
}

static void read_file(const uint8_t *data, size_t size, apr_pool_t *root)
{
    zk_txnlog_reader_t *reader;
    apr_pool_t *pool;
    zk_note_t note;
    apr_status_t rv;

    apr_pool_create(&pool, root);
    rv = zk_txnlog_reader_open_memory(&reader, data, size, RECORD_BYTES_MAX, pool, &note);
    if (rv == APR_SUCCESS) {
        read_all(reader, data, size);
        zk_txnlog_reader_close(reader);
    } else {
        ZK_ASSERT(rv == ZK_E_CORRUPT);
    }
    apr_pool_destroy(pool);
}

/* Compress DATA and read its records.  Invalid gzip is left to fuzz_snapshot.c, which uses the same stream. */
static void read_compressed(const uint8_t *data, size_t size, apr_pool_t *pool)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    const char *path;
    apr_uint64_t number;
    zk_note_t note;
    gzFile file;
    apr_status_t rv;

    ZK_ASSERT(apr_temp_dir_get(&path, pool) == APR_SUCCESS);
    ZK_ASSERT(plat_random_bytes(&number, sizeof(number)) == APR_SUCCESS);
    path = apr_psprintf(pool, "%s/log.%" APR_UINT64_T_HEX_FMT ".gz", path, number >> 1);
    file = gzopen(path, "wbx1");
    ZK_ASSERT(file != NULL && gzwrite(file, data, (unsigned)size) == (int)size && gzclose(file) == Z_OK);
    rv = zk_txnlog_reader_open_packed(&reader, path, RECORD_BYTES_MAX, pool, &note);
    ZK_ASSERT(rv == APR_SUCCESS || rv == ZK_E_CORRUPT);
    if (rv == APR_SUCCESS) {
        while (zk_txnlog_next(reader, &item, &note) == APR_SUCCESS && item.find == ZK_TXNLOG_RECORD)
            check_record(&item, data, size);
        zk_txnlog_reader_close(reader);
    }
    ZK_ASSERT(apr_file_remove(path, pool) == APR_SUCCESS);
}

/* Give the file the right magic, and each record a right checksum and end byte. */
static void repair(uint8_t *data, size_t size)
{
    size_t at = ZK_TXNLOG_HEADER_BYTES;

    if (size < ZK_TXNLOG_HEADER_BYTES)
        return;
    zk_put_u32(data, ZK_TXNLOG_MAGIC);
    while (size - at >= ZK_TXNLOG_RECORD_OVERHEAD) {
        uint32_t length = zk_get_u32(data + at + 8);

        if (length == 0 || length > size - at - ZK_TXNLOG_RECORD_OVERHEAD)
            return;
        zk_put_u64(data + at, adler32(1, data + at + 12, length));
        data[at + 12 + length] = ZK_TXNLOG_END_BYTE;
        at += ZK_TXNLOG_RECORD_OVERHEAD + length;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static apr_pool_t *root;
    uint8_t *copy;

    if (root == NULL) {
        ZK_ASSERT(apr_initialize() == APR_SUCCESS);
        apr_pool_create(&root, NULL);
    }
    read_file(data, size, root);
    copy = zk_malloc(size + 1);
    if (size > 0)
        memcpy(copy, data, size);
    repair(copy, size);
    read_file(copy, size, root);
    if (size % 16 == 0) /* it needs a file, which is slow */
        read_compressed(copy, size, root);
    apr_pool_clear(root);
    zk_free(copy);
    return 0;
}
