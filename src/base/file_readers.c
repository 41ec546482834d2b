/* file_readers.c -- tracks the files that this process is reading, and replaces files without harming those readers. */
#include "base/file_readers.h"

#include <stdatomic.h>
#include <string.h>

#include <apr_lib.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/plat_in_use.h"
#include "base/status.h"

enum { PAUSE_US = 1000 };

struct zk_file_reader {
    zk_file_reader_t *next;
    char *path; /* owned; follows renames of the file */
    zk_file_use_t use;
    apr_pool_t *pool;
};

/* APR has no static mutex.  Nobody accesses a file while holding this lock. */
static atomic_bool is_locked;
static zk_file_reader_t *readers;

static void lock(void)
{
    while (atomic_exchange(&is_locked, true))
        apr_sleep(PAUSE_US);
}

static void unlock(void)
{
    atomic_store(&is_locked, false);
}

static const char *absolute(const char *path, apr_pool_t *pool)
{
    char *merged;

    return apr_filepath_merge(&merged, NULL, path, 0, pool) == APR_SUCCESS ? merged : path;
}

static void set_path(zk_file_reader_t *reader, const char *path)
{
    size_t size = strlen(path) + 1;

    reader->path = memcpy(zk_realloc(reader->path, size), path, size);
}

/* Requires the lock. */
static bool is_listed(const char *path, zk_file_use_t use)
{
    for (const zk_file_reader_t *reader = readers; reader != NULL; reader = reader->next)
        if (reader->use == use && strcmp(reader->path, path) == 0)
            return true;
    return false;
}

static apr_status_t unlist(void *baton)
{
    zk_file_reader_t *reader = baton;

    lock();
    for (zk_file_reader_t **link = &readers; *link != NULL; link = &(*link)->next)
        if (*link == reader) {
            *link = reader->next;
            zk_free(reader->path);
            break;
        }
    unlock();
    return APR_SUCCESS;
}

zk_file_reader_t *zk_file_readers_add(const char *path, zk_file_use_t use, apr_pool_t *pool)
{
    zk_file_reader_t *reader = apr_palloc(pool, sizeof(*reader));

    *reader = (zk_file_reader_t){.use = use, .pool = pool};
    set_path(reader, absolute(path, pool));
    lock();
    while (is_listed(reader->path, ZK_FILE_USE_RENAME)) {
        unlock();
        apr_sleep(PAUSE_US);
        lock();
    }
    reader->next = readers;
    readers = reader;
    unlock();
    apr_pool_cleanup_register(pool, reader, unlist, apr_pool_cleanup_null);
    return reader;
}

void zk_file_readers_remove(zk_file_reader_t *reader)
{
    if (reader != NULL)
        (void)apr_pool_cleanup_run(reader->pool, reader, unlist);
}

static bool has_reader(const char *path, zk_file_use_t use)
{
    bool is_found;

    lock();
    is_found = is_listed(path, use);
    unlock();
    return is_found;
}

/* Rename FROM to TO, and update the paths of its readers. */
static apr_status_t move(const char *from, const char *to, apr_pool_t *scratch)
{
    const char *old_path = absolute(from, scratch), *new_path = absolute(to, scratch);
    apr_status_t rv = plat_file_replace(from, to);

    lock();
    for (zk_file_reader_t *reader = readers; rv == APR_SUCCESS && reader != NULL; reader = reader->next)
        if (reader->use != ZK_FILE_USE_RENAME && strcmp(reader->path, old_path) == 0)
            set_path(reader, new_path);
    unlock();
    return rv;
}

/* An unused path that has a number after the second part of the name in PATH. */
static const char *numbered_path(const char *path, apr_pool_t *pool)
{
    static atomic_uint count;
    const char *dot = strchr(apr_filepath_name_get(path), '.');
    const char *rest = dot != NULL ? dot + 1 + strcspn(dot + 1, ".") : path + strlen(path);

    return apr_psprintf(pool, "%.*s.%" APR_TIME_T_FMT "%u%s", (int)(rest - path), path, apr_time_sec(apr_time_now()),
                        atomic_fetch_add(&count, 1), rest);
}

/* Move TO out of the way, and rename FROM to it.  Sets *OLD if a file remains to be removed. */
static apr_status_t replace_in_two_steps(const char **old, const char *from, const char *to, apr_pool_t *pool)
{
    const char *aside = numbered_path(to, pool);
    apr_status_t rv = move(to, aside, pool);

    if (rv != APR_SUCCESS)
        return APR_STATUS_IS_ENOENT(rv) ? move(from, to, pool) : rv;
    rv = move(from, to, pool);
    if (rv == APR_SUCCESS)
        *old = aside;
    else
        (void)move(aside, to, pool);
    return rv;
}

apr_status_t zk_file_readers_replace(const char *from, const char *to)
{
    const char *old = NULL;
    zk_file_reader_t *own;
    apr_pool_t *scratch;
    apr_status_t rv;

    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    own = zk_file_readers_add(to, ZK_FILE_USE_RENAME, scratch);
    /* On Windows the reader may itself be waiting for another program.  The rename then fails without harm. */
    while (has_reader(own->path, ZK_FILE_USE_SHORT_READ) && !plat_file_is_in_use(to))
        apr_sleep(PAUSE_US);
    rv = has_reader(own->path, ZK_FILE_USE_LONG_READ) ? replace_in_two_steps(&old, from, to, scratch)
                                                      : move(from, to, scratch);
    zk_file_readers_remove(own);
    if (old != NULL) {
        const char *name = apr_filepath_name_get(to);

        rv = plat_dir_sync(name > to ? apr_pstrmemdup(scratch, to, (size_t)(name - to)) : ".");
        if (rv == APR_SUCCESS)
            (void)apr_file_remove(old, scratch);
    }
    apr_pool_destroy(scratch);
    return rv;
}
