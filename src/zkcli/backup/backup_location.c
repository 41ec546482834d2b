/* backup_location.c -- lists, stores, reads and deletes backups in a directory or at an rclone remote. */
#include "zkcli/backup/backup_location.h"

#include <stdlib.h>
#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/file_in_use.h"
#include "base/plat.h"
#include "base/text.h"
#include "zkcli/backup/backup_name.h"

apr_status_t zk_backup_location_parse(zk_backup_location_t *location, const char *text, const char *rclone_config,
                                      apr_pool_t *pool, zk_note_t *note)
{
    const char *root, *rest = text;
    size_t first = strcspn(text, ":/\\");
    bool has_colon = text[first] == ':';

    *location = (zk_backup_location_t){text, false, rclone_config, pool};
    if (*text == '\0')
        return zk_note(note, ZK_E_USAGE, "the location is empty; specify a directory or REMOTE:PATH");
    if (apr_filepath_root(&root, &rest, 0, pool) != APR_ERELATIVE)
        return APR_SUCCESS;
    if (strstr(text, "://") != NULL || *text == ':' || (strcspn(text, ",") < first && strchr(text, ':') != NULL))
        return zk_note(note, ZK_E_USAGE,
                       "URLs and connection strings are not accepted, because they can expose credentials; define the "
                       "remote in rclone's configuration file, and specify REMOTE:PATH");
    location->is_remote = has_colon;
    return APR_SUCCESS;
}

const char *zk_backup_location_path(const zk_backup_location_t *location, const char *name)
{
    char last = location->path[strlen(location->path) - 1];
    bool has_separator = last == '/' || (location->is_remote && last == ':');

    return apr_pstrcat(location->pool, location->path, has_separator ? "" : "/", name, NULL);
}

static apr_status_t run_rclone(const zk_backup_location_t *location, zk_rclone_call_t call, zk_note_t *note)
{
    call.config = location->rclone_config;
    return zk_rclone_run(&call, location->pool, note);
}

/* ---- listing ---- */

typedef struct name_lines {
    void (*add)(apr_array_header_t *list, const char *line);
    apr_array_header_t *list;
    char line[256]; /* a longer name is foreign */
    size_t length;  /* of the current line, which may exceed `line` */
} name_lines_t;

static void add_name(apr_array_header_t *names, const char *name)
{
    if (zk_backup_name_kind(name) != ZK_BACKUP_FOREIGN)
        APR_ARRAY_PUSH(names, const char *) = apr_pstrdup(names->pool, name);
}

static apr_status_t add_lines(void *baton, zk_str_t bytes, zk_note_t *note)
{
    name_lines_t *lines = baton;

    (void)note;
    for (int32_t i = 0; i < bytes.length; i++) {
        bool is_end = bytes.data[i] == '\n';

        if (lines->length < sizeof(lines->line)) {
            lines->line[lines->length] = (char)(is_end ? '\0' : bytes.data[i]);
            if (is_end)
                lines->add(lines->list, lines->line);
        }
        lines->length = is_end ? 0 : lines->length + 1;
    }
    return APR_SUCCESS;
}

/* Pass the lines of `rclone lsf` for PATH, in the format of OPTION, to LINES. */
static apr_status_t list_remote(const zk_backup_location_t *location, const char *path, const char *option,
                                name_lines_t *lines, zk_note_t *note)
{
    apr_status_t rv =
        run_rclone(location, (zk_rclone_call_t){NULL, "lsf", {"--files-only", option}, {path}, add_lines, lines}, note);

    return rv == APR_SUCCESS ? rv : zk_note_prefix(note, rv, "cannot list '%s'", location->path);
}

/* Without the final slash, rclone first asks whether the path is a file, which credentials for that prefix may not. */
static const char *directory_of(const zk_backup_location_t *location)
{
    return zk_backup_location_path(location, "");
}

apr_status_t zk_backup_location_list(apr_array_header_t **names, const zk_backup_location_t *location, zk_note_t *note)
{
    name_lines_t lines = {add_name, apr_array_make(location->pool, 16, sizeof(const char *)), "", 0};
    const char *const *all;
    apr_status_t rv;

    *names = lines.list;
    if (!location->is_remote) {
        for (rv = zk_dir_list(&all, location->path, location->pool, note); *all != NULL; all++)
            add_name(*names, *all);
        return rv;
    }
    rv = list_remote(location, directory_of(location), NULL, &lines, note);
    qsort((*names)->elts, (size_t)(*names)->nelts, sizeof(const char *), zk_text_compare_items);
    return rv;
}

/* LINE is SIZE;NAME. */
static void add_sized_name(apr_array_header_t *files, const char *line)
{
    const char *separator = strchr(line, ';');

    if (separator != NULL && zk_backup_name_kind(separator + 1) != ZK_BACKUP_FOREIGN)
        APR_ARRAY_PUSH(files, zk_backup_entry_t) =
            (zk_backup_entry_t){apr_pstrdup(files->pool, separator + 1), apr_atoi64(line)};
}

