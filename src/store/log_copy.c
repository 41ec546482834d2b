/* log_copy.c -- copies the content of a log before the log is truncated. */
#include "store/log_copy.h"

#include <inttypes.h>
#include <string.h>

#include <apr_strings.h>

#include "base/bytes.h"
#include "base/file_in_use.h"
#include "base/log.h"
#include "base/plat.h"
#include "store/txnlog_read.h"

/* Copy PATH from OFFSET into TO at AT.  Blocks of zeros are skipped, so the padding needs no space. */
static apr_status_t copy_bytes(const zk_store_t *store, const char *path, apr_off_t offset, apr_file_t *to,
                               apr_off_t at, apr_pool_t *scratch)
{
    enum { BLOCK_BYTES = 65536 };
    char *block = apr_palloc(scratch, BLOCK_BYTES);
    apr_size_t got = BLOCK_BYTES;
    apr_file_t *from;
    apr_status_t rv = zk_file_open(&from, path, APR_FOPEN_READ | APR_FOPEN_BINARY, scratch);

    if (rv != APR_SUCCESS)
        return rv;
    rv = apr_file_seek(from, APR_SET, &offset);
    for (; rv == APR_SUCCESS && (rv = apr_file_read(from, block, &got)) == APR_SUCCESS; at += (apr_off_t)got) {
        if (block[0] == 0 && memcmp(block, block + 1, got - 1) == 0)
            continue;
        rv = apr_file_seek(to, APR_SET, &at);
        if (rv == APR_SUCCESS)
            rv = zk_disk_write(to, block, got, store->faults);
    }
    apr_file_close(from);
    return APR_STATUS_IS_EOF(rv) ? APR_SUCCESS : rv;
}

apr_status_t zk_log_copy_whole(const zk_store_t *store, const char *path, apr_file_t *to, apr_pool_t *scratch)
{
    return zk_disk_finish(to, copy_bytes(store, path, 0, to, 0, scratch), store->faults);
}

void zk_log_report_given_up(const zk_store_t *store, const char *path, apr_pool_t *scratch)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item;
    int64_t count = 0;

    if (zk_txnlog_reader_open(&reader, path, store->options.record_bytes_max, scratch, NULL) != APR_SUCCESS)
        return;
    while (zk_txnlog_next(reader, &item, NULL) == APR_SUCCESS && item.find == ZK_TXNLOG_RECORD)
        count++;
    zk_txnlog_reader_close(reader);
    if (count > 0)
        zk_warn("This server gives up %" PRId64 " transaction%s that the leader lacks, kept in '%s' until a purge "
                "removes that file. This is normal after a crash. If a majority has started on older data, copy the "
                "file now, and see \"Disaster recovery\" in the manual", count, count == 1 ? "" : "s", path);
}

void zk_log_copy_end(const zk_store_t *store, const char *path, int64_t offset, int64_t zxid, apr_pool_t *scratch)
{
    uint8_t header[ZK_TXNLOG_HEADER_BYTES] = {0};
    const char *saved = apr_psprintf(scratch, "%s/log-%" APR_UINT64_T_HEX_FMT ZK_STORE_SUPERSEDED, store->log_dir,
                                     (apr_uint64_t)zxid);
    zk_note_t note;
    apr_file_t *file;
    apr_status_t rv = plat_copy_create(&file, saved, 0, path, scratch);

    if (rv == APR_SUCCESS) {
        zk_put_u32(header, ZK_TXNLOG_MAGIC);
        zk_put_u32(header + 4, ZK_TXNLOG_VERSION);
        rv = zk_disk_write(file, header, sizeof(header), store->faults);
        if (rv == APR_SUCCESS)
            rv = copy_bytes(store, path, offset, file, sizeof(header), scratch);
        rv = zk_disk_finish(file, rv, store->faults);
        if (rv != APR_SUCCESS)
            (void)apr_file_remove(saved, scratch);
    }
    if (rv == APR_SUCCESS) {
        (void)zk_disk_sync_dir(store->log_dir, store->faults, NULL);
        zk_log_report_given_up(store, saved, scratch);
    } else {
        zk_note(&note, rv, "cannot write '%s'", saved);
        zk_warn("The truncated transactions of '%s' are not kept: %s", path, note.text);
    }
}
