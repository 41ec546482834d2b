/* pattern.c -- compiles and matches translated regular expressions with PCRE2. */
#include "sasl/pattern.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include "base/utf8.h"
#include "sasl/pattern_java.h"

/* Of one search: its steps, and its memory in KiB. */
#define LIMITS "(*LIMIT_MATCH=1000000)(*LIMIT_HEAP=16384)"
#define OPTIONS (PCRE2_ANCHORED | PCRE2_UTF | PCRE2_DOTALL | PCRE2_NO_AUTO_POSSESS | PCRE2_NO_START_OPTIMIZE)
/* The characters of a word for \b depend on the version of Java. */
#define WORD_OF_JAVA_17 "[\\p{L}\\p{Nd}\\p{Mn}_]"
#define WORD_OF_JAVA_25 "\\w"

struct zk_pattern {
    zk_pattern_translation_t translation;
    pcre2_code *code;
    pcre2_code *code_of_java_25; /* NULL without a word boundary */
};

int zk_pattern_letter_bytes(const char *at)
{
    int bytes = *at != '\0';

    while (!apr_isascii(*at) && zk_utf8_is_continuation(at[bytes]))
        bytes++;
    return bytes;
}

static apr_status_t free_code(void *code)
{
    pcre2_code_free(code);
    return APR_SUCCESS;
}

/* Returns NULL, or the reason why TRANSLATED is rejected. */
static const char *compile(pcre2_code **code, const char *translated, const char *word, bool is_whole, apr_pool_t *pool)
{
    /* The expression finds its own start, because PCRE2 would count the steps for each start anew. */
    const char *text = apr_psprintf(pool, LIMITS "(?(DEFINE)(?<word>%s))%s(?:%s)%s", word, is_whole ? "" : ".*?\\K",
                                    translated, is_whole ? "\\z" : "");
    PCRE2_UCHAR message[128];
    PCRE2_SIZE offset;
    int error;

    *code = pcre2_compile((PCRE2_SPTR)text, PCRE2_ZERO_TERMINATED, OPTIONS, &error, &offset, NULL);
    if (*code == NULL) {
        pcre2_get_error_message(error, message, sizeof(message));
        return apr_pstrdup(pool, (const char *)message);
    }
    apr_pool_cleanup_register(pool, *code, free_code, apr_pool_cleanup_null);
    return NULL;
}

apr_status_t zk_pattern_compile(const zk_pattern_t **pattern, const char *text, bool is_whole, apr_pool_t *pool,
                                zk_note_t *note)
{
    zk_pattern_t *made = apr_pcalloc(pool, sizeof(*made));
    const char *error = zk_pattern_translate(&made->translation, text, pool);

    if (error == NULL)
        error = compile(&made->code, made->translation.text, WORD_OF_JAVA_17, is_whole, pool);
    if (error == NULL && made->translation.has_word_boundary)
        error = compile(&made->code_of_java_25, made->translation.text, WORD_OF_JAVA_25, is_whole, pool);
    if (error != NULL)
        return zk_note(note, ZK_E_CONFIG, "the regular expression '%s' cannot be used: %s", text, error);
    *pattern = made;
    return APR_SUCCESS;
}

/* Java treats line ends differently, and PCRE2 takes the long s and the Kelvin sign for other cases of s and k. */
static bool has_ambiguous_character(const zk_pattern_t *pattern, const char *text)
{
    return strpbrk(text, "\r\n") != NULL || strstr(text, "\xc2\x85") != NULL || strstr(text, "\xe2\x80\xa8") != NULL ||
           strstr(text, "\xe2\x80\xa9") != NULL ||
           (pattern->translation.ignores_case &&
            (strstr(text, "\xc5\xbf") != NULL || strstr(text, "\xe2\x84\xaa") != NULL));
}

static apr_status_t find(const pcre2_code *code, int groups, const char *text, int from, zk_pattern_match_t *match)
{
    pcre2_match_data *data = pcre2_match_data_create_from_pattern(code, NULL);
    int result = pcre2_match(code, (PCRE2_SPTR)text, strlen(text), (size_t)from, PCRE2_NO_UTF_CHECK, data, NULL);

    *match = (zk_pattern_match_t){0};
    for (int i = 0; result > 0 && i < groups; i++) {
        const PCRE2_SIZE *range = pcre2_get_ovector_pointer(data);
        char name[16];

        apr_snprintf(name, sizeof(name), "g%d", i);
        range += i > 0 ? 2 * pcre2_substring_number_from_name(code, (PCRE2_SPTR)name) : 0;
        match->start[i] = range[0] == PCRE2_UNSET ? -1 : (int)range[0];
        match->end[i] = range[0] == PCRE2_UNSET ? -1 : (int)range[1];
    }
    pcre2_match_data_free(data);
    return result > 0 ? APR_SUCCESS : result == PCRE2_ERROR_NOMATCH ? ZK_E_NOT_FOUND : ZK_E_TOO_LARGE;
}

apr_status_t zk_pattern_find(const zk_pattern_t *pattern, const char *text, int from, zk_pattern_match_t *match)
{
    int groups = pattern->translation.groups;
    zk_pattern_match_t other;
    apr_status_t rv;

    /* PCRE2's own check of UTF-8 would hide the start of TEXT from a lookbehind. */
    if (!zk_utf8_is_valid(text, strlen(text)) || has_ambiguous_character(pattern, text))
        return ZK_E_UNSUPPORTED;
    rv = find(pattern->code, groups, text, from, match);
    if (pattern->code_of_java_25 != NULL &&
        (find(pattern->code_of_java_25, groups, text, from, &other) != rv || memcmp(match, &other, sizeof(other)) != 0))
        return ZK_E_UNSUPPORTED;
    return rv;
}

int zk_pattern_groups(const zk_pattern_t *pattern)
{
    return pattern->translation.groups;
}

int zk_pattern_group_named(const zk_pattern_t *pattern, const char *name)
{
    for (int i = 1; i < pattern->translation.groups; i++)
        if (pattern->translation.names[i] != NULL && strcmp(pattern->translation.names[i], name) == 0)
            return i;
    return -1;
}

bool zk_pattern_group_is_reliable(const zk_pattern_t *pattern, int group)
{
    return (pattern->translation.unreliable >> group & 1) == 0;
}
