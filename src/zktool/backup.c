/* backup.c -- zktool backup: writes the state of a data directory into one file, also while its
 * server runs; and makes a data directory of such a file, for zktool restore.
 *
 * The file is a snapshot in ZooKeeper's format, with everything that is in the log: so it is of one
 * moment, Java servers and all tools for snapshots read it, and a running server takes it over HTTP.
 * It is written beside its final place, read again, and renamed. */
#include "zktool/backup.h"

#include <inttypes.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "base/plat.h"
#include "history/save.h"
#include "store/datadir.h"
#include "store/snapshot_read.h"
#include "zktool/history_files.h"
#include "zktool/text.h"

/* A purge may remove the files that were found; then they are looked for again. */
enum { ATTEMPTS_MAX = 5 };

static int fail(const zk_tool_t *tool, const zk_note_t *note)
{
    fprintf(tool->err, "%s\n", note->text);
    return ZK_TOOL_FAILED;
}

static bool is_kind(const char *path, apr_filetype_e kind, apr_pool_t *pool)
{
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, path, APR_FINFO_TYPE, pool);

    return (rv == APR_SUCCESS || rv == APR_INCOMPLETE) && info.filetype == kind;
}

/* ---- writing ---- */

/* The last state that the COUNT folders or configurations WORDS hold. */
static apr_status_t read_state(zk_past_t **past, const char *const *words, int count,
                               apr_pool_t *pool, zk_note_t *note)
{
    zk_history_t *history;
    apr_status_t rv = APR_EGENERAL;
    int i;

    for (i = 0; i < ATTEMPTS_MAX && rv != APR_SUCCESS && rv != ZK_E_USAGE; i++) {
        rv = zk_tool_open_history(&history, words, count, pool, note);
        if (rv == APR_SUCCESS)
            rv = zk_past_open(past, history, INT64_MAX, zk_str("/"), pool, note);
    }
    if (rv != APR_SUCCESS)
        return rv;
    if ((*past)->has_digest && (*past)->digest != zk_tree_digest((*past)->tree))
        return zk_note(note, ZK_E_CORRUPT,
                       "the digest in the log does not agree with the tree at zxid 0x%" PRIx64,
                       (uint64_t)(*past)->zxid);
    return APR_SUCCESS;
}

/* Verify the seals of PATH, and that it is of ZXID. */
static apr_status_t verify(const char *path, int64_t zxid, apr_pool_t *pool, zk_note_t *note)
{
    static const zk_store_sink_t nothing = {.baton = NULL};
    zk_snapshot_info_t info;
    apr_status_t rv = zk_snapshot_read(path, INT32_MAX, &nothing, &info, pool, note);

    if (rv == APR_SUCCESS && info.last_zxid != zxid)
        return zk_note(note, ZK_E_CORRUPT, "'%s' does not read back as it was written", path);
    return rv;
}

/* Write PAST to FILE by way of a folder beside it. */
static apr_status_t write_file(zk_past_t *past, const char *file, apr_pool_t *pool, zk_note_t *note)
{
    const char *dir = apr_pstrcat(pool, file, ".tmp", NULL);
    const char *below = apr_pstrcat(pool, dir, "/" ZK_STORE_VERSION_DIR, NULL);
    const zk_store_options_t options = {.data_dir = dir,
                                        .record_bytes_max = INT32_MAX,
                                        .force_sync = true,
                                        .snapshot_compression = zk_data_name_compression(file)};
    const char *path = NULL;
    zk_store_t *store;
    int64_t bytes;
    apr_status_t rv = apr_dir_make(dir, APR_FPROT_OS_DEFAULT, pool);

    if (rv == APR_SUCCESS) {
        plat_copy_restrict(dir, NULL, pool);
        rv = apr_dir_make(below, APR_FPROT_OS_DEFAULT, pool);
    }
    if (rv != APR_SUCCESS) {
        (void)apr_dir_remove(dir, pool);
        return zk_note(note, rv, "cannot create folder '%s', in which the file is written", dir);
    }
    zk_store_describe(&store, &options, pool);
    rv = zk_past_save(past, store, past->zxid, &path, &bytes, pool, note);
    if (rv == APR_SUCCESS)
        rv = verify(path, past->zxid, pool, note);
    if (rv == APR_SUCCESS) {
        plat_copy_restrict(path, NULL, pool);
        rv = zk_file_replace_within(path, file, ZK_PATIENCE_COMMAND);
        if (rv != APR_SUCCESS)
            zk_note(note, rv, "cannot create '%s'", file);
    } else if (path != NULL) {
        (void)apr_file_remove(path, pool);
    }
    (void)apr_dir_remove(below, pool);
    (void)apr_dir_remove(dir, pool);
    return rv;
}

