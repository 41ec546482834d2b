/* moment.h -- reads the moments that users type: a zxid, a local or UTC time, or a time ago. */
#ifndef ZK_BASE_MOMENT_H
#define ZK_BASE_MOMENT_H

#include <stdbool.h>
#include <stdint.h>

typedef struct zk_moment {
    bool is_zxid;
    int64_t zxid;    /* if IS_ZXID */
    int64_t time_ms; /* else; since 1970 UTC */
} zk_moment_t;

/* Read TEXT; NOW_MS is the present time.
 *
 *   0x100000005                    a zxid
 *   2026-12-24 02:40[:05[.123]]    local time; also with T in place of the blank
 *   2026-12-24T02:40:05Z           with a zone: Z, UTC, GMT, +01:00, GMT+01:00, or the name of the user's
 *   Thu Dec 24 02:40:05 CET 2026   as in a stat
 *   12/24/26, 2:40:05 AM CET       as in the dump of a log
 *   Thu, 24 Dec 2026 02:40:05 GMT  as in HTTP
 *   1798080005000                  milliseconds since 1970, as in JSON
 *   2026-12-24                     the beginning of that day
 *   [0]2:40[:05]                   the last time that the clock showed this
 *   -2h, -1h30m, now               before NOW_MS; units are w d h m s
 *
 * False if it is none of them. */
bool zk_moment_read(zk_moment_t *moment, const char *text, int64_t now_ms);

/* Examples for messages. */
#define ZK_MOMENT_EXAMPLES                                                                         \
    "'2026-12-24 02:40' (local time), 2026-12-24T02:40:05Z, 02:40, -2h (ago), now, or a zxid "     \
    "such as 0x100000005"

#endif
