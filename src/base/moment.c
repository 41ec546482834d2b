/* moment.c -- reads the moments that users type or paste: a zxid, a local or UTC time, or a time ago.
 *
 * Each form in which one of our programs prints a time is among them.  A date and a clock are read as parts in any
 * order, each at most once.  Nothing is guessed, because a restore goes to the moment that was read. */
#include "base/moment.h"

#include <stdlib.h>
#include <string.h>
#include <apr_cstr.h>
#include <apr_lib.h>

#include "base/plat.h"
#include "base/plat_zone.h"

#define DAY_MS INT64_C(86400000)
#define COUNT(array) ((int)(sizeof(array) / sizeof((array)[0])))
#define DIGITS "0123456789"

enum {
    TEXT_BYTES_MAX = 128,
    MS_DIGITS = 13, /* of the milliseconds since 1970, from 2001 to 2286 */
    LEAP_YEARS_APART_MAX = 8
};

static const char no_time[] = "is not a time or a zxid; write it as " ZK_MOMENT_EXAMPLES;
static const char bare_number[] = "is ambiguous: write a zxid in hexadecimal (0x100000005), seconds since 1970 after @ "
                                  "(@1798080005), a time ago with its unit (-5m), a date as 2026-12-24";
static const char bare_span[] = "is ambiguous: write a time ago as -2h or '2h ago', a time of day as 02:00";
static const char bare_day[] = "is ambiguous: add the time of day, as in 'yesterday 14:00', or write -24h";
static const char day_or_month[] = "is ambiguous, since day, month and year have another order in each country: write "
                                   "the date as YYYY-MM-DD";
static const char other_day[] = "is ambiguous, since that date is on another day of the week: leave the weekday out";
static const char other_zone[] = "has no zone of this machine at that date, and names of zones are ambiguous: write "
                                 "UTC or the UTC offset, as in 02:40+01:00";
static const char unknown_zone[] = "is a local time, but the time zone in TZ is unknown: correct TZ, install tzdata, "
                                   "or add the UTC offset, as in 02:40+01:00";
static const char repeated_hour[] = "is ambiguous, since the clock was set back and showed this twice: add the UTC "
                                    "offset, as in 02:40+01:00, or the name of the zone";

/* What a calendar and a clock show. */
typedef struct shown {
    int year, month, day; /* 0: not given */
    int days_ago;         /* of today and yesterday; -1: not given */
    int weekday;          /* Monday is 1; 0: not given */
    bool has_clock;
    int64_t clock_ms;
    bool has_offset;
    int minutes_east;           /* if HAS_OFFSET */
    char zone[PLAT_ZONE_BYTES]; /* else the name of the user's zone, or "" */
    const char *why;            /* a part is ambiguous */
} shown_t;

/* ---- characters: each function moves *AT past what it has read ---- */

/* Read all digits, which must be from FEWEST to MOST. */
static bool take_number(const char **at, size_t fewest, size_t most, int *number)
{
    size_t digits = strspn(*at, DIGITS);

    if (digits < fewest || digits > most)
        return false;
    for (*number = 0; digits > 0; digits--)
        *number = *number * 10 + (*(*at)++ - '0');
    return true;
}

static bool take_char(const char **at, const char *choices)
{
    if (**at == '\0' || strchr(choices, **at) == NULL)
        return false;
    (*at)++;
    return true;
}

static size_t count_letters(const char *text)
{
    return strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");
}

/* Read all letters, perhaps after a blank, if they are one of WORDS, which blanks separate. */
static bool take_word(const char **at, const char *words)
{
    const char *word = *at + (**at == ' ' ? 1 : 0);
    size_t length = count_letters(word);

    for (; *words != '\0'; words += strspn(words, " ")) {
        if (count_letters(words) == length && apr_cstr_casecmpn(words, word, length) == 0) {
            *at = word + length;
            return true;
        }
        words += count_letters(words);
    }
    return false;
}

