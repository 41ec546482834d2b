/* mount.c -- finds out what the file system of the archive does not promise.
 *
 * No call tells whether a mount has passed a file on to its store: sync succeeds, and reading is answered from the
 * cache.  Of rclone it can be known all the same.  It either sends a file while it is written, and then cannot go back
 * in it, or keeps it in a cache and sends it later.
 *
 * Facts: rclone 1.60 with each --vfs-cache-mode. */
#include "archive/mount.h"

#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "archive/copy.h"
#include "base/plat.h"

bool zk_archive_mount_lags(const char *dir, apr_pool_t *scratch)
{
    const char *type = plat_mount_type(dir, scratch);

    return strcmp(type, "fuse") == 0 || strncmp(type, "fuse.", 5) == 0;
}

bool zk_archive_mount_writes_back(const char *folder, apr_pool_t *scratch)
{
    const char *path = apr_pstrcat(scratch, folder, "/" ZK_ARCHIVE_TEMP_PREFIX "trial", NULL);
    apr_off_t start = 0;
    apr_file_t *file;
    bool goes_back;

    if (strcmp(plat_mount_type(folder, scratch), "fuse.rclone") != 0 ||
        plat_copy_create(&file, path, 0, NULL, scratch) != APR_SUCCESS)
        return false;
    goes_back = apr_file_write_full(file, "ab", 2, NULL) == APR_SUCCESS &&
                apr_file_seek(file, APR_SET, &start) == APR_SUCCESS &&
                apr_file_write_full(file, "c", 1, NULL) == APR_SUCCESS;
    (void)apr_file_close(file);
    (void)apr_file_remove(path, scratch);
    return goes_back;
}
