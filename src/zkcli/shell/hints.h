/* hints.h -- points out dashes, quotes and blanks that a line pasted from a web page has instead of
 * ASCII. */
#ifndef ZK_ZKCLI_SHELL_HINTS_H
#define ZK_ZKCLI_SHELL_HINTS_H

#include "base/buffer.h"
#include "zkcli/shell/words.h"

/* A command with WORDS has failed: append a line to OUT where a word looks like an option with a
 * typographic dash, like quoted text with typographic quotes, or has a special blank. */
void zk_cli_hint_typography(zk_buffer_t *out, const zk_command_words_t *words);

#endif
