/* tool.c -- has the small functions that the subcommands of zktool share. */
#include "zktool/tool.h"

#include <stdarg.h>
#include <string.h>

#include <apr_strings.h>

#include "store/datadir.h"
#include "zktool/text.h"

int zk_tool_report(const zk_tool_t *tool, const zk_note_t *note)
{
    fprintf(tool->err, "%s\n", note->text);
    return ZK_TOOL_FAILED;
}

int zk_tool_error(const zk_tool_t *tool, int code, const char *format, ...)
{
    va_list values;

    va_start(values, format);
    vfprintf(tool->err, format, values);
    va_end(values);
    fputc('\n', tool->err);
    return code;
}

const char *zk_tool_data_dir(const char *dir, apr_pool_t *pool)
{
    const char *name = zk_tool_base_name(dir);

    if (strcmp(name, ZK_STORE_VERSION_DIR) != 0)
        return dir;
    return name == dir ? "." : apr_pstrmemdup(pool, dir, (apr_size_t)(name - dir - 1));
}
