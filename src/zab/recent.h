/* recent.h -- remembers the largest of the recent samples of a measurement.
 *
 * There are two windows, the present one and the one before.  Only a sample begins a new one, so neither a pause nor
 * the burst of samples after it erases what was measured before. */
#ifndef ZK_ZAB_RECENT_H
#define ZK_ZAB_RECENT_H

#include <stdint.h>

typedef struct zk_recent {
    int64_t present, before; /* the largest sample of each window */
    int64_t began_ms;        /* of the present one */
} zk_recent_t;

static inline void zk_recent_add(zk_recent_t *recent, int64_t sample, int64_t now_ms, int64_t window_ms)
{
    if (now_ms - recent->began_ms >= window_ms)
        *recent = (zk_recent_t){sample, recent->present, now_ms};
    else if (sample > recent->present)
        recent->present = sample;
}

static inline int64_t zk_recent_max(const zk_recent_t *recent)
{
    return recent->present > recent->before ? recent->present : recent->before;
}

#endif
