/* fuzz_directory.c -- reads a data or archive directory with one file, whose name is the first line of the input. */
#include "fuzz.h"

#include <string.h>
#include <apr_file_io.h>
#include <apr_general.h>
#include <apr_strings.h>

#include "archive/checkpoint.h"
#include "archive/claim.h"
#include "base/log.h"
#include "base/plat.h"
#include "store/extra.h"
#include "store/owner.h"
#include "zktool/history/archive_files.h"

static void read_metadata(const char *dir, apr_pool_t *pool)
{
    const zk_archive_claimant_t claimant = {dir, "server.1"};
    zk_store_archived_t archived;
    zk_extra_t extra;
    zk_note_t note;
    bool may_claim;

    if (zk_store_archived_read(&archived, dir, pool, &note) == APR_SUCCESS)
        ZK_ASSERT(strchr(archived.dir, '\n') == NULL && strchr(archived.folder, '\n') == NULL);
    (void)zk_extra_find(&extra, dir, 1, pool);
    ZK_ASSERT(extra.records >= 0 && extra.bytes >= 0);
    ZK_ASSERT(zk_archive_may_claim(&may_claim, dir, &claimant, pool, &note) == APR_SUCCESS);
    (void)zk_archive_checkpoint_read(dir, pool);
    (void)zk_owner_process(dir, pool);
    (void)zk_tool_is_archived(dir, pool);
}

/* Records must come in ascending order, also around corrupt ones. */
static void read_history(const char *dir, apr_pool_t *pool)
{
    zk_history_reader_t *reader;
    zk_history_t *history;
    zk_note_t note = {""};
    int64_t last = 0;

    if (zk_history_open(&history, &dir, 1, pool, &note) != APR_SUCCESS)
        return;
    (void)zk_history_has_beginning(history);
    (void)zk_history_find_time(history, INT64_MAX / 2, pool, NULL);
    zk_history_reader_open(&reader, history, 0, true, pool);
    for (;;) {
        const zk_txnlog_item_t *item;

        if (zk_history_next(reader, &item, &note) != APR_SUCCESS)
            continue;
        if (item == NULL)
            break;
        ZK_ASSERT(item->zxid > last);
        last = item->zxid;
    }
    zk_history_reader_close(reader);
}

static void read_with_file(const char *dir, const char *name, zk_str_t content, apr_pool_t *pool)
{
    const char *path = apr_pstrcat(pool, dir, "/", name, NULL);
    const apr_int32_t flags = APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_EXCL | APR_FOPEN_BINARY;
    apr_file_t *file;

    if (strpbrk(name, "/\\") != NULL || apr_file_open(&file, path, flags, APR_FPROT_OS_DEFAULT, pool) != APR_SUCCESS)
        return;
    ZK_ASSERT(apr_file_write_full(file, content.data, zk_str_size(content), NULL) == APR_SUCCESS);
    ZK_ASSERT(apr_file_close(file) == APR_SUCCESS);
    read_metadata(dir, pool);
    read_history(dir, pool);
    ZK_ASSERT(apr_file_remove(path, pool) == APR_SUCCESS);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static apr_pool_t *pool;
    const char *text = (const char *)data, *end = memchr(text, '\n', size), *dir;
    apr_uint64_t number;
    size_t length;

    if (end == NULL)
        return 0;
    if (pool == NULL) {
        ZK_ASSERT(apr_initialize() == APR_SUCCESS && apr_pool_create(&pool, NULL) == APR_SUCCESS);
        zk_log_setup(stderr, ZK_LOG_ERROR, -1);
    }
    ZK_ASSERT(apr_temp_dir_get(&dir, pool) == APR_SUCCESS && plat_random_bytes(&number, sizeof(number)) == APR_SUCCESS);
    dir = apr_psprintf(pool, "%s/paddock-fuzz-%" APR_UINT64_T_HEX_FMT, dir, number);
    ZK_ASSERT(apr_dir_make(dir, APR_FPROT_UREAD | APR_FPROT_UWRITE | APR_FPROT_UEXECUTE, pool) == APR_SUCCESS);
    length = (size_t)(end - text);
    read_with_file(dir, apr_pstrmemdup(pool, text, length), zk_str_n(end + 1, size - length - 1), pool);
    ZK_ASSERT(apr_dir_remove(dir, pool) == APR_SUCCESS);
    apr_pool_clear(pool);
    return 0;
}
