/* shadow_arguments.c -- reads the arguments of `shadow`. */
#include "zkserver/shadow/shadow.h"

#include "base/moment.h"
#include "base/value.h"

#define SPAN_MS_MAX (INT64_C(366) * 86400 * 1000)

/* Read TEXT, such as "90s", "1h30m" or a number of seconds, into *MS. */
static bool read_span(int64_t *ms, const char *text)
{
    int64_t seconds;

    if (zk_value_parse_int(text, &seconds, 1, SPAN_MS_MAX / 1000)) {
        *ms = seconds * 1000;
        return true;
    }
    return zk_moment_read_span(ms, text) && *ms > 0 && *ms <= SPAN_MS_MAX;
}

bool zk_shadow_read(zk_shadow_plan_t *plan, const zk_arguments_t *given, zk_note_t *note)
{
    const char *span = zk_arguments_value(given, "--for");

    *plan = (zk_shadow_plan_t){zk_arguments_word(given, 0), zk_arguments_value(given, "--data"), ZK_SHADOW_DEFAULT_MS};
    if (span == NULL || read_span(&plan->for_ms, span))
        return true;
    zk_note(note, APR_SUCCESS, "option '--for' needs a time of up to 366 days, such as 90s or 1h30m, not '%s'", span);
    return false;
}
