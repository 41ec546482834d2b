/* log_file.c -- writes a log file, and renames it when it has grown.
 *
 * Invariants
 *   1. Only the holder of the mutex uses the file and its pool.
 *   2. A line is never split over two files.
 *   3. What a failed write has left of a line gets a line end before the next one.
 *   4. An old file is replaced only by a rename that makes room for a newer one.  Any rename may fail: on Windows,
 *      that of a file which a viewer has open. */
#include "base/log_file.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_strings.h>
#include <apr_thread_mutex.h>

#include "base/file.h"
#include "base/log.h"
#include "base/plat.h"

/* Between two attempts to rename a file that is full.  None waits: any thread may be the one that logs. */
enum { RETRY_MS = 10000 };

struct zk_log_file {
    const char *path;
    const char *source; /* NULL, or what its lines are about */
    int64_t bytes_max;
    int kept; /* old files */
    int64_t bytes;
    bool is_torn;          /* it ends within a line */
    int64_t retry_ms;      /* when it is renamed again, after a failure; 0: none has failed */
    zk_note_t untold;      /* that failure, until it is logged */
    apr_file_t *file;      /* NULL: it could not be opened; the next line tries again */
    apr_pool_t *file_pool; /* memory of the open file */
    apr_thread_mutex_t *mutex;
};

static const char *numbered(const char *path, int number, apr_pool_t *pool)
{
    return apr_psprintf(pool, "%s.%d", path, number);
}

static apr_status_t move(const char *from, const char *to, zk_note_t *note)
{
    apr_status_t rv = plat_file_replace(from, to);

    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot rename '%s' to '%s'", from, to);
}

/* Create PATH, if it is missing, as private as SOURCE; without that, only for this user. */
static void create(const char *path, const char *source, apr_pool_t *scratch)
{
    apr_file_t *file;

    if (!zk_file_exists(source, scratch))
        source = NULL;
    if (plat_copy_create(&file, path, APR_FOPEN_EXCL, source, scratch) == APR_SUCCESS)
        (void)apr_file_close(file);
}

/* If there is a file with number 0, give it and the old files the next number, up to the first that is free, or KEPT.
 * A failure leaves a free number, so another attempt replaces nothing. */
static apr_status_t shift(const char *path, int kept, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;
    int to = 0;

    while (to < kept && zk_file_exists(numbered(path, to, scratch), scratch))
        to++;
    for (; to > 0 && rv == APR_SUCCESS; to--)
        rv = move(numbered(path, to - 1, scratch), numbered(path, to, scratch), note);
    return rv;
}

apr_status_t zk_log_file_rotate(const char *path, int64_t bytes_max, int kept, apr_pool_t *scratch,
                                zk_note_t *note)
{
    apr_status_t rv;

    if (zk_file_size(path, scratch) <= bytes_max)
        return APR_SUCCESS;
    rv = shift(path, kept, scratch, note); /* what an earlier attempt has left */
    if (rv == APR_SUCCESS)
        rv = move(path, numbered(path, 0, scratch), note);
    if (rv != APR_SUCCESS)
        return rv;
    create(path, numbered(path, 0, scratch), scratch);
    return shift(path, kept, scratch, note);
}

static void make_parent(const char *path, apr_pool_t *pool)
{
    char *dir = apr_pstrdup(pool, path);
    char *end = dir + strlen(dir);

    while (end > dir && *end != '/' && *end != '\\')
        end--;
    *end = '\0';
    if (end > dir)
        apr_dir_make_recursive(dir, APR_FPROT_OS_DEFAULT, pool);
}

/* Open the file; rotate it first if it is above BYTES_MAX. */
static apr_status_t open_again(zk_log_file_t *file, int64_t bytes_max)
{
    zk_note_t note;
    apr_status_t rv;

    apr_pool_clear(file->file_pool); /* closes the previous file */
    file->file = NULL;
    rv = zk_log_file_rotate(file->path, bytes_max, file->kept, file->file_pool, &note);
    if (rv != APR_SUCCESS && file->retry_ms == 0)
        file->untold = note;
    file->retry_ms = rv == APR_SUCCESS ? 0 : plat_monotonic_ms() + RETRY_MS;
    make_parent(file->path, file->file_pool);
    if (file->source != NULL)
        create(file->path, file->source, file->file_pool);
    rv = apr_file_open(&file->file, file->path,
                       APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_APPEND, APR_FPROT_OS_DEFAULT,
                       file->file_pool);
    if (rv != APR_SUCCESS)
        file->file = NULL;
    file->bytes = zk_file_size(file->path, file->file_pool);
    return rv;
}

apr_status_t zk_log_file_open(zk_log_file_t **out, const char *path, int64_t bytes_max, int kept,
                              apr_pool_t *pool, zk_note_t *note)
{
    return zk_log_file_open_private(out, path, NULL, bytes_max, kept, pool, note);
}

apr_status_t zk_log_file_open_private(zk_log_file_t **out, const char *path, const char *source,
                                      int64_t bytes_max, int kept, apr_pool_t *pool, zk_note_t *note)
{
    zk_log_file_t *file = apr_pcalloc(pool, sizeof(*file));
    apr_status_t rv;

    file->path = apr_pstrdup(pool, path);
    file->source = apr_pstrdup(pool, source);
    file->bytes_max = bytes_max;
    file->kept = kept;
    *out = file;
    apr_pool_create_ex(&file->file_pool, pool, zk_pool_abort, NULL);
    rv = apr_thread_mutex_create(&file->mutex, APR_THREAD_MUTEX_DEFAULT, pool);
    if (rv == APR_SUCCESS)
        rv = open_again(file, bytes_max);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write the log file '%s'", path);
}

static apr_status_t append(zk_log_file_t *file, const char *bytes, size_t size)
{
    apr_size_t written = 0;
    apr_status_t rv = APR_SUCCESS;

    if (file->is_torn)
        rv = apr_file_write_full(file->file, "\n", 1, NULL);
    if (rv != APR_SUCCESS)
        return rv;
    file->is_torn = false;
    rv = apr_file_write_full(file->file, bytes, size, &written);
    file->bytes += (int64_t)written;
    file->is_torn = written > 0 && bytes[written - 1] != '\n';
    return rv;
}

apr_status_t zk_log_file_append(zk_log_file_t *file, const char *bytes, size_t size)
{
    int64_t room = file->bytes_max - (int64_t)size;
    apr_status_t rv = APR_SUCCESS;
    zk_note_t untold;

    apr_thread_mutex_lock(file->mutex);
    if (file->file == NULL ||
        (file->bytes > 0 && file->bytes > room && plat_monotonic_ms() >= file->retry_ms))
        rv = open_again(file, room > 0 ? room : 0);
    if (rv == APR_SUCCESS)
        rv = append(file, bytes, size);
    untold = file->untold;
    file->untold.text[0] = '\0';
    apr_thread_mutex_unlock(file->mutex);
    if (untold.text[0] != '\0') /* without the mutex: this may be the file of the log */
        zk_warn("%s; '%s' grows beyond its limit until that works. Does another program have the file open?",
                untold.text, file->path);
    return rv;
}

void zk_log_file_write(void *baton, const char *bytes, size_t size)
{
    (void)zk_log_file_append(baton, bytes, size);
}

const char *zk_log_file_path(const zk_log_file_t *file)
{
    return file->path;
}

void zk_log_file_reopen(zk_log_file_t *file)
{
    apr_thread_mutex_lock(file->mutex);
    open_again(file, file->bytes_max);
    apr_thread_mutex_unlock(file->mutex);
}
