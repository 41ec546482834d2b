/* voters.c -- counts quorums of one list, or of two while the ensemble changes. */
#include "membership/voters.h"

#include <string.h>

#include "base/mutation.h"
#include "base/status.h"

/* Write the sids of the voters of A and B, ascending and each once, to SIDS, which has room for twice
 * ZK_VOTERS_MAX.  Returns their number. */
static int32_t merge(int64_t *sids, const zk_server_list_t *a, const zk_server_list_t *b)
{
    int32_t count = 0;
    int32_t i = 0, k = 0;

    while (i < a->voters_count || k < b->voters_count) {
        if (k == b->voters_count ||
            (i < a->voters_count && a->voters[i]->sid <= b->voters[k]->sid)) {
            if (k < b->voters_count && a->voters[i]->sid == b->voters[k]->sid)
                k++;
            sids[count++] = a->voters[i++]->sid;
        } else {
            sids[count++] = b->voters[k++]->sid;
        }
    }
    return count;
}

static void set(zk_voters_t *voters, const zk_server_list_t *servers, const zk_server_list_t *next)
{
    int64_t sids[2 * ZK_VOTERS_MAX];

    voters->servers = zk_server_list_hold(servers);
    voters->next = next != NULL ? zk_server_list_hold(next) : NULL;
    voters->next_counts = next != NULL;
    voters->count = merge(sids, servers, next != NULL ? next : servers);
    ZK_ASSERT(voters->count <= ZK_VOTERS_MAX);
    memcpy(voters->sids, sids, (size_t)voters->count * sizeof(*sids));
}

void zk_voters_init(zk_voters_t *voters, const zk_server_list_t *servers)
{
    set(voters, servers, NULL);
}

void zk_voters_free(zk_voters_t *voters)
{
    zk_server_list_release(voters->servers);
    zk_server_list_release(voters->next);
    voters->servers = voters->next = NULL;
}

bool zk_voters_fit(const zk_server_list_t *servers, const zk_server_list_t *next)
{
    int64_t sids[2 * ZK_VOTERS_MAX];

    return merge(sids, servers, next) <= ZK_VOTERS_MAX;
}

void zk_voters_change(zk_voters_t *voters, const zk_server_list_t *servers,
                      const zk_server_list_t *next, zk_voters_moves_t *moves)
{
    zk_voters_t before = *voters;
    int32_t place;

    set(voters, servers, next);
    moves->count = voters->count;
    for (place = 0; place < voters->count; place++)
        moves->before[place] = zk_voters_place(&before, voters->sids[place]);
    zk_voters_free(&before);
}

void zk_voters_move(const zk_voters_moves_t *moves, void *items, size_t size)
{
    uint8_t *old = zk_malloc(ZK_VOTERS_MAX * size);
    uint8_t *to = items;
    int32_t place;

    memcpy(old, items, ZK_VOTERS_MAX * size);
    memset(items, 0, ZK_VOTERS_MAX * size);
    for (place = 0; place < moves->count; place++)
        if (moves->before[place] >= 0)
            memcpy(to + (size_t)place * size, old + (size_t)moves->before[place] * size, size);
    zk_free(old);
}

int32_t zk_voters_place(const zk_voters_t *voters, int64_t sid)
{
    int32_t low = 0;
    int32_t high = voters->count - 1;

    while (low <= high) {
        int32_t middle = low + (high - low) / 2;

        if (voters->sids[middle] == sid)
            return middle;
        if (voters->sids[middle] < sid)
            low = middle + 1;
        else
            high = middle - 1;
    }
    return -1;
}

int64_t zk_voters_weight(const zk_voters_t *voters, int64_t sid)
{
    int64_t now = zk_quorum_weight(voters->servers, sid);
    int64_t next = voters->next != NULL ? zk_quorum_weight(voters->next, sid) : 0;

    return next > now ? next : now;
}

bool zk_voters_reached_of(const zk_voters_t *voters, const zk_server_list_t *list,
                          const bool *agrees)
{
    bool chosen[ZK_VOTERS_MAX] = {};
    int32_t i;

    for (i = 0; i < list->voters_count; i++)
        chosen[i] = agrees[zk_voters_place(voters, list->voters[i]->sid)];
    return zk_quorum_reached(list, chosen);
}

bool zk_voters_reached(const zk_voters_t *voters, const bool *agrees)
{
    if (voters->next == NULL)
        return zk_quorum_reached(voters->servers, agrees);
    if (ZK_MUTATION(new_list_is_enough))
        return zk_voters_reached_of(voters, voters->next, agrees);
    return zk_voters_reached_of(voters, voters->servers, agrees) &&
           (!voters->next_counts || zk_voters_reached_of(voters, voters->next, agrees));
}

bool zk_voters_reached_any(const zk_voters_t *voters, const bool *agrees)
{
    return zk_voters_reached_of(voters, voters->servers, agrees) ||
           (voters->next != NULL && zk_voters_reached_of(voters, voters->next, agrees));
}

bool zk_voters_could_split(const zk_voters_t *voters, const bool *taken,
                           const zk_server_list_t *other)
{
    bool free_to_go[ZK_VOTERS_MAX] = {};
    int32_t i;

    for (i = 0; i < other->voters_count; i++) {
        int32_t place = zk_voters_place(voters, other->voters[i]->sid);

        free_to_go[i] = place < 0 || !taken[place];
    }
    return zk_quorum_reached(other, free_to_go);
}
