/* dir_sync.c -- makes the path to a new directory durable. */
#include "base/dir_sync.h"

#include <string.h>
#include <apr_file_info.h>

#include "base/plat.h"

void zk_dir_sync_parents(const char *dir, apr_pool_t *scratch)
{
    char *path, *parent;

    if (apr_filepath_merge(&path, NULL, dir, 0, scratch) != APR_SUCCESS)
        return;
    while (apr_filepath_merge(&parent, path, "..", 0, scratch) == APR_SUCCESS && strlen(parent) < strlen(path)) {
        (void)plat_dir_sync(parent);
        path = parent;
    }
}
