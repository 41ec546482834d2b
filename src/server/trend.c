/* trend.c -- keeps a measurement for each minute of the last hour, so that the health check can report trends. */
#include "server/trend.h"

enum { MINUTE_MS = 60000, SLOTS = ZK_TREND_MINUTES + 1 };

static int64_t *current_value(zk_trend_t *trend, int64_t mono_ms)
{
    int64_t minute = mono_ms / MINUTE_MS;
    uint64_t slot = (uint64_t)minute % SLOTS;

    if (trend->slots[slot].minute != minute)
        trend->slots[slot].value = 0;
    trend->slots[slot].minute = minute;
    return &trend->slots[slot].value;
}

void zk_trend_add(zk_trend_t *trend, int64_t mono_ms, int64_t count)
{
    *current_value(trend, mono_ms) += count;
}

void zk_trend_follow(zk_trend_t *trend, int64_t mono_ms, int64_t total)
{
    if (total > trend->total)
        zk_trend_add(trend, mono_ms, total - trend->total);
    trend->total = total;
}

void zk_trend_raise(zk_trend_t *trend, int64_t mono_ms, int64_t value)
{
    int64_t *peak = current_value(trend, mono_ms);

    if (value > *peak)
        *peak = value;
}

int64_t zk_trend_sum(const zk_trend_t *trend, int64_t mono_ms, int minutes)
{
    int64_t sum = 0;

    for (int i = 0; i < SLOTS; i++)
        if (trend->slots[i].minute >= mono_ms / MINUTE_MS - minutes)
            sum += trend->slots[i].value;
    return sum;
}

int64_t zk_trend_peak(const zk_trend_t *trend, int64_t mono_ms, int minutes)
{
    int64_t peak = 0;

    for (int i = 0; i < SLOTS; i++)
        if (trend->slots[i].minute >= mono_ms / MINUTE_MS - minutes && trend->slots[i].value > peak)
            peak = trend->slots[i].value;
    return peak;
}
