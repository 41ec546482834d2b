/* restore_backup.c -- zktool restore-backup: verifies a backup, and makes it the data of a directory that has none. */
#include "zktool/restore/restore_backup.h"

#include <inttypes.h>
#include <apr_file_io.h>

#include "base/dir_sync.h"
#include "base/plat.h"
#include "base/plat_owner.h"
#include "history/save.h"
#include "store/datadir.h"
#include "zktool/restore/backup_read.h"
#include "zktool/restore/expire_sessions.h"
#include "zktool/restore/new_epoch.h"

/* No snapshot and no log may be in DIR. */
static apr_status_t need_empty(const char *dir, apr_pool_t *pool, zk_note_t *note)
{
    static const char *const kinds[] = {"snapshot", "log"};
    const zk_data_file_t *files;
    size_t count;
    size_t i;

    for (i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        apr_status_t rv = zk_data_files_list(&files, &count, dir, kinds[i], pool, note);

        if (rv != APR_SUCCESS)
            return rv;
        if (count > 0)
            return zk_note(note, ZK_E_USAGE,
                           "'%s' has data of a server, such as '%s': move it away first", dir,
                           files[0].name);
    }
    return APR_SUCCESS;
}

static apr_status_t on_node(void *baton, zk_str_t path, zk_str_t data, int64_t acl_id,
                            const zk_stat_persisted_t *stat)
{
    int64_t *last = baton;

    (void)path;
    (void)data;
    (void)acl_id;
    *last = stat->mzxid > *last ? stat->mzxid : *last;
    *last = stat->pzxid > *last ? stat->pzxid : *last;
    return APR_SUCCESS;
}

apr_status_t zk_tool_verify_backup(int64_t *last, const char *file, apr_pool_t *pool, zk_note_t *note)
{
    const zk_store_sink_t sink = {.baton = last, .node = on_node};
    zk_snapshot_info_t info;
    apr_status_t rv = zk_tool_read_backup(file, INT32_MAX, &sink, &info, pool, note);

    if (rv == APR_SUCCESS && info.has_last_zxid && info.last_zxid > *last)
        *last = info.last_zxid;
    return rv;
}

/* Write the data of FILE, which is of ZXID, into STORE as the beginning of EPOCH.  *PATH is the snapshot.
 * Unless EXPIRED is NULL, the sessions expire, and *EXPIRED reports that. */
static apr_status_t write_data(zk_store_t *store, const char *file, int64_t zxid, int64_t epoch,
                               const char **path, const char **expired, apr_pool_t *pool, zk_note_t *note)
{
    const zk_history_file_t snapshot = {.path = file, .zxid = zxid, .reader = zk_tool_read_backup};
    const zk_history_t none = {.pool = pool};
    zk_past_t *past;
    apr_status_t rv = zk_past_load(&past, &none, &snapshot, INT64_MAX, zk_str("/"), pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    if (expired != NULL)
        *expired = zk_expire_sessions_in_tree(past, pool);
    rv = zk_past_restore(past, store, epoch, path, pool, note);
    zk_past_close(past);
    return rv;
}

static int restore(zk_tool_t *tool, const char *file, const char *dir, int64_t known_epoch, bool expires_sessions,
                   bool dry_run)
{
    const zk_store_options_t options = {.data_dir = zk_tool_data_dir(dir, tool->pool),
                                        .record_bytes_max = INT32_MAX,
                                        .force_sync = true,
                                        .snapshot_compression = zk_data_name_compression(file)};
    int64_t last = 0;
    zk_note_t note = {""};
    zk_store_t *store;
    const char *below;
    const char *path;
    const char *expired = "";
    int64_t epoch;
    apr_status_t rv = zk_tool_verify_backup(&last, file, tool->pool, &note);

    zk_store_describe(&store, &options, tool->pool);
    below = zk_store_snapshot_dir(store);
    if (rv == APR_SUCCESS)
        rv = need_empty(below, tool->pool, &note);
    if (rv != APR_SUCCESS)
        return zk_tool_report(tool, &note);
    if (dry_run) {
        fprintf(tool->out, "'%s' is whole, and would be restored to '%s'\n", file, below);
        return ZK_TOOL_OK;
    }
    epoch = zk_new_epoch_choose(tool, options.data_dir, last >> 32 > known_epoch ? last >> 32 : known_epoch);
    rv = plat_owner_make_directories(below, tool->pool);
    plat_copy_restrict(below, file, tool->pool);
    zk_dir_sync_parents(below, tool->pool);
    if (rv != APR_SUCCESS)
        zk_note(&note, rv, "cannot create folder '%s'", below);
    else
        rv = write_data(store, file, last, epoch, &path, expires_sessions ? &expired : NULL, tool->pool, &note);
    if (rv != APR_SUCCESS)
        return zk_tool_report(tool, &note);
    zk_new_epoch_record(tool, options.data_dir, epoch);
    fputs(expired, tool->out);
    fprintf(tool->out,
            "restored zxid 0x%" PRIx64 " to '%s', as the beginning of epoch %" PRId64 "\n",
            (uint64_t)last, path, epoch);
    return ZK_TOOL_OK;
}

int zk_tool_restore_backup(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    const char *file = arguments->words[0];
    const char *dir = arguments->words[1];
    int64_t known_epoch;
    int code = zk_new_epoch_parse(&known_epoch, tool, arguments);

    plat_owner_enable();
    if (code != ZK_TOOL_OK)
        return code;
    if (zk_tool_is_dir(file, tool->pool) && zk_tool_is_file(dir, tool->pool))
        return zk_tool_refuse(tool, arguments, "'%s' is a file; the backup comes first", dir);
    if (zk_tool_is_dir(file, tool->pool))
        return zk_tool_refuse(tool, arguments, "'%s' is a directory; 'zktool recover' reads logs and snapshots", file);
    return restore(tool, file, dir, known_epoch, zk_expire_sessions_is_wanted(arguments),
                   zk_arguments_has(arguments, "--dry-run"));
}
