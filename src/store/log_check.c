/* log_check.c -- finds out whether another program has deleted, truncated or overwritten a log.
 *
 * The result can stop a server from acknowledging writes, so only proof counts.  A failed read is no proof.  Neither
 * is an inode number, which some file systems change, so files are compared by the bytes that were written last. */
#include "store/log_check.h"

#include <string.h>

#include "base/bytes.h"
#include "base/plat_identity.h"
#include "store/txnlog_read.h"

bool zk_file_has_links(apr_file_t *file)
{
    apr_finfo_t info;

    return file != NULL && (apr_file_info_get(&info, APR_FINFO_NLINK, file) != APR_SUCCESS || info.nlink > 0);
}

static bool lacks_tail(apr_file_t *file, const zk_log_tail_t *tail)
{
    uint8_t found[ZK_LOG_TAIL_BYTES];
    apr_status_t rv = plat_file_read_at(file, found, sizeof(found), tail->end - ZK_LOG_TAIL_BYTES);

    return rv == APR_SUCCESS ? memcmp(found, tail->bytes, sizeof(found)) != 0 : APR_STATUS_IS_EOF(rv);
}

zk_data_state_t zk_log_check_content(apr_file_t *file, const zk_log_tail_t *tail)
{
    uint8_t magic[4];

    if (!lacks_tail(file, tail))
        return ZK_DATA_IN_PLACE;
    /* A write to a truncated file leaves a hole in place of the header. */
    return plat_file_read_at(file, magic, sizeof(magic), 0) == APR_SUCCESS && zk_get_u32(magic) == ZK_TXNLOG_MAGIC
               ? ZK_DATA_OVERWRITTEN
               : ZK_DATA_TRUNCATED;
}

bool zk_log_check_is_other(const char *path, const zk_log_tail_t *tail, apr_pool_t *scratch)
{
    apr_file_t *file;
    bool is_other;

    if (apr_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, APR_FPROT_OS_DEFAULT, scratch) != APR_SUCCESS)
        return false;
    is_other = lacks_tail(file, tail);
    (void)apr_file_close(file);
    return is_other;
}

bool zk_log_check_is_older_copy(const char *path, int64_t end, apr_pool_t *scratch)
{
    apr_file_t *file;
    uint8_t last;
    bool is_padding;

    if (end <= ZK_TXNLOG_HEADER_BYTES ||
        apr_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, APR_FPROT_OS_DEFAULT, scratch) != APR_SUCCESS)
        return false;
    is_padding = plat_file_read_at(file, &last, 1, end - 1) == APR_SUCCESS && last == 0;
    (void)apr_file_close(file);
    return is_padding;
}
