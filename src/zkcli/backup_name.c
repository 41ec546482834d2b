/* backup_name.c -- builds and recognizes the file names of backup-job. */
#include "zkcli/backup_name.h"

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
