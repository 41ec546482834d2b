/* hints.c -- points out dashes, quotes and blanks that a line pasted from a web page has instead
 * of ASCII.
 *
 * The words themselves are not changed: a no-break space may be data, so the hint is printed only
 * after a command has failed. */
#include "zkcli/shell/hints.h"

#include <string.h>

#include "base/pasted.h"

void zk_cli_hint_typography(zk_buffer_t *out, const zk_command_words_t *words)
{
    for (int i = 0; i < words->count; i++) {
        int32_t point = zk_pasted_in_word(words->items[i], strlen(words->items[i]));
        const zk_pasted_t *pasted = zk_pasted_lookup(point);

        if (pasted == NULL)
            continue;
        zk_buffer_printf(out, "hint: \"%.60s\" ", words->items[i]);
        if (pasted->kind == ZK_PASTED_DASH)
            zk_buffer_printf(out, "starts with %s, not with \"-\"\n", pasted->name);
        else if (pasted->kind == ZK_PASTED_QUOTE)
            zk_buffer_printf(out, "starts with %s; only ' and \" group words\n", pasted->name);
        else if (pasted->kind == ZK_PASTED_SPACE)
            zk_buffer_printf(out, "holds %s, which does not separate words\n", pasted->name);
        else
            zk_buffer_printf(out, "holds %s (U+%04X)\n", pasted->name, (unsigned)point);
        return; /* one hint is enough: the rest of the line is probably the same */
    }
}
