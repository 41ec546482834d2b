/* writers_file.c -- appends to the file of writers, begins another when it is full, and reads both. */
#include "store/writers_file.h"

#include <apr_strings.h>

#include "base/file.h"
#include "store/disk.h"

#define NEWER "/paddock.writers"
#define OLDER "/paddock.writers.1"
/* Terminates a partly written line.  The control character makes readers skip it: its identity may be truncated. */
#define CANCEL_LINE "\x18\n"

enum { PIECE_BYTES = 16384, OVERRUN = 2 /* times the limit: the last append is not split */ };

static apr_status_t cancel_torn_line(apr_file_t *file)
{
    apr_off_t offset = -1;
    char last;

    if (apr_file_seek(file, APR_END, &offset) != APR_SUCCESS || apr_file_getc(&last, file) != APR_SUCCESS ||
        last == '\n')
        return APR_SUCCESS;
    return zk_disk_write(file, CANCEL_LINE, sizeof(CANCEL_LINE) - 1, NULL);
}

apr_status_t zk_writers_file_append(const char *dir, zk_str_t lines, int64_t bytes_max, apr_pool_t *scratch,
                                    zk_note_t *note)
{
    const char *path = apr_pstrcat(scratch, dir, NEWER, NULL);
    int64_t bytes = zk_file_size(path, scratch);
    apr_file_t *file = NULL;
    apr_status_t rv = APR_SUCCESS;

    if (bytes >= bytes_max)
        rv = zk_disk_replace(path, apr_pstrcat(scratch, dir, OLDER, NULL), NULL);
    if (rv == APR_SUCCESS || bytes + lines.length <= OVERRUN * bytes_max) /* a viewer may have it open */
        rv = zk_disk_open(&file, path, APR_FOPEN_READ | APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_APPEND, NULL,
                          scratch);
    if (rv == APR_SUCCESS) {
        rv = cancel_torn_line(file);
        if (rv == APR_SUCCESS)
            rv = zk_disk_write(file, lines.data, zk_str_size(lines), NULL);
        (void)apr_file_close(file);
    }
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write '%s'", path);
}

static apr_status_t read_one(zk_buffer_t *lines, const char *path, int64_t bytes_max, apr_pool_t *scratch,
                             zk_note_t *note)
{
    apr_file_t *file = NULL;
    apr_status_t rv = zk_disk_open(&file, path, APR_FOPEN_READ, NULL, scratch);

    for (int64_t bytes = 0; rv == APR_SUCCESS && bytes <= OVERRUN * bytes_max; bytes += PIECE_BYTES) {
        char piece[PIECE_BYTES];
        apr_size_t size = 0;

        rv = apr_file_read_full(file, piece, sizeof(piece), &size);
        zk_buffer_append(lines, piece, size);
    }
    if (zk_buffer_size(lines) > 0 && zk_buffer_bytes(lines)[zk_buffer_size(lines) - 1] != '\n')
        zk_buffer_append(lines, CANCEL_LINE, sizeof(CANCEL_LINE) - 1);
    if (file != NULL)
        (void)apr_file_close(file);
    if (rv == APR_SUCCESS || APR_STATUS_IS_EOF(rv) || APR_STATUS_IS_ENOENT(rv))
        return APR_SUCCESS;
    return zk_note(note, rv, "cannot read '%s'", path);
}

apr_status_t zk_writers_file_read(zk_buffer_t *lines, const char *dir, int64_t bytes_max, apr_pool_t *scratch,
                                  zk_note_t *note)
{
    apr_status_t rv = read_one(lines, apr_pstrcat(scratch, dir, OLDER, NULL), bytes_max, scratch, note);

    return rv == APR_SUCCESS ? read_one(lines, apr_pstrcat(scratch, dir, NEWER, NULL), bytes_max, scratch, note) : rv;
}
