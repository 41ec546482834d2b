/* log_limit.c -- limits the rate of a log line that other hosts can provoke. */
#include "base/log_limit.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/buffer.h"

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

void zk_log_limit_write(zk_log_limit_t *limit, int64_t mono_ms, zk_log_level_t level, const char *file, int line,
                        const char *format, ...)
{
    char tail[ZK_LOG_LIMIT_TAIL_BYTES] = "";
    zk_buffer_t text = {0};
    va_list arguments;

    if (!zk_log_enabled(level) ||
        (limit != NULL && !zk_log_limit_allows(limit, mono_ms, ZK_LOG_LIMIT_INTERVAL_MS, tail)))
        return;
    va_start(arguments, format);
    zk_buffer_vprintf(&text, format, arguments);
    va_end(arguments);
    zk_log_write(level, file, line, "%.*s%s", (int)zk_buffer_size(&text), (const char *)zk_buffer_bytes(&text), tail);
    zk_buffer_free(&text);
}
