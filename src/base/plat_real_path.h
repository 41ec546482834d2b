/* plat_real_path.h -- declares how to find where a file really is. */
#ifndef ZK_BASE_PLAT_REAL_PATH_H
#define ZK_BASE_PLAT_REAL_PATH_H

#include <apr_pools.h>

/* The absolute form of PATH, with slashes, in POOL; NULL if PATH is NULL or cannot be resolved.  On Unix, it has no
 * symbolic links. */
const char *plat_real_path(const char *path, apr_pool_t *pool);

#endif
