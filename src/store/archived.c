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

#include "base/file.h"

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
    const char *zxid;
    char *text, *end;
    apr_status_t rv = zk_file_read(&text, NULL, path, TEXT_BYTES_MAX, pool, note);

    if (rv != APR_SUCCESS && rv != ZK_E_TOO_LARGE)
        return rv;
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
    const char *text = apr_psprintf(scratch, "dir=%s\nfolder=%s\nzxid=%" APR_UINT64_T_HEX_FMT "\n",
                                    archived->dir, archived->folder, (uint64_t)archived->zxid);

    return zk_disk_write_file(path_of(snapshot_dir, scratch), text, 0, NULL, scratch, note);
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
