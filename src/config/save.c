/* save.c -- writes the lists of servers to the files of a configuration while the server runs.
 *
 *   FILE.dynamic.VERSION   the list in force, VERSION in hexadecimal; zoo.cfg is changed to name it
 *   FILE.dynamic.next      a proposed list, with its version; deleted once it is in force
 *   FILE.bak               zoo.cfg as it was before the list was moved out of it
 *
 * FILE is the path of zoo.cfg.  Each file is written under another name, made durable and then
 * renamed, in this order, so that a crash in between leaves the old list and the proposed one.
 *
 * Facts: upstream QuorumPeerConfig (writeDynamicConfig, editStaticConfig, backupOldConfig), which
 * drops comments; here they stay. */
#include "config/config_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/decode.h"
#include "base/file_in_use.h"
#include "base/host.h"
#include "base/plat.h"

/* Replace PATH by TEXT, which is as private as the file SOURCE. */
static apr_status_t replace_file(const char *path, const char *source, const char *text, size_t size,
                                 apr_pool_t *pool, zk_note_t *note)
{
    const char *fresh = apr_pstrcat(pool, path, ".tmp", NULL);
    apr_file_t *file = NULL;
    apr_status_t closed;
    apr_status_t rv = plat_copy_create(&file, fresh, 0, source, pool);

    if (rv == APR_SUCCESS)
        rv = apr_file_write_full(file, text, size, NULL);
    if (rv == APR_SUCCESS)
        rv = plat_file_datasync(file);
    if (file != NULL) {
        closed = apr_file_close(file);
        rv = rv != APR_SUCCESS ? rv : closed;
    }
    if (rv == APR_SUCCESS)
        rv = zk_file_replace(fresh, path);
    if (rv == APR_SUCCESS)
        return APR_SUCCESS;
    (void)apr_file_remove(fresh, pool);
    return zk_note(note, rv, "cannot write '%s'", path);
}

apr_status_t zk_config_replace_file(const char *path, const char *text, size_t size,
                                    apr_pool_t *pool, zk_note_t *note)
{
    return replace_file(path, path, text, size, pool, note);
}

