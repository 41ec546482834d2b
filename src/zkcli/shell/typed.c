/* typed.c -- reads the words of a line as a user types them with the help of Tab. */
#include "zkcli/shell/typed.h"

#include <string.h>
#include <apr_strings.h>

#include "zkcli/shell/complete.h"
#include "zkcli/shell/spelling.h"

void zk_cli_split_typed(zk_shell_t *shell, zk_command_words_t *words, const char *line)
{
    bool keep_quotes = zk_dialect_has(shell->dialect, ZK_DIALECT_KEEP_QUOTES);
    const char *last = shell->is_terminal ? line + zk_cli_find_last_word(line, keep_quotes) : "";
    int i;

    if (!keep_quotes && (*last == '"' || *last == '\'') && last[1] == '/' &&
        strchr(last + 1, *last) == NULL)
        line = apr_psprintf(shell->scratch, "%s%c", line, *last);
    zk_cli_split_line(words, line, keep_quotes, shell->scratch);
    for (i = 1; shell->is_terminal && i < words->count; i++) {
        const char *path = zk_cli_read_spelling(words->items[i], shell->scratch);

        words->items[i] = path != NULL ? path : words->items[i];
    }
}

void zk_cli_drop_typed_slash(zk_shell_t *shell, const zk_cli_command_t *command,
                             zk_arguments_t *arguments)
{
    bool is_sequential = strcmp(command->syntax.name, "create") == 0 && zk_arguments_has(arguments, "s");
    const char *path = arguments->count > 0 ? arguments->words[0] : "";
    size_t size = strlen(path);

    if ((command->traits & ZK_CLI_NEEDS_SESSION) != 0 && !is_sequential && size > 1 && path[0] == '/' &&
        path[size - 1] == '/')
        arguments->words[0] = apr_pstrmemdup(shell->scratch, path, size - 1);
}
