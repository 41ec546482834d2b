/* quantiles.c -- computes quantiles of the values of the last ten minutes. */
#include "base/quantiles.h"

#include <string.h>

#include "base/status.h"

enum { ROWS = 1 + ZK_QUANTILES_COPIES, GROW_BY = 16 };

void zk_quantiles_grow(zk_quantiles_t *quantiles, int32_t place)
{
    int32_t size = (place / GROW_BY + 1) * GROW_BY;
    uint32_t *counts = zk_calloc((size_t)size * ROWS, sizeof(*counts));

    for (int row = 0; row < ROWS && quantiles->size > 0; row++)
        memcpy(counts + (size_t)row * (size_t)size,
               quantiles->counts + (size_t)row * (size_t)quantiles->size,
               (size_t)quantiles->size * sizeof(*counts));
    zk_free(quantiles->counts);
    quantiles->counts = counts;
    quantiles->size = size;
}

/* The counts of the oldest copy. */
static uint32_t *oldest_of(const zk_quantiles_t *quantiles)
{
    return quantiles->counts + (size_t)(1 + quantiles->oldest) * (size_t)quantiles->size;
}

void zk_quantiles_turn(zk_quantiles_t *quantiles)
{
    if (quantiles->size == 0)
        return;
    memcpy(oldest_of(quantiles), quantiles->counts,
           (size_t)quantiles->size * sizeof(*quantiles->counts));
    quantiles->oldest = (quantiles->oldest + 1) % ZK_QUANTILES_COPIES;
}

/* The middle of the values that are counted at PLACE. */
static int64_t value_at(int32_t place)
{
    int32_t shift = place < 32 ? 0 : place / 16 - 1;

    return shift == 0 ? place
                      : ((int64_t)(place - 16 * shift) << shift) + ((INT64_C(1) << shift) - 1) / 2;
}

int64_t zk_quantiles_read(const zk_quantiles_t *quantiles, double quantile)
{
    const uint32_t *before;
    uint64_t total = 0;
    uint64_t below = 0;
    double rank; /* a variable, so that it is rounded where the processor computes with more bits */
    int32_t place;

    if (quantiles->size == 0)
        return -1;
    before = oldest_of(quantiles);
    for (place = 0; place < quantiles->size; place++)
        total += quantiles->counts[place] - before[place];
    if (total == 0)
        return -1;
    rank = quantile * (double)total;
    for (place = 0; place < quantiles->size - 1; place++) {
        below += quantiles->counts[place] - before[place];
        if ((double)below >= rank && below > 0)
            break;
    }
    return value_at(place);
}

void zk_quantiles_reset(zk_quantiles_t *quantiles)
{
    if (quantiles->size > 0)
        memset(quantiles->counts, 0, (size_t)quantiles->size * ROWS * sizeof(*quantiles->counts));
}

void zk_quantiles_free(zk_quantiles_t *quantiles)
{
    zk_free(quantiles->counts);
    *quantiles = (zk_quantiles_t){NULL, 0, 0};
}