apr_status_t zk_backup_location_list_sizes(apr_array_header_t **files, const zk_backup_location_t *location,
                                           zk_note_t *note)
{
    name_lines_t lines = {add_sized_name, apr_array_make(location->pool, 16, sizeof(zk_backup_entry_t)), "", 0};
    apr_array_header_t *names;
    apr_finfo_t info;
    apr_status_t rv;

    *files = lines.list;
    if (location->is_remote) {
        rv = list_remote(location, directory_of(location), "--format=sp", &lines, note);
        qsort((*files)->elts, (size_t)(*files)->nelts, sizeof(zk_backup_entry_t), zk_text_compare_items);
        return rv;
    }
    rv = zk_backup_location_list(&names, location, note);
    for (int i = 0; rv == APR_SUCCESS && i < names->nelts; i++) {
        const char *name = APR_ARRAY_IDX(names, i, const char *), *path = zk_backup_location_path(location, name);

        rv = apr_stat(&info, path, APR_FINFO_SIZE, location->pool);
        if (rv == APR_SUCCESS)
            APR_ARRAY_PUSH(*files, zk_backup_entry_t) = (zk_backup_entry_t){name, info.size};
        else /* a job may have deleted it */
            rv = APR_STATUS_IS_ENOENT(rv) ? APR_SUCCESS : zk_note(note, rv, "cannot read the size of '%s'", path);
    }
    return rv;
}

static void add_line(apr_array_header_t *list, const char *line)
{
    if (list->nelts < 2)
        APR_ARRAY_PUSH(list, const char *) = apr_pstrdup(list->pool, line);
}

bool zk_backup_location_is_file(const zk_backup_location_t *location)
{
    name_lines_t lines = {add_line, apr_array_make(location->pool, 2, sizeof(const char *)), "", 0};
    const char *slash = strrchr(location->path, '/');
    apr_finfo_t info;
    zk_note_t ignored;

    if (!location->is_remote)
        return apr_stat(&info, location->path, APR_FINFO_TYPE, location->pool) == APR_SUCCESS &&
               info.filetype != APR_DIR;
    return list_remote(location, location->path, NULL, &lines, &ignored) == APR_SUCCESS && lines.list->nelts == 1 &&
           strcmp(APR_ARRAY_IDX(lines.list, 0, const char *),
                  (slash != NULL ? slash : strchr(location->path, ':')) + 1) == 0;
}

bool zk_backup_names_contain(const apr_array_header_t *names, const char *name)
{
    return bsearch(&name, names->elts, (size_t)names->nelts, sizeof(name), zk_text_compare_items) != NULL;
}

/* ---- files ---- */

/* Uploads are not atomic on every backend, for example on SFTP and WebDAV.  So the final name is given afterwards. */
static apr_status_t upload(const zk_backup_location_t *location, const char *file, const char *partial,
                           const char *path, zk_note_t *note)
{
    const char *uploaded = zk_backup_location_path(location, partial);
    apr_status_t rv = run_rclone(location, (zk_rclone_call_t){.subcommand = "copyto", .paths = {file, uploaded}}, note);

    if (rv != APR_SUCCESS)
        return zk_note_prefix(note, rv, "cannot upload '%s'", path);
    rv = run_rclone(location, (zk_rclone_call_t){.subcommand = "moveto", .paths = {uploaded, path}}, note);
    if (rv == APR_SUCCESS)
        return rv;
    return zk_note_prefix(note, rv, "cannot rename the uploaded file to '%s', which needs the permission to delete",
                          path);
}

apr_status_t zk_backup_location_store(const zk_backup_location_t *location, const zk_backup_location_t *staging,
                                      const char *partial, const char *name, zk_note_t *note)
{
    const char *file = zk_backup_location_path(staging, partial);
    const char *path = zk_backup_location_path(location, name);
    apr_status_t rv;

    if (location->is_remote) {
        rv = upload(location, file, partial, path, note);
    } else {
        rv = zk_file_replace_within(file, path, ZK_PATIENCE_COMMAND);
        if (rv == APR_SUCCESS)
            rv = plat_dir_sync(location->path);
        if (rv != APR_SUCCESS)
            zk_note(note, rv, "cannot create '%s'", path);
    }
    (void)zk_file_remove(file, location->pool);
    return rv;
}

apr_status_t zk_backup_location_read(const zk_backup_location_t *location, const char *path,
                                     zk_cli_consume_fn_t *consume, void *baton, zk_note_t *note)
{
    apr_file_t *file;
    apr_status_t rv;

    if (location->is_remote) {
        rv = run_rclone(location, (zk_rclone_call_t){NULL, "cat", {NULL}, {path}, consume, baton}, note);
        return rv == APR_SUCCESS ? rv : zk_note_prefix(note, rv, "cannot download '%s'", path);
    }
    rv = zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, location->pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot open '%s'", path);
    rv = zk_cli_consume_file(file, path, consume, baton, location->pool, note);
    (void)apr_file_close(file);
    return rv;
}

apr_status_t zk_backup_location_delete(const zk_backup_location_t *location, const char *name, zk_note_t *note)
{
    const char *path = zk_backup_location_path(location, name);
    apr_array_header_t *names;
    apr_status_t rv = location->is_remote
                          ? run_rclone(location, (zk_rclone_call_t){.subcommand = "deletefile", .paths = {path}}, note)
                          : zk_file_remove(path, location->pool);
    zk_note_t ignored;

    if (rv == APR_SUCCESS ||
        (zk_backup_location_list(&names, location, &ignored) == APR_SUCCESS && !zk_backup_names_contain(names, name)))
        return APR_SUCCESS;
    return (location->is_remote ? zk_note_prefix : zk_note)(note, rv, "cannot delete '%s'", path);
}
