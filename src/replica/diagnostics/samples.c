/* samples.c -- keeps random samples of a stream of requests, about as many each second however many requests come.
 *
 * Distances are uniform between 0 and twice their mean.  A request of that size or more cannot be missed, so it is
 * taken as it is and left out of the line. */
#include "replica/diagnostics/samples.h"

#include "base/buffer.h"
#include "base/status.h"
#include "wire/top.h"

enum {
    DOUBLINGS_PER_SECOND = 8, /* of samples in the bucket */
    DOUBLINGS_MAX = 32,       /* for more than any network carries */
    /* The samples of a window are those that leaked, and a full bucket; one second more for a late leak. */
    RING_SECONDS = ZK_TOP_WINDOW_MS / 1000 + 1 + DOUBLINGS_MAX / DOUBLINGS_PER_SECOND + 1
};

#define DISTANCE_MIN ((int64_t)ZK_SAMPLE_SIZE_MIN / 2)

void zk_samples_init(zk_samples_t *samples, int32_t per_second, uint64_t seed)
{
    ZK_ASSERT(per_second > 0 && per_second % DOUBLINGS_PER_SECOND == 0);
    *samples = (zk_samples_t){.distance = DISTANCE_MIN, .per_second = per_second};
    samples->capacity = (uint32_t)per_second * RING_SECONDS;
    samples->ring = zk_malloc(samples->capacity * sizeof(*samples->ring));
    zk_random_seed(&samples->random, seed);
}

void zk_samples_free(zk_samples_t *samples)
{
    zk_free(samples->ring);
}

/* Set the distance by the bucket, and stretch the way to the next point with it. */
static void follow_bucket(zk_samples_t *samples)
{
    int32_t step = samples->per_second / DOUBLINGS_PER_SECOND;
    int32_t excess = samples->bucket > samples->per_second ? samples->bucket - samples->per_second : 0;
    int64_t distance = (DISTANCE_MIN + DISTANCE_MIN * (excess % step) / step) << (excess / step);

    if (distance != samples->distance)
        samples->left = (int64_t)((double)samples->left * (double)distance / (double)samples->distance);
    samples->distance = distance;
}

/* The weight of the request of SIZE that the next point fell into; sets the point after it. */
static float weigh(zk_samples_t *samples, int64_t size)
{
    int32_t points = 0;

    if (size >= 2 * samples->distance) {
        samples->left += size;
        return 1;
    }
    for (; samples->left < 0; points++)
        samples->left += (int64_t)zk_random_below(&samples->random, 2 * (uint64_t)samples->distance);
    return (float)((double)points * (double)samples->distance / (double)size);
}

zk_sample_t *zk_samples_take(zk_samples_t *samples, int64_t bytes)
{
    zk_sample_t *sample = &samples->ring[samples->next];

    ZK_ASSERT(samples->left < 0);
    samples->next = samples->next + 1 == samples->capacity ? 0 : samples->next + 1;
    samples->count += samples->count < samples->capacity ? 1 : 0;
    sample->weight = weigh(samples, ZK_SAMPLE_SIZE_MIN + bytes);
    if (samples->bucket < samples->per_second + DOUBLINGS_MAX * (samples->per_second / DOUBLINGS_PER_SECOND))
        samples->bucket++;
    if (samples->bucket > samples->per_second)
        follow_bucket(samples);
    return sample;
}

void zk_samples_leak(zk_samples_t *samples, int64_t mono_ms)
{
    int64_t leaked = mono_ms * samples->per_second / 1000 - samples->leaked_ms * samples->per_second / 1000;

    samples->leaked_ms = mono_ms;
    if (leaked <= 0 || samples->bucket == 0)
        return;
    samples->bucket = leaked < samples->bucket ? samples->bucket - (int32_t)leaked : 0;
    follow_bucket(samples);
}
