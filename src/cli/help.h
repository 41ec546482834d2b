/* help.h -- writes the usage and the --help of a command from its table. */
#ifndef ZK_CLI_HELP_H
#define ZK_CLI_HELP_H

#include "base/buffer.h"
#include "cli/options.h"

/* What follows the name of the command in each of its forms, as const char *. */
apr_array_header_t *zk_help_forms(const zk_syntax_t *syntax, apr_pool_t *pool);

/* OPTION as lists show it: "--zxid, -z ZXID". */
const char *zk_help_option_title(const zk_option_t *option, apr_pool_t *pool);

/* Append to OUT.  PROGRAM precedes the name of the command; NULL at a prompt, and for a program's own table. */
void zk_help_write_usage(zk_buffer_t *out, const char *program, const zk_syntax_t *syntax, apr_pool_t *scratch);
void zk_help_write_options(zk_buffer_t *out, const zk_syntax_t *syntax, apr_pool_t *scratch);

/* The usage, purpose, details, options and examples. */
void zk_help_write(zk_buffer_t *out, const char *program, const zk_syntax_t *syntax, apr_pool_t *scratch);

/* A row of a list: TITLE, and TEXT wrapped in a column that follows titles of WIDTH. */
void zk_help_write_row(zk_buffer_t *out, const char *title, int width, const char *text);

#endif
