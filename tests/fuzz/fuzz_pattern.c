/* fuzz_pattern.c -- compiles the first line as a regular expression, and searches the rest of the input with it.
 *
 * A rejected expression must have an error message, and the groups of a match must lie within the text. */
#include "fuzz.h"

#include <string.h>
#include <apr_general.h>

#include "sasl/pattern.h"

static void search(const zk_pattern_t *pattern, const char *text)
{
    zk_pattern_match_t match;
    apr_status_t rv = zk_pattern_find(pattern, text, 0, &match);

    if (rv == ZK_E_NOT_FOUND)
        ZK_ASSERT(zk_pattern_match_whole(pattern, text) != APR_SUCCESS);
    for (int i = 0; rv == APR_SUCCESS && i < zk_pattern_groups(pattern); i++)
        ZK_ASSERT(match.start[i] == -1 || (match.start[i] <= match.end[i] && match.end[i] <= (int)strlen(text)));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static apr_pool_t *pool;
    const zk_pattern_t *pattern;
    zk_note_t note = {""};
    char *expression = zk_calloc(1, size + 1);
    char *line_end;

    if (pool == NULL)
        ZK_ASSERT(apr_initialize() == APR_SUCCESS && apr_pool_create(&pool, NULL) == APR_SUCCESS);
    if (size > 0)
        memcpy(expression, data, size);
    line_end = strchr(expression, '\n');
    if (line_end != NULL)
        *line_end = '\0';
    if (zk_pattern_compile(&pattern, expression, pool, &note) == APR_SUCCESS)
        search(pattern, line_end != NULL ? line_end + 1 : "");
    else
        ZK_ASSERT(note.text[0] != '\0');
    apr_pool_clear(pool);
    zk_free(expression);
    return 0;
}