/* The bytes of the blank at TEXT; 0: there is none.  Java and browsers put no-break spaces into times. */
static size_t count_blank(const char *text)
{
    if (strncmp(text, "\xc2\xa0", 2) == 0)
        return 2;
    return strncmp(text, "\xe2\x80\xaf", 3) == 0 ? 3 : apr_isspace(*text) ? 1 : 0;
}

/* Copy TEXT with single blanks, and without what was pasted around it. */
static bool tidy(char to[TEXT_BYTES_MAX], const char *text)
{
    static const char around[] = " '\"[],";
    size_t length = 0;

    while (*text != '\0' && length < TEXT_BYTES_MAX - 1) {
        size_t blank = count_blank(text);
        char c = (char)(blank > 0 ? ' ' : *text);

        text += blank > 0 ? blank : 1;
        if (length == 0 ? strchr(around, c) == NULL : c != ' ' || to[length - 1] != ' ')
            to[length++] = c;
    }
    while (length > 0 && strchr(around, to[length - 1]) != NULL)
        length--;
    to[length] = '\0';
    return *text == '\0';
}

/* ---- lengths of time ---- */

static bool take_span(const char **at, int64_t *span_ms)
{
    static const struct {
        const char *words;
        int64_t ms;
    } units[] = {{"w week weeks", 7 * DAY_MS},           {"d day days", DAY_MS},
                 {"h hr hrs hour hours", 3600000},       {"m min mins minute minutes", 60000},
                 {"s sec secs second seconds", 1000},    {"ms", 1}};

    *span_ms = 0;
    do {
        int number = 1, unit = 0;

        if (!take_word(at, "a an") && !take_number(at, 1, 7, &number))
            return false;
        while (unit < COUNT(units) && !take_word(at, units[unit].words))
            unit++;
        if (unit == COUNT(units) || (*at)[-1] == 'M') /* which is a month to some programs */
            return false;
        *span_ms += number * units[unit].ms;
    } while (apr_isdigit(**at) || (**at == ' ' && apr_isdigit((*at)[1]) && take_char(at, " ")));
    return true;
}

bool zk_moment_read_span(int64_t *span_ms, const char *text)
{
    return strlen(text) < TEXT_BYTES_MAX && take_span(&text, span_ms) && *text == '\0';
}

/* ---- the parts of a date and a clock; after false, *AT and *SHOWN are thrown away ---- */

static bool lacks_date(const shown_t *shown)
{
    return shown->day == 0 && shown->days_ago < 0;
}

/* 2026-12-24, and the T before a clock. */
static bool take_year_first(const char **at, shown_t *shown)
{
    if (!lacks_date(shown) || !take_number(at, 4, 4, &shown->year) || !take_char(at, "-/.") ||
        !take_number(at, 1, 2, &shown->month) || !take_char(at, "-/.") || !take_number(at, 1, 2, &shown->day))
        return false;
    if (count_letters(*at) <= 1)
        (void)take_char(at, "Tt_");
    return shown->year > 0 && shown->day > 0;
}

/* 24.12.2026, 24/12/2026, 12/24/2026; 12/24/26 if the clock is American too. */
static bool take_year_last(const char **at, shown_t *shown)
{
    const char *start = *at;
    int first = 0, second = 0;
    bool is_day_first = false;

    if (!lacks_date(shown) || !take_number(at, 1, 2, &first) || !take_char(at, "-/.") ||
        !take_number(at, 1, 2, &second) || !take_char(at, "-/."))
        return false;
    if (take_number(at, 4, 4, &shown->year)) {
        is_day_first = start[strspn(start, DIGITS)] == '.' || first > 12;
        if (!is_day_first && second <= 12 && first != second)
            shown->why = day_or_month;
    } else if (take_number(at, 2, 2, &shown->year)) {
        shown->year += shown->year < 70 ? 2000 : 1900;
        if (start[strspn(start, DIGITS)] != '/' || (strstr(*at, " AM") == NULL && strstr(*at, " PM") == NULL))
            shown->why = day_or_month;
    }
    shown->day = is_day_first ? first : second;
    shown->month = is_day_first ? second : first;
    return shown->year > 0 && shown->day > 0;
}

