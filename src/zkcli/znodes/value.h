/* value.h -- takes the data for create and set from an argument, a file or standard input.
 *
 * Only the option --file names a file: an argument is always data, also `-` and `@name`. */
#ifndef ZK_ZKCLI_ZNODES_VALUE_H
#define ZK_ZKCLI_ZNODES_VALUE_H

#include "zkcli/shell/shell.h"

/* The data that ARGUMENTS give, in the shell's arena: the bytes of the file of --file, where `-` is standard input,
 * or else the second word; null without both.  IS_BASE64: it is decoded.  False after printing an error. */
bool zk_cli_take_value(zk_shell_t *shell, const zk_arguments_t *arguments, bool is_base64, zk_str_t *data);

#endif
