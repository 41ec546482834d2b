/* checkpoint.c -- records in a server's archive directory how recent its contents are.
 *
 * The file has one line: the zxid in hex and the time in milliseconds.  It is not synced, because an old or missing
 * checkpoint only understates what the archive has. */
#include "archive/checkpoint.h"

#include <apr_strings.h>

#include "base/file.h"

#define NAME ".checkpoint"

enum { TEXT_BYTES_MAX = 64 };

zk_archive_checkpoint_t zk_archive_checkpoint_read(const char *folder, apr_pool_t *scratch)
{
    const char *path = apr_pstrcat(scratch, folder, "/" NAME, NULL);
    zk_archive_checkpoint_t checkpoint;
    char *text, *end;

    (void)zk_file_read(&text, NULL, path, TEXT_BYTES_MAX, scratch, NULL);
    checkpoint.zxid = apr_strtoi64(text, &end, 16);
    checkpoint.time_ms = apr_strtoi64(end, &end, 10);
    return *end == '\n' ? checkpoint : (zk_archive_checkpoint_t){0, 0};
}

apr_status_t zk_archive_checkpoint_save(const zk_archive_checkpoint_t *checkpoint, const char *folder,
                                        const char *source, apr_pool_t *scratch, zk_note_t *note)
{
    const char *path = apr_pstrcat(scratch, folder, "/" NAME, NULL);
    const char *text = apr_psprintf(scratch, "%" APR_UINT64_T_HEX_FMT " %" APR_INT64_T_FMT "\n",
                                    (apr_uint64_t)checkpoint->zxid, (apr_int64_t)checkpoint->time_ms);

    return zk_file_write_like(path, zk_str(text), source, ZK_FILE_UNSYNCED, scratch, note);
}
