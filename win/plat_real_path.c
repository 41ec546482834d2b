/* plat_real_path.c -- makes a path absolute on Windows. */
#include "base/plat_real_path.h"

#include <apr_file_info.h>

const char *plat_real_path(const char *path, apr_pool_t *pool)
{
    char *whole;

    return path != NULL && apr_filepath_merge(&whole, NULL, path, 0, pool) == APR_SUCCESS ? whole : NULL;
}
