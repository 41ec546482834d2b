/* plat_in_use.c -- opens and removes files on POSIX systems, where no other program can prevent that. */
#include "base/plat_in_use.h"

#include <errno.h>

#include "base/plat_owner.h"

bool plat_status_is_in_use(apr_status_t rv)
{
    (void)rv;
    return false;
}

apr_status_t plat_file_lock(apr_file_t *file, int type)
{
    return apr_file_lock(file, type);
}

bool plat_status_is_lock_unsupported(apr_status_t rv)
{
#if ENOTSUP != EOPNOTSUPP
    if (rv == ENOTSUP)
        return true;
#endif
    return rv == ENOLCK || rv == ENOSYS || rv == EOPNOTSUPP;
}

bool plat_file_is_in_use(const char *path)
{
    (void)path;
    return false;
}

apr_status_t plat_file_open(apr_file_t **file, const char *path, apr_int32_t flags, apr_pool_t *pool)
{
    apr_status_t rv = apr_file_open(file, path, flags & ~PLAT_FOPEN_DENY_CHANGES, APR_FPROT_OS_DEFAULT, pool);

    if (rv == APR_SUCCESS && (flags & APR_FOPEN_CREATE) != 0)
        plat_owner_inherit(path, pool);
    return rv;
}

apr_status_t plat_file_remove(const char *path, apr_pool_t *scratch)
{
    return apr_file_remove(path, scratch);
}
