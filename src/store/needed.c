/* needed.c -- tracks the files that the next start needs, and notices when another program removes one.
 *
 * Names alone do not show a missing log, and reading the logs each second would cost too much.  So the store records
 * the snapshot that it loaded or wrote last, and each log with a later record.  A check is one stat for each of them.
 *
 * The disk thread takes the mutex when it opens or closes a log, so nobody holds it during a system call. */
#include "store/needed.h"

#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

typedef struct needed_file {
    char *path;   /* owned */
    int64_t zxid; /* of its last transaction */
    int64_t bytes;
} needed_file_t;

struct zk_needed {
    apr_thread_mutex_t *mutex;
    needed_file_t snapshot; /* path NULL: there is none */
    needed_file_t *logs;
    size_t logs_count;
};

static needed_file_t make_file(const char *path, int64_t zxid, int64_t bytes)
{
    size_t size = strlen(path) + 1;

    return (needed_file_t){memcpy(zk_malloc(size), path, size), zxid, bytes};
}

/* Drop the logs that have no record above ZXID. */
static void drop_logs(struct zk_needed *needed, int64_t zxid)
{
    size_t kept = 0;

    for (size_t i = 0; i < needed->logs_count; i++)
        if (needed->logs[i].zxid > zxid)
            needed->logs[kept++] = needed->logs[i];
        else
            zk_free(needed->logs[i].path);
    needed->logs_count = kept;
}

static apr_status_t clear(void *baton)
{
    struct zk_needed *needed = baton;

    drop_logs(needed, INT64_MAX);
    zk_free(needed->logs);
    zk_free(needed->snapshot.path);
    needed->logs = NULL;
    needed->snapshot = (needed_file_t){NULL, -1, 0};
    return APR_SUCCESS;
}

apr_status_t zk_needed_create(zk_store_t *store, apr_pool_t *pool)
{
    store->needed = apr_pcalloc(pool, sizeof(*store->needed));
    store->needed->snapshot.zxid = -1;
    apr_pool_cleanup_register(pool, store->needed, clear, apr_pool_cleanup_null);
    return apr_thread_mutex_create(&store->needed->mutex, APR_THREAD_MUTEX_DEFAULT, pool);
}

static struct zk_needed *lock(const zk_store_t *store)
{
    if (store->needed != NULL)
        (void)apr_thread_mutex_lock(store->needed->mutex);
    return store->needed;
}

static void unlock(struct zk_needed *needed)
{
    drop_logs(needed, needed->snapshot.zxid);
    (void)apr_thread_mutex_unlock(needed->mutex);
}

void zk_needed_forget(const zk_store_t *store)
{
    struct zk_needed *needed = lock(store);

    if (needed == NULL)
        return;
    (void)clear(needed);
    unlock(needed);
}

void zk_needed_set_snapshot(const zk_store_t *store, const char *path, int64_t zxid, int64_t bytes)
{
    struct zk_needed *needed = lock(store);

    if (needed == NULL)
        return;
    zk_free(needed->snapshot.path);
    needed->snapshot = make_file(path, zxid, bytes);
    unlock(needed);
}

void zk_needed_add_log(const zk_store_t *store, const char *path, int64_t last_zxid, int64_t bytes)
{
    struct zk_needed *needed = lock(store);

    if (needed == NULL)
        return;
    if (needed->logs_count > 0 && strcmp(needed->logs[needed->logs_count - 1].path, path) == 0)
        zk_free(needed->logs[--needed->logs_count].path);
    needed->logs = zk_realloc(needed->logs, (needed->logs_count + 1) * sizeof(*needed->logs));
    needed->logs[needed->logs_count++] = make_file(path, last_zxid, bytes);
    unlock(needed);
}

void zk_needed_cut(const zk_store_t *store, int64_t zxid, const char *path, int64_t bytes)
{
    struct zk_needed *needed = lock(store);

    if (needed == NULL)
        return;
    while (needed->logs_count > 0 && needed->logs[needed->logs_count - 1].zxid > zxid) {
        needed_file_t *last = &needed->logs[needed->logs_count - 1];

        if (path != NULL && strcmp(last->path, path) == 0) {
            *last = (needed_file_t){last->path, zxid, bytes};
        } else {
            zk_free(last->path);
            needed->logs_count--;
        }
    }
    unlock(needed);
}

/* ---- the check ---- */

/* A copy in POOL of the files, with the open log last. */
static needed_file_t *copy_files(const zk_store_t *store, size_t *count, apr_pool_t *pool)
{
    struct zk_needed *needed = lock(store);
    needed_file_t *files;

    *count = 0;
    if (needed == NULL)
        return NULL;
    files = apr_palloc(pool, (needed->logs_count + 1) * sizeof(*files));
    if (needed->snapshot.path != NULL)
        files[(*count)++] = needed->snapshot;
    for (size_t i = 0; i < needed->logs_count; i++)
        files[(*count)++] = needed->logs[i];
    for (size_t i = 0; i < *count; i++)
        files[i].path = apr_pstrdup(pool, files[i].path);
    unlock(needed);
    return files;
}

/* A file whose state cannot be read is not known to be lost. */
static bool is_lost(const needed_file_t *file, apr_pool_t *scratch)
{
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, file->path, APR_FINFO_SIZE, scratch);

    return rv == APR_SUCCESS ? info.size < file->bytes : APR_STATUS_IS_ENOENT(rv);
}

zk_files_loss_t zk_needed_check(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    zk_files_loss_t loss = ZK_FILES_COMPLETE;
    const needed_file_t *files;
    size_t count;

    zk_store_hold_files(store); /* not during a truncation or an install */
    files = copy_files(store, &count, scratch);
    for (size_t i = 0; i < count; i++) {
        if (!is_lost(&files[i], scratch))
            continue;
        loss = files[i].zxid == ZK_NEEDED_OPEN ? ZK_FILES_LOST_OPEN_LOG : ZK_FILES_LOST;
        zk_note(note, APR_SUCCESS, "'%s' was deleted or truncated", files[i].path);
    }
    if (loss != ZK_FILES_COMPLETE)
        zk_store_recreate_directories(store, scratch);
    zk_store_let_files_go(store);
    return loss;
}
