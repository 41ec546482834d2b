/* log_output.c -- writes the log from a thread of its own, so that a blocked output does not stop
 * the threads that log.
 *
 * Invariants
 *   1. `waiting` never holds more than bytes_max bytes.
 *   2. A line is dropped whole.
 *   3. WRITE is called by the thread only, without the lock. */
#include "base/log_output.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <apr_allocator.h>
#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_thread_cond.h>
#include <apr_thread_mutex.h>

#include "base/buffer.h"
#include "base/log_settings.h"
#include "base/mask.h"
#include "base/plat.h"
#include "base/plat_terminal.h"

enum {
    PIECE_BYTES = 4096, /* lines of one write, so that progress of a slow output can be seen */
    BYTES_KEPT = 65536,
    FULL_WAIT_MS = 10, /* at an output that was left non-blocking */
    STALL_MS_MAX = 2000 /* at the end of the process */
};

struct zk_log_output {
    zk_log_write_fn_t *write;
    void *baton;
    const char *name; /* of the output, for the log */
    size_t bytes_max;
    bool reports_inline;
    plat_thread_t thread;
    apr_allocator_t *allocator; /* of POOL, into which leak checkers do not look */
    apr_pool_t *pool;
    apr_thread_mutex_t *mutex; /* protects the fields below */
    apr_thread_cond_t *changed;
    zk_buffer_t waiting;
    int64_t pieces_count; /* written */
    int64_t dropped;
    int64_t dropped_told;
    bool is_nudged;
    bool closing;
    bool ended;
};

/* The size of the next write: as many whole lines of BUFFER as fit, at least one. */
static size_t piece_of(const zk_buffer_t *buffer)
{
    const uint8_t *bytes = zk_buffer_bytes(buffer);
    size_t all = zk_buffer_size(buffer);
    size_t size = all < PIECE_BYTES ? all : PIECE_BYTES;
    const uint8_t *end;

    while (size > 0 && bytes[size - 1] != '\n')
        size--;
    if (size > 0)
        return size;
    end = memchr(bytes, '\n', all);
    return end != NULL ? (size_t)(end - bytes) + 1 : all;
}

/* Write BUFFER to the output in pieces. */
static void write_all(zk_log_output_t *output, zk_buffer_t *buffer)
{
    while (zk_buffer_size(buffer) > 0) {
        size_t size = piece_of(buffer);

        output->write(output->baton, (const char *)zk_buffer_bytes(buffer), size);
        zk_buffer_consume(buffer, size);
        apr_thread_mutex_lock(output->mutex);
        output->pieces_count++;
        apr_thread_cond_broadcast(output->changed);
        apr_thread_mutex_unlock(output->mutex);
    }
}

static void report_dropped(zk_log_output_t *output, int64_t dropped)
{
    zk_buffer_t line = ZK_BUFFER_INIT;
    zk_note_t note;

    zk_note(&note, APR_SUCCESS, "%" PRId64 " lines were dropped while %s took none", dropped, output->name);
    zk_log_format(&line, ZK_LOG_WARN, __FILE__, __LINE__, note.text);
    if (output->reports_inline)
        write_all(output, &line);
    else
        zk_log_pass((const char *)zk_buffer_bytes(&line), zk_buffer_size(&line));
    zk_buffer_free(&line);
}

static void run(void *baton)
{
    zk_log_output_t *output = baton;
    zk_buffer_t taken = ZK_BUFFER_INIT;
    int64_t dropped = 0;
    bool more = true;
    bool is_nudged;

    plat_thread_set_name("log");
    zk_log_name_thread("log");
    while (more) {
        apr_thread_mutex_lock(output->mutex);
        while (zk_buffer_size(&output->waiting) == 0 && !output->is_nudged && !output->closing)
            apr_thread_cond_wait(output->changed, output->mutex);
        is_nudged = output->is_nudged;
        output->is_nudged = false;
        dropped = output->dropped - output->dropped_told;
        output->dropped_told = output->dropped;
        more = is_nudged || dropped > 0 || zk_buffer_size(&output->waiting) > 0;
        if (more) {
            zk_buffer_t empty = taken;

            taken = output->waiting;
            output->waiting = empty;
        } else {
            output->ended = true; /* lines that come now are written by the thread that logs them */
            apr_thread_cond_broadcast(output->changed);
        }
        apr_thread_mutex_unlock(output->mutex);
        if (is_nudged)
            output->write(output->baton, "", 0);
        write_all(output, &taken);
        zk_buffer_clear(&taken);
        zk_buffer_shrink(&taken, BYTES_KEPT);
        if (dropped > 0)
            report_dropped(output, dropped);
    }
    zk_buffer_free(&taken);
}