static bool take_month(const char **at, shown_t *shown)
{
    static const char *const names[] = {"jan january",        "feb february", "mar march",    "apr april",
                                        "may",                "jun june",     "jul july",     "aug august",
                                        "sep sept september", "oct october",  "nov november", "dec december"};

    for (shown->month = 1; shown->month <= COUNT(names); shown->month++)
        if (take_word(at, names[shown->month - 1]))
            return true;
    return false;
}

/* Dec 24, or 24 Dec; the year is a part of its own, since Java puts it after the clock. */
static bool take_named_date(const char **at, shown_t *shown)
{
    if (!lacks_date(shown))
        return false;
    if (take_month(at, shown))
        return take_char(at, " ") && take_number(at, 1, 2, &shown->day) && shown->day > 0;
    return take_number(at, 1, 2, &shown->day) && shown->day > 0 && take_month(at, shown);
}

static bool take_year(const char **at, shown_t *shown)
{
    return shown->day > 0 && shown->year == 0 && take_number(at, 4, 4, &shown->year) && shown->year > 0;
}

static bool take_day_word(const char **at, shown_t *shown)
{
    static const char *const weekdays[] = {"mon monday", "tue tuesday",  "wed wednesday", "thu thursday",
                                           "fri friday", "sat saturday", "sun sunday"};

    for (int i = 0; shown->weekday == 0 && i < COUNT(weekdays); i++)
        if (take_word(at, weekdays[i])) {
            shown->weekday = i + 1;
            return true;
        }
    if (!lacks_date(shown))
        return take_word(at, "at");
    shown->days_ago = take_word(at, "yesterday") ? 1 : 0;
    return shown->days_ago == 1 || take_word(at, "today");
}

/* The milliseconds of a fraction of a second, if there is one. */
static int take_fraction(const char **at)
{
    int ms = 0;

    if (**at == '\0' || !apr_isdigit((*at)[1]) || !take_char(at, ".,"))
        return 0;
    for (int scale = 100; apr_isdigit(**at); scale /= 10)
        ms += (*(*at)++ - '0') * scale;
    return ms;
}

/* [H]H:MM[:SS[.mmm]][ AM], or 2pm */
static bool take_clock(const char **at, shown_t *shown)
{
    int hour = 0, minute = 0, second = 0, ms = 0;
    bool has_minute, is_afternoon;

    if (shown->has_clock || !take_number(at, 1, 2, &hour))
        return false;
    has_minute = take_char(at, ":");
    if (has_minute && !take_number(at, 2, 2, &minute))
        return false;
    if (has_minute && take_char(at, ":")) {
        if (!take_number(at, 2, 2, &second))
            return false;
        ms = take_fraction(at);
    }
    is_afternoon = take_word(at, "pm");
    if (is_afternoon || take_word(at, "am"))
        hour = hour < 1 || hour > 12 ? 24 : hour % 12 + (is_afternoon ? 12 : 0);
    else if (!has_minute)
        return false;
    shown->has_clock = true;
    shown->clock_ms = ((hour * 60 + minute) * INT64_C(60) + second) * 1000 + ms;
    return hour < 24 && minute < 60 && second < 60;
}

/* +01:00, +0100, +01 or +1 */
static bool take_offset(const char **at, shown_t *shown)
{
    int sign = **at == '-' ? -1 : 1;
    int hours = 0, minutes = 0;

    if (!take_char(at, "+-"))
        return false;
    if (take_number(at, 4, 4, &hours)) {
        minutes = hours % 100;
        hours /= 100;
    } else if (!take_number(at, 1, 2, &hours) || (take_char(at, ":") && !take_number(at, 2, 2, &minutes))) {
        return false;
    }
    shown->minutes_east = sign * (hours * 60 + minutes);
    return hours <= 14 && minutes < 60;
}