/* Replace PATH, a file of CONFIG, and make the new name durable. */
static apr_status_t write_file(const zk_config_t *config, const char *path, const char *text,
                               size_t size, apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv = replace_file(path, config->file, text, size, pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    return plat_dir_sync(apr_pstrmemdup(
               pool, path, (apr_size_t)(apr_filepath_name_get(path) - path))) == APR_SUCCESS
               ? APR_SUCCESS
               : zk_note(note, APR_EGENERAL, "cannot make '%s' durable", path);
}

/* The same for a list of servers, which also is as private as the dynamic file of the start. */
static apr_status_t write_list(const zk_config_t *config, const char *path, const char *text,
                               apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv = write_file(config, path, text, strlen(text), pool, note);

    if (rv == APR_SUCCESS && config->dynamic_config_file != NULL)
        plat_copy_restrict(path, config->dynamic_config_file, pool);
    return rv;
}

static int compare_lines(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* The lines of LIST in order of their bytes, without a line feed after the last one. */
static const char *sort_lines(const zk_server_list_t *list, bool with_version, apr_pool_t *pool)
{
    char *text = apr_pstrmemdup(pool, list->text.data, zk_str_size(list->text));
    apr_array_header_t *lines = apr_array_make(pool, 8, sizeof(const char *));
    char *state = NULL;
    char *line;

    for (line = apr_strtok(text, "\n", &state); line != NULL; line = apr_strtok(NULL, "\n", &state))
        if (with_version || strncmp(line, "version=", 8) != 0)
            APR_ARRAY_PUSH(lines, const char *) = line;
    qsort(lines->elts, (size_t)lines->nelts, sizeof(const char *), compare_lines);
    return apr_array_pstrcat(pool, lines, '\n');
}

/* ---- zoo.cfg ---- */

/* The lines that take the place of clientPort and clientPortAddress in the SIZE bytes of TEXT, beside SELF, the line of
 * this server; NULL: they stay.  Upstream drops them.  A file of `join` keeps what agrees with SELF, and gets an
 * address that SELF restricts: a server that leaves and joins again would otherwise take clients from everywhere. */
static const char *port_lines(const char *text, size_t size, const zk_member_t *self,
                              apr_pool_t *pool)
{
    zk_config_t *file = zk_config_create(pool);
    const char *port, *host;
    int64_t number;
    zk_note_t note;
    bool is_open;

    if (self == NULL || self->client_port < 0)
        return NULL;
    if (strstr(apr_pstrmemdup(pool, text, size), ZK_CONFIG_JOIN_MARK) == NULL ||
        zk_properties_parse(&file->entries, text, size, pool, &note) != APR_SUCCESS)
        return "";
    port = zk_config_text(file, "clientPort");
    host = zk_config_text(file, "clientPortAddress");
    is_open = zk_host_is_wildcard(self->client_host);
    if (port != NULL && zk_value_parse_int(port, &number, self->client_port, self->client_port) &&
        (host != NULL ? strcmp(zk_host_plain(host, pool), self->client_host) == 0 : is_open))
        return NULL;
    return is_open ? ""
                   : apr_psprintf(pool, "clientPort=%d\nclientPortAddress=%s\n",
                                  (int)self->client_port, self->client_host);
}

/* Does the dynamic file replace the key of LINE? */
static bool is_replaced(const char *line, size_t size, bool has_client, apr_pool_t *pool)
{
    static const char *const starts[] = {"server.", "group", "weight", "dynamicConfigFile",
                                         "peerType"};
    apr_array_header_t *properties;
    const char *key;
    size_t i;

    if (zk_properties_parse(&properties, line, size, pool, NULL) != APR_SUCCESS ||
        properties->nelts == 0)
        return false;
    key = APR_ARRAY_IDX(properties, 0, zk_property_t).key;
    for (i = 0; i < sizeof(starts) / sizeof(starts[0]); i++)
        if (strncmp(key, starts[i], strlen(starts[i])) == 0)
            return true;
    return strcmp(key, "version") == 0 || (has_client && (strcmp(key, "clientPort") == 0 ||
                                                          strcmp(key, "clientPortAddress") == 0));
}

/* Let the file of CONFIG name the dynamic file PATH instead of listing servers itself. */
static apr_status_t name_dynamic(const zk_config_t *config, const char *path,
                                 const zk_member_t *self, apr_pool_t *pool, zk_note_t *note)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    const char *text;
    char *whole = NULL;
    char *name = apr_pstrdup(pool, path);
    char *at;
    size_t size = 0;
    size_t whole_size;
    bool lists_servers = false;
    const char *ports;
    apr_status_t rv = zk_config_read_whole(config->file, &whole, &size, pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    text = whole;
    whole_size = size;
    zk_decode_text(&text, &size, pool);
    ports = port_lines(text, size, self, pool);
    while (size > 0) {
        size_t length = zk_properties_line_size(text, size);

        if (!is_replaced(text, length, ports != NULL, pool))
            zk_buffer_append(&out, text, length);
        lists_servers = lists_servers || (length > 7 && memcmp(text, "server.", 7) == 0);
        text += length;
        size -= length;
    }
    if (zk_buffer_size(&out) > 0 && zk_buffer_bytes(&out)[zk_buffer_size(&out) - 1] != '\n')
        zk_buffer_printf(&out, "\n");
    for (at = name; *at != '\0'; at++) /* a backslash would be an escape */
        if (*at == '\\')
            *at = '/';
    zk_buffer_printf(&out, "%sdynamicConfigFile=%s\n", ports != NULL ? ports : "",
                     zk_properties_escape(name, pool));
    if (lists_servers)
        rv = write_file(config, apr_pstrcat(pool, config->file, ".bak", NULL), whole, whole_size,
                        pool, note);
    if (rv == APR_SUCCESS)
        rv = write_file(config, config->file, (const char *)zk_buffer_bytes(&out),
                        zk_buffer_size(&out), pool, note);
    zk_buffer_free(&out);
    return rv;
}

static const char *name_beside(const zk_config_t *config, const char *end, apr_pool_t *pool)
{
    char *path = NULL;

    if (apr_filepath_merge(&path, NULL, config->file, APR_FILEPATH_NATIVE, pool) != APR_SUCCESS)
        path = apr_pstrdup(pool, config->file);
    return apr_pstrcat(pool, path, ".dynamic.", end, NULL);
}

apr_status_t zk_config_save_servers(const zk_config_t *config, const zk_server_list_t *servers,
                                    apr_pool_t *pool, zk_note_t *note)
{
    const zk_member_t *self = zk_server_list_find(servers, config->server_id);
    const char *text = sort_lines(servers, false, pool);
    const char *path;
    apr_status_t rv;

    if (config->file == NULL)
        return APR_SUCCESS;
    path = name_beside(
        config, apr_psprintf(pool, "%" APR_UINT64_T_HEX_FMT, (apr_uint64_t)servers->version), pool);
    rv = write_list(config, path, text, pool, note);
    return rv == APR_SUCCESS ? name_dynamic(config, path, self, pool, note) : rv;
}

apr_status_t zk_config_save_next(const zk_config_t *config, const zk_server_list_t *next,
                                 apr_pool_t *pool, zk_note_t *note)
{
    const char *path;
    const char *text;
    apr_status_t rv;

    if (config->file == NULL)
        return APR_SUCCESS;
    path = name_beside(config, "next", pool);
    if (next != NULL) {
        text = sort_lines(next, true, pool);
        return write_list(config, path, text, pool, note);
    }
    rv = zk_file_remove(path, pool);
    return rv == APR_SUCCESS || APR_STATUS_IS_ENOENT(rv)
               ? APR_SUCCESS
               : zk_note(note, rv, "cannot delete '%s'", path);
}
