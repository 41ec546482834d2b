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

static const char *path_of(const char *snapshot_dir, apr_pool_t *pool)
{
    return apr_pstrcat(pool, snapshot_dir, "/" ZK_STORE_ARCHIVED_NAME, NULL);
}

apr_status_t zk_store_archived_read(zk_store_archived_t *archived, const char *snapshot_dir,
                                    apr_pool_t *pool, zk_note_t *note)
{
    zk_marker_t marker;
    apr_status_t rv = zk_marker_read(&marker, snapshot_dir, ZK_STORE_ARCHIVED_NAME, pool, note);

    if (rv == APR_SUCCESS && marker.state != ZK_MARKER_VALID)
        return zk_note(note, APR_ENOENT, "'%s' does not say what is archived", path_of(snapshot_dir, pool));
    *archived = (zk_store_archived_t){.dir = marker.texts[0], .folder = marker.texts[1], .zxid = marker.numbers[0]};
    return rv;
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
