/* reload_result.c -- passes the result of a reload from the server to the `reload` command. */
#include "zkserver/control/reload_result.h"

#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/plat_in_use.h"
#include "store/datadir.h"

#define PREFIX "paddock.reload."

enum { REPORT_BYTES_MAX = 64 * 1024 };

static const char *result_path(const char *request, bool is_applied, apr_pool_t *pool)
{
    return apr_pstrcat(pool, request, is_applied ? ".applied" : ".failed", NULL);
}

apr_status_t zk_reload_request_create(const char **request, const char *data_dir, apr_pool_t *pool, zk_note_t *note)
{
    apr_file_t *file;
    apr_status_t rv;

    *request = apr_psprintf(pool, "%s/" ZK_STORE_VERSION_DIR "/" PREFIX "%" APR_INT64_T_FMT "-%" APR_TIME_T_FMT,
                            data_dir, (apr_int64_t)plat_process_id(), apr_time_now());
    rv = apr_file_open(&file, *request, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_EXCL,
                       APR_FPROT_UREAD | APR_FPROT_UWRITE, pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create a file in the data directory '%s'", data_dir);
    return apr_file_close(file);
}

const apr_array_header_t *zk_reload_request_list(const char *data_dir, apr_pool_t *pool)
{
    const char *dir = apr_pstrcat(pool, data_dir, "/" ZK_STORE_VERSION_DIR, NULL);
    apr_array_header_t *requests = apr_array_make(pool, 1, sizeof(const char *));
    const char *const *names;

    (void)zk_dir_list(&names, dir, pool, NULL);
    for (; *names != NULL; names++)
        if (strncmp(*names, PREFIX, strlen(PREFIX)) == 0 && strchr(*names + strlen(PREFIX), '.') == NULL)
            APR_ARRAY_PUSH(requests, const char *) = apr_pstrcat(pool, dir, "/", *names, NULL);
    return requests;
}

void zk_reload_result_write(const char *request, bool is_applied, const char *report, const char *config_file,
                            apr_pool_t *scratch)
{
    const char *path = result_path(request, is_applied, scratch);

    if (zk_file_write_like(path, zk_str(report), config_file, ZK_FILE_UNSYNCED, scratch, NULL) == APR_SUCCESS)
        (void)plat_file_remove(request, scratch);
    else
        (void)plat_file_replace(request, path);
}

const char *zk_reload_result_take(bool *is_applied, const char *request, apr_pool_t *pool)
{
    const char *path;
    char *report;

    *is_applied = zk_file_exists(result_path(request, true, pool), pool);
    path = result_path(request, *is_applied, pool);
    if (!zk_file_exists(path, pool))
        return NULL;
    (void)zk_file_read(&report, NULL, path, REPORT_BYTES_MAX, pool, NULL);
    (void)plat_file_remove(path, pool);
    return *report != '\0' ? report : "see the server's log\n";
}
