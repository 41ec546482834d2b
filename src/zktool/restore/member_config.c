/* member_config.c -- reads and rewrites the server list in the files of a stopped member. */
#include "zktool/restore/member_config.h"

#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/decode.h"
#include "base/file.h"
#include "base/plat_owner.h"
#include "config/entries.h"
#include "store/datadir.h"
#include "zktool/configured.h"

/* A rewrite would replace the link with a file of this user, and leave the old list in the link's target. */
static apr_status_t check_not_link(const char *path, apr_pool_t *pool, zk_note_t *note)
{
    apr_finfo_t info;

    if (apr_stat(&info, path, APR_FINFO_TYPE | APR_FINFO_LINK, pool) != APR_SUCCESS || info.filetype != APR_LNK)
        return APR_SUCCESS;
    return zk_note(note, ZK_E_CONFIG, "'%s' is a symbolic link, so nothing was changed; use the path of its target",
                   path);
}

apr_status_t zk_member_config_read(const zk_config_t **config, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    zk_tool_config_t found = {.server = NULL};
    apr_status_t rv = zk_tool_read_config(&found, path, pool, note);

    *config = found.server;
    if (rv == APR_SUCCESS && (found.server->servers == NULL || found.server->servers->count == 0))
        return zk_note(note, ZK_E_CONFIG, "'%s' has no valid server list; see 'zkserver --check'", path);
    if (rv == APR_SUCCESS)
        rv = check_not_link(path, pool, note);
    return rv;
}

/* The paths of the files that locking the data directories will create. */
static apr_array_header_t *missing_lock_files(const zk_store_options_t *options, apr_pool_t *pool)
{
    apr_array_header_t *paths = apr_array_make(pool, 4, sizeof(const char *));
    zk_store_t *store;

    zk_store_describe(&store, options, pool);
    for (int i = 0; i < 4; i++) {
        const char *path = apr_pstrcat(pool, i < 2 ? zk_store_snapshot_dir(store) : zk_store_log_dir(store), "/",
                                       i % 2 == 0 ? ZK_STORE_LOCK_NAME : ZK_STORE_OWNER_NAME, NULL);
        apr_finfo_t info;
        apr_status_t rv = apr_stat(&info, path, APR_FINFO_TYPE | APR_FINFO_LINK, pool);

        if (APR_STATUS_IS_ENOENT(rv))
            APR_ARRAY_PUSH(paths, const char *) = path;
    }
    return paths;
}

apr_status_t zk_member_config_lock(zk_store_t **store, const zk_config_t *config, apr_pool_t *pool, zk_note_t *note)
{
    const zk_store_options_t options = {.data_dir = config->data_dir,
                                        .log_dir = config->data_log_dir,
                                        .record_bytes_max = INT64_C(1) << 30,
                                        .force_sync = true,
                                        .fsync_warning_ms = INT64_MAX,
                                        .others_vote = config->servers->voters_count > 1,
                                        .is_only_voter = config->servers->voters_count == 1};
    const apr_array_header_t *created = missing_lock_files(&options, pool);
    apr_status_t rv;

    plat_owner_enable();
    rv = zk_store_open(store, &options, pool, note);
    /* The server can take over these files from another account only if it can read them, whatever the umask is. */
    for (int i = 0; i < created->nelts; i++)
        (void)apr_file_perms_set(APR_ARRAY_IDX(created, i, const char *),
                                 APR_FPROT_UREAD | APR_FPROT_UWRITE | APR_FPROT_GREAD | APR_FPROT_WREAD);
    return rv == ZK_E_LOCKED ? zk_note_prefix(note, rv, "this command requires a stopped server") : rv;
}

static apr_status_t save_copy(const zk_tool_t *tool, const char *path, zk_str_t content, zk_note_t *note)
{
    const char *copy = path;
    apr_status_t rv;

    for (int i = 1; zk_file_is_regular(copy, tool->pool); i++)
        copy = apr_psprintf(tool->pool, "%s.old-%d", path, i);
    rv = zk_file_write_like(copy, content, path, 0, tool->pool, note);
    if (rv == APR_SUCCESS)
        fprintf(tool->out, "Saved the previous configuration as %s\n", copy);
    return rv;
}

apr_status_t zk_member_config_edit(const zk_tool_t *tool, const char *path, bool (*is_replaced)(const char *key),
                                   const char *lines, zk_note_t *note)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    const char *text;
    char *whole = NULL;
    size_t size = 0;
    apr_status_t rv = check_not_link(path, tool->pool, note);

    if (rv == APR_SUCCESS)
        rv = zk_config_read_whole(path, &whole, &size, tool->pool, note);
    if (rv == APR_SUCCESS)
        rv = save_copy(tool, path, zk_str_n(whole, size), note);
    if (rv != APR_SUCCESS)
        return rv;
    text = whole;
    zk_decode_text(&text, &size, tool->pool);
    for (size_t length; size > 0; text += length, size -= length) {
        apr_array_header_t *entries;

        length = zk_properties_line_size(text, size);
        if (zk_config_parse(&entries, text, length, NULL, tool->pool, NULL) == APR_SUCCESS && entries->nelts > 0 &&
            is_replaced(APR_ARRAY_IDX(entries, 0, zk_property_t).key)) {
            zk_buffer_printf(&out, "%s", lines); /* in place, because `join` owns a block of the file */
            lines = "";
        } else {
            zk_buffer_append(&out, text, length);
        }
    }
    if (*lines != '\0')
        zk_buffer_printf(&out, "\n%s", lines);
    rv = zk_config_replace_file(path, (const char *)zk_buffer_bytes(&out), zk_buffer_size(&out), tool->pool, note);
    zk_buffer_free(&out);
    return rv;
}

const char *zk_member_config_lines(const zk_server_list_t *list, apr_pool_t *pool)
{
    char *text = apr_pstrmemdup(pool, list->text.data, zk_str_size(list->text));
    char *version = strstr(text, "\nversion="); /* the last line */

    if (version != NULL)
        version[1] = '\0';
    return text;
}