/* Z, UTC, GMT, +01:00, GMT+01:00, or a name such as CET. */
static bool take_zone(const char **at, shown_t *shown)
{
    size_t length = count_letters(*at);

    if (!shown->has_clock || shown->has_offset || *shown->zone != '\0' || length >= sizeof(shown->zone))
        return false;
    shown->has_offset = length == 0 || take_word(at, "z utc gmt");
    if (shown->has_offset)
        return (length > 0 && **at != '+' && **at != '-') || take_offset(at, shown);
    memcpy(shown->zone, *at, length);
    *at += length;
    return true;
}

static bool read_parts(shown_t *shown, const char *text)
{
    static bool (*const parts[])(const char **, shown_t *) = {
        take_year_first, take_year_last, take_named_date, take_clock, take_year, take_day_word, take_zone};

    *shown = (shown_t){.days_ago = -1};
    for (int i = 0; *text != '\0';) {
        shown_t more = *shown;
        const char *at = text;

        if (parts[i](&at, &more)) {
            *shown = more;
            text = at + strspn(at, " ,");
            i = 0;
        } else if (++i == COUNT(parts)) {
            return false;
        }
    }
    return shown->day > 0 || (shown->weekday == 0 && (shown->has_clock || shown->days_ago >= 0));
}

/* ---- the calendar, and the user's clock ---- */

