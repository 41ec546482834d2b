/* terminal.h -- reads lines from a terminal through the editor, while the session is kept alive. */
#ifndef ZK_ZKCLI_SHELL_TERMINAL_H
#define ZK_ZKCLI_SHELL_TERMINAL_H

#include "zkcli/shell/shell.h"

/* Open the editor as SHELL->edit and load the lines of earlier runs; false without an editor. */
bool zk_terminal_open(zk_shell_t *shell);

/* Read lines and run them until quit, the end of input, or Ctrl-C on an empty line. */
void zk_terminal_run(zk_shell_t *shell);

#endif
