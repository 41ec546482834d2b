/* plat_path.c -- prepares the name of a directory for paths below it.  Unix accepts repeated separators and "..". */
#include "base/plat_path.h"

const char *plat_path_as_prefix(const char *path, apr_pool_t *pool)
{
    (void)pool;
    return path;
}
