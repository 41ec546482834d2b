/* new_dirs.c -- makes the data directory of a new server, or those of a new ensemble, from a tree. */
#include "zktool/restore/new_dirs.h"

#include <stdlib.h>
#include <string.h>

#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/dir_sync.h"
#include "base/file.h"
#include "base/file_in_use.h"
#include "base/plat.h"
#include "base/plat_folder.h"
#include "base/plat_owner.h"
#include "base/plat_rights.h"
#include "history/save.h"
#include "store/datadir.h"
#include "zktool/restore/new_epoch.h"

#define UNFINISHED "tmp-restore"

enum { ID_MAX = 255 };

/* ---- arguments ---- */

static bool read_ids(zk_new_dirs_t *dirs, const char *at)
{
    while (at != NULL && dirs->ids_count < ZK_NEW_DIRS_MAX) {
        char *end;
        long id = *at >= '0' && *at <= '9' ? strtol(at, &end, 10) : -1;
        int i;

        if (id < 0 || id > ID_MAX || (*end != ',' && *end != '\0'))
            return false;
        for (i = 0; i < dirs->ids_count; i++)
            if (dirs->id_list[i] == id)
                return false;
        dirs->id_list[dirs->ids_count++] = (int)id;
        if (*end == '\0')
            return true;
        at = end + 1;
    }
    return at == NULL;
}

int zk_new_dirs_parse(zk_new_dirs_t *dirs, const zk_tool_t *tool, const zk_arguments_t *arguments)
{
    const char *ids = zk_arguments_value(arguments, "--ids");

    *dirs = (zk_new_dirs_t){.tool = tool, .to = zk_arguments_value(arguments, "--to")};
    if (read_ids(dirs, ids))
        return zk_new_epoch_parse(&dirs->epoch, tool, arguments);
    return zk_tool_refuse(tool, arguments,
                          "option '--ids' needs up to %d different numbers from 0 to %d, such as 1,2,3; not '%s'",
                          ZK_NEW_DIRS_MAX, ID_MAX, ids);
}

static bool has_parent(const char *dir, apr_pool_t *pool)
{
    char *whole, *parent;

    return apr_filepath_merge(&whole, NULL, dir, 0, pool) == APR_SUCCESS &&
           apr_filepath_merge(&parent, whole, "..", 0, pool) == APR_SUCCESS && zk_file_is_dir(parent, pool);
}

static apr_status_t check_has_no_data(const char *dir, apr_pool_t *pool, zk_note_t *note)
{
    const zk_data_file_t *files;
    size_t count = 0;
    apr_status_t rv = zk_data_files_list(&files, &count, dir, "snapshot", pool, note);

    if (rv == APR_SUCCESS && count == 0)
        rv = zk_data_files_list(&files, &count, dir, "log", pool, note);
    if (rv != APR_SUCCESS || count == 0)
        return rv;
    return zk_note(note, ZK_E_USAGE, "'%s' has data of a server, such as '%s', and nothing is overwritten: rename it",
                   dir, files[0].name);
}

/* TO has the files NAMES, such as myid or a renamed version-2.  A new version-2 would hide snapshots and logs in TO
 * itself, and the members of an ensemble below TO would not use it. */
static apr_status_t take_data_dir(zk_new_dirs_t *dirs, const char *const *names, zk_note_t *note)
{
    apr_pool_t *pool = dirs->tool->pool;
    apr_status_t rv = check_has_no_data(apr_pstrcat(pool, dirs->to, "/" ZK_STORE_VERSION_DIR, NULL), pool, note);

    dirs->is_in_place = true;
    if (rv == APR_SUCCESS)
        rv = check_has_no_data(dirs->to, pool, note);
    for (; rv == APR_SUCCESS && *names != NULL; names++)
        if ((*names)[strspn(*names, "0123456789")] == '\0' &&
            zk_file_is_regular(apr_pstrcat(pool, dirs->to, "/", *names, "/myid", NULL), pool))
            rv = zk_note(note, ZK_E_USAGE, "'%s' has the data directory of member %s: name an empty directory",
                         dirs->to, *names);
    return rv;
}

