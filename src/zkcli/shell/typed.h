/* typed.h -- reads the words of a line as a user types them with the help of Tab. */
#ifndef ZK_ZKCLI_SHELL_TYPED_H
#define ZK_ZKCLI_SHELL_TYPED_H

#include "zkcli/commands.h"
#include "zkcli/shell/shell.h"

/* The words of LINE in the scratch pool.  Accepts text inserted by Tab: paths spelled as in
 * spelling.h, and an unclosed quote before a path. */
void zk_cli_split_typed(zk_shell_t *shell, zk_command_words_t *words, const char *line);

/* Tab inserts a slash after a znode with children, and the user may press Enter then: remove it
 * from the path in ARGUMENTS of COMMAND, unless a sequential child is to be created there. */
void zk_cli_drop_typed_slash(zk_shell_t *shell, const zk_cli_command_t *command,
                             zk_arguments_t *arguments);

#endif
