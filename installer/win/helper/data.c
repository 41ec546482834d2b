/* data.c -- finds and deletes configurations and data; see data.h.
 *
 * A plan has a line `F PATH` for each file, and a line `D PATH` for each folder that is deleted if
 * it is empty. */
#include "data.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_fnmatch.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/data_place.h"
#include "base/file.h"
#include "base/host.h"
#include "base/value.h"
#include "config/config.h"
#include "config/entries.h"

enum { PLAN_LINE_BYTES_MAX = 4 * 32768 };

/* The files that servers, also Java's, write into version-2, and beside it. */
static const char *const version_names[] = {
    "log.*",          "snapshot.*", "acceptedEpoch*", "currentEpoch*", "updatingEpoch",
    "tmp-snapshot.*", "install-*",  "paddock.*",      "*.superseded",  "*.damaged"};
static const char *const data_names[] = {"myid", "initialize", "zookeeper_server.pid"};
/* What they append to the name of a configuration (config/save.c). */
static const char *const config_endings[] = {".dynamic", ".dynamic.*", ".bak", ".bak.tmp", ".tmp"};

static const char *absolute(const char *path, const char *home, apr_pool_t *pool)
{
    return path != NULL && *path != '\0' ? zk_file_absolute(home, path, pool) : NULL;
}

/* The directory that the service of the installation in HOME uses for PATH; NULL if that is ambiguous. */
static const char *data_place(const char *path, const char *home, apr_pool_t *pool)
{
    const char *rival = NULL;
    const char *place = path == NULL || *path == '\0' ? NULL : zk_data_place_for(&rival, home, home, path, pool);

    return rival == NULL ? place : NULL;
}

static const char *value_of(const apr_array_header_t *entries, const char *key, const char *otherwise)
{
    for (int i = entries->nelts - 1; i >= 0; i--)
        if (strcmp(APR_ARRAY_IDX(entries, i, zk_property_t).key, key) == 0)
            return APR_ARRAY_IDX(entries, i, zk_property_t).value;
    return otherwise;
}

static const char *console_url(const apr_array_header_t *entries, apr_pool_t *pool)
{
    const char *host = value_of(entries, "admin.serverAddress", "127.0.0.1");
    const char *is_enabled = value_of(entries, "admin.console.enabled", zk_host_is_loopback(host) ? "true" : "false");
    bool is_secure = zk_value_same_word(value_of(entries, "admin.forceHttps", "false"), "true");
    int64_t port;

    if (strcmp(value_of(entries, "admin.enableServer", "true"), "false") == 0 ||
        !zk_value_same_word(is_enabled, "true") ||
        !zk_value_parse_int(value_of(entries, "admin.serverPort", APR_STRINGIFY(DATA_ADMIN_PORT)), &port, 1, 65535))
        return NULL;
    if (strcmp(host, "0.0.0.0") == 0 || strcmp(host, "::") == 0)
        host = "localhost";
    return apr_psprintf(pool, strchr(host, ':') != NULL && *host != '[' ? "%s://[%s]:%d/" : "%s://%s:%d/",
                        is_secure ? "https" : "http", host, (int)port);
}