apr_status_t zk_new_dirs_take(zk_new_dirs_t *dirs, zk_note_t *note)
{
    apr_pool_t *pool = dirs->tool->pool;
    const char *const *names;
    apr_status_t rv;

    if (dirs->may_be_data_dir)
        dirs->to = zk_tool_data_dir(dirs->to, pool);
    rv = zk_dir_list(&names, dirs->to, pool, note);
    plat_owner_enable();
    if (APR_STATUS_IS_ENOENT(rv) && dirs->dry_run)
        return has_parent(dirs->to, pool) ? APR_SUCCESS : zk_note(note, rv, "cannot create '%s'", dirs->to);
    if (APR_STATUS_IS_ENOENT(rv)) {
        rv = apr_dir_make(dirs->to, APR_FPROT_OS_DEFAULT, pool);
        dirs->made_dir = rv == APR_SUCCESS;
        plat_owner_inherit(dirs->to, pool);
        if (dirs->made_dir && plat_rights_are_ours()) /* drops what all users have inherited from the drive */
            plat_copy_restrict(dirs->to, dirs->to, pool);
        return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot create '%s'", dirs->to);
    }
    if (*names != NULL && strcmp(*names, "lost+found") == 0)
        names++;
    if (*names == NULL)
        return rv;
    if (dirs->may_be_data_dir)
        return take_data_dir(dirs, names, note);
    return zk_note(note, ZK_E_USAGE,
                   "'%s' has '%s' in it, and nothing is overwritten: name an empty directory, or "
                   "one that does not exist",
                   dirs->to, *names);
}

/* ---- writing ---- */

static int servers_count(const zk_new_dirs_t *dirs)
{
    return dirs->ids_count > 0 ? dirs->ids_count : 1;
}

/* The data directory of the server at PLACE of the list, followed by BELOW. */
static const char *path_of(const zk_new_dirs_t *dirs, int place, const char *below)
{
    if (dirs->ids_count == 0)
        return apr_pstrcat(dirs->tool->pool, dirs->to, below, NULL);
    return apr_psprintf(dirs->tool->pool, "%s/%d%s", dirs->to, dirs->id_list[place], below);
}

static apr_status_t write_text(const char *path, const char *text, apr_pool_t *pool, zk_note_t *note)
{
    return zk_file_write(path, zk_str(text), ZK_FILE_EXCLUSIVE, pool, note);
}

/* Make the new DIR durable; RV is the result of creating it. */
static apr_status_t sync_new_dir(apr_status_t rv, const char *dir, apr_pool_t *pool, zk_note_t *note)
{
    zk_dir_sync_parents(dir, pool);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot create '%s'", dir);
}

/* Create the data directory of the server at PLACE.  On POSIX systems it stays open: `status` needs myid. */
static apr_status_t make_data_dir(const zk_new_dirs_t *dirs, int place, zk_note_t *note)
{
    apr_pool_t *pool = dirs->tool->pool;
    const char *dir = path_of(dirs, place, "");

    return sync_new_dir(plat_rights_make_folder(dir, PLAT_RIGHTS_PRIVATE, pool), dir, pool, note);
}

/* Create DIR, the version-2 in PARENT, for the readers of SOURCE at most.  PARENT may be temporary, so it inherits its
 * permissions: on Windows, DIR then has the right ones after its move. */
static apr_status_t make_version_dir(const char *dir, const char *parent, const char *source, apr_pool_t *pool,
                                     zk_note_t *note)
{
    apr_status_t rv = plat_owner_make_directories(parent, pool);

    if (rv == APR_SUCCESS)
        rv = plat_folder_make_for_data(dir, pool);
    if (rv == APR_SUCCESS)
        plat_copy_restrict(dir, source, pool);
    return sync_new_dir(rv, dir, pool, note);
}

apr_status_t zk_new_dirs_block(zk_new_dirs_t *dirs, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    dirs->is_blocked = true;
    for (int i = 0; rv == APR_SUCCESS && i < servers_count(dirs); i++) {
        rv = make_data_dir(dirs, i, note);
        if (rv == APR_SUCCESS)
            rv = write_text(path_of(dirs, i, "/" ZK_STORE_VERSION_DIR),
                            "zktool has not finished this directory. If it has ended, remove the directory.\n",
                            dirs->tool->pool, note);
    }
    return rv;
}