static void tell_written(const zk_tool_t *tool, const zk_past_t *past, const char *file)
{
    apr_finfo_t info = {.size = 0};

    (void)apr_stat(&info, file, APR_FINFO_SIZE, tool->pool);
    fprintf(tool->out, "%s: %" PRId64 " znodes at zxid 0x%" PRIx64, file,
            zk_tree_count(past->tree) - 1, (uint64_t)past->zxid);
    if (past->time_ms > 0)
        fprintf(tool->out, " of %s", zk_tool_time(past->time_ms, ZK_TIME_SECONDS, tool->pool));
    fprintf(tool->out, ", %" PRId64 " bytes\n", (int64_t)info.size);
}

int zk_tool_backup(zk_tool_t *tool, int argc, const char *const *argv)
{
    zk_note_t note = {""};
    zk_past_t *past;
    int i;

    for (i = 0; i < argc && argv[i][0] != '-'; i++)
        ;
    if (argc < 1 || i < argc) {
        fprintf(tool->err, "usage: zktool backup FILE [CONFIG | DIR ...]\n");
        return ZK_TOOL_INVALID;
    }
    if (is_kind(argv[0], APR_REG, tool->pool) || is_kind(argv[0], APR_DIR, tool->pool)) {
        fprintf(tool->err,
                "'%s' exists, and is not overwritten; the new file comes first: zktool backup FILE "
                "[CONFIG | DIR ...]\n",
                argv[0]);
        return ZK_TOOL_FAILED;
    }
    if (read_state(&past, argv + 1, argc - 1, tool->pool, &note) != APR_SUCCESS ||
        write_file(past, argv[0], tool->pool, &note) != APR_SUCCESS)
        return fail(tool, &note);
    tell_written(tool, past, argv[0]);
    zk_past_close(past);
    return ZK_TOOL_OK;
}

/* ---- opening ---- */

bool zk_tool_is_backup(const char *path, apr_pool_t *pool)
{
    return is_kind(path, APR_REG, pool);
}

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

/* Verify FILE and find its last change: releases before 3.9 do not write the zxid, so it is the
 * highest inside. */
static apr_status_t find_last_change(int64_t *last, const char *file, apr_pool_t *pool,
                                     zk_note_t *note)
{
    const zk_store_sink_t sink = {.baton = last, .node = on_node};
    zk_snapshot_info_t info;
    apr_status_t rv = zk_snapshot_read(file, INT32_MAX, &sink, &info, pool, note);

    if (rv == APR_SUCCESS && info.has_last_zxid && info.last_zxid > *last)
        *last = info.last_zxid;
    return rv;
}

int64_t zk_tool_restored_epoch(int64_t known)
{
    static const int64_t origin_s = INT64_C(1767225600); /* 2026-01-01 UTC */
    static const int64_t most = INT64_C(0x7f000000);     /* leaves room for elections if the clock is far ahead */
    int64_t epoch = plat_wall_ms() / 1000 - origin_s;

    if (epoch > most)
        epoch = most;
    return epoch > known ? epoch : known + 1;
}

/* Write the data of FILE, which is of ZXID, into STORE as the beginning of EPOCH.  *PATH is the snapshot. */
static apr_status_t write_data(zk_store_t *store, const char *file, int64_t zxid, int64_t epoch,
                               const char **path, apr_pool_t *pool, zk_note_t *note)
{
    const zk_history_file_t snapshot = {.path = file, .zxid = zxid};
    const zk_history_t none = {.pool = pool};
    zk_past_t *past;
    apr_status_t rv = zk_past_load(&past, &none, &snapshot, INT64_MAX, zk_str("/"), pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_past_restore(past, store, epoch, path, pool, note);
    zk_past_close(past);
    return rv;
}

int zk_tool_restore_backup(zk_tool_t *tool, const char *file, const char *dir, bool dry_run)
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
    int64_t epoch;
    apr_status_t rv = find_last_change(&last, file, tool->pool, &note);

    zk_store_describe(&store, &options, tool->pool);
    below = zk_store_snapshot_dir(store);
    if (rv == APR_SUCCESS)
        rv = need_empty(below, tool->pool, &note);
    if (rv != APR_SUCCESS)
        return fail(tool, &note);
    if (dry_run) {
        fprintf(tool->out, "'%s' is whole, and would be restored to '%s'\n", file, below);
        return ZK_TOOL_OK;
    }
    epoch = zk_tool_restored_epoch(last >> 32);
    rv = apr_dir_make_recursive(below, APR_FPROT_OS_DEFAULT, tool->pool);
    plat_copy_restrict(below, file, tool->pool);
    if (rv != APR_SUCCESS)
        zk_note(&note, rv, "cannot create folder '%s'", below);
    else
        rv = write_data(store, file, last, epoch, &path, tool->pool, &note);
    if (rv != APR_SUCCESS)
        return fail(tool, &note);
    fprintf(tool->out,
            "restored zxid 0x%" PRIx64 " to '%s', as the beginning of epoch %" PRId64 "\n",
            (uint64_t)last, path, epoch);
    return ZK_TOOL_OK;
}