apr_status_t zk_log_output_create(zk_log_output_t **out, zk_log_write_fn_t *write, void *baton,
                                  const char *name, size_t bytes_max)
{
    zk_log_output_t *output = zk_calloc(1, sizeof(*output));
    apr_status_t rv;

    output->write = write;
    output->baton = baton;
    output->name = name;
    output->bytes_max = bytes_max;
    /* Not a child of APR's own pool, which is destroyed at exit while the thread may still be
     * blocked. */
    rv = apr_allocator_create(&output->allocator);
    if (rv == APR_SUCCESS)
        rv = apr_pool_create_unmanaged_ex(&output->pool, zk_pool_abort, output->allocator);
    if (rv == APR_SUCCESS)
        apr_allocator_owner_set(output->allocator, output->pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_mutex_create(&output->mutex, APR_THREAD_MUTEX_DEFAULT, output->pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_cond_create(&output->changed, output->pool);
    if (rv == APR_SUCCESS)
        rv = plat_thread_start(&output->thread, run, output);
    if (rv == APR_SUCCESS) {
        *out = output;
        return rv;
    }
    if (output->pool != NULL)
        apr_pool_destroy(output->pool);
    zk_free(output);
    return rv;
}

static void write_errors(void *file, const char *bytes, size_t size)
{
    (void)apr_file_write_full(file, bytes, size, NULL);
}

zk_log_output_t *zk_log_output_for_errors(size_t bytes_max, apr_pool_t *pool)
{
    zk_log_output_t *output = NULL;
    apr_file_t *file;

    if (apr_file_open_flags_stderr(&file, 0, pool) == APR_SUCCESS)
        (void)zk_log_output_create(&output, write_errors, file, "standard error", bytes_max);
    return output;
}

void zk_log_output_report_inline(zk_log_output_t *output)
{
    output->reports_inline = true;
}

static int64_t count_lines(const char *bytes, size_t size)
{
    int64_t count = 0;
    size_t i;

    for (i = 0; i < size; i++)
        count += bytes[i] == '\n' ? 1 : 0;
    return count > 0 ? count : 1;
}

void zk_log_output_write(void *baton, const char *bytes, size_t size)
{
    zk_log_output_t *output = baton;
    bool direct;

    apr_thread_mutex_lock(output->mutex);
    direct = output->ended;
    if (!direct && zk_buffer_size(&output->waiting) + size <= output->bytes_max) {
        zk_buffer_append(&output->waiting, bytes, size);
        apr_thread_cond_broadcast(output->changed);
    } else if (!direct) {
        output->dropped += count_lines(bytes, size);
    }
    apr_thread_mutex_unlock(output->mutex);
    if (direct)
        output->write(output->baton, bytes, size);
}

void zk_log_output_nudge(zk_log_output_t *output)
{
    apr_thread_mutex_lock(output->mutex);
    output->is_nudged = true;
    apr_thread_cond_broadcast(output->changed);
    apr_thread_mutex_unlock(output->mutex);
}

int64_t zk_log_output_dropped(zk_log_output_t *output)
{
    int64_t dropped;

    apr_thread_mutex_lock(output->mutex);
    dropped = output->dropped;
    apr_thread_mutex_unlock(output->mutex);
    return dropped;
}

bool zk_log_output_close(zk_log_output_t *output, int stall_ms)
{
    int64_t until_ms = plat_monotonic_ms() + stall_ms;
    int64_t pieces = 0;
    bool ended;

    apr_thread_mutex_lock(output->mutex);
    output->closing = true;
    apr_thread_cond_broadcast(output->changed);
    while (!output->ended && (output->pieces_count != pieces || plat_monotonic_ms() < until_ms)) {
        if (output->pieces_count != pieces)
            until_ms = plat_monotonic_ms() + stall_ms;
        pieces = output->pieces_count;
        (void)apr_thread_cond_timedwait(output->changed, output->mutex, apr_time_from_msec(stall_ms / 10 + 1));
    }
    ended = output->ended;
    apr_thread_mutex_unlock(output->mutex);
    if (ended)
        plat_thread_join(output->thread);
    else
        plat_thread_detach(output->thread);
    return ended;
}

void zk_log_output_free(zk_log_output_t *output)
{
    zk_buffer_free(&output->waiting);
    apr_pool_destroy(output->pool);
    zk_free(output);
}

/* ---- standard output ---- */

static zk_log_output_t *standard; /* its thread is still running; else NULL */

/* Standard output, if it may block; set before other threads exist. */
static struct {
    apr_file_t *file; /* NULL: it is written by stdio, or not at all */
    bool is_terminal;
    apr_thread_mutex_t *mutex; /* a pipe mixes long writes of two threads */
} blocking;

static apr_status_t write_blocking(const char *bytes, size_t size)
{
    apr_status_t rv = APR_SUCCESS;

    apr_thread_mutex_lock(blocking.mutex);
    while (size > 0 && (rv == APR_SUCCESS || APR_STATUS_IS_EAGAIN(rv) || APR_STATUS_IS_TIMEUP(rv))) {
        apr_size_t written = size;

        if (rv != APR_SUCCESS)
            apr_sleep(apr_time_from_msec(FULL_WAIT_MS));
        rv = apr_file_write(blocking.file, bytes, &written);
        if (rv == APR_SUCCESS) {
            bytes += written;
            size -= written;
        }
    }
    apr_thread_mutex_unlock(blocking.mutex);
    return rv;
}

apr_status_t zk_log_output_write_through(const char *lines, size_t size)
{
    zk_buffer_t masked = ZK_BUFFER_INIT;
    apr_status_t rv;

    if (blocking.file == NULL) {
        clearerr(stdout);
        errno = 0;
        zk_log_pass(lines, size);
        return !ferror(stdout) ? APR_SUCCESS : errno != 0 ? errno : APR_EGENERAL;
    }
    if (!blocking.is_terminal)
        return write_blocking(lines, size);
    zk_mask(&masked, lines, size);
    rv = write_blocking((const char *)zk_buffer_bytes(&masked), zk_buffer_size(&masked));
    zk_buffer_free(&masked);
    return rv;
}

static void write_standard(void *baton, const char *bytes, size_t size)
{
    (void)baton;
    (void)zk_log_output_write_through(bytes, size);
}

void zk_log_output_start(void)
{
    apr_file_t *file = NULL;
    apr_finfo_t info;
    apr_pool_t *pool;

    if (standard != NULL || apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) != APR_SUCCESS)
        return;
    if (apr_file_open_flags_stdout(&file, 0, pool) != APR_SUCCESS ||
        (apr_file_info_get(&info, APR_FINFO_TYPE, file) == APR_SUCCESS && info.filetype == APR_REG) ||
        apr_thread_mutex_create(&blocking.mutex, APR_THREAD_MUTEX_DEFAULT, pool) != APR_SUCCESS ||
        zk_log_output_create(&standard, write_standard, NULL, "standard output", ZK_LOG_OUTPUT_BYTES_MAX) !=
            APR_SUCCESS) {
        apr_pool_destroy(pool);
        return;
    }
    blocking.file = file;
    blocking.is_terminal = plat_is_terminal(stdout);
    zk_log_output_report_inline(standard);
    zk_log_send(zk_log_output_write, standard);
    zk_before_abort(zk_log_output_stop);
}

void zk_log_output_stop(void)
{
    zk_log_output_t *output = standard;

    standard = NULL; /* the log still uses it */
    if (output != NULL)
        zk_log_output_close(output, STALL_MS_MAX);
}
