/* trend.h -- keeps a measurement for each minute of the last hour, so that the health check can report trends. */
#ifndef ZK_SERVER_TREND_H
#define ZK_SERVER_TREND_H

#include <stdint.h>

enum { ZK_TREND_MINUTES = 60 };

/* All zero: no measurements.  Use it either for counts or for peaks. */
typedef struct zk_trend {
    struct {
        int64_t minute, value;
    } slots[ZK_TREND_MINUTES + 1];
    int64_t total; /* of the last zk_trend_follow */
} zk_trend_t;

/* Count COUNT events at MONO_MS. */
void zk_trend_add(zk_trend_t *trend, int64_t mono_ms, int64_t count);

/* Count the growth of a counter that is now at TOTAL.  A decrease, as after `srst`, counts as no growth. */
void zk_trend_follow(zk_trend_t *trend, int64_t mono_ms, int64_t total);

/* Record VALUE if it is the peak of its minute. */
void zk_trend_raise(zk_trend_t *trend, int64_t mono_ms, int64_t value);

/* The sum and the maximum over the current minute and the MINUTES before it, which are at most ZK_TREND_MINUTES. */
int64_t zk_trend_sum(const zk_trend_t *trend, int64_t mono_ms, int minutes);
int64_t zk_trend_peak(const zk_trend_t *trend, int64_t mono_ms, int minutes);

#endif
