/* text.c -- prints text in a listing, and finds the name of a file in its path. */
#include "zktool/text.h"

void zk_tool_put_text(FILE *to, zk_str_t str)
{
    zk_buffer_t text = ZK_BUFFER_INIT;

    zk_cli_print_text(&text, str);
    zk_cli_put_buffer(to, &text);
}

const char *zk_tool_base_name(const char *path)
{
    const char *name = path;

    for (; *path != '\0'; path++)
        if (*path == '/' || *path == '\\')
            name = path + 1;
    return name;
}
