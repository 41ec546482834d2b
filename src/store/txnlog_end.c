/* txnlog_end.c -- decides why the readable records of a log end, for the server and all tools.
 *
 * Records overwrite zeros, and each write begins where a record ends.  A block that has missed a write therefore has
 * records, and then zeros from the end of a record to the end of the block.  A failing disk zeroes whole blocks.  A
 * power failure can lose whole blocks too, but the file does not show whether they were synced, so they count as
 * damage: a member that dropped them could vote without writes that it has acknowledged.
 *
 * The rules are listed in docs/developing/data-safety.md, "Damage". */
#include "store/txnlog_end.h"

#include <apr_lib.h>
#include <apr_strings.h>

#include "store/logged.h"

enum { CHECKSUM_BYTES = 8, RECORD_HEADER_BYTES = 12, SECTOR_BYTES = 512, PAGE_BYTES = 4096 };

/* True if the zeros from OFFSET to ZEROS_END fill the rest of a partly used block.  They must include a whole
 * checksum, because a valid checksum begins with zeros too. */
static bool fills_block(int64_t offset, int64_t zeros_end, int64_t block_bytes)
{
    int64_t rest = block_bytes - offset % block_bytes;

    return rest >= CHECKSUM_BYTES && rest < block_bytes && offset + rest <= zeros_end;
}

/* Set *IS_SYNCED if paddock.zxid proves that a record after OFFSET was synced.  A zxid beyond this log proves nothing:
 * a live copy may have read that file later. */
static apr_status_t find_synced(bool *is_synced, zk_txnlog_reader_t *reader, int64_t offset, int64_t seen_zxid,
                                apr_pool_t *scratch, zk_note_t *note)
{
    const char *path = zk_txnlog_reader_path(reader);
    size_t dir_length = (size_t)(apr_filepath_name_get(path) - path);
    int64_t logged = zk_logged_zxid(dir_length > 0 ? apr_pstrmemdup(scratch, path, dir_length - 1) : ".", scratch);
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
    else if (is_unwritten && !is_synced)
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
