/* fuzz_pattern.c -- compiles the first line as a regular expression, and searches the rest of the input with it.
 *
 * A rejected expression must have an error message, and the groups of a match must lie within the text.  The
 * two parts are also tried as auth_to_local rules and a Kerberos principal. */
#include "fuzz.h"

#include <string.h>
#include <apr_general.h>

#include "sasl/pattern.h"
#include "sasl/rules.h"

static void search(const zk_pattern_t *pattern, const char *text)
{
    zk_pattern_match_t match;
    apr_status_t rv = zk_pattern_find(pattern, text, 0, &match);

    for (int i = 0; rv == APR_SUCCESS && i < zk_pattern_groups(pattern); i++)
        ZK_ASSERT(match.start[i] == -1 || (match.start[i] <= match.end[i] && match.end[i] <= (int)strlen(text)));
}

static void map_principal(const char *text, const char *principal, bool shortens, apr_pool_t *pool)
{
    const zk_sasl_rules_settings_t settings = {text, "A.ORG", shortens, shortens};
    zk_sasl_rules_t *rules;
    const char *identity = NULL;
    zk_note_t note = {""};
    apr_status_t rv = zk_sasl_rules_create(&rules, &settings, pool, &note);

    if (rv == APR_SUCCESS)
        rv = zk_sasl_rules_apply(rules, &identity, principal, pool, &note);
    ZK_ASSERT(rv == APR_SUCCESS ? identity != NULL : note.text[0] != '\0');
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
    if (zk_pattern_compile(&pattern, expression, false, pool, &note) == APR_SUCCESS)
        search(pattern, line_end != NULL ? line_end + 1 : "");
    else
        ZK_ASSERT(note.text[0] != '\0');
    map_principal(expression, line_end != NULL ? line_end + 1 : "", size % 2 == 0, pool);
    apr_pool_clear(pool);
    zk_free(expression);
    return 0;
}
