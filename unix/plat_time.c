/* plat_time.c -- reads the monotonic clock and computes the local time on POSIX systems. */

/* Dates after 2038 with a 32-bit glibc, since 2.34.  Only here: APR, OpenSSL and the users of libpaddock pass times of
 * the size that their system has chosen. */
#if defined(_FILE_OFFSET_BITS) && !defined(_TIME_BITS)
#define _TIME_BITS 64
#endif

#include "base/plat.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <time.h>

#include "base/plat_zone.h"
#include "base/status.h"

/* Linux stops CLOCK_MONOTONIC while the machine is suspended. */
#ifdef __linux__
#define ELAPSED_CLOCK CLOCK_BOOTTIME
#else
#define ELAPSED_CLOCK CLOCK_MONOTONIC
#endif

int64_t plat_monotonic_ns(void)
{
    struct timespec now;
    int failed = clock_gettime(ELAPSED_CLOCK, &now);

    ZK_ASSERT(failed == 0);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

/* True if TZ starts like a POSIX rule, with a name and an offset: "WET0WEST", "<+00>0". */
static bool is_zone_rule(const char *tz)
{
    const char *at = tz;

    if (*tz == '<' && strchr(tz, '>') != NULL)
        at = strchr(tz, '>') + 1;
    else
        while (isalpha((unsigned char)*at))
            at++;
    return at - tz >= 3 && isdigit((unsigned char)at[*at == '+' || *at == '-' ? 1 : 0]);
}

/* The C library silently uses UTC for a zone that it cannot find. */
static bool is_zone_known(void)
{
    static const char *const need_no_file[] = {"", "UTC", "GMT", "Etc/UTC", "Etc/GMT", "/etc/localtime"};
    const char *tz = getenv("TZ");
    const char *dir = getenv("TZDIR");
    struct stat info;
    char path[1024];

    if (tz == NULL)
        return true;
    if (*tz == ':')
        tz++;
    for (size_t i = 0; i < sizeof(need_no_file) / sizeof(need_no_file[0]); i++)
        if (strcasecmp(tz, need_no_file[i]) == 0)
            return true;
    if (dir == NULL || *dir == '\0')
        dir = "/usr/share/zoneinfo";
    return is_zone_rule(tz) || (snprintf(path, sizeof(path), "%s/%s", dir, tz) < (int)sizeof(path) &&
                                stat(*tz == '/' ? tz : path, &info) == 0 && S_ISREG(info.st_mode));
}

bool plat_local_time(plat_local_time_t *local, int64_t wall_ms)
{
    /* rounded down, also before 1970 */
    int64_t seconds = wall_ms / 1000 - (wall_ms % 1000 < 0 ? 1 : 0);
    time_t when = (time_t)seconds;
    struct tm parts;

    if (when != seconds || localtime_r(&when, &parts) == NULL)
        return false;
    local->year = parts.tm_year + 1900;
    local->month = parts.tm_mon + 1;
    local->day = parts.tm_mday;
    local->weekday = parts.tm_wday;
    local->hour = parts.tm_hour;
    local->minute = parts.tm_min;
    local->second = parts.tm_sec;
    if (parts.tm_gmtoff == 0 && !is_zone_known())
        memcpy(local->zone, PLAT_ZONE_UNKNOWN, sizeof(PLAT_ZONE_UNKNOWN));
    else if (strftime(local->zone, sizeof(local->zone), "%Z", &parts) == 0 || !isalpha((unsigned char)local->zone[0]))
        plat_zone_print_offset(local->zone, (int)(parts.tm_gmtoff / 60));
    return true;
}
