/* backup_name.c -- builds and recognizes the file names of backup-job. */
#include "zkcli/backup/backup_name.h"

#include <string.h>
#include <apr_fnmatch.h>
#include <apr_strings.h>
#include <apr_time.h>

#include "base/plat.h"

#define PREFIX "paddock-"
#define D2 "[0-9][0-9]"
#define X2 "[0-9a-f][0-9a-f]"
#define STEM PREFIX D2 D2 D2 D2 "T" D2 D2 D2 "." D2 "[0-9]Z"

enum { STAMP_BYTES = sizeof("20261224T030000.123Z") };

static void format_stamp(char stamp[STAMP_BYTES], int64_t time_ms)
{
    apr_time_exp_t time;

    (void)apr_time_exp_gmt(&time, time_ms > 0 ? time_ms * 1000 : 0);
    apr_snprintf(stamp, STAMP_BYTES, "%04d%02d%02dT%02d%02d%02d.%03dZ", time.tm_year + 1900, time.tm_mon + 1,
                 time.tm_mday, time.tm_hour, time.tm_min, time.tm_sec, time.tm_usec / 1000);
}

const char *zk_backup_name(zk_backup_kind_t kind, int64_t time_ms, apr_pool_t *pool)
{
    char stamp[STAMP_BYTES];
    unsigned token = 0;

    format_stamp(stamp, time_ms);
    if (kind != ZK_BACKUP_PARTIAL)
        return apr_pstrcat(pool, PREFIX, stamp, kind == ZK_BACKUP_EMPTY ? "-empty" : "", ".gz", NULL);
    (void)plat_random_bytes(&token, sizeof(token)); /* the timers of several machines can fire together */
    return apr_psprintf(pool, "partial-" PREFIX "%s-%08x.gz", stamp, token);
}

zk_backup_kind_t zk_backup_name_kind(const char *name)
{
    if (apr_fnmatch(STEM ".gz", name, 0) == APR_SUCCESS)
        return ZK_BACKUP_DATA;
    if (apr_fnmatch(STEM "-empty.gz", name, 0) == APR_SUCCESS)
        return ZK_BACKUP_EMPTY;
    /* backup_file.c and rclone append their own suffixes */
    return apr_fnmatch("partial-" STEM "-" X2 X2 X2 X2 ".gz*", name, 0) == APR_SUCCESS ? ZK_BACKUP_PARTIAL
                                                                                       : ZK_BACKUP_FOREIGN;
}

static int number_at(const char *digits, int count)
{
    int number = 0;

    while (count-- > 0)
        number = 10 * number + (*digits++ - '0');
    return number;
}

int64_t zk_backup_name_time_ms(const char *name)
{
    const char *stamp = strstr(name, PREFIX) + strlen(PREFIX);
    apr_time_exp_t parts = {.tm_year = number_at(stamp, 4) - 1900,
                            .tm_mon = number_at(stamp + 4, 2) - 1,
                            .tm_mday = number_at(stamp + 6, 2),
                            .tm_hour = number_at(stamp + 9, 2),
                            .tm_min = number_at(stamp + 11, 2),
                            .tm_sec = number_at(stamp + 13, 2),
                            .tm_usec = 1000 * number_at(stamp + 16, 3)};
    apr_time_t time;

    if (parts.tm_mon < 0 || parts.tm_mon > 11 || apr_time_exp_gmt_get(&time, &parts) != APR_SUCCESS)
        return 0;
    return apr_time_as_msec(time);
}

const char *zk_backup_name_time_text(const char *name, apr_pool_t *pool)
{
    const char *at = strstr(name, PREFIX) + strlen(PREFIX);

    return apr_psprintf(pool, "%.4s-%.2s-%.2s %.2s:%.2s:%.2s UTC", at, at + 4, at + 6, at + 9, at + 11, at + 13);
}

int zk_backup_name_compare(const char *name, int64_t time_ms)
{
    char stamp[STAMP_BYTES];

    format_stamp(stamp, time_ms);
    return strncmp(strstr(name, PREFIX) + strlen(PREFIX), stamp, STAMP_BYTES - 1);
}

bool zk_backup_name_is_gzip(const char *path)
{
    return apr_fnmatch("*.gz", path, 0) == APR_SUCCESS;
}
