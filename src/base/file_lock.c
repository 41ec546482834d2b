/* file_lock.c -- locks a file, or warns that its file system has no locks. */
#include "base/file_lock.h"

#include <stdio.h>

#include "base/log.h"
#include "base/plat_in_use.h"

#define WARNING "'%s' is on a file system without locks: make sure that no other server or tool uses this directory"

apr_status_t zk_file_lock(apr_file_t *file, const char *path, int type)
{
    apr_status_t rv = plat_file_lock(file, type);

    if (!plat_status_is_lock_unsupported(rv))
        return rv;
    if (zk_log_enabled(ZK_LOG_WARN))
        zk_warn(WARNING, path);
    else /* the tools log only errors */
        fprintf(stderr, "warning: " WARNING "\n", path);
    return APR_SUCCESS;
}
