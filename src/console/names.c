/* names.c -- selects the names that a page of the console shows from the server's pages of children. */
#include "console/console_internal.h"

#include <string.h>

static char lower(char c)
{
    return c >= 'A' && c <= 'Z' ? (char)(c + 'a' - 'A') : c;
}

/* Does NAME contain WORD, in any case of the letters A to Z? */
static bool contains(zk_str_t name, const char *word)
{
    size_t size = strlen(word);

    for (size_t i = 0; i + size <= zk_str_size(name); i++) {
        size_t same = 0;

        while (same < size && lower(name.data[i + same]) == lower(word[same]))
            same++;
        if (same == size)
            return true;
    }
    return size == 0;
}

void zk_console_choose_names(zk_console_names_t *chosen, const zk_str_vector_t *names, zk_arena_t *arena)
{
    for (int32_t i = 0; i < names->count; i++) {
        zk_str_t name = names->items[i];

        if (chosen->word != NULL && !contains(name, chosen->word))
            continue;
        chosen->found++;
        if (zk_str_compare(name, chosen->after) <= 0)
            chosen->from++;
        else if (chosen->count < chosen->count_max)
            chosen->items[chosen->count++] =
                zk_str_n(zk_arena_copy(arena, name.data, zk_str_size(name)), zk_str_size(name));
    }
}
