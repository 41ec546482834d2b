/* txnlog_end.c -- decides why the readable records of a log end, for the server and all tools.
 *
 * Records overwrite zeros, and each write begins where a record ends.  A block that has missed a write therefore has
 * records, and then zeros from the end of a record to the end of the block.  A failing disk zeroes whole blocks.  A
 * power failure can lose whole blocks too, but only those of the last write.  They count as damage unless paddock.zxid
 * places them after the last sync: a member that dropped synced records could vote without acknowledged writes.
 *
 * The rules are listed in docs/developing/storage-format.md, "Damage". */
#include "store/txnlog_end.h"

#include <string.h>

#include <apr_lib.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "store/datadir.h"
#include "store/logged.h"

enum { CHECKSUM_BYTES = 8, RECORD_HEADER_BYTES = 12, SECTOR_BYTES = ZK_TXNLOG_SECTOR_BYTES, PAGE_BYTES = 4096 };

/* True if the zeros from OFFSET to ZEROS_END fill the rest of a partly used block.  They must include a whole
 * checksum, because a valid checksum begins with zeros too. */
static bool fills_block(int64_t offset, int64_t zeros_end, int64_t block_bytes)
{
    int64_t rest = block_bytes - offset % block_bytes;

    return rest >= CHECKSUM_BYTES && rest < block_bytes && offset + rest <= zeros_end;
}

static const char *dir_of(const zk_txnlog_reader_t *reader, apr_pool_t *pool)
{
    const char *path = zk_txnlog_reader_path(reader);
    size_t length = (size_t)(apr_filepath_name_get(path) - path);

    return length > 0 ? apr_pstrmemdup(pool, path, length - 1) : ".";
}

/* True if ITEM's part of some sector, and the rest of that sector, are zeros. */
static bool has_zero_sector(const char *path, const zk_txnlog_item_t *item, apr_pool_t *scratch)
{
    static const char zeros[SECTOR_BYTES] = {0};
    const int64_t length = item->find == ZK_TXNLOG_BAD_LENGTH ? 0 : item->length;
    apr_off_t at = item->offset;
    bool is_found = false;
    apr_file_t *file;
    apr_status_t rv = zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, scratch);

    if (rv != APR_SUCCESS)
        return false;
    rv = apr_file_seek(file, APR_SET, &at);
    while (rv == APR_SUCCESS && !is_found && at < item->offset + length + ZK_TXNLOG_RECORD_OVERHEAD) {
        const size_t size = (size_t)(SECTOR_BYTES - at % SECTOR_BYTES);
        char bytes[SECTOR_BYTES];

        rv = apr_file_read_full(file, bytes, size, NULL);
        is_found = rv == APR_SUCCESS && size > CHECKSUM_BYTES / 2 && memcmp(bytes, zeros, size) == 0;
        at += (apr_off_t)size;
    }
    apr_file_close(file);
    return is_found;
}

/* True if ITEM lacks a block of a write whose sync did not finish.  A power failure also loses the latest updates of
 * paddock.zxid, so no more records may follow SEEN_ZXID than one sync covers.  NEXT is the first readable one.
 * A sync of an older log proves nothing, because ZooKeeper does not update the file. */
static bool is_interrupted(zk_txnlog_reader_t *reader, const zk_txnlog_item_t *item, int64_t seen_zxid,
                           const zk_txnlog_behind_t *next, apr_pool_t *scratch)
{
    const int64_t synced = zk_logged_synced_zxid(dir_of(reader, scratch), scratch);
    const int64_t epoch_start = next->zxid & ~(int64_t)UINT32_MAX;
    const int64_t before = seen_zxid > epoch_start ? seen_zxid : epoch_start;
    const char *path = zk_txnlog_reader_path(reader);
    zk_txnlog_behind_t later = {.has_record = false};
    apr_status_t rv = APR_SUCCESS;
    int64_t first_zxid;

    if (synced <= 0 || synced > seen_zxid || before > INT64_MAX - ZK_STORE_GROUP_RECORDS_MAX ||
        !zk_data_name_parse(apr_filepath_name_get(path), "log", &first_zxid, NULL) || synced < first_zxid ||
        !has_zero_sector(path, item, scratch))
        return false;
    if (next->has_record)
        rv = zk_txnlog_look_behind(reader, next->offset, before + ZK_STORE_GROUP_RECORDS_MAX, &later, NULL);
    return rv == APR_SUCCESS && !later.has_record;
}

/* Set *IS_SYNCED if paddock.zxid proves that a record after OFFSET was synced.  A zxid beyond this log proves nothing:
 * a live copy may have read that file later. */
static apr_status_t find_synced(bool *is_synced, zk_txnlog_reader_t *reader, int64_t offset, int64_t seen_zxid,
                                apr_pool_t *scratch, zk_note_t *note)
{
    int64_t logged = zk_logged_zxid(dir_of(reader, scratch), scratch);
    zk_txnlog_behind_t behind = {.has_record = false};
    apr_status_t rv = APR_SUCCESS;

    if (logged > seen_zxid)
        rv = zk_txnlog_look_behind(reader, offset, logged - 1, &behind, note);
    *is_synced = behind.has_record;
    return rv;
}

