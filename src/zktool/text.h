/* text.h -- prints text in a listing, and finds the name of a file in its path. */
#ifndef ZK_ZKTOOL_TEXT_H
#define ZK_ZKTOOL_TEXT_H

#include "cli/output.h"
#include "cli/print.h"

/* Write STR as zk_cli_print_text does. */
void zk_tool_put_text(FILE *to, zk_str_t str);

/* The last part of a path. */
const char *zk_tool_base_name(const char *path);

#endif
