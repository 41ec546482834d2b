/* plat_path.h -- prepares the name of a directory for paths of any length below it; see plat.h for the rules. */
#ifndef ZK_BASE_PLAT_PATH_H
#define ZK_BASE_PLAT_PATH_H

#include <apr_pools.h>

/* The directory PATH, as a user typed it, in a form to which "/NAME" can be appended. */
const char *plat_path_as_prefix(const char *path, apr_pool_t *pool);

#endif
