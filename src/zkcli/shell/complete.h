/* complete.h -- finds completions of the word before the cursor: commands, options and paths. */
#ifndef ZK_ZKCLI_SHELL_COMPLETE_H
#define ZK_ZKCLI_SHELL_COMPLETE_H

#include "zkcli/shell/edit.h"
#include "zkcli/shell/shell.h"

/* The choices for the word of LINE that ends at CURSOR, in SHELL's scratch pool.  The first word is a command (the
 * second too, after help); a word that begins with '/' is a znode, for which the server is asked if there is a
 * connection; other words are options of the command, or values that its table lists. */
void zk_cli_complete(zk_shell_t *shell, const char *line, size_t cursor,
                     zk_edit_choices_t *choices);

/* Where the last word of TEXT begins; in quotes, at the quote. */
size_t zk_cli_find_last_word(const char *text, bool keep_quotes);

#endif
