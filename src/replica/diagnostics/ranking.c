/* ranking.c -- keeps the largest of many entries, in memory for only so many. */
#include "replica/diagnostics/ranking.h"

#include "base/status.h"

void zk_ranking_init(zk_ranking_t *ranking, int32_t limit)
{
    *ranking = (zk_ranking_t){.entries = zk_malloc((size_t)limit * sizeof(zk_ranked_t)), .limit = limit};
}

void zk_ranking_free(zk_ranking_t *ranking)
{
    zk_free(ranking->entries);
    *ranking = (zk_ranking_t){0};
}

static bool is_lower(const zk_ranked_t *a, const zk_ranked_t *b)
{
    return a->key != b->key ? a->key < b->key : a->id > b->id;
}

bool zk_ranking_admits(const zk_ranking_t *ranking, int64_t key, int64_t id)
{
    return ranking->count < ranking->limit || is_lower(&ranking->entries[0], &(zk_ranked_t){key, id, NULL});
}

void *zk_ranking_add(zk_ranking_t *ranking, zk_ranked_t entry)
{
    zk_ranked_t *heap = ranking->entries;
    void *dropped = NULL;
    int32_t at = 0;

    if (!zk_ranking_admits(ranking, entry.key, entry.id))
        return entry.item;
    if (ranking->count < ranking->limit) {
        for (at = ranking->count++; at > 0 && is_lower(&entry, &heap[(at - 1) / 2]); at = (at - 1) / 2)
            heap[at] = heap[(at - 1) / 2];
    } else {
        dropped = heap[0].item;
        for (int32_t child = 1; child < ranking->count; at = child, child = 2 * at + 1) {
            if (child + 1 < ranking->count && is_lower(&heap[child + 1], &heap[child]))
                child++;
            if (!is_lower(&heap[child], &entry))
                break;
            heap[at] = heap[child];
        }
    }
    heap[at] = entry;
    return dropped;
}