/* Days from 1970 to a date of the Gregorian calendar. */
static int64_t days_to(int year, int month, int day)
{
    static const int before[] = {0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334};
    int64_t past = year - 1;
    bool is_leap = (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;

    return past * 365 + past / 4 - past / 100 + past / 400 - 719162 + before[month - 1] +
           (is_leap && month > 2 ? 1 : 0) + day - 1;
}

static bool is_in_calendar(int year, int month, int day)
{
    return year >= 1970 && month >= 1 && month <= 12 &&
           days_to(year, month, day) < days_to(year + month / 12, month % 12 + 1, 1);
}

/* How far the user's clock is ahead of UTC at TIME_MS; LOCAL is what it shows. */
static int64_t ahead_ms(plat_local_time_t *local, int64_t time_ms)
{
    if (!plat_local_time(local, time_ms)) {
        *local = (plat_local_time_t){.year = 1970};
        return 0;
    }
    return days_to(local->year, local->month, local->day) * DAY_MS +
           ((local->hour * 60 + local->minute) * INT64_C(60) + local->second) * 1000 +
           (time_ms % 1000 + 1000) % 1000 - time_ms;
}

/* Put into TIMES, in their order, when the clock showed SHOWN on day DAYS since 1970.  Returns their number: two in an
 * hour that is repeated, none with the name of another zone than the user's. */
static int find_times(int64_t times[2], const shown_t *shown, int64_t days)
{
    int64_t clock_ms = days * DAY_MS + shown->clock_ms;
    plat_local_time_t local;
    int count = 0;

    times[0] = clock_ms - shown->minutes_east * INT64_C(60000);
    if (shown->has_offset)
        return 1;
    for (int side = -1; side <= 1; side += 2) { /* before and after a change of the clock */
        int64_t ahead = ahead_ms(&local, clock_ms + side * DAY_MS);

        if (ahead_ms(&local, clock_ms - ahead) == ahead && (count == 0 || times[0] != clock_ms - ahead) &&
            (*shown->zone == '\0' || apr_cstr_casecmp(shown->zone, local.zone) == 0))
            times[count++] = clock_ms - ahead;
    }
    if (count == 0 && *shown->zone == '\0') /* an hour that the clock skipped */
        times[count++] = clock_ms - ahead_ms(&local, clock_ms - DAY_MS);
    return count;
}

/* This function and the next ones return why they fail, or NULL. */
static const char *find_on_day(int64_t *time_ms, const shown_t *shown, int64_t days)
{
    int64_t times[2] = {0, 0};
    int count = find_times(times, shown, days);

    *time_ms = times[0];
    return count == 0 ? other_zone : count == 2 && shown->has_clock ? repeated_hour : NULL;
}

/* The last time up to NOW_MS, which is on day TODAY, that the clock showed SHOWN. */
static const char *find_last_clock(int64_t *time_ms, const shown_t *shown, int64_t today, int64_t now_ms)
{
    int64_t times[2] = {0, 0};

    for (int64_t days = today; days >= today - 2; days--)
        for (int i = find_times(times, shown, days) - 1; i >= 0; i--)
            if (times[i] <= now_ms) {
                *time_ms = times[i];
                return NULL;
            }
    return other_zone;
}

static const char *find_time(int64_t *time_ms, const shown_t *shown, int64_t now_ms)
{
    plat_local_time_t local;
    int64_t ahead = ahead_ms(&local, now_ms);
    int64_t today = (now_ms + (shown->has_offset ? shown->minutes_east * INT64_C(60000) : ahead)) / DAY_MS;
    int year = shown->year;
    int64_t days;

    if (shown->why != NULL)
        return shown->why;
    if (!shown->has_offset && strcmp(local.zone, PLAT_ZONE_UNKNOWN) == 0)
        return unknown_zone;
    if (shown->days_ago >= 0)
        return shown->has_clock ? find_on_day(time_ms, shown, today - shown->days_ago) : bare_day;
    if (shown->day == 0)
        return find_last_clock(time_ms, shown, today, now_ms);
    for (int last = local.year + 1; year == 0 && last >= local.year - LEAP_YEARS_APART_MAX; last--)
        if (is_in_calendar(last, shown->month, shown->day) && days_to(last, shown->month, shown->day) <= today)
            year = last;
    if (!is_in_calendar(year, shown->month, shown->day))
        return no_time;
    days = days_to(year, shown->month, shown->day); /* 1970 began on a Thursday */
    return shown->weekday == 0 || shown->weekday == (days + 3) % 7 + 1 ? find_on_day(time_ms, shown, days) : other_day;
}

/* ---- all forms ---- */

static bool is_all(const char *text, const char *digits, size_t most)
{
    return *text != '\0' && text[strspn(text, digits)] == '\0' && strlen(text) <= most;
}

static const char *read_time(int64_t *time_ms, const char *text, int64_t now_ms)
{
    const char *at = text;
    bool is_ago = take_char(&at, "-");
    int64_t span_ms = 0;
    shown_t shown;

    if (text[0] == '@' && is_all(text + 1, DIGITS, MS_DIGITS - 3)) {
        *time_ms = strtoll(text + 1, NULL, 10) * 1000;
        return NULL;
    }
    if (is_all(at, DIGITS, TEXT_BYTES_MAX)) {
        *time_ms = strtoll(at, NULL, 10);
        return !is_ago && strlen(at) == MS_DIGITS ? NULL : bare_number;
    }
    if (apr_cstr_casecmp(text, "now") == 0) {
        *time_ms = now_ms;
        return NULL;
    }
    if (take_span(&at, &span_ms)) {
        is_ago = take_word(&at, "ago") || is_ago;
        *time_ms = now_ms - span_ms;
        return *at != '\0' || *time_ms < 0 ? no_time : is_ago ? NULL : bare_span;
    }
    return read_parts(&shown, text) ? find_time(time_ms, &shown, now_ms) : no_time;
}

bool zk_moment_read(zk_moment_t *moment, const char *text, int64_t now_ms)
{
    char own[TEXT_BYTES_MAX];

    *moment = (zk_moment_t){.why = no_time};
    if (!tidy(own, text))
        return false;
    moment->is_zxid = apr_cstr_casecmpn(own, "0x", 2) == 0 && is_all(own + 2, DIGITS "abcdefABCDEF", 16);
    if (moment->is_zxid) {
        moment->zxid = (int64_t)strtoull(own + 2, NULL, 16);
        moment->why = moment->zxid >= 0 ? NULL : no_time;
    } else {
        moment->why = read_time(&moment->time_ms, own, now_ms);
    }
    return moment->why == NULL;
}
