/* moment.c -- reads the moments that users type: a zxid, a local or UTC time, or a time ago.
 *
 * Each form in which one of our programs prints a time is among them, so that it can be pasted. */
#include "base/moment.h"

#include <stdlib.h>
#include <string.h>
#include <apr_time.h>

#include "base/plat.h"

#define DAY_MS INT64_C(86400000)

enum {
    /* Milliseconds since 1970 have so many digits from 2001 to 2286; no other number is a time. */
    MS_DIGITS = 13,
    NAME_CHARS = 3 /* of a weekday or month */
};

/* What a calendar and a clock show. */
typedef struct shown {
    int year, month, day;
    int hour, minute, second, ms;
    bool has_offset;
    int minutes_east;           /* if HAS_OFFSET */
    char zone[PLAT_ZONE_BYTES]; /* else the name of the user's zone, or "" */
} shown_t;

/* ---- characters ---- */

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* Read a number of exactly DIGITS digits at *AT, from MIN to MAX, and move past it. */
static bool take_number(const char **at, int digits, int min, int max, int *number)
{
    *number = 0;
    for (; digits > 0; digits--, (*at)++) {
        if (!is_digit(**at))
            return false;
        *number = *number * 10 + (**at - '0');
    }
    return *number >= min && *number <= max;
}

static bool take_char(const char **at, char c)
{
    if (**at != c)
        return false;
    (*at)++;
    return true;
}

/* Read a number of one or two digits. */
static bool take_short_number(const char **at, int min, int max, int *number)
{
    return is_digit(**at) && take_number(at, is_digit((*at)[1]) ? 2 : 1, min, max, number);
}

static bool take_text(const char **at, const char *text)
{
    if (strncmp(*at, text, strlen(text)) != 0)
        return false;
    *at += strlen(text);
    return true;
}

/* Read one of the COUNT NAMES; *NUMBER counts from 1. */
static bool take_name(const char **at, const char names[][NAME_CHARS + 1], int count, int *number)
{
    for (*number = 1; *number <= count; (*number)++)
        if (take_text(at, names[*number - 1]))
            return true;
    return false;
}

/* ---- numbers ---- */

static bool read_ms(zk_moment_t *moment, const char *text)
{
    if (strlen(text) != MS_DIGITS || strspn(text, "0123456789") != MS_DIGITS)
        return false;
    moment->time_ms = strtoll(text, NULL, 10);
    return true;
}

static bool read_zxid(zk_moment_t *moment, const char *text)
{
    char *end;

    if (text[0] != '0' || (text[1] != 'x' && text[1] != 'X') || strlen(text) > 18)
        return false;
    moment->is_zxid = true;
    moment->zxid = (int64_t)strtoull(text + 2, &end, 16);
    return *end == '\0' && end > text + 2 && text[2] != '-' && text[2] != '+' &&
           moment->zxid >= 0;
}

/* "-1h30m" before NOW_MS. */
static bool read_ago(zk_moment_t *moment, const char *text, int64_t now_ms)
{
    static const char units[] = "wdhms";
    static const int64_t unit_ms[] = {7 * DAY_MS, DAY_MS, 3600000, 60000, 1000};
    const char *at = text + 1;

    if (text[0] != '-' || *at == '\0')
        return false;
    moment->time_ms = now_ms;
    while (*at != '\0') {
        const char *unit;
        int64_t number = 0;

        if (!is_digit(*at))
            return false;
        for (; is_digit(*at); at++)
            if ((number = number * 10 + (*at - '0')) > 1000000)
                return false;
        unit = *at != '\0' ? strchr(units, *at) : NULL;
        if (unit == NULL)
            return false;
        moment->time_ms -= number * unit_ms[unit - units];
        at++;
    }
    return moment->time_ms >= 0;
}

/* ---- dates and clocks ---- */

