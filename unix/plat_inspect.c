/* plat_inspect.c -- refuses the questions of `zkserver selftest`, which is for Windows. */
#include "base/plat_inspect.h"

const char *plat_inspect_system(const char *path, apr_pool_t *pool)
{
    (void)path;
    (void)pool;
    return NULL;
}

bool plat_inspect_is_wine(void)
{
    return false;
}

bool plat_inspect_is_elevated(apr_pool_t *scratch)
{
    (void)scratch;
    return false;
}

plat_access_t plat_inspect_access(const char *account, const char *path, apr_pool_t *scratch)
{
    (void)account;
    (void)path;
    (void)scratch;
    return PLAT_ACCESS_NONE;
}

bool plat_inspect_owns(const char **owner, const char *account, const char *path, apr_pool_t *pool)
{
    (void)account;
    (void)path;
    (void)pool;
    *owner = NULL;
    return false;
}

bool plat_inspect_has_event(const char *name, plat_service_event_t event)
{
    (void)name;
    (void)event;
    return false;
}

apr_status_t plat_inspect_hold(const char *path, apr_pool_t *pool)
{
    (void)path;
    (void)pool;
    return APR_ENOTIMPL;
}

apr_status_t plat_inspect_kill(int64_t pid)
{
    (void)pid;
    return APR_ENOTIMPL;
}
