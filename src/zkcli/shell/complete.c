/* complete.c -- finds completions of the word before the cursor: commands, options and paths.
 *
 * The server is asked only while there is a connection.  Its answer is awaited as that of a command is: until it comes,
 * or the connection is given up. */
#include "zkcli/shell/complete.h"

#include <stdlib.h>
#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/text.h"
#include "base/value.h"
#include "client/path.h"
#include "client/requests.h"
#include "zkcli/commands.h"
#include "zkcli/shell/spelling.h"
#include "zkcli/tools.h"
#include "wire/code.h"

enum { SPELLED = '$' }; /* instead of a quote: the path is written as in spelling.h */

static bool has_children(zk_shell_t *shell, const char *path)
{
    zk_stat_t stat = {0};

    return zk_client_exists(shell->client, zk_str(path), false, &stat, shell->arena) == ZK_CODE_OK &&
           stat.num_children > 0;
}

static void finish_choices(zk_edit_choices_t *choices, apr_array_header_t *found)
{
    choices->count = found->nelts;
    choices->items = (const char **)(void *)found->elts;
    if (choices->count > 1)
        qsort(found->elts, (size_t)found->nelts, sizeof(char *), zk_text_compare_items);
}

/* PATH as a user would type it, without the closing quote: in quotes if it has a blank or if the
 * quote QUOTED_BY was typed already, or spelled if it has characters that a terminal must not
 * receive.  *MARK receives the quote. */
static const char *quote(zk_shell_t *shell, const char *path, char quoted_by, char *mark)
{
    zk_buffer_t spelled = ZK_BUFFER_INIT;
    const char *text;

    if (quoted_by == SPELLED || zk_cli_needs_spelling(path)) {
        zk_cli_spell_path(&spelled, path);
        text = apr_pstrmemdup(shell->scratch, (const char *)zk_buffer_bytes(&spelled),
                              zk_buffer_size(&spelled));
        zk_buffer_free(&spelled);
        *mark = '\'';
        return text;
    }
    *mark = quoted_by;
    if (quoted_by == '\0' && strchr(path, ' ') != NULL &&
        !zk_dialect_has(shell->dialect, ZK_DIALECT_KEEP_QUOTES))
        *mark = strchr(path, '"') == NULL ? '"' : '\'';
    return *mark == '\0' ? path : apr_psprintf(shell->scratch, "%c%s", *mark, path);
}

/* Is TYPED the beginning of PATH?  Spelled text may end in the middle of an escape. */
static bool fits(zk_shell_t *shell, const char *path, const char *typed, char quoted_by)
{
    char mark;

    if (quoted_by == SPELLED)
        path = quote(shell, path, SPELLED, &mark);
    return strncmp(path, typed, strlen(typed)) == 0;
}

/* Add the children of PARENT that begin with TYPED.  If there is only one, and it has children
 * itself, its path ends with a slash and can be continued. */
static void add_children(zk_shell_t *shell, const char *parent, const char *typed, char quoted_by,
                         apr_array_header_t *found)
{
    const char *path = NULL;
    const char *text;
    char mark = '\0';
    zk_str_vector_t children;

    if (zk_client_get_children(shell->client, zk_str(parent), false, &children, NULL, shell->arena) != ZK_CODE_OK)
        return;
    for (int32_t i = 0; i < children.count; i++) {
        zk_str_t name = children.items[i];
        const char *child = apr_psprintf(shell->scratch, "%s/%.*s", parent[1] == '\0' ? "" : parent,
                                         (int)name.length, name.data);

        if (!fits(shell, child, typed, quoted_by))
            continue;
        path = child;
        text = quote(shell, path, quoted_by, &mark);
        APR_ARRAY_PUSH(found, const char *) =
            apr_psprintf(shell->scratch, mark == '\0' ? "%s" : "%s%c", text, mark);
    }
    if (found->nelts == 1 && has_children(shell, path))
        APR_ARRAY_IDX(found, 0, const char *) =
            apr_pstrcat(shell->scratch, quote(shell, path, quoted_by, &mark), "/", NULL);
}

