/* lines.c -- reads lines from a file, or from standard input while the session is kept alive.
 *
 * Standard input may pause for longer than the session timeout, so a thread reads it while the
 * caller runs the session.  The thread cannot be stopped during a read; if the caller ends early,
 * the thread keeps running with its own memory. */
#include "zkcli/shell/lines.h"

#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "client/client.h"

enum {
    CHUNK_BYTES = 64 * 1024,
    CHUNKS_MAX = 16,
    LINE_BYTES_MAX = 64 * 1024 * 1024, /* far more than a server accepts */
    FIRST_CHECK_BYTES = 2 * 1024 * 1024, /* of a long line, which is checked again whenever it has doubled */
    SPOOL_BYTES_MAX = 8 * 1024 * 1024, /* in memory */
    STEP_MS = 100
};

typedef struct chunk {
    size_t size; /* 0: the end */
    apr_status_t rv;
    char bytes[];
} chunk_t;

typedef struct feeder {
    zk_queue_t *chunks;
    apr_file_t *file;
} feeder_t;

static chunk_t *read_chunk(apr_file_t *file)
{
    chunk_t *chunk = zk_malloc(sizeof(*chunk) + CHUNK_BYTES);
    apr_size_t size = CHUNK_BYTES;

    chunk->rv = apr_file_read(file, chunk->bytes, &size);
    chunk->size = chunk->rv == APR_SUCCESS ? size : 0;
    return chunk;
}

static void read_chunks(void *baton)
{
    feeder_t *feeder = baton;
    bool has_ended = false;

    while (!has_ended) {
        chunk_t *chunk = read_chunk(feeder->file);

        has_ended = chunk->size == 0;
        if (zk_queue_put_wait(feeder->chunks, chunk) != APR_SUCCESS) {
            zk_free(chunk);
            return;
        }
    }
}

static apr_status_t open_input(zk_cli_lines_t *lines)
{
    apr_pool_t *pool = lines->shell->pool; /* the thread may outlive the command */
    feeder_t *feeder = apr_palloc(pool, sizeof(*feeder));
    plat_thread_t thread;
    apr_status_t rv = apr_file_open_stdin(&feeder->file, pool);

    if (rv == APR_SUCCESS)
        rv = zk_queue_create(&lines->chunks, CHUNKS_MAX, zk_shell_wake_client, lines->shell, pool);
    feeder->chunks = lines->chunks;
    if (rv == APR_SUCCESS)
        rv = plat_thread_start(&thread, read_chunks, feeder);
    if (rv == APR_SUCCESS)
        plat_thread_detach(thread);
    lines->shell->has_stray_thread = true;
    return rv;
}

apr_status_t zk_cli_lines_open(zk_cli_lines_t *lines, zk_shell_t *shell, const char *name)
{
    *lines = (zk_cli_lines_t){.shell = shell};
    if (name == NULL)
        return open_input(lines);
    return apr_file_open(&lines->file, name, APR_FOPEN_READ | APR_FOPEN_BINARY,
                         APR_FPROT_OS_DEFAULT, shell->scratch);
}

/* Wait for the next part of standard input; NULL after Ctrl+C. */
static chunk_t *take_chunk(zk_cli_lines_t *lines)
{
    void *chunk;

    while (zk_queue_take_some(lines->chunks, &chunk, 1) == 0) {
        if (plat_interrupt_seen())
            return NULL;
        if (zk_queue_sleep(lines->chunks))
            zk_client_step(lines->shell->client, STEP_MS);
    }
    return chunk;
}

static void read_more(zk_cli_lines_t *lines)
{
    chunk_t *chunk = lines->chunks != NULL ? take_chunk(lines) : read_chunk(lines->file);

    lines->has_ended = chunk == NULL || chunk->size == 0;
    if (chunk == NULL)
        return;
    if (lines->is_text)
        zk_transcoder_feed(&lines->transcoder, &lines->buffer, chunk->bytes, chunk->size);
    else
        zk_buffer_append(&lines->buffer, chunk->bytes, chunk->size);
    if (lines->has_ended && !APR_STATUS_IS_EOF(chunk->rv))
        lines->rv = chunk->rv;
    zk_free(chunk);
}