/* Set *IS_WRITTEN if a running server has completed ITEM since it was read.  A server writes in order, so call this
 * after seeing later bytes. */
static apr_status_t read_again(bool *is_written, zk_txnlog_reader_t *reader, const zk_txnlog_item_t *item,
                               zk_note_t *note)
{
    zk_txnlog_item_t again;
    apr_status_t rv;

    zk_txnlog_reader_seek(reader, item->offset);
    rv = zk_txnlog_next(reader, &again, note);
    *is_written = again.find == ZK_TXNLOG_RECORD;
    return rv;
}

static apr_status_t judge_plain(zk_txnlog_end_t *end, zk_txnlog_reader_t *reader, const zk_txnlog_item_t *item,
                                int64_t seen_zxid, apr_pool_t *scratch, zk_note_t *note)
{
    zk_txnlog_behind_t *behind = &end->behind;
    zk_txnlog_behind_t rest = {.only_zeros = true};
    bool is_written = false, is_synced = false, is_unwritten;
    apr_status_t rv = APR_SUCCESS;

    if (item->find != ZK_TXNLOG_BAD_CHECKSUM || item->checksum == 0)
        rv = zk_txnlog_look_behind(reader, item->offset, seen_zxid, behind, note);
    is_unwritten = fills_block(item->offset, behind->zeros_end, SECTOR_BYTES) ||
                   fills_block(item->offset, behind->zeros_end, PAGE_BYTES);
    if (rv == APR_SUCCESS && !is_unwritten && item->find == ZK_TXNLOG_BAD_CHECKSUM)
        rv = zk_txnlog_look_behind(reader, item->end_offset, seen_zxid, &rest, note);
    if (rv == APR_SUCCESS && !is_unwritten && item->find == ZK_TXNLOG_BAD_LENGTH)
        rv = zk_txnlog_look_behind(reader, item->offset + RECORD_HEADER_BYTES, seen_zxid, &rest, note);
    if (rv == APR_SUCCESS && is_unwritten && behind->has_record)
        rv = find_synced(&is_synced, reader, item->offset, seen_zxid, scratch, note);
    if (rv == APR_SUCCESS && !behind->only_zeros)
        rv = read_again(&is_written, reader, item, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (behind->only_zeros || is_written)
        end->verdict = ZK_TXNLOG_CLEAN;
    else if (!behind->has_record && rest.only_zeros)
        end->verdict = ZK_TXNLOG_TORN;
    else if (is_unwritten ? !is_synced : is_interrupted(reader, item, seen_zxid, behind->has_record ? behind : &rest,
                                                        scratch))
        end->verdict = ZK_TXNLOG_HOLE;
    return APR_SUCCESS;
}

/* A compressed log cannot be searched, so any data after ITEM counts as damage. */
static zk_txnlog_verdict_t judge_packed(const zk_txnlog_item_t *item, int64_t data_end)
{
    if (item->find == ZK_TXNLOG_END && data_end <= item->offset + RECORD_HEADER_BYTES)
        return ZK_TXNLOG_CLEAN;
    if (item->find == ZK_TXNLOG_PARTIAL && data_end <= item->offset + item->length + ZK_TXNLOG_RECORD_OVERHEAD)
        return ZK_TXNLOG_TORN;
    return ZK_TXNLOG_DAMAGED;
}

apr_status_t zk_txnlog_judge_end(zk_txnlog_end_t *end, zk_txnlog_reader_t *reader, const zk_txnlog_item_t *item,
                                 int64_t seen_zxid, apr_pool_t *scratch, zk_note_t *note)
{
    static const char *const whys[] = {
        [ZK_TXNLOG_END] = "the records end, but more data follows",
        [ZK_TXNLOG_PARTIAL] = "a record is cut short",
        [ZK_TXNLOG_BAD_LENGTH] = "the length of a record is invalid",
        [ZK_TXNLOG_BAD_CHECKSUM] = "the checksum is wrong",
        [ZK_TXNLOG_BAD_BODY] = "the checksum is right, but the transaction does not decode"};
    int64_t data_end = zk_txnlog_reader_packed_end(reader);

    ZK_ASSERT(item->find != ZK_TXNLOG_RECORD);
    *end = (zk_txnlog_end_t){.verdict = ZK_TXNLOG_DAMAGED, .why = whys[item->find]};
    if (data_end >= 0)
        end->verdict = judge_packed(item, data_end);
    else if (item->find != ZK_TXNLOG_BAD_BODY)
        return judge_plain(end, reader, item, seen_zxid, scratch, note);
    return APR_SUCCESS;
}

const char *zk_txnlog_describe_hole(const char *path, int64_t offset, apr_pool_t *pool)
{
    return apr_psprintf(pool,
                        "log file '%s' has unwritten bytes at offset %" APR_INT64_T_FMT ", so the records after them "
                        "are ignored. This is expected after a power failure, or in a copy of a running server's "
                        "files; otherwise the disk has lost writes", path, (apr_int64_t)offset);
}