/* Complete the beginning of a path: TYPED without its quote QUOTED_BY, or SPELLED with it. */
static void complete_path(zk_shell_t *shell, const char *typed, char quoted_by,
                          apr_array_header_t *found)
{
    const char *parent =
        apr_pstrmemdup(shell->scratch, typed, (size_t)(strrchr(typed, '/') - typed));
    zk_note_t note;

    if (quoted_by == SPELLED)
        parent =
            zk_cli_read_spelling(apr_pstrcat(shell->scratch, parent, "/", NULL), shell->scratch);
    if (parent != NULL && quoted_by == SPELLED)
        parent = apr_pstrmemdup(shell->scratch, parent, strlen(parent) - 1);
    if (parent != NULL && *parent == '\0')
        parent = "/";
    if (parent == NULL || !zk_cli_is_connected(shell) ||
        !zk_client_path_check(zk_str(parent), false, &note))
        return;
    zk_arena_reset(shell->arena);
    add_children(shell, parent, typed, quoted_by, found);
}

static void offer(const char *candidate, const char *typed, apr_array_header_t *found)
{
    if (strncmp(candidate, typed, strlen(typed)) == 0)
        APR_ARRAY_PUSH(found, const char *) = candidate;
}

static void complete_command(const char *typed, apr_array_header_t *found)
{
    for (const zk_cli_command_t *command = zk_cli_commands; command->run != NULL; command++)
        offer(command->syntax.name, typed, found);
}

/* Complete an option of the command of WORDS, or a value that the table lists for the option they end with. */
static void complete_option(zk_shell_t *shell, const zk_command_words_t *words, const char *typed,
                            apr_array_header_t *found)
{
    const zk_cli_command_t *command = zk_cli_find_command(words->items[0]);
    const zk_option_t *option;

    for (int i = 0; command != NULL && (option = zk_syntax_option(&command->syntax, i)) != NULL; i++) {
        const char *name = zk_option_name(option, shell->scratch);
        bool has_choices = option->value != NULL && strchr(option->value, '|') != NULL;

        if (typed[0] == '-' && option->help != NULL) {
            offer(name[1] == '-' && apr_isalpha(typed[1]) ? name + 1 : name, typed, found); /* one dash will do */
        } else if (has_choices && strcmp(name, words->items[words->count - 1]) == 0) {
            const apr_array_header_t *choices = zk_value_split(option->value, '|', shell->scratch);

            for (int c = 0; c < choices->nelts; c++)
                offer(APR_ARRAY_IDX(choices, c, const char *), typed, found);
        }
    }
}

size_t zk_cli_find_last_word(const char *text, bool keep_quotes)
{
    const char *blanks = keep_quotes ? " " : " \t";
    size_t start = 0;
    size_t at = 0;

    for (;;) {
        at += strspn(text + at, blanks);
        start = at;
        if (!keep_quotes && (text[at] == '"' || text[at] == '\'')) {
            const char *end = strchr(text + at + 1, text[at]);

            if (end == NULL)
                return start;
            at = (size_t)(end - text) + 1;
        } else {
            at += strcspn(text + at, blanks);
        }
        if (text[at] == '\0')
            return start;
    }
}

void zk_cli_complete(zk_shell_t *shell, const char *line, size_t cursor, zk_edit_choices_t *choices)
{
    bool keep_quotes = zk_dialect_has(shell->dialect, ZK_DIALECT_KEEP_QUOTES);
    apr_array_header_t *found = apr_array_make(shell->scratch, 32, sizeof(const char *));
    const char *before = apr_pstrmemdup(shell->scratch, line, cursor);
    size_t start = zk_cli_find_last_word(before, keep_quotes);
    const char *typed = before + start;
    char quoted_by = '\0';
    zk_command_words_t words;

    zk_cli_split_line(&words, apr_pstrmemdup(shell->scratch, before, start), keep_quotes,
                      shell->scratch);
    choices->start = start;
    if (strncmp(typed, "$'/", 3) == 0)
        quoted_by = SPELLED;
    else if (!keep_quotes && (typed[0] == '"' || typed[0] == '\''))
        quoted_by = *typed++;
    if (words.count == 0 || (words.count == 1 && strcmp(words.items[0], "help") == 0))
        complete_command(typed, found);
    else if (typed[0] == '/' || quoted_by == SPELLED)
        complete_path(shell, typed, quoted_by, found);
    else
        complete_option(shell, &words, typed, found);
    finish_choices(choices, found);
}
