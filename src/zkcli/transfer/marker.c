/* marker.c -- reads and writes the file that marks a directory as an export, and lists its private znodes. */
#include "zkcli/transfer/marker.h"

#include <string.h>
#include <apr_strings.h>

#include "base/decode.h"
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
    line += entry->is_protected ? strlen(PROTECTED) : 0;
    line += strspn(line, " \t");
    return zk_path_is_valid(zk_str(line)) ? line : NULL;
}

/* Users edit FILE.  A line that cannot be read is an error, because skipping it would drop the protection of a znode.
 * Only the first line is free text. */
static apr_status_t parse_file(zk_map_str_t *entries, const char *file, apr_pool_t *pool, zk_note_t *note)
{
    char *bytes;
    size_t size;
    apr_status_t rv = zk_file_read(&bytes, &size, file, INT32_MAX, pool, note);
    const char *text = bytes, *end;

    if (rv != APR_SUCCESS)
        return rv;
    zk_decode_to_utf8(&text, &size, pool);
    end = text + size;
    for (int number = 1; text < end; number++) {
        size_t length = strcspn(text, "\r\n");
        const char *line = apr_pstrmemdup(pool, text, length);
        zk_export_marker_entry_t *entry = apr_pcalloc(pool, sizeof(*entry));
        const char *path = parse_line(entry, line);
        bool is_free_text = number == 1 && strncmp(line, WORLD, strlen(WORLD)) != 0;

        if (path != NULL)
            zk_map_str_set(entries, zk_str(path), entry);
        else if (!is_free_text && line[strspn(line, " \t")] != '\0')
            return zk_note(note, APR_EGENERAL,
                           "'%s' line %d is not of the form \"" WORLD "PERMISSIONS [protected] PATH\". "
                           "Correct it, or export again",
                           file, number);
        text += length + (text[length] == '\r' && text[length + 1] == '\n' ? 2 : 1);
    }
    return APR_SUCCESS;
}

static void add_entry(zk_export_marker_t *marker, zk_str_t path, zk_export_marker_entry_t *entry)
{
    if (zk_map_str_get(&marker->entries, path) != NULL)
        return;
    zk_map_str_set(&marker->entries, path, entry);
    if (entry->is_protected)
        zk_map_str_set(&marker->unseen, path, entry);
}

apr_status_t zk_export_marker_read(zk_export_marker_t *marker, const char *directory, zk_str_t from, zk_str_t to,
                                   apr_pool_t *pool, zk_note_t *note)
{
    zk_export_marker_t whole = {ZK_MAP_STR_INIT, ZK_MAP_STR_INIT};
    apr_status_t rv =
        parse_file(&whole.entries, apr_pstrcat(pool, directory, "/" ZK_EXPORT_MARKER_FILE, NULL), pool, note);
    zk_export_marker_entry_t top = zk_export_marker_find(&whole, from);
    int from_length = from.length == 1 ? 0 : from.length, to_length = to.length == 1 ? 0 : to.length;
    const zk_map_str_entry_t *listed;
    uint32_t cursor = 0;

    if (top.is_protected || top.world_perms != ZK_PERM_ALL)
        add_entry(marker, to, apr_pmemdup(pool, &top, sizeof(top)));
    while ((listed = zk_map_str_next(&whole.entries, &cursor)) != NULL)
        if (listed->key_length > from.length && zk_path_is_within(zk_str(listed->key), from))
            add_entry(marker, zk_str(apr_psprintf(pool, "%.*s%s", to_length, to.data, listed->key + from_length)),
                      listed->value);
    zk_export_marker_free(&whole);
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
