/* save.c -- writes the lists of servers to the files of a configuration while the server runs.
 *
 *   FILE.dynamic.VERSION   the list in force, VERSION in hexadecimal; zoo.cfg is changed to name it
 *   FILE.dynamic.next      a proposed list, with its version; deleted once it is in force
 *   FILE.bak               zoo.cfg as it was before the list was moved out of it
 *
 * FILE is the path of zoo.cfg.  Each file is written under another name, made durable and then
 * renamed, in this order, so that a crash in between leaves the old list and the proposed one.
 * draft.c writes the same files without making the caller wait for each sync.
 *
 * Facts: upstream QuorumPeerConfig (writeDynamicConfig, editStaticConfig, backupOldConfig), which
 * drops comments; here they stay. */
#include "config/config_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <apr_file_io.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/decode.h"
#include "base/file.h"
#include "base/file_in_use.h"
#include "base/host.h"
#include "base/plat.h"
#include "base/plat_public.h"
#include "config/entries.h"
#include "config/ports_file.h"

apr_status_t zk_config_replace_file(const char *path, const char *text, size_t size,
                                    apr_pool_t *pool, zk_note_t *note)
{
    return zk_file_write_like(path, zk_str_n(text, size), path, 0, pool, note);
}

/* Replace PATH, a file of CONFIG, with the permissions of zoo.cfg. */
static apr_status_t write_file(const zk_config_t *config, const char *path, const char *text,
                               size_t size, apr_pool_t *pool, zk_note_t *note)
{
    return zk_file_write_like(path, zk_str_n(text, size), config->file, 0, pool, note);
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

static bool is_version(const char *line)
{
    return strncmp(line, "version=", 8) == 0;
}

/* The version comes last, also after weights, so that an incomplete file has none. */
static int compare_lines(const void *a, const void *b)
{
    const char *first = *(const char *const *)a, *second = *(const char *const *)b;

    return is_version(first) != is_version(second) ? is_version(first) - is_version(second) : strcmp(first, second);
}

const char *zk_config_list_text(const zk_server_list_t *list, bool with_version, apr_pool_t *pool)
{
    char *text = apr_pstrmemdup(pool, list->text.data, zk_str_size(list->text));
    apr_array_header_t *lines = apr_array_make(pool, 8, sizeof(const char *));
    char *state = NULL;
    char *line;

    for (line = apr_strtok(text, "\n", &state); line != NULL; line = apr_strtok(NULL, "\n", &state))
        if (with_version || !is_version(line))
            APR_ARRAY_PUSH(lines, const char *) = line;
    qsort(lines->elts, (size_t)lines->nelts, sizeof(const char *), compare_lines);
    return apr_array_pstrcat(pool, lines, '\n');
}

/* ---- zoo.cfg ---- */

/* A line without any port for clients closes none.  Nor does the first list of an ensemble close a secure port: it is
 * from the file of the leader, which may be a server that cannot have such lines. */
bool zk_config_closes_port(const zk_config_t *config, const zk_server_list_t *before, const zk_server_list_t *after,
                           bool secure)
{
    const zk_member_t *was = zk_server_list_find(before, config->server_id);
    const zk_member_t *self = zk_server_list_find(after, config->server_id);

    if (secure && (before->version == 0 || zk_config_text(config, "secureClientPort") != NULL))
        return false;
    return was != NULL && self != NULL && zk_member_has_port(was, secure) && !zk_member_has_port(self, secure) &&
           zk_member_has_port(self, !secure);
}

/* The two keys of one port for clients in zoo.cfg. */
typedef struct port_keys {
    bool secure;
    const char *port, *host; /* their names */
    const char *lines;       /* that take their place; NULL: they stay */
} port_keys_t;

/* The lines of KEYS for the port that MEMBER has. */
static const char *print_keys(const port_keys_t *keys, const zk_member_t *member, apr_pool_t *pool)
{
    const char *host = keys->secure ? member->secure_host : member->client_host;
    const char *line =
        apr_psprintf(pool, "%s=%d\n", keys->port, (int)(keys->secure ? member->secure_port : member->client_port));

    return zk_host_is_wildcard(host) ? line : apr_pstrcat(pool, line, keys->host, "=", host, "\n", NULL);
}

/* The `lines` of KEYS, which FILE has or lacks, beside SELF, the line of this server, which has that port.  Upstream
 * drops the keys.  A file of `join` keeps what agrees with SELF, and gets a plain address that SELF restricts: a
 * server that leaves and joins again would otherwise take clients from everywhere.  The keys of a secure port that stay
 * get the values of SELF. */
static const char *beside_line(const port_keys_t *keys, const zk_config_t *file, bool is_of_join, bool is_new_port,
                               const zk_member_t *self, apr_pool_t *pool)
{
    const char *port = zk_config_text(file, keys->port);
    const char *host = zk_config_text(file, keys->host);
    const char *listed_host = keys->secure ? self->secure_host : self->client_host;
    int32_t listed_port = keys->secure ? self->secure_port : self->client_port;
    bool is_open = zk_host_is_wildcard(listed_host);
    /* Beside an earlier secure port, the key is what keeps that port open when the list loses it. */
    bool keeps_keys = keys->secure ? port != NULL && (is_of_join || !is_new_port) : is_of_join;
    int64_t number;

    if (!keeps_keys)
        return "";
    if (port != NULL && zk_value_parse_int(port, &number, listed_port, listed_port) &&
        (host != NULL ? strcmp(zk_host_plain(host, pool), listed_host) == 0 : is_open))
        return NULL;
    return is_open && !keys->secure ? "" : print_keys(keys, self, pool);
}

/* Set the `lines` of KEYS for the zoo.cfg TEXT, so that a start with the list AFTER opens the ports that are open when
 * it has replaced BEFORE. */
static void choose_lines(port_keys_t *keys, const zk_config_t *config, const char *text, const zk_server_list_t *before,
                         const zk_server_list_t *after, apr_pool_t *pool)
{
    const zk_member_t *was = zk_server_list_find(before, config->server_id);
    const zk_member_t *self = zk_server_list_find(after, config->server_id);
    bool had_port = was != NULL && zk_member_has_port(was, keys->secure);
    zk_config_t *file = zk_config_create(pool);
    zk_note_t note;

    if (self == NULL || zk_config_parse(&file->entries, text, strlen(text), NULL, pool, &note) != APR_SUCCESS)
        return;
    if (zk_member_has_port(self, keys->secure))
        keys->lines = beside_line(keys, file, strstr(text, ZK_CONFIG_JOIN_MARK) != NULL, !had_port, self, pool);
    else if (zk_config_closes_port(config, before, after, keys->secure))
        keys->lines = keys->secure ? NULL : "";
    else if (had_port && zk_config_text(file, keys->port) == NULL)
        keys->lines = print_keys(keys, was, pool);
}

static bool is_key_of(const port_keys_t *keys, const char *key)
{
    return keys->lines != NULL && (strcmp(key, keys->port) == 0 || strcmp(key, keys->host) == 0);
}

/* Does the dynamic file, or the `lines` of PLAIN or SECURE, replace the key of LINE? */
static bool is_replaced(const char *line, size_t size, const port_keys_t *plain, const port_keys_t *secure,
                        apr_pool_t *pool)
{
    static const char *const starts[] = {"server.", "group", "weight", "dynamicConfigFile",
                                         "peerType"};
    apr_array_header_t *properties;
    const char *key;
    size_t i;

    if (zk_config_parse(&properties, line, size, NULL, pool, NULL) != APR_SUCCESS ||
        properties->nelts == 0)
        return false;
    key = APR_ARRAY_IDX(properties, 0, zk_property_t).key;
    for (i = 0; i < sizeof(starts) / sizeof(starts[0]); i++)
        if (strncmp(key, starts[i], strlen(starts[i])) == 0)
            return true;
    return strcmp(key, "version") == 0 || is_key_of(plain, key) || is_key_of(secure, key);
}

const char *zk_config_dynamic_path(const zk_config_t *config, const char *end, apr_pool_t *pool)
{
    return apr_pstrcat(pool, zk_file_absolute(NULL, config->file, pool), ".dynamic.", end, NULL);
}

static const char *list_path(const zk_config_t *config, const zk_server_list_t *list, apr_pool_t *pool)
{
    return zk_config_dynamic_path(config, apr_psprintf(pool, "%" APR_UINT64_T_HEX_FMT, (apr_uint64_t)list->version),
                                  pool);
}

apr_status_t zk_config_compose(zk_config_texts_t *texts, const zk_config_t *config, const zk_server_list_t *before,
                               const zk_server_list_t *servers, apr_pool_t *pool, zk_note_t *note)
{
    const char *path = list_path(config, servers, pool);
    port_keys_t plain = {false, "clientPort", "clientPortAddress", NULL};
    port_keys_t secure = {true, "secureClientPort", "secureClientPortAddress", NULL};
    zk_buffer_t out = ZK_BUFFER_INIT;
    const char *text;
    char *whole = NULL;
    char *name = apr_pstrdup(pool, path);
    char *at;
    size_t size = 0;
    size_t whole_size;
    bool lists_servers = false;
    apr_status_t rv = zk_config_read_whole(config->file, &whole, &size, pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    text = whole;
    whole_size = size;
    zk_decode_text(&text, &size, pool);
    text = apr_pstrmemdup(pool, text, size);
    choose_lines(&plain, config, text, before, servers, pool);
    choose_lines(&secure, config, text, before, servers, pool);
    while (size > 0) {
        size_t length = zk_properties_line_size(text, size);

        if (!is_replaced(text, length, &plain, &secure, pool))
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
    zk_buffer_printf(&out, "%s%sdynamicConfigFile=%s\n", plain.lines != NULL ? plain.lines : "",
                     secure.lines != NULL ? secure.lines : "", zk_properties_escape(name, pool));
    texts->list_path = path;
    texts->list = zk_config_list_text(servers, false, pool);
    texts->settings = zk_str_n(apr_pmemdup(pool, zk_buffer_bytes(&out), zk_buffer_size(&out)), zk_buffer_size(&out));
    texts->backup = lists_servers ? zk_str_n(whole, whole_size) : ZK_STR_NULL;
    zk_buffer_free(&out);
    return rv;
}

apr_status_t zk_config_save_servers(const zk_config_t *config, const zk_server_list_t *before,
                                    const zk_server_list_t *servers, apr_pool_t *pool, zk_note_t *note)
{
    zk_config_texts_t texts;
    apr_status_t rv;

    if (config->file == NULL)
        return APR_SUCCESS;
    rv = write_list(config, list_path(config, servers, pool), zk_config_list_text(servers, false, pool), pool, note);
    if (rv == APR_SUCCESS)
        rv = zk_config_compose(&texts, config, before, servers, pool, note);
    if (rv == APR_SUCCESS && !zk_str_is_null(texts.backup)) {
        const char *path = apr_pstrcat(pool, config->file, ".bak", NULL);

        rv = write_file(config, path, texts.backup.data, zk_str_size(texts.backup), pool, note);
        if (zk_config_file_has_hash(config))
            plat_file_deny_others(path);
    }
    if (rv == APR_SUCCESS)
        rv = write_file(config, config->file, texts.settings.data, zk_str_size(texts.settings), pool, note);
    if (rv == APR_SUCCESS)
        zk_ports_file_update(config->file, pool);
    return rv;
}

apr_status_t zk_config_save_next(const zk_config_t *config, const zk_server_list_t *next,
                                 apr_pool_t *pool, zk_note_t *note)
{
    const char *path;
    const char *text;
    apr_status_t rv;

    if (config->file == NULL)
        return APR_SUCCESS;
    path = zk_config_dynamic_path(config, "next", pool);
    if (next != NULL) {
        text = zk_config_list_text(next, true, pool);
        return write_list(config, path, text, pool, note);
    }
    rv = zk_file_remove(path, pool);
    return rv == APR_SUCCESS || APR_STATUS_IS_ENOENT(rv)
               ? APR_SUCCESS
               : zk_note(note, rv, "cannot delete '%s'", path);
}
