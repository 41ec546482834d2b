/* plat_owner.c -- leaves the owner of new files alone on Windows, where they inherit their permissions. */
#include "base/plat_owner.h"

#include <apr_file_io.h>

void plat_owner_enable(void)
{
}

void plat_owner_inherit(const char *path, apr_pool_t *scratch)
{
    (void)path;
    (void)scratch;
}

apr_status_t plat_owner_make_directories(const char *path, apr_pool_t *scratch)
{
    return apr_dir_make_recursive(path, APR_FPROT_OS_DEFAULT, scratch);
}
