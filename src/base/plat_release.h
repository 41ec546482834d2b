/* plat_release.h -- tells the release of the operating system. */
#ifndef ZK_BASE_PLAT_RELEASE_H
#define ZK_BASE_PLAT_RELEASE_H

#include <apr_pools.h>

/* The kernel's release, as `uname -r` prints it, in POOL; NULL if unknown, as on Windows. */
const char *plat_system_release(apr_pool_t *pool);

#endif
