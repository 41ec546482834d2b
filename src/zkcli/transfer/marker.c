/* marker.c -- reads and writes the file that marks a directory as an export, and lists its private znodes. */
#include "zkcli/transfer/marker.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "cli/print.h"
#include "tree/path.h"
#include "wire/acl.h"
#include "wire/opcode.h"

#define WORLD "world:"
#define PROTECTED " protected"

void zk_export_marker_append(zk_buffer_t *text, const char *path, const zk_acl_vector_t *acl,
                             const zk_acl_vector_t *parent_acl)
{
    int32_t world_perms = zk_acl_world_perms(acl);
    int32_t implied_perms = parent_acl->count > 0 ? zk_acl_world_perms(parent_acl) : ZK_PERM_ALL;
    bool is_protected = zk_acl_denies(acl, parent_acl, ZK_PERM_ALL);

    if (!is_protected && world_perms == implied_perms)
        return;
    zk_buffer_printf(text, WORLD);
    zk_cli_print_permissions(text, world_perms);
    zk_buffer_printf(text, "%s %s\n", is_protected ? PROTECTED : "", path);
}

/* Fill ENTRY from LINE, and return the path in LINE; NULL if LINE is no entry. */
static const char *parse_line(zk_export_marker_entry_t *entry, const char *line)
{
    zk_buffer_t complaints = ZK_BUFFER_INIT;
    size_t letters;

    if (strncmp(line, WORLD, strlen(WORLD)) != 0)
        return NULL;
    line += strlen(WORLD);
    letters = strspn(line, "cdrwa");
    entry->world_perms = zk_cli_parse_permissions(line, letters, &complaints);
    zk_buffer_free(&complaints);
    line += letters;
    entry->is_protected = strncmp(line, PROTECTED, strlen(PROTECTED)) == 0;
    return strchr(line, '/');
}

apr_status_t zk_export_marker_read(zk_export_marker_t *marker, const char *directory, apr_pool_t *pool, zk_note_t *note)
{
    char *file = apr_pstrcat(pool, directory, "/" ZK_EXPORT_MARKER_FILE, NULL), *text, *rest, *line;
    apr_status_t rv = zk_file_read(&text, NULL, file, INT32_MAX, pool, note);

    for (; rv == APR_SUCCESS && (line = apr_strtok(text, "\r\n", &rest)) != NULL; text = NULL) {
        zk_export_marker_entry_t *entry = apr_pcalloc(pool, sizeof(*entry));
        const char *path = parse_line(entry, line);

        if (path != NULL)
            zk_map_str_set(&marker->entries, zk_str(path), entry);
        if (path != NULL && entry->is_protected)
            zk_map_str_set(&marker->unseen, zk_str(path), entry);
    }
    return rv;
}

void zk_export_marker_see(zk_export_marker_t *marker, zk_str_t path)
{
    zk_map_str_remove(&marker->unseen, path);
}

const char *zk_export_marker_first_unseen(const zk_export_marker_t *marker)
{
    uint32_t cursor = 0;
    const zk_map_str_entry_t *first = zk_map_str_next(&marker->unseen, &cursor);

    return first != NULL ? first->key : NULL;
}

zk_export_marker_entry_t zk_export_marker_find(const zk_export_marker_t *marker, zk_str_t path)
{
    for (zk_str_t at = path; zk_map_str_count(&marker->entries) > 0 && at.length > 0; at = zk_path_above(at)) {
        const zk_export_marker_entry_t *entry = zk_map_str_get(&marker->entries, at);

        if (entry != NULL)
            return (zk_export_marker_entry_t){entry->world_perms, entry->is_protected && at.length == path.length};
    }
    return (zk_export_marker_entry_t){ZK_PERM_ALL, false};
}

void zk_export_marker_free(zk_export_marker_t *marker)
{
    zk_map_str_free(&marker->entries);
    zk_map_str_free(&marker->unseen);
}
