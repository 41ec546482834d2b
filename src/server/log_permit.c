/* log_permit.c -- lets an administrator of this machine prove that a change of the log's level is theirs. */
#include "server/log_permit.h"

#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/log_settings.h"

const char *zk_log_permit_path(const char *data_dir, zk_log_level_t level, apr_pool_t *pool)
{
    return apr_pstrcat(pool, data_dir, "/zookeeper_server.log-level.", zk_log_level_name(level), NULL);
}

bool zk_log_permit_take(const void *data_dir, zk_log_level_t level)
{
    apr_pool_t *scratch;
    apr_finfo_t info;
    const char *path;
    bool is_there;

    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    path = zk_log_permit_path(data_dir, level, scratch);
    is_there = apr_stat(&info, path, APR_FINFO_TYPE, scratch) == APR_SUCCESS;
    (void)apr_file_remove(path, scratch); /* a virus scanner may have it open; its creator tries again */
    apr_pool_destroy(scratch);
    return is_there;
}
