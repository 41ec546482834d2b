/* value_diff.h -- prints how one value of a znode differs from another, line by line. */
#ifndef ZK_ZKCLI_TRANSFER_VALUE_DIFF_H
#define ZK_ZKCLI_TRANSFER_VALUE_DIFF_H

#include "zkcli/shell/shell.h"

/* Print the lines that only *BEFORE has after "-", and those that only AFTER has after "+", with a few common lines
 * around them.  BEFORE is NULL for a new znode.  A value that is null, empty or no text is printed in one line. */
void zk_cli_print_value_diff(zk_shell_t *shell, const zk_str_t *before, zk_str_t after);

#endif
