/* shadow_arguments.c -- reads the arguments of `shadow`. */
#include "zkserver/shadow.h"

#include <stdio.h>
#include <string.h>

#include "base/moment.h"
#include "base/value.h"

#define SPAN_MS_MAX (INT64_C(366) * 86400 * 1000)

/* Read TEXT, such as "90s", "1h30m" or a number of seconds, into *MS. */
static bool read_span(int64_t *ms, const char *text)
{
    char ago[32];
    zk_moment_t moment;
    int64_t seconds;

    if (zk_value_parse_int(text, &seconds, 1, SPAN_MS_MAX / 1000)) {
        *ms = seconds * 1000;
        return true;
    }
    if (text[0] < '0' || text[0] > '9' || strlen(text) > sizeof(ago) - 2)
        return false;
    snprintf(ago, sizeof(ago), "-%s", text);
    if (!zk_moment_read(&moment, ago, SPAN_MS_MAX) || moment.is_zxid || moment.time_ms < 0)
        return false;
    *ms = SPAN_MS_MAX - moment.time_ms;
    return *ms > 0;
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