/* Days from 1970 to a date of the Gregorian calendar. */
static int64_t days_to(int year, int month, int day)
{
    static const int before[] = {0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334};
    int64_t past = year - 1;
    bool is_leap = (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;

    return past * 365 + past / 4 - past / 100 + past / 400 - 719162 + before[month - 1] +
           (is_leap && month > 2 ? 1 : 0) + day - 1;
}

static bool is_in_calendar(const shown_t *shown)
{
    int64_t next_month = days_to(shown->year + shown->month / 12, shown->month % 12 + 1, 1);

    return days_to(shown->year, shown->month, shown->day) < next_month;
}

/* The milliseconds of SHOWN if its clock were in Greenwich. */
static int64_t as_utc(const shown_t *shown)
{
    return days_to(shown->year, shown->month, shown->day) * DAY_MS +
           ((shown->hour * 60 + shown->minute) * INT64_C(60) + shown->second) * 1000 + shown->ms;
}

static bool take_seconds(const char **at, shown_t *shown)
{
    int scale;

    if (!take_number(at, 2, 0, 59, &shown->second))
        return false;
    if (!take_char(at, '.') && !take_char(at, ','))
        return true;
    if (!is_digit(**at))
        return false;
    for (scale = 100; is_digit(**at); scale /= 10, (*at)++)
        shown->ms += (**at - '0') * scale;
    return true;
}

/* [H]H:MM[:SS[.mmm]][ AM] */
static bool take_clock(const char **at, shown_t *shown)
{
    bool is_afternoon;

    if (!take_short_number(at, 0, 23, &shown->hour) || !take_char(at, ':') ||
        !take_number(at, 2, 0, 59, &shown->minute) ||
        (take_char(at, ':') && !take_seconds(at, shown)))
        return false;
    is_afternoon = take_text(at, " PM");
    if (!is_afternoon && !take_text(at, " AM"))
        return true;
    if (shown->hour < 1 || shown->hour > 12)
        return false;
    shown->hour = shown->hour % 12 + (is_afternoon ? 12 : 0);
    return true;
}

/* +01:00 or +0100 */
static bool take_offset(const char **at, shown_t *shown)
{
    int sign = *(*at)++ == '-' ? -1 : 1;
    int hours;
    int minutes;

    if (!take_number(at, 2, 0, 14, &hours))
        return false;
    (void)take_char(at, ':');
    if (!take_number(at, 2, 0, 59, &minutes))
        return false;
    shown->has_offset = true;
    shown->minutes_east = sign * (hours * 60 + minutes);
    return true;
}

/* Z, UTC, GMT, +01:00, GMT+01:00, or a name such as CET; perhaps after a blank. */
static bool take_zone(const char **at, shown_t *shown)
{
    size_t length;

    (void)take_char(at, ' ');
    length = strspn(*at, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");
    if (length >= sizeof(shown->zone))
        return false;
    memcpy(shown->zone, *at, length);
    *at += length;
    shown->has_offset = strcmp(shown->zone, "Z") == 0 || strcmp(shown->zone, "z") == 0 ||
                        strcmp(shown->zone, "UTC") == 0 || strcmp(shown->zone, "GMT") == 0;
    if ((length == 0 || shown->has_offset) && (**at == '+' || **at == '-'))
        return take_offset(at, shown);
    return length > 0;
}

/* The rest of a text: a clock, and perhaps a zone. */
static bool read_clock_and_zone(const char *text, shown_t *shown)
{
    return take_clock(&text, shown) && (*text == '\0' || (take_zone(&text, shown) && *text == '\0'));
}

/* 2026-12-24[ 02:40:05[ ZONE]] */
static bool read_iso(const char *text, shown_t *shown)
{
    if (!take_number(&text, 4, 1970, 9999, &shown->year) || !take_char(&text, '-') ||
        !take_number(&text, 2, 1, 12, &shown->month) || !take_char(&text, '-') ||
        !take_number(&text, 2, 1, 31, &shown->day))
        return false;
    if (*text != '\0' && !take_char(&text, 'T') && !take_char(&text, 't') && !take_char(&text, ' '))
        return false;
    return *text == '\0' || read_clock_and_zone(text, shown);
}

/* Thu Dec 24 02:40:05 CET 2026: Java's Date, and the program date. */
static bool read_java(const char *text, shown_t *shown)
{
    int weekday;

    if (!take_name(&text, apr_day_snames, 7, &weekday) || !take_char(&text, ' ') ||
        !take_name(&text, apr_month_snames, 12, &shown->month) || !take_char(&text, ' '))
        return false;
    (void)take_char(&text, ' ');
    return take_short_number(&text, 1, 31, &shown->day) && take_char(&text, ' ') &&
           take_clock(&text, shown) && take_zone(&text, shown) && take_char(&text, ' ') &&
           take_number(&text, 4, 1970, 9999, &shown->year) && *text == '\0';
}

/* Thu, 24 Dec 2026 02:40:05 GMT */
static bool read_http(const char *text, shown_t *shown)
{
    int weekday;

    return take_name(&text, apr_day_snames, 7, &weekday) && take_text(&text, ", ") &&
           take_short_number(&text, 1, 31, &shown->day) && take_char(&text, ' ') &&
           take_name(&text, apr_month_snames, 12, &shown->month) && take_char(&text, ' ') &&
           take_number(&text, 4, 1970, 9999, &shown->year) && take_char(&text, ' ') &&
           read_clock_and_zone(text, shown);
}

/* 12/24/26, 2:40:05 AM CET: the dump of a transaction log.  Without AM or PM the text is of another
 * country, where the day may come first. */
static bool read_american(const char *text, shown_t *shown)
{
    if (!take_short_number(&text, 1, 12, &shown->month) || !take_char(&text, '/') ||
        !take_short_number(&text, 1, 31, &shown->day) || !take_char(&text, '/') ||
        !take_number(&text, 2, 0, 99, &shown->year) || !take_text(&text, ", "))
        return false;
    shown->year += shown->year < 70 ? 2000 : 1900;
    return (strstr(text, " AM") != NULL || strstr(text, " PM") != NULL) &&
           read_clock_and_zone(text, shown);
}

/* ---- the user's clock ---- */

/* How far the user's clock is ahead of UTC at TIME_MS; LOCAL is what it shows. */
static int64_t ahead_ms(plat_local_time_t *local, int64_t time_ms)
{
    shown_t shown = {0};

    if (!plat_local_time(local, time_ms)) {
        *local->zone = '\0';
        return 0;
    }
    shown.year = local->year;
    shown.month = local->month;
    shown.day = local->day;
    shown.hour = local->hour;
    shown.minute = local->minute;
    shown.second = local->second;
    shown.ms = (int)((time_ms % 1000 + 1000) % 1000);
    return as_utc(&shown) - time_ms;
}

/* When the clock showed SHOWN, DAYS_EARLIER before its date.  Of an hour that comes twice it is the
 * first, unless the zone's name says otherwise.  False for the name of another zone than the user's:
 * such names are ambiguous. */
static bool find_time(int64_t *time_ms, const shown_t *shown, int days_earlier)
{
    int64_t clock_ms = as_utc(shown) - days_earlier * DAY_MS;
    plat_local_time_t local;
    int side;

    if (shown->has_offset) {
        *time_ms = clock_ms - shown->minutes_east * INT64_C(60000);
        return true;
    }
    for (side = -1; side <= 1; side += 2) { /* before and after a change of the clock */
        int64_t ahead = ahead_ms(&local, clock_ms + side * DAY_MS);

        *time_ms = clock_ms - ahead;
        if (ahead_ms(&local, *time_ms) == ahead &&
            (*shown->zone == '\0' || strcmp(shown->zone, local.zone) == 0))
            return true;
    }
    *time_ms = clock_ms - ahead_ms(&local, clock_ms - DAY_MS); /* an hour that the clock skipped */
    return *shown->zone == '\0';
}

static bool read_date(zk_moment_t *moment, const char *text)
{
    static bool (*const forms[])(const char *, shown_t *) = {read_iso, read_java, read_http,
                                                             read_american};
    size_t i;

    for (i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        shown_t shown = {0};

        if (forms[i](text, &shown))
            return is_in_calendar(&shown) && find_time(&moment->time_ms, &shown, 0);
    }
    return false;
}

/* The last time before NOW_MS that the clock showed TEXT. */
static bool read_clock(zk_moment_t *moment, const char *text, int64_t now_ms)
{
    shown_t shown = {0};
    plat_local_time_t today;
    int days;

    if (!plat_local_time(&today, now_ms) || !read_clock_and_zone(text, &shown))
        return false;
    shown.year = today.year;
    shown.month = today.month;
    shown.day = today.day;
    for (days = -1; days <= 2; days++) /* another zone may have another date */
        if (find_time(&moment->time_ms, &shown, days) && moment->time_ms <= now_ms)
            return true;
    return false;
}

bool zk_moment_read(zk_moment_t *moment, const char *text, int64_t now_ms)
{
    memset(moment, 0, sizeof(*moment));
    if (strcmp(text, "now") == 0) {
        moment->time_ms = now_ms;
        return true;
    }
    if (read_zxid(moment, text))
        return true;
    moment->is_zxid = false;
    return read_ms(moment, text) || read_ago(moment, text, now_ms) || read_date(moment, text) ||
           read_clock(moment, text, now_ms);
}