apr_status_t data_read_config(data_config_t *config, const char *file, const char *home,
                              apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *entries = NULL;
    char *text = NULL;
    size_t size = 0;
    apr_status_t rv = zk_config_read_whole(file, &text, &size, pool, note);

    memset(config, 0, sizeof(*config));
    if (rv == APR_SUCCESS)
        rv = zk_config_parse(&entries, text, size, home, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    config->client_port = value_of(entries, "clientPort", NULL);
    config->client_address = value_of(entries, "clientPortAddress", NULL);
    config->data_dir = data_place(value_of(entries, "dataDir", NULL), home, pool);
    config->data_log_dir = data_place(value_of(entries, "dataLogDir", NULL), home, pool);
    config->dynamic_file = absolute(value_of(entries, "dynamicConfigFile", NULL), home, pool);
    config->console_url = console_url(entries, pool);
    return APR_SUCCESS;
}

typedef struct planning {
    FILE *plan;
    FILE *out;
    apr_pool_t *pool;
    int files_count;
    apr_off_t bytes;
} planning_t;

/* Plan the files of DIR that have one of the COUNT NAMES. */
static void plan_files(planning_t *planning, const char *dir, const char *const *names,
                       size_t count)
{
    apr_finfo_t info;
    apr_dir_t *listing;
    size_t i;

    if (apr_dir_open(&listing, dir, planning->pool) != APR_SUCCESS)
        return;
    while (apr_dir_read(&info, APR_FINFO_NAME | APR_FINFO_TYPE | APR_FINFO_SIZE, listing) ==
           APR_SUCCESS) {
        for (i = 0; i < count; i++)
            if (info.filetype == APR_REG && apr_fnmatch(names[i], info.name, 0) == APR_SUCCESS)
                break;
        if (i == count)
            continue;
        fprintf(planning->plan, "F %s/%s\n", dir, info.name);
        planning->files_count++;
        planning->bytes += info.size;
    }
    apr_dir_close(listing);
}

static void plan_directory(planning_t *planning, const char *dir)
{
    const char *version_dir;
    char size[5];

    if (dir == NULL)
        return;
    version_dir = apr_pstrcat(planning->pool, dir, "/version-2", NULL);
    planning->files_count = 0;
    planning->bytes = 0;
    plan_files(planning, version_dir, version_names, sizeof(version_names) / sizeof(char *));
    plan_files(planning, dir, data_names, sizeof(data_names) / sizeof(char *));
    fprintf(planning->plan, "D %s\nD %s\n", version_dir, dir);
    if (planning->files_count == 0)
        return;
    fprintf(planning->out, "%s (%d files of data, %s)\r\n", dir, planning->files_count,
            apr_strfsize(planning->bytes, size));
}

/* Is NAME that of a dynamic file or a backup of the configuration CONFIG_NAME? */
static bool belongs_to(const char *name, const char *config_name)
{
    size_t length = strlen(config_name);

    if (apr_cstr_casecmpn(name, config_name, length) != 0)
        return false;
    for (size_t i = 0; i < sizeof(config_endings) / sizeof(config_endings[0]); i++)
        if (apr_fnmatch(config_endings[i], name + length, APR_FNM_CASE_BLIND) == APR_SUCCESS)
            return true;
    return false;
}

/* Plan the configuration FILE, and beside it its backups and dynamic files.  A DYNAMIC_FILE (may be NULL) in another
 * folder stays: other servers may read it. */
static void plan_config(planning_t *planning, const char *file, const char *dynamic_file)
{
    const char *name = apr_filepath_name_get(file);
    const char *dir = apr_pstrmemdup(planning->pool, file, (apr_size_t)(name - file));
    apr_finfo_t info;
    apr_dir_t *listing;

    fprintf(planning->plan, "F %s\n", file);
    fprintf(planning->out, "%s\r\n", file);
    if (apr_dir_open(&listing, dir, planning->pool) != APR_SUCCESS)
        return;
    while (apr_dir_read(&info, APR_FINFO_NAME | APR_FINFO_TYPE, listing) == APR_SUCCESS) {
        const char *path = apr_pstrcat(planning->pool, dir, info.name, NULL);

        if (info.filetype != APR_REG ||
            !(belongs_to(info.name, name) || (dynamic_file != NULL && apr_cstr_casecmp(path, dynamic_file) == 0)))
            continue;
        fprintf(planning->plan, "F %s\n", path);
        fprintf(planning->out, "%s\r\n", path);
    }
    apr_dir_close(listing);
}

apr_status_t data_plan(FILE *plan, const apr_array_header_t *files, const char *home, FILE *out,
                       apr_pool_t *pool)
{
    planning_t planning = {.plan = plan, .out = out, .pool = pool};
    data_config_t config;
    int i;

    for (i = 0; i < files->nelts; i++) {
        const char *file = APR_ARRAY_IDX(files, i, const char *);

        if (data_read_config(&config, file, home, pool, NULL) != APR_SUCCESS)
            continue;
        plan_config(&planning, file, config.dynamic_file);
        plan_directory(&planning, config.data_dir);
        if (config.data_log_dir != NULL &&
            (config.data_dir == NULL || strcmp(config.data_log_dir, config.data_dir) != 0))
            plan_directory(&planning, config.data_log_dir);
    }
    return ferror(plan) ? APR_EGENERAL : APR_SUCCESS;
}

void data_purge(FILE *plan, FILE *out, apr_pool_t *pool)
{
    char *line = apr_palloc(pool, PLAN_LINE_BYTES_MAX);
    apr_status_t rv;
    char reason[128];

    while (fgets(line, PLAN_LINE_BYTES_MAX, plan) != NULL) {
        line[strcspn(line, "\r\n")] = '\0';
        if (strncmp(line, "D ", 2) == 0)
            apr_dir_remove(line + 2, pool);
        if (strncmp(line, "F ", 2) != 0)
            continue;
        rv = apr_file_remove(line + 2, pool);
        if (rv != APR_SUCCESS && !APR_STATUS_IS_ENOENT(rv))
            fprintf(out, "%s cannot be deleted: %s\n", line + 2,
                    apr_strerror(rv, reason, sizeof(reason)));
    }
}