int64_t zk_new_dirs_choose_epoch(zk_new_dirs_t *dirs, int64_t known)
{
    dirs->epoch = zk_new_epoch_choose(dirs->tool, dirs->to, known > dirs->epoch ? known : dirs->epoch);
    return dirs->epoch;
}

apr_status_t zk_new_dirs_write(zk_new_dirs_t *dirs, zk_past_t *past, int64_t epoch, const char *source,
                               zk_note_t *note)
{
    apr_pool_t *pool = dirs->tool->pool;
    apr_status_t rv = APR_SUCCESS;

    for (int i = 0; rv == APR_SUCCESS && i < servers_count(dirs); i++) {
        const zk_store_options_t options = {.data_dir = path_of(dirs, i, dirs->is_in_place ? "" : "/" UNFINISHED),
                                            .force_sync = true};
        zk_store_t *store;

        zk_store_describe(&store, &options, pool);
        rv = make_data_dir(dirs, i, note);
        if (rv == APR_SUCCESS)
            rv = make_version_dir(zk_store_snapshot_dir(store), options.data_dir, source, pool, note);
        if (rv == APR_SUCCESS)
            rv = zk_past_restore(past, store, epoch, &dirs->snapshot, pool, note);
        if (rv == APR_SUCCESS && dirs->ids_count > 0)
            rv = write_text(path_of(dirs, i, "/myid"), apr_psprintf(pool, "%d\n", dirs->id_list[i]), pool, note);
    }
    return rv;
}

static apr_status_t finish_server(const zk_new_dirs_t *dirs, int place)
{
    const char *data = path_of(dirs, place, "/" ZK_STORE_VERSION_DIR);
    apr_status_t rv = dirs->is_blocked ? apr_file_remove(data, dirs->tool->pool) : APR_SUCCESS;

    if (rv == APR_SUCCESS)
        rv = zk_file_replace_within(path_of(dirs, place, "/" UNFINISHED "/" ZK_STORE_VERSION_DIR), data,
                                    ZK_PATIENCE_COMMAND);
    if (rv == APR_SUCCESS)
        rv = apr_dir_remove(path_of(dirs, place, "/" UNFINISHED), dirs->tool->pool);
    return rv == APR_SUCCESS ? plat_dir_sync(path_of(dirs, place, "")) : rv;
}

apr_status_t zk_new_dirs_finish(const zk_new_dirs_t *dirs, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    for (int i = 0; rv == APR_SUCCESS && !dirs->is_in_place && i < servers_count(dirs); i++)
        rv = finish_server(dirs, i);
    if (rv == APR_SUCCESS && dirs->ids_count > 0)
        rv = plat_dir_sync(dirs->to);
    if (rv == APR_SUCCESS)
        zk_new_epoch_record(dirs->tool, dirs->to, dirs->epoch);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write into '%s'", dirs->to);
}

void zk_new_dirs_print(const zk_new_dirs_t *dirs)
{
    if (dirs->ids_count == 0)
        fprintf(dirs->tool->out, "  dataDir=%s\n", dirs->to);
    for (int i = 0; i < dirs->ids_count; i++)
        fprintf(dirs->tool->out, "  server.%d: dataDir=%s\n", dirs->id_list[i], path_of(dirs, i, ""));
}

/* ---- after a failure ---- */

/* Remove what is in DIR, which this command made; folders at most DEPTH deep. */
static void empty_dir(const char *dir, int depth, apr_pool_t *pool)
{
    const char *const *names;
    apr_finfo_t info;

    for ((void)zk_dir_list(&names, dir, pool, NULL); *names != NULL; names++) {
        const char *path = apr_pstrcat(pool, dir, "/", *names, NULL);

        if (strcmp(*names, "lost+found") == 0 ||
            apr_stat(&info, path, APR_FINFO_TYPE | APR_FINFO_LINK, pool) != APR_SUCCESS)
            continue;
        if (info.filetype != APR_DIR) {
            apr_file_remove(path, pool);
        } else if (depth > 0) {
            empty_dir(path, depth - 1, pool);
            apr_dir_remove(path, pool);
        }
    }
}

void zk_new_dirs_remove(const zk_new_dirs_t *dirs)
{
    if (!dirs->dry_run && !dirs->is_in_place)
        empty_dir(dirs->to, 4, dirs->tool->pool);
    if (dirs->made_dir)
        apr_dir_remove(dirs->to, dirs->tool->pool);
}
