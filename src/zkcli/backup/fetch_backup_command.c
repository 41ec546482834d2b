/* fetch_backup_command.c -- copies a named backup, or the newest at a location, to a verified file: fetch-backup.
 *
 * It needs no server.  If the newest backup is damaged, it fails: only the operator can accept older data. */
#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "cli/backup_format.h"
#include "zkcli/backup/backup_command.h"
#include "zkcli/backup/backup_file.h"
#include "zkcli/backup/backup_location.h"
#include "zkcli/backup/backup_name.h"
#include "zkcli/commands.h"
#include "zkcli/tools.h"

typedef struct backup_copy {
    const char *name;
    apr_pool_t *pool;
    zk_cli_backup_file_t *file; /* NULL before the first bytes, which show the compression */
} backup_copy_t;

/* A remote is probed for a file only as a last resort, because limited credentials may forbid that. */
static apr_status_t find_backup(const char **path, const zk_backup_location_t *location, zk_note_t *note)
{
    apr_array_header_t *names;
    apr_status_t rv;

    *path = location->path;
    if (zk_backup_name_is_gzip(*path) || (!location->is_remote && zk_backup_location_is_file(location)))
        return APR_SUCCESS;
    rv = zk_backup_location_list(&names, location, note);
    for (int i = names->nelts - 1; rv == APR_SUCCESS && i >= 0; i--)
        if (zk_backup_name_kind(APR_ARRAY_IDX(names, i, const char *)) == ZK_BACKUP_DATA) {
            *path = zk_backup_location_path(location, APR_ARRAY_IDX(names, i, const char *));
            return APR_SUCCESS;
        }
    if (zk_backup_location_is_file(location))
        return APR_SUCCESS;
    if (rv != APR_SUCCESS)
        return rv;
    return zk_note(note, ZK_E_NOT_FOUND, "'%s' has no backup with data from backup-job", location->path);
}

static apr_status_t add_bytes(void *baton, zk_str_t bytes, zk_note_t *note)
{
    backup_copy_t *copy = baton;
    apr_status_t rv = APR_SUCCESS;

    if (plat_interrupt_seen())
        return zk_note(note, ZK_E_CLOSED, "interrupted");
    if (copy->file == NULL)
        rv = zk_cli_backup_file_begin(&copy->file, copy->name, zk_str(zk_cli_backup_format(bytes.data[0], ".gz")),
                                      copy->pool, note);
    return rv == APR_SUCCESS ? zk_cli_backup_file_add(copy->file, bytes, note) : rv;
}

static void print_source(zk_shell_t *shell, const char *path)
{
    const char *name = path + strlen(path);
    const int64_t now_ms = plat_wall_ms();

    while (name > path && strchr("/\\:", name[-1]) == NULL)
        name--;
    zk_buffer_printf(&shell->out, "fetched %s\n", path);
    if (zk_backup_name_kind(name) == ZK_BACKUP_FOREIGN)
        return;
    zk_buffer_printf(&shell->out, "taken at %s\n", zk_backup_name_time_text(name, shell->scratch));
    if (zk_backup_name_compare(name, now_ms) > 0)
        zk_buffer_printf(&shell->err, "warning: that time is in the future, so a clock is or was wrong, and another "
                                      "backup may be newer. 'zkcli list-backups' shows them all\n");
}

static apr_status_t fetch(zk_shell_t *shell, const zk_backup_location_t *location, const char *path, const char *name,
                          zk_note_t *note)
{
    static const zk_store_sink_t nothing = {.baton = NULL};
    backup_copy_t copy = {name, shell->scratch, NULL};
    zk_cli_backup_summary_t summary = {0};
    zk_snapshot_info_t info;
    apr_status_t rv = zk_backup_location_read(location, path, add_bytes, &copy, note);

    if (rv == APR_SUCCESS && copy.file == NULL)
        rv = zk_note(note, ZK_E_NOT_FOUND, "'%s' is missing or empty", path);
    if (rv != APR_SUCCESS) {
        if (copy.file != NULL)
            zk_cli_backup_file_drop(copy.file);
        return rv;
    }
    rv = zk_cli_backup_file_finish(copy.file, ZK_CLI_BACKUP_ANY_ZXID, &nothing, &info, &summary.bytes, note);
    if (rv != APR_SUCCESS)
        return zk_note_prefix(note, rv, "cannot fetch '%s'", path);
    summary.znodes = info.nodes_count;
    summary.zxid = info.has_last_zxid ? info.last_zxid : info.digest_zxid;
    print_source(shell, path);
    zk_cli_print_backup(shell, name, &summary);
    return APR_SUCCESS;
}

int zk_cli_run_fetch_backup(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *path = arguments->words[0], *name = arguments->words[1];
    zk_backup_location_t location;
    zk_note_t note = {""};

    if (zk_backup_location_parse(&location, path, zk_arguments_value(arguments, "--rclone-config"), shell->scratch,
                                 &note) != APR_SUCCESS)
        return zk_cli_refuse(shell, apr_pstrcat(shell->scratch, "fetch-backup: ", note.text, NULL));
    if (!zk_cli_may_write_backup(shell, name, zk_arguments_has(arguments, "o")))
        return ZK_CLI_FAILED;
    if (find_backup(&path, &location, &note) == APR_SUCCESS &&
        fetch(shell, &location, path, name, &note) == APR_SUCCESS)
        return ZK_CLI_OK;
    zk_buffer_printf(&shell->err, "fetch-backup: %s\n", note.text);
    return ZK_CLI_FAILED;
}
