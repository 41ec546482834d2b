/* backup_retention.c -- decides which files backup-job deletes after it has stored a backup. */
#include "zkcli/backup/backup_retention.h"

#include "zkcli/backup/backup_name.h"

enum { DAY_MS = 24 * 3600 * 1000, EARLIER_KEPT_MIN = 3 };

static bool is_backup(const char *name)
{
    return zk_backup_name_kind(name) == ZK_BACKUP_DATA || zk_backup_name_kind(name) == ZK_BACKUP_EMPTY;
}

const char *zk_backup_find_future(const zk_backup_retention_t *retention, const apr_array_header_t *names)
{
    for (int i = names->nelts - 1; i >= 0; i--) {
        const char *name = APR_ARRAY_IDX(names, i, const char *);

        if (is_backup(name) && zk_backup_name_compare(name, retention->time_ms + DAY_MS) > 0)
            return name;
    }
    return NULL;
}

bool zk_backup_is_leftover(const zk_backup_retention_t *retention, const char *name)
{
    return zk_backup_name_kind(name) == ZK_BACKUP_PARTIAL &&
           zk_backup_name_compare(name, retention->time_ms - DAY_MS) < 0;
}

/* NEWER is the number of later backups with data, up to and including the new backup. */
static bool is_expired(const zk_backup_retention_t *retention, const char *name, int64_t newer)
{
    if (!is_backup(name))
        return zk_backup_is_leftover(retention, name);
    if (zk_backup_name_compare(name, retention->time_ms) >= 0)
        return false;
    if (zk_backup_name_kind(name) == ZK_BACKUP_EMPTY)
        return true;
    if (!retention->has_data || newer < retention->keep)
        return false;
    if (retention->keep_for_ms == 0)
        return retention->keep > 0;
    return newer > EARLIER_KEPT_MIN && zk_backup_name_compare(name, retention->time_ms - retention->keep_for_ms) < 0;
}

static bool counts_for_keep(const zk_backup_retention_t *retention, const char *name)
{
    return zk_backup_name_kind(name) == ZK_BACKUP_DATA && zk_backup_name_compare(name, retention->time_ms) <= 0;
}

apr_array_header_t *zk_backup_find_expired(const zk_backup_retention_t *retention, const apr_array_header_t *names,
                                           apr_pool_t *pool)
{
    apr_array_header_t *expired = apr_array_make(pool, 4, sizeof(const char *));
    int64_t newer = 0;

    if (zk_backup_find_future(retention, names) != NULL)
        return expired;
    for (int i = 0; i < names->nelts; i++)
        newer += counts_for_keep(retention, APR_ARRAY_IDX(names, i, const char *));
    for (int i = 0; i < names->nelts; i++) {
        const char *name = APR_ARRAY_IDX(names, i, const char *);

        newer -= counts_for_keep(retention, name);
        if (is_expired(retention, name, newer))
            APR_ARRAY_PUSH(expired, const char *) = name;
    }
    return expired;
}
