/* status_file.c -- writes and reads the status file of a TLS-only server.
 *
 * The file has a fixed size and is overwritten in place without a sync, so an update needs no free space and does not
 * delay the transaction log.  Its lines: the CRC-32 of the other lines, which detects a read during an update; the
 * time in milliseconds since 1970; the response; padding. */
#include "server/status_file.h"

#include <stdio.h>
#include <string.h>
#include <zlib.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/log.h"
#include "server/server_internal.h"

enum {
    FILE_BYTES = 1024,
    CHECKSUM_BYTES = 9, /* eight hexadecimal digits and a line feed */
    UPDATE_MS = 1000,
    AGE_MS_MAX = 5000,
    STOP_MS_MAX = 1000,
    READS_MAX = 3
};

struct zk_status_file {
    zk_worker_t worker; /* a job is a record of FILE_BYTES; there are no results */
    apr_pool_t *pool;   /* holds this struct; only the thread allocates from it while it runs */
    const char *path;
    int64_t next_update_ms;
};

static const char *path_in(const char *data_dir, apr_pool_t *pool)
{
    return apr_pstrcat(pool, data_dir, "/zookeeper_server.status", NULL);
}

/* Write the first line that RECORD must have to the CHECKSUM_BYTES of LINE. */
static void print_checksum(const char *record, char *line)
{
    uint32_t sum = (uint32_t)crc32(0, (const Bytef *)record + CHECKSUM_BYTES, FILE_BYTES - CHECKSUM_BYTES);

    snprintf(line, CHECKSUM_BYTES, "%08" PRIx32, sum);
    line[CHECKSUM_BYTES - 1] = '\n';
}

/* ---- the thread ---- */

/* Overwrite *FILE with RECORD.  If it is not open or was deleted, clear POOL and create it there first. */
static apr_status_t write_record(apr_file_t **file, const char *path, const char *record, apr_pool_t *pool)
{
    apr_off_t start = 0;
    apr_status_t rv = APR_SUCCESS;
    apr_finfo_t info;

    if (*file == NULL || (apr_file_info_get(&info, APR_FINFO_NLINK, *file) == APR_SUCCESS && info.nlink == 0)) {
        *file = NULL;
        apr_pool_clear(pool);
        (void)apr_file_remove(path, pool); /* it may be a link, or belong to another user */
        rv = apr_file_open(file, path, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_EXCL | APR_FOPEN_BINARY,
                           APR_FPROT_UREAD | APR_FPROT_UWRITE | APR_FPROT_GREAD, pool);
    }
    if (rv == APR_SUCCESS)
        rv = apr_file_seek(*file, APR_SET, &start);
    return rv == APR_SUCCESS ? apr_file_write_full(*file, record, FILE_BYTES, NULL) : rv;
}

static void run(void *owner)
{
    zk_status_file_t *status = owner;
    apr_file_t *file = NULL;
    bool has_failed = false;
    apr_pool_t *pool;
    zk_note_t note;
    char *record;

    zk_log_name_thread("status");
    apr_pool_create_ex(&pool, status->pool, zk_pool_abort, NULL);
    while ((record = zk_worker_wait_job(&status->worker)) != NULL) {
        apr_status_t rv = write_record(&file, status->path, record, pool);

        if (rv != APR_SUCCESS && !has_failed) {
            zk_note(&note, rv, "cannot write '%s'", status->path);
            zk_warn("The commands status and ready now depend on the certificate file: %s", note.text);
        }
        has_failed = rv != APR_SUCCESS;
        if (has_failed)
            file = NULL;
        zk_free(record);
    }
    apr_pool_clear(pool);
    (void)apr_file_remove(status->path, pool);
}

/* ---- the main thread ---- */

static zk_status_file_t *create(zk_server_t *server)
{
    zk_status_file_t *status;
    apr_pool_t *pool;

    apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL); /* it outlives the server if the disk hangs */
    status = apr_pcalloc(pool, sizeof(*status));
    status->pool = pool;
    status->path = path_in(server->config->data_dir, pool);
    zk_worker_init(&status->worker, &server->workers,
                   &(zk_worker_options_t){.name = "zk-status", .jobs_max = 1, .results_max = 1, .run = run,
                                          .owner = status});
    return status;
}

static char *make_record(const zk_server_t *server)
{
    char *record = zk_calloc(1, FILE_BYTES);
    zk_buffer_t text = {0};

    zk_buffer_printf(&text, "%" PRId64 "\n", server->wall_ms);
    zk_source_print_srvr(server->source, &text);
    zk_buffer_printf(&text, "%*s", FILE_BYTES, "");
    memcpy(record + CHECKSUM_BYTES, zk_buffer_bytes(&text), FILE_BYTES - CHECKSUM_BYTES);
    zk_buffer_free(&text);
    record[FILE_BYTES - 1] = '\n';
    print_checksum(record, record);
    return record;
}

void zk_status_file_pass(zk_server_t *server)
{
    zk_status_file_t *status = server->status_file;
    char *record;

    if (server->port != 0 || server->secure_port == 0 || server->config->client_tls == NULL)
        return;
    if (status == NULL)
        status = server->status_file = create(server);
    if (server->mono_ms < status->next_update_ms)
        return;
    status->next_update_ms = server->mono_ms + UPDATE_MS;
    /* Clients reject an expired certificate too, so a probe that fails for that reason is correct. */
    if (zk_tls_expires(server->config->client_tls) * 1000 < server->wall_ms)
        return;
    record = make_record(server);
    if (zk_worker_start(&status->worker) != APR_SUCCESS || zk_worker_put(&status->worker, record) != APR_SUCCESS)
        zk_free(record);
}

void zk_status_file_stop(zk_status_file_t *status)
{
    if (status != NULL && zk_worker_cancel(&status->worker, STOP_MS_MAX))
        apr_pool_destroy(status->pool);
}

/* ---- reading ---- */

/* The lines of PATH after its checksum; NULL if the file is missing or damaged. */
static char *read_record(const char *path, apr_pool_t *pool)
{
    char expected[CHECKSUM_BYTES];
    zk_note_t ignored;
    char *record;
    size_t size;

    if (zk_config_read_whole(path, &record, &size, pool, &ignored) != APR_SUCCESS || size != FILE_BYTES)
        return NULL;
    record[size] = '\0';
    print_checksum(record, expected);
    return memcmp(record, expected, CHECKSUM_BYTES) == 0 ? record + CHECKSUM_BYTES : NULL;
}

char *zk_status_file_read(const char *data_dir, apr_pool_t *pool)
{
    int64_t written_ms, now_ms;
    char *text = NULL;

    for (int i = 0; i < READS_MAX && text == NULL; i++)
        text = read_record(path_in(data_dir, pool), pool);
    if (text == NULL)
        return NULL;
    written_ms = apr_strtoi64(text, &text, 10);
    now_ms = plat_wall_ms();
    return *text == '\n' && written_ms > now_ms - AGE_MS_MAX && written_ms < now_ms + AGE_MS_MAX ? text + 1 : NULL;
}
