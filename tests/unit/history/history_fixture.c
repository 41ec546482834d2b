/* history_fixture.c -- writes logs with known transactions, for the tests of the module history. */
#include "history_fixture.h"

#include <stdarg.h>
#include <string.h>

#include <apr_file_io.h>

#include "store/snapshot_stream.h"
#include "wire/opcode.h"

static void append(zk_txnlog_t *log, int64_t zxid)
{
    zk_buffer_t buffer = ZK_BUFFER_INIT;
    zk_txn_decoded_t txn = {.header = {.client_id = 0x100000000000001,
                                       .cxid = (int32_t)zxid,
                                       .zxid = zxid,
                                       .time = FIXTURE_TIME(zxid),
                                       .type = ZK_OP_SET_DATA}};
    const char *text = apr_psprintf(zk_test_pool(), "%" APR_INT64_T_FMT, zxid);

    if (zxid == 1) {
        txn.header.type = ZK_OP_CREATE;
        txn.body.create.path = zk_str("/n");
        txn.body.create.data = zk_str(text);
        txn.body.create.acl.count = -1;
        txn.body.create.parent_cversion = 1;
    } else {
        txn.body.set_data.path = zk_str("/n");
        txn.body.set_data.data = zk_str(text);
        txn.body.set_data.version = (int32_t)zxid - 1;
    }
    zk_txn_encode(&txn, &buffer);
    CU_ASSERT_EQUAL(
        zk_txnlog_append(log, zxid, zk_buffer_bytes(&buffer), zk_buffer_size(&buffer), NULL),
        APR_SUCCESS);
    zk_buffer_free(&buffer);
}

const char *fixture_logs(const char *name, int64_t from, int64_t to, int64_t records_per_log)
{
    zk_store_options_t options = {.data_dir = zk_test_path(name),
                                  .autocreate_dirs = true,
                                  .preallocate_bytes = 4096,
                                  .record_bytes_max = 2097150,
                                  .fsync_warning_ms = 60000};
    zk_store_t *store = NULL;
    zk_txnlog_t *log;
    apr_pool_t *pool;
    int64_t took_ns;
    int64_t zxid;

    apr_pool_create(&pool, zk_test_pool());
    CU_ASSERT_EQUAL_FATAL(zk_store_open(&store, &options, pool, NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL_FATAL(zk_txnlog_open(&log, store, pool), APR_SUCCESS);
    for (zxid = from; zxid <= to; zxid++) {
        bool is_log_full = zxid > from && (zxid - from) % records_per_log == 0;

        if (is_log_full)
            zk_txnlog_roll(log);
        append(log, zxid);
    }
    CU_ASSERT_EQUAL(zk_txnlog_sync(log, &took_ns, NULL), APR_SUCCESS);
    zk_txnlog_close(log);
    apr_pool_destroy(pool);
    return apr_pstrcat(zk_test_pool(), options.data_dir, "/version-2", NULL);
}

const char *fixture_log(const char *name, int64_t from, int64_t to)
{
    return fixture_logs(name, from, to, INT64_MAX);
}

void fixture_pack(const char *folder, const char *file)
{
    apr_pool_t *pool = zk_test_pool();
    const char *path = apr_pstrcat(pool, folder, "/", file, NULL);
    zk_snapshot_pack_t *pack;
    apr_file_t *to;
    size_t size;
    uint8_t *bytes = zk_test_read(path, &size);

    CU_ASSERT_EQUAL_FATAL(apr_file_open(&to, apr_pstrcat(pool, path, ".gz", NULL),
                                        APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_BINARY,
                                        APR_FPROT_OS_DEFAULT, pool),
                          APR_SUCCESS);
    pack = zk_snapshot_pack_create(to, ZK_COMPRESSION_GZIP, NULL, pool);
    CU_ASSERT_EQUAL(zk_snapshot_pack_write(pack, bytes, size, NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(zk_snapshot_pack_finish(pack, NULL), APR_SUCCESS);
    apr_file_close(to);
    apr_file_remove(path, pool);
}

zk_history_t *fixture_history(const char *dir, ...)
{
    zk_history_t *history = NULL;
    const char *dirs[8] = {dir};
    zk_note_t note = {""};
    size_t count = 1;
    va_list list;

    va_start(list, dir);
    while (count < 8 && (dirs[count] = va_arg(list, const char *)) != NULL)
        count++;
    va_end(list);
    if (zk_history_open(&history, dirs, count, zk_test_pool(), &note) != APR_SUCCESS)
        CU_FAIL_FATAL("the history does not open");
    return history;
}

const char *fixture_read(const zk_history_t *history, int64_t after, zk_note_t *note)
{
    apr_pool_t *pool = zk_test_pool();
    const zk_txnlog_item_t *item = NULL;
    zk_history_reader_t *reader;
    const char *text = "";
    int64_t first = 0;
    int64_t last = 0;
    int failures = 0;
    bool more = true;

    zk_history_reader_open(&reader, history, after, true, pool);
    while (more) {
        bool failed = zk_history_next(reader, &item, note) != APR_SUCCESS;
        bool goes_on = item != NULL && last > 0 && item->zxid == last + 1;

        if (last > 0 && !goes_on)
            text = apr_psprintf(pool, "%s%s%" APR_INT64_T_FMT "-%" APR_INT64_T_FMT, text,
                                *text != '\0' ? " " : "", first, last);
        if (failed)
            text = apr_pstrcat(pool, text, *text != '\0' ? " !" : "!", NULL);
        if (!goes_on)
            first = item != NULL ? item->zxid : 0;
        last = item != NULL ? item->zxid : 0;
        more = item != NULL || (failed && ++failures < 100);
    }
    zk_history_reader_close(reader);
    return text;
}
