/* owner.c -- reads and writes the owner file, which records who used a directory last, and with which other one.
 *
 * On Windows a locked file cannot be read, so this is not the lock file.
 *
 * A server that finds no data begins a new history.  If the cause was a missing mount, a later start finds the
 * snapshots of one history and the logs of another, and their zxids do not show that.  So separate directories carry
 * the same history ID.  A missing ID proves nothing, because cleanup jobs, copies and older releases drop it.  Each
 * member has its own ID, so those of two members are not compared. */
#include "store/owner.h"

#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "store/datadir.h"

#define HISTORY_PREFIX "history "

typedef struct history {
    int64_t id;        /* 0: unknown */
    int64_t member_id; /* 0: a standalone server or a tool */
} history_t;

void zk_owner_write(const zk_store_t *store, const char *dir, apr_pool_t *scratch)
{
    const char *path = apr_pstrcat(scratch, dir, "/" ZK_STORE_OWNER_NAME, NULL);
    const char *text = apr_psprintf(scratch, "%" APR_INT64_T_FMT "\n" ZK_STORE_OWNER_LOGS "%s\n", plat_process_id(),
                                    store->separate && strcmp(dir, store->log_dir) != 0 ? store->log_dir : ".");
    apr_status_t rv;

    if (store->separate)
        text = apr_psprintf(scratch, "%s" HISTORY_PREFIX "%" APR_INT64_T_FMT " %" APR_INT64_T_FMT "\n", text,
                            store->history_id, store->options.member_id);
    /* In place, because on a full disk the file would otherwise keep the process id of an earlier server. */
    rv = zk_disk_write_file(path, text, ZK_FILE_IN_PLACE, NULL, scratch, NULL);
    if (APR_STATUS_IS_EACCES(rv) && apr_file_remove(path, scratch) == APR_SUCCESS) /* left by another account */
        (void)zk_disk_write_file(path, text, ZK_FILE_IN_PLACE, NULL, scratch, NULL);
}

int64_t zk_owner_process(const char *dir, apr_pool_t *scratch)
{
    zk_marker_t owner;

    (void)zk_marker_read(&owner, dir, ZK_STORE_OWNER_NAME, scratch, NULL);
    return owner.numbers[0];
}

static history_t read_history(const char *dir, apr_pool_t *scratch)
{
    zk_marker_t owner;
    char *end;
    int64_t id;

    (void)zk_marker_read(&owner, dir, ZK_STORE_OWNER_NAME, scratch, NULL);
    if (owner.texts[1] == NULL || !zk_str_starts_with(zk_str(owner.texts[1]), HISTORY_PREFIX))
        return (history_t){0};
    id = apr_strtoi64(owner.texts[1] + sizeof(HISTORY_PREFIX) - 1, &end, 10);
    return *end == ' ' ? (history_t){.id = id, .member_id = apr_strtoi64(end, NULL, 10)} : (history_t){0};
}

/* The history ID of the files of KIND in DIR; 0 if it is unknown, or if there are none. */
static int64_t history_of_files(const char *dir, const char *kind, apr_pool_t *scratch)
{
    const zk_data_file_t *files;
    size_t count;

    return zk_data_files_list(&files, &count, dir, kind, scratch, NULL) != APR_SUCCESS || count > 0
               ? read_history(dir, scratch).id
               : 0;
}

int64_t zk_owner_choose_history(const zk_store_t *store, apr_pool_t *scratch)
{
    int64_t id;

    if (!store->separate)
        return 0;
    /* The log directory's ID comes first, because its owner file is written last. */
    id = history_of_files(store->log_dir, "log", scratch);
    if (id == 0)
        id = history_of_files(store->snapshot_dir, "snapshot", scratch);
    return id != 0 ? id : apr_time_now();
}

bool zk_owner_histories_differ(const zk_store_t *store, apr_pool_t *scratch)
{
    history_t snapshots, logs;

    if (!store->separate)
        return false;
    snapshots = read_history(store->snapshot_dir, scratch);
    logs = read_history(store->log_dir, scratch);
    return snapshots.id != 0 && logs.id != 0 && snapshots.id != logs.id &&
           (snapshots.member_id == logs.member_id || snapshots.member_id == 0 || logs.member_id == 0);
}
