/* misplaced.c -- refuses snapshots and logs that are not where a start reads them.
 *
 * They would be passed over, and the server would serve an older state or an empty tree. */
#include "store/datadir.h"

#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"

/* Refuse a file in DIR whose name begins with PREFIX; RIGHT is the directory for such files. */
static apr_status_t refuse_prefix(const char *dir, const char *prefix, const char *right,
                                  const char *format, apr_pool_t *scratch, zk_note_t *note)
{
    const char *const *names;
    apr_status_t rv = zk_dir_list(&names, dir, scratch, note);

    for (; *names != NULL; names++)
        if (strncmp(*names, prefix, strlen(prefix)) == 0)
            return zk_note(note, ZK_E_CONFIG,
                           "%s: '%s' is in '%s'; check dataDir and dataLogDir, and if they are right, "
                           "move all files '%s*' from there to '%s'",
                           format, *names, dir, prefix, right);
    return APR_STATUS_IS_ENOENT(rv) ? APR_SUCCESS : rv;
}

/* The directory above DIR where DIR is a `version-2`, else NULL. */
static const char *above_version(const char *dir, apr_pool_t *pool)
{
    char *path = apr_pstrdup(pool, dir);
    size_t length = strlen(path);
    size_t name = strlen(ZK_STORE_VERSION_DIR);

    while (length > 0 && (path[length - 1] == '/' || path[length - 1] == '\\'))
        path[--length] = '\0';
    if (length < name || strcmp(path + length - name, ZK_STORE_VERSION_DIR) != 0)
        return NULL;
    length -= name;
    if (length == 0)
        return ".";
    if (path[length - 1] != '/' && path[length - 1] != '\\')
        return NULL;
    path[length > 1 ? length - 1 : length] = '\0';
    return path;
}

/* Snapshots right in dataDir, where nothing is below it: dataDir names the `version-2` of another
 * server, or a backup was copied without that directory. */
static apr_status_t refuse_unread(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    const char *dir = store->options.data_dir;
    const char *marker = apr_pstrcat(scratch, dir, "/initialize", NULL);
    const char *above = above_version(dir, scratch);
    const zk_data_file_t *files;
    size_t count = 0, in_place = 0;
    apr_finfo_t info;
    apr_status_t rv = zk_data_files_list(&files, &count, dir, "snapshot", scratch, note);

    if (count > 0)
        (void)zk_store_count_files(store, &in_place, scratch, NULL);
    if (count == 0 || in_place > 0 || apr_stat(&info, marker, APR_FINFO_TYPE, scratch) == APR_SUCCESS)
        return rv;
    return zk_note(note, ZK_E_CONFIG,
                   "the snapshot '%s' would not be read, because it is not in '%s'; %s '%s'. To "
                   "begin with an empty tree, create the empty file '%s'",
                   files[count - 1].path, store->snapshot_dir,
                   above != NULL ? "set dataDir to the directory above,"
                                 : "move the snapshots and logs to",
                   above != NULL ? above : store->snapshot_dir, marker);
}

apr_status_t zk_store_check_misplaced(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = refuse_unread(store, scratch, note);

    if (rv != APR_SUCCESS || !store->separate)
        return rv;
    rv = refuse_prefix(store->snapshot_dir, "log.", store->log_dir,
                       "snapshot directory has log files", scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    return refuse_prefix(store->log_dir, "snapshot.", store->snapshot_dir,
                         "log directory has snapshot files", scratch, note);
}
