/* archiving.c -- connects the server with its archive: starts it, tells it what is committed, and
 * the store what may not be purged yet. */
#include "server/server_internal.h"

#include <apr_file_info.h>
#include <apr_strings.h>

apr_status_t zk_server_start_archive(zk_server_t *server, zk_note_t *note)
{
    const zk_config_t *config = server->config;
    const char *snapshot_dir = zk_store_snapshot_dir(server->store);
    zk_archive_options_t options = {
        .keep_ms = config->archive_keep_ms,
        .max_age_ms = config->archive_max_age_ms,
        .name = config->distributed ? apr_psprintf(server->pool, "server.%" APR_INT64_T_FMT,
                                                   (apr_int64_t)config->server_id)
                                    : "standalone",
        .snapshot_dir = snapshot_dir,
        .log_dir = zk_store_log_dir(server->store),
        .needed = server->store->needed,
        .last_zxid = zk_tree_last_zxid(zk_replica_tree(server->replica))};
    char *dir = NULL;
    apr_status_t rv;

    if (config->archive_dir == NULL) {
        zk_store_archived_forget(snapshot_dir, server->pool);
        return APR_SUCCESS;
    }
    if (apr_filepath_merge(&dir, NULL, config->archive_dir, APR_FILEPATH_NATIVE, server->pool) !=
        APR_SUCCESS)
        dir = apr_pstrdup(server->pool, config->archive_dir);
    options.dir = dir;
    rv = zk_archive_start(&server->archive, &options, note);
    if (rv == APR_SUCCESS)
        zk_server_look_at_archive(server);
    return rv;
}

void zk_server_look_at_archive(zk_server_t *server)
{
    /* Until a member has synchronised, a new leader may remove the last transactions of its log. */
    bool is_committed =
        zk_replica_is_serving(server->replica) && !zk_replica_is_read_only(server->replica);
    zk_archive_figures_t figures;
    int64_t protected_zxid;
    int64_t zxid;

    if (server->archive == NULL)
        return;
    zxid = is_committed ? zk_tree_last_zxid(zk_replica_tree(server->replica)) : -1;
    protected_zxid = zk_archive_look(server->archive, zxid);
    if (protected_zxid != zk_store_protected(server->store)) {
        zk_store_protect(server->store, protected_zxid);
        if (server->purges_often) /* the purge after the last snapshot had to spare them */
            zk_snapshot_thread_purge(server->snapshots, false);
    }
    if (zk_archive_wants_new_log(server->archive) && is_committed && !server->is_frozen)
        zk_disk_thread_roll(server->disk);
    zk_archive_figures(server->archive, &figures);
    zk_source_archive(server->source, &figures);
}
