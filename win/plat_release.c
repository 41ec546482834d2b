/* plat_release.c -- reports the kernel's release as unknown on Windows. */
#include "base/plat_release.h"

const char *plat_system_release(apr_pool_t *pool)
{
    (void)pool;
    return NULL;
}
