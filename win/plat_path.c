/* plat_path.c -- prepares the name of a directory for paths below it.
 *
 * Windows takes a long path literally, so it must be absolute, without ".." and without a repeated separator. */
#include "base/plat_path.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

const char *plat_path_as_prefix(const char *path, apr_pool_t *pool)
{
    char *merged;
    size_t size;

    if (apr_filepath_merge(&merged, NULL, path, 0, pool) != APR_SUCCESS || (size = strlen(merged)) <= strlen("C:/"))
        return path;
    return apr_pstrmemdup(pool, merged, merged[size - 1] == '/' ? size - 1 : size);
}
