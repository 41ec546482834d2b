/* contenders.c -- reads the names of the znodes below a lock, and puts them in order. */
#include "wire/contenders.h"

#include <stdlib.h>

enum { DIGITS = 10, UUID_BYTES = 36, GO_STEM_BYTES = 3 + 32 + 6 };

static bool ends_with(zk_str_t text, const char *ending)
{
    size_t size = strlen(ending);

    return zk_str_size(text) >= size && memcmp(text.data + zk_str_size(text) - size, ending, size) == 0;
}

static bool is_paddocks(zk_str_t name)
{
    return name.length >= ZK_CONTENDER_PREFIX_BYTES && zk_str_starts_with(name, ZK_CONTENDER_BEFORE_UUID) &&
           ends_with(zk_str_n(name.data, ZK_CONTENDER_PREFIX_BYTES), ZK_CONTENDER_AFTER_UUID);
}

/* STEM is a name without its number.  Is it WORD, alone or after a GUID? */
static bool has_word(zk_str_t stem, const char *word)
{
    size_t size = strlen(word);

    return ends_with(stem, word) && (zk_str_size(stem) == size || stem.data[zk_str_size(stem) - size - 1] == '-');
}

static const char *layout_of(zk_str_t stem)
{
    if (is_paddocks(stem))
        return "paddock";
    if (ends_with(stem, "__lock__") || ends_with(stem, "__rlock__"))
        return "kazoo";
    if (zk_str_starts_with(stem, "_c_") && stem.length > 3 + UUID_BYTES && stem.data[3 + 8] == '-')
        return "curator";
    if (zk_str_starts_with(stem, "_c_") && stem.length == GO_STEM_BYTES && ends_with(stem, "-lock-"))
        return "go";
    if (zk_str_starts_with(stem, "x-") || has_word(stem, "n_") || ends_with(stem, "lock-") ||
        has_word(stem, "read-") || has_word(stem, "write-"))
        return "zookeeper";
    return "other";
}

bool zk_contender_parse(zk_contender_t *contender, zk_str_t name)
{
    int64_t number = 0;
    zk_str_t stem;
    int32_t i;

    if (name.length < DIGITS)
        return false;
    stem = zk_str_n(name.data, (size_t)(name.length - DIGITS));
    for (i = stem.length; i < name.length; i++) {
        if (name.data[i] < '0' || name.data[i] > '9')
            return false;
        number = number * 10 + (name.data[i] - '0');
    }
    contender->name = name;
    contender->number = number;
    contender->layout = layout_of(stem);
    contender->is_reader = ends_with(stem, "__READ__") || ends_with(stem, "__rlock__") || has_word(stem, "read-");
    contender->holds = false;
    return true;
}

/* A writer of Curator's that also takes the read lock gives that znode its own number. */
static int compare(const void *left, const void *right)
{
    const zk_contender_t *a = left;
    const zk_contender_t *b = right;

    if (a->number != b->number)
        return a->number < b->number ? -1 : 1;
    if (a->is_reader != b->is_reader)
        return a->is_reader ? 1 : -1;
    return zk_str_compare(a->name, b->name);
}

static bool is_same_contender(zk_str_t a, zk_str_t b)
{
    return is_paddocks(a) && is_paddocks(b) && memcmp(a.data, b.data, ZK_CONTENDER_PREFIX_BYTES) == 0;
}

int32_t zk_contenders_order(zk_contender_t *contenders, const zk_str_vector_t *children)
{
    int32_t found = 0;
    int32_t count = 0;
    int32_t i;

    for (i = 0; i < children->count; i++)
        found += zk_contender_parse(&contenders[found], children->items[i]);
    if (found > 1)
        qsort(contenders, (size_t)found, sizeof(*contenders), compare);
    for (i = 0; i < found; i++) {
        const zk_contender_t *last = count > 0 ? &contenders[count - 1] : NULL;
        zk_contender_t next = contenders[i];

        if (last != NULL && is_same_contender(last->name, next.name))
            continue;
        next.holds = last == NULL || (last->holds && last->number == next.number) ||
                     (last->holds && contenders[0].is_reader && next.is_reader);
        contenders[count++] = next;
    }
    return count;
}