/* Move a spool of more than KEEP bytes to its file.  That has no name, so it cannot outlive the process. */
static void spill(zk_cli_lines_t *lines, size_t keep)
{
    apr_pool_t *pool = lines->shell->scratch;
    apr_status_t rv = lines->rv;
    const char *directory;

    if (zk_buffer_size(&lines->spool) <= keep)
        return;
    if (rv == APR_SUCCESS && lines->spool_file == NULL && (rv = apr_temp_dir_get(&directory, pool)) == APR_SUCCESS) {
        char *path = apr_pstrcat(pool, directory, "/zkcli-XXXXXX", NULL);

        rv = apr_file_mktemp(&lines->spool_file, path,
                             APR_FOPEN_CREATE | APR_FOPEN_EXCL | APR_FOPEN_READ | APR_FOPEN_WRITE | APR_FOPEN_BINARY,
                             pool);
        if (rv == APR_SUCCESS)
            (void)apr_file_remove(path, pool);
    }
    if (rv == APR_SUCCESS)
        rv = apr_file_write_full(lines->spool_file, zk_buffer_bytes(&lines->spool), zk_buffer_size(&lines->spool),
                                 NULL);
    lines->is_spool_broken |= rv != lines->rv;
    lines->rv = rv;
    zk_buffer_clear(&lines->spool);
}

bool zk_cli_lines_next(zk_cli_lines_t *lines, zk_str_t *line)
{
    size_t searched = 0, next_check = FIRST_CHECK_BYTES;

    lines->is_text = true;
    zk_buffer_consume(&lines->buffer, lines->taken);
    lines->taken = 0;
    for (;;) {
        const uint8_t *bytes = zk_buffer_bytes(&lines->buffer);
        size_t size = zk_buffer_size(&lines->buffer);
        const uint8_t *end =
            size > searched ? memchr(bytes + searched, '\n', size - searched) : NULL;

        if (plat_interrupt_seen() || lines->rv != APR_SUCCESS)
            return false;
        if (end == NULL && size >= next_check) {
            lines->has_ended |= zk_export_has_too_many_values(zk_str_n((const char *)bytes, size));
            next_check *= 2;
        }
        if (end != NULL || (lines->has_ended && size > 0)) {
            size_t length = end != NULL ? (size_t)(end - bytes) : size;

            *line = zk_str_n((const char *)bytes, length);
            lines->taken = length + (end != NULL ? 1 : 0);
            lines->number++;
            if (lines->copies) {
                zk_buffer_append(&lines->spool, bytes, lines->taken);
                spill(lines, SPOOL_BYTES_MAX);
            }
            return true;
        }
        if (lines->has_ended)
            return false;
        if (size > LINE_BYTES_MAX) {
            lines->number++;
            lines->rv = APR_ENOSPC;
            return false;
        }
        searched = size;
        read_more(lines);
    }
}

apr_status_t zk_cli_lines_read_all(zk_cli_lines_t *lines, size_t bytes_max)
{
    while (!lines->has_ended && zk_buffer_size(&lines->buffer) <= bytes_max)
        read_more(lines);
    if (plat_interrupt_seen())
        return APR_EINTR;
    return zk_buffer_size(&lines->buffer) > bytes_max ? APR_ENOSPC : lines->rv;
}

void zk_cli_lines_allow_rewind(zk_cli_lines_t *lines)
{
    apr_finfo_t info;

    lines->copies = lines->file == NULL || apr_file_info_get(&info, APR_FINFO_TYPE, lines->file) != APR_SUCCESS ||
                    info.filetype != APR_REG;
}

void zk_cli_lines_add(zk_cli_lines_t *lines, const zk_export_line_t *line)
{
    zk_export_write(&lines->spool, line);
    spill(lines, SPOOL_BYTES_MAX);
}

void zk_cli_lines_rewind(zk_cli_lines_t *lines)
{
    apr_off_t start = 0;

    if (lines->spool_file != NULL)
        spill(lines, 0);
    if (lines->copies && lines->file != NULL)
        apr_file_close(lines->file);
    if (lines->copies || lines->file == NULL)
        lines->file = lines->spool_file;
    lines->chunks = NULL;
    lines->copies = false;
    lines->taken = 0;
    lines->number = 0;
    lines->transcoder = (zk_transcoder_t){0};
    lines->has_ended = lines->file == NULL;
    zk_buffer_clear(&lines->buffer);
    zk_buffer_append(&lines->buffer, zk_buffer_bytes(&lines->spool), zk_buffer_size(&lines->spool));
    if (lines->file != NULL && lines->rv == APR_SUCCESS)
        lines->rv = apr_file_seek(lines->file, APR_SET, &start);
}

void zk_cli_lines_close(zk_cli_lines_t *lines)
{
    if (lines->spool_file != NULL && lines->spool_file != lines->file)
        apr_file_close(lines->spool_file);
    if (lines->file != NULL)
        apr_file_close(lines->file);
    zk_buffer_free(&lines->buffer);
    zk_buffer_free(&lines->spool);
}
