/* words.c -- splits a typed line into words. */
#include "zkcli/shell/words.h"

#include <string.h>
#include <apr_strings.h>

/* Take the word at *LINE that ends where a character of ENDS does. */
static const char *take_word(const char **line, const char *ends, apr_pool_t *pool)
{
    size_t size = strcspn(*line, ends);
    const char *word = apr_pstrmemdup(pool, *line, size);

    *line += size;
    return word;
}

void zk_cli_split_line(zk_command_words_t *words, const char *line, bool keep_quotes,
                       apr_pool_t *pool)
{
    const char *blanks = keep_quotes ? " " : " \t\n\v\f\r";

    words->count = 0;
    words->items = apr_palloc(pool, (strlen(line) / 2 + 1) * sizeof(words->items[0]));
    for (;;) {
        line += strspn(line, blanks);
        if (*line == '\0')
            return;
        if (!keep_quotes && (*line == '"' || *line == '\'')) {
            const char *quote = *line == '"' ? "\"" : "'";

            if (strchr(++line, *quote) == NULL)
                continue; /* alone: skipped */
            words->items[words->count++] = take_word(&line, quote, pool);
            line++;
        } else {
            words->items[words->count++] = take_word(&line, blanks, pool);
        }
    }
}
