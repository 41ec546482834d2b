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

struct zk_pattern {
    zk_pattern_translation_t translation;
    pcre2_code *code;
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

apr_status_t zk_pattern_compile(const zk_pattern_t **pattern, const char *text, bool is_whole, apr_pool_t *pool,
                                zk_note_t *note)
{
    zk_pattern_t *made = apr_pcalloc(pool, sizeof(*made));
    const char *error = zk_pattern_translate(&made->translation, text, pool);
    PCRE2_UCHAR message[128];
    PCRE2_SIZE offset;
    int code;

    if (error == NULL) {
        /* The expression finds its own start, because PCRE2 would count the steps for each start anew. */
        const char *translated =
            apr_psprintf(pool, is_whole ? LIMITS "(?:%s)\\z" : LIMITS ".*?\\K(?:%s)", made->translation.text);

        made->code = pcre2_compile((PCRE2_SPTR)translated, PCRE2_ZERO_TERMINATED, OPTIONS, &code, &offset, NULL);
        pcre2_get_error_message(code, message, sizeof(message));
        error = (const char *)message;
    }
    if (made->code == NULL)
        return zk_note(note, ZK_E_CONFIG, "the regular expression '%s' cannot be used: %s", text, error);
    apr_pool_cleanup_register(pool, made->code, free_code, apr_pool_cleanup_null);
    *pattern = made;
    return APR_SUCCESS;
}

/* Java treats line ends differently, and PCRE2 takes the long s and the Kelvin sign for other cases of s and k.
 * For a word boundary, Java 17 knows all letters, and Java 25 only those of ASCII. */
static bool has_ambiguous_character(const zk_pattern_t *pattern, const char *text)
{
    for (const char *at = text; pattern->translation.has_word_boundary && *at != '\0'; at++)
        if (!apr_isascii(*at))
            return true;
    return strpbrk(text, "\r\n") != NULL || strstr(text, "\xc2\x85") != NULL || strstr(text, "\xe2\x80\xa8") != NULL ||
           strstr(text, "\xe2\x80\xa9") != NULL ||
           (pattern->translation.ignores_case &&
            (strstr(text, "\xc5\xbf") != NULL || strstr(text, "\xe2\x84\xaa") != NULL));
}

apr_status_t zk_pattern_find(const zk_pattern_t *pattern, const char *text, int from, zk_pattern_match_t *match)
{
    pcre2_match_data *data;
    int result;

    /* PCRE2's own check of UTF-8 would hide the start of TEXT from a lookbehind. */
    if (!zk_utf8_is_valid(text, strlen(text)) || has_ambiguous_character(pattern, text))
        return ZK_E_UNSUPPORTED;
    data = pcre2_match_data_create_from_pattern(pattern->code, NULL);
    result = pcre2_match(pattern->code, (PCRE2_SPTR)text, strlen(text), (size_t)from, PCRE2_NO_UTF_CHECK, data, NULL);
    for (int i = 0; result > 0 && i < pattern->translation.groups; i++) {
        const PCRE2_SIZE *range = pcre2_get_ovector_pointer(data);
        char name[16];

        apr_snprintf(name, sizeof(name), "g%d", i);
        range += i > 0 ? 2 * pcre2_substring_number_from_name(pattern->code, (PCRE2_SPTR)name) : 0;
        match->start[i] = range[0] == PCRE2_UNSET ? -1 : (int)range[0];
        match->end[i] = range[0] == PCRE2_UNSET ? -1 : (int)range[1];
    }
    pcre2_match_data_free(data);
    return result > 0 ? APR_SUCCESS : result == PCRE2_ERROR_NOMATCH ? ZK_E_NOT_FOUND : ZK_E_TOO_LARGE;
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
