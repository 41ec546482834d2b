/* log_output.c -- writes the log from a thread of its own, so that a blocked output does not stop
 * the threads that log.
 *
 * Invariants
 *   1. `waiting` never holds more than bytes_max bytes.
 *   2. A line is dropped whole.
 *   3. WRITE is called by the thread only, without the lock. */
#include "base/log_output.h"

#include <string.h>
#include <apr_allocator.h>
#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_thread_cond.h>
#include <apr_thread_mutex.h>

#include "base/buffer.h"
#include "base/mask.h"
#include "base/plat.h"
#include "base/plat_terminal.h"

enum {
    PIECE_BYTES = 4096, /* lines of one write, so that progress of a slow output can be seen */
    BYTES_KEPT = 65536,
    STALL_MS_MAX = 2000 /* at the end of the process */
};

struct zk_log_output {
    zk_log_write_fn_t *write;
    void *baton;
    const char *name; /* of the output, for the log */
    size_t bytes_max;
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
        more = is_nudged || zk_buffer_size(&output->waiting) > 0;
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
        apr_thread_mutex_lock(output->mutex);
        dropped = output->dropped - output->dropped_told;
        output->dropped_told = output->dropped;
        apr_thread_mutex_unlock(output->mutex);
        if (dropped > 0)
            zk_warn("%" PRId64 " lines were dropped while %s took none", dropped, output->name);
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

static void write_file(void *baton, const char *bytes, size_t size)
{
    apr_file_write_full(baton, bytes, size, NULL);
}

static void write_terminal(void *baton, const char *bytes, size_t size)
{
    zk_buffer_t masked = ZK_BUFFER_INIT;

    zk_mask(&masked, bytes, size);
    if (size > 0)
        write_file(baton, (const char *)zk_buffer_bytes(&masked), zk_buffer_size(&masked));
    zk_buffer_free(&masked);
}

void zk_log_output_start(void)
{
    apr_file_t *file = NULL;
    apr_finfo_t info;
    apr_pool_t *pool;

    if (standard != NULL || apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) != APR_SUCCESS)
        return;
    if (apr_file_open_flags_stdout(&file, 0, pool) != APR_SUCCESS ||
        (apr_file_info_get(&info, APR_FINFO_TYPE, file) == APR_SUCCESS &&
         info.filetype == APR_REG) ||
        zk_log_output_create(&standard, plat_is_terminal(stdout) ? write_terminal : write_file, file,
                             "standard output", ZK_LOG_OUTPUT_BYTES_MAX) != APR_SUCCESS) {
        apr_pool_destroy(pool);
        return;
    }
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
