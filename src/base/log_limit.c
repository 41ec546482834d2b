/* log_limit.c -- limits the rate of a log line that other hosts can provoke. */
#include "base/log_limit.h"

#include <inttypes.h>
#include <stdio.h>

bool zk_log_limit_allows(zk_log_limit_t *limit, int64_t mono_ms, int64_t interval_ms,
                         char tail[ZK_LOG_LIMIT_TAIL_BYTES])
{
    int64_t next_ms = atomic_load(&limit->next_mono_ms), omitted;

    if (mono_ms < next_ms || !atomic_compare_exchange_strong(&limit->next_mono_ms, &next_ms, mono_ms + interval_ms)) {
        atomic_fetch_add(&limit->omitted, 1);
        return false;
    }
    omitted = atomic_exchange(&limit->omitted, 0);
    tail[0] = '\0';
    if (omitted > 0)
        snprintf(tail, ZK_LOG_LIMIT_TAIL_BYTES, " (%" PRId64 " such lines left out)", omitted);
    return true;
}
