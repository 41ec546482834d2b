/* file_write.c -- writes whole files, atomically and durably unless the caller opts out. */
#include "base/file.h"

#include <apr_file_io.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "base/plat.h"
#include "base/plat_rights.h"

/* Without a SOURCE or ZK_FILE_PRIVATE, a new file has the default permissions. */
static apr_status_t create(apr_file_t **file, const char *path, const char *source, int flags, apr_pool_t *pool)
{
    apr_int32_t how = (flags & ZK_FILE_IN_PLACE) != 0 ? APR_FOPEN_TRUNCATE : APR_FOPEN_EXCL;

    if (source != NULL || (flags & ZK_FILE_PRIVATE) != 0)
        return plat_copy_create(file, path, (flags & ZK_FILE_EXCLUSIVE) != 0 ? APR_FOPEN_EXCL : 0, source, pool);
    return zk_file_open(file, path, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_BINARY | how, pool);
}

static apr_status_t write_and_close(apr_file_t *file, zk_str_t content, int flags)
{
    size_t size = zk_str_size(content);
    apr_status_t rv = size > 0 ? apr_file_write_full(file, content.data, size, NULL) : APR_SUCCESS;
    apr_status_t closed;

    if (rv == APR_SUCCESS && (flags & ZK_FILE_UNSYNCED) == 0)
        rv = plat_file_datasync(file);
    closed = apr_file_close(file);
    return rv != APR_SUCCESS ? rv : closed;
}

apr_status_t zk_file_write_like(const char *path, zk_str_t content, const char *source, int flags, apr_pool_t *scratch,
                                zk_note_t *note)
{
    bool is_atomic = (flags & (ZK_FILE_EXCLUSIVE | ZK_FILE_IN_PLACE)) == 0;
    const char *target = is_atomic ? apr_pstrcat(scratch, path, ".tmp", NULL) : path;
    const char *name = apr_filepath_name_get(path);
    apr_file_t *file = NULL;
    apr_status_t rv;

    if (is_atomic)
        (void)zk_file_remove(target, scratch); /* left by a crash */
    rv = create(&file, target, source, flags, scratch);
    if (rv == APR_SUCCESS) {
        rv = write_and_close(file, content, flags);
        if (rv == APR_SUCCESS && is_atomic)
            rv = zk_file_replace(target, path);
        if (rv != APR_SUCCESS && (flags & ZK_FILE_IN_PLACE) == 0)
            (void)apr_file_remove(target, scratch);
    }
    if (rv == APR_SUCCESS && (flags & ZK_FILE_UNSYNCED) == 0)
        rv = plat_dir_sync(name > path ? apr_pstrmemdup(scratch, path, (size_t)(name - path)) : ".");
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write '%s'", path);
}

apr_status_t zk_file_write(const char *path, zk_str_t content, int flags, apr_pool_t *scratch, zk_note_t *note)
{
    bool keeps_permissions = (flags & (ZK_FILE_EXCLUSIVE | ZK_FILE_PRIVATE | ZK_FILE_IN_PLACE)) == 0;
    apr_finfo_t info;
    apr_status_t rv = keeps_permissions ? apr_stat(&info, path, APR_FINFO_TYPE, scratch) : APR_ENOENT;

    if (rv != APR_SUCCESS && !APR_STATUS_IS_ENOENT(rv))
        return zk_note(note, rv, "cannot write '%s'", path);
    /* On Windows plat_copy_create locks ordinary users out.  A file that they can read inherits its permissions. */
    if (rv != APR_SUCCESS ||
        (plat_rights_are_ours() && plat_rights_find_crowd(path, PLAT_RIGHTS_READ, scratch) != NULL))
        return zk_file_write_like(path, content, NULL, flags, scratch, note);
    return zk_file_write_like(path, content, path, flags, scratch, note);
}
