/* tool.c -- has the small functions that the subcommands of zktool share. */
#include "zktool/tool.h"

#include <string.h>

#include <apr_file_info.h>
#include <apr_strings.h>

#include "store/datadir.h"
#include "zktool/text.h"

int zk_tool_report(const zk_tool_t *tool, const zk_note_t *note)
{
    fprintf(tool->err, "%s\n", note->text);
    return ZK_TOOL_FAILED;
}

static bool is_kind(const char *path, apr_filetype_e kind, apr_pool_t *pool)
{
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, path, APR_FINFO_TYPE, pool);

    return (rv == APR_SUCCESS || rv == APR_INCOMPLETE) && info.filetype == kind;
}

bool zk_tool_is_file(const char *path, apr_pool_t *pool)
{
    return is_kind(path, APR_REG, pool);
}

bool zk_tool_is_dir(const char *path, apr_pool_t *pool)
{
    return is_kind(path, APR_DIR, pool);
}

const char *zk_tool_data_dir(const char *dir, apr_pool_t *pool)
{
    const char *name = zk_tool_base_name(dir);

    if (strcmp(name, ZK_STORE_VERSION_DIR) != 0)
        return dir;
    return name == dir ? "." : apr_pstrmemdup(pool, dir, (apr_size_t)(name - dir - 1));
}
