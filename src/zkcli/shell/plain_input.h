/* plain_input.h -- reads lines from standard input without an editor, while the session is kept
 * alive. */
#ifndef ZK_ZKCLI_SHELL_PLAIN_INPUT_H
#define ZK_ZKCLI_SHELL_PLAIN_INPUT_H

#include "zkcli/shell/shell.h"

/* Run lines until quit or the end of input.  Afterwards a thread may still be blocked in a read of
 * standard input that cannot be ended.  False if that thread could not be started. */
bool zk_plain_input_run(zk_shell_t *shell);

#endif
