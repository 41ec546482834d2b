/* archived.c -- remembers in the data directory how far its files are archived.
 *
 * The file paddock.archive says where the archive is and which files are in it, so a restart goes
 * on there, and no purge, by the server or by hand, removes what is still missing.  Java ignores
 * the file. */
#include "store/datadir.h"

#include <stdlib.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "base/plat.h"

/* Longest content: two paths and a number. */
enum { TEXT_BYTES_MAX = 16384 };

static const char *path_of(const char *snapshot_dir, apr_pool_t *pool)
{
    return apr_pstrcat(pool, snapshot_dir, "/" ZK_STORE_ARCHIVED_NAME, NULL);
}

/* The rest of the line of TEXT that begins with KEY, in POOL; NULL without one. */
static const char *value_of(const char *text, const char *key, apr_pool_t *pool)
{
    size_t length = strlen(key);

    while (text != NULL && strncmp(text, key, length) != 0) {
        text = strchr(text, '\n');
        text = text == NULL ? NULL : text + 1;
    }
    return text == NULL ? NULL : apr_pstrmemdup(pool, text + length, strcspn(text + length, "\n"));
}

apr_status_t zk_store_archived_read(zk_store_archived_t *archived, const char *snapshot_dir,
                                    apr_pool_t *pool, zk_note_t *note)
{
    const char *path = path_of(snapshot_dir, pool);
    char *text = apr_pcalloc(pool, TEXT_BYTES_MAX + 1);
    apr_size_t length = 0;
    const char *zxid;
    apr_file_t *file;
    char *end;
    apr_status_t rv = zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, pool);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot open '%s'", path);
    rv = apr_file_read_full(file, text, TEXT_BYTES_MAX, &length);
    apr_file_close(file);
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EOF(rv))
        return zk_note(note, rv, "cannot read '%s'", path);
    archived->dir = value_of(text, "dir=", pool);
    archived->folder = value_of(text, "folder=", pool);
    zxid = value_of(text, "zxid=", pool);
    if (archived->dir == NULL || archived->folder == NULL || zxid == NULL || *zxid == '\0')
        return zk_note(note, APR_ENOENT, "'%s' does not say what is archived", path);
    archived->zxid = (int64_t)strtoull(zxid, &end, 16);
    if (*end != '\0')
        return zk_note(note, APR_ENOENT, "'%s' does not say what is archived", path);
    return APR_SUCCESS;
}

apr_status_t zk_store_archived_save(const zk_store_archived_t *archived, const char *snapshot_dir,
                                    apr_pool_t *scratch, zk_note_t *note)
{
    const char *path = path_of(snapshot_dir, scratch);
    const char *temp = apr_pstrcat(scratch, path, ".tmp", NULL);
    const char *text = apr_psprintf(scratch, "dir=%s\nfolder=%s\nzxid=%" APR_UINT64_T_HEX_FMT "\n",
                                    archived->dir, archived->folder, (uint64_t)archived->zxid);
    apr_file_t *file;
    apr_status_t rv = zk_disk_open(
        &file, temp, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_TRUNCATE, NULL, scratch);

    if (rv == APR_SUCCESS) {
        rv = zk_disk_write(file, text, strlen(text), NULL);
        if (rv == APR_SUCCESS)
            rv = zk_disk_sync(file, NULL);
        apr_file_close(file);
    }
    if (rv == APR_SUCCESS)
        rv = zk_disk_replace(temp, path, NULL);
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(snapshot_dir, NULL);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write '%s'", path);
}

void zk_store_archived_forget(const char *snapshot_dir, apr_pool_t *scratch)
{
    (void)apr_file_remove(path_of(snapshot_dir, scratch), scratch);
}

void zk_store_protect(zk_store_t *store, int64_t zxid)
{
    atomic_store(&store->protected_zxid, zxid);
}

int64_t zk_store_protected(const zk_store_t *store)
{
    return atomic_load(&store->protected_zxid);
}
