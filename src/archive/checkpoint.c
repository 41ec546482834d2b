/* checkpoint.c -- records in a server's archive directory how recent its contents are.
 *
 * The file has one line: the zxid in hex and the time in milliseconds.  It is not synced, because an old or missing
 * checkpoint only understates what the archive has. */
#include "archive/checkpoint.h"

#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "archive/copy.h"
#include "base/file_in_use.h"
#include "base/plat.h"

#define NAME ".checkpoint"

zk_archive_checkpoint_t zk_archive_checkpoint_read(const char *folder, apr_pool_t *scratch)
{
    const char *path = apr_pstrcat(scratch, folder, "/" NAME, NULL);
    zk_archive_checkpoint_t checkpoint = {0, 0};
    char text[64] = "";
    apr_file_t *file;
    char *end;

    if (zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, scratch) != APR_SUCCESS)
        return checkpoint;
    (void)apr_file_read_full(file, text, sizeof(text) - 1, NULL);
    apr_file_close(file);
    checkpoint.zxid = apr_strtoi64(text, &end, 16);
    checkpoint.time_ms = apr_strtoi64(end, &end, 10);
    return *end == '\n' ? checkpoint : (zk_archive_checkpoint_t){0, 0};
}

apr_status_t zk_archive_checkpoint_save(const zk_archive_checkpoint_t *checkpoint, const char *folder,
                                        const char *source, apr_pool_t *scratch, zk_note_t *note)
{
    const char *temp = apr_pstrcat(scratch, folder, "/" ZK_ARCHIVE_TEMP_PREFIX NAME, NULL);
    const char *text = apr_psprintf(scratch, "%" APR_UINT64_T_HEX_FMT " %" APR_INT64_T_FMT "\n",
                                    (apr_uint64_t)checkpoint->zxid, (apr_int64_t)checkpoint->time_ms);
    apr_file_t *file;
    apr_status_t closed;
    apr_status_t rv = plat_copy_create(&file, temp, 0, source, scratch);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create '%s'", temp);
    rv = apr_file_write_full(file, text, strlen(text), NULL);
    closed = apr_file_close(file);
    if (rv == APR_SUCCESS)
        rv = closed;
    if (rv == APR_SUCCESS)
        rv = zk_disk_replace(temp, apr_pstrcat(scratch, folder, "/" NAME, NULL), NULL);
    if (rv == APR_SUCCESS)
        return rv;
    (void)apr_file_remove(temp, scratch);
    return zk_note(note, rv, "cannot write '%s'", temp);
}
