/* text.c -- compares, matches and copies C strings. */
#include "base/text.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_fnmatch.h>

#include "base/status.h"

bool zk_text_starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

bool zk_text_has_suffix(const char *text, const char *suffix)
{
    size_t length = strlen(text);

    return length > strlen(suffix) && strcmp(text + length - strlen(suffix), suffix) == 0;
}

bool zk_text_matches(const char *text, const char *patterns, int flags, apr_pool_t *scratch)
{
    const apr_array_header_t *list = apr_cstr_split(patterns, " ", 0, scratch);

    for (int i = 0; i < list->nelts; i++)
        if (apr_fnmatch(APR_ARRAY_IDX(list, i, const char *), text, flags) == APR_SUCCESS)
            return true;
    return false;
}

int zk_text_compare_items(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

char *zk_text_copy(const char *text)
{
    return text != NULL ? zk_text_copy_n(text, strlen(text)) : NULL;
}

char *zk_text_copy_n(const char *text, size_t size)
{
    char *copy = zk_malloc(size + 1);

    if (size > 0)
        memcpy(copy, text, size);
    copy[size] = '\0';
    return copy;
}
