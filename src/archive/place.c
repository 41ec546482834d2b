/* place.c -- finds the folder of a data directory in the archive.
 *
 * Several servers may have the same archive.dir, so each data directory gets a folder of its own,
 * named after the server: server.1.  The data directory remembers it.  Files of different histories
 * never share a folder, because equal zxids would then mean different transactions: a data
 * directory that was emptied, or went back to an earlier state, gets a new one: server.1-2.  So does one
 * whose folder another has claimed (claim.c).
 *
 * On a mount that hides what other machines have written, two servers can both create one folder and
 * both find it empty.  There a new folder has a name that no other chooses: server.1_5f3a09c1.
 *
 * A folder that was there is not created again: what is missing is most likely mounted there, and
 * the files would fill the disk below. */
#include "archive/place.h"

#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "archive/checkpoint.h"
#include "archive/claim.h"
#include "archive/mount.h"
#include "base/log.h"
#include "base/plat.h"

#define FOLDERS_MAX 1000

static apr_status_t need_folder(const char *path, const char *help, apr_pool_t *scratch,
                                zk_note_t *note)
{
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, path, APR_FINFO_TYPE, scratch);

    if (APR_STATUS_IS_ENOENT(rv) || APR_STATUS_IS_ENOTDIR(rv))
        return zk_note(note, rv, "'%s' is missing%s", path, help);
    if (rv != APR_SUCCESS && rv != APR_INCOMPLETE)
        return zk_note(note, rv, "cannot look at '%s'", path);
    return info.filetype == APR_DIR ? APR_SUCCESS
                                    : zk_note(note, APR_ENOTDIR, "'%s' is no folder", path);
}

/* The name of the Ith folder that the server NAME tries in DIR. */
static const char *folder_name(const char *dir, const char *name, int i, apr_pool_t *pool)
{
    uint32_t chance;

    if (zk_archive_mount_lags(dir, pool) && plat_random_bytes(&chance, sizeof(chance)) == APR_SUCCESS)
        return apr_psprintf(pool, "%s_%08x", name, (unsigned)chance);
    return i == 1 ? name : apr_psprintf(pool, "%s-%d", name, i);
}

/* Make a folder that no other data directory has. */
static apr_status_t make_folder(zk_archive_place_t *place, const char *dir,
                                const zk_archive_claimant_t *who, apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv = APR_EEXIST;
    bool is_free;
    int i;

    for (i = 1; i <= FOLDERS_MAX && APR_STATUS_IS_EEXIST(rv); i++) {
        place->archived.folder = folder_name(dir, who->name, i, pool);
        place->folder = apr_pstrcat(pool, dir, "/", place->archived.folder, NULL);
        rv = apr_dir_make(place->folder, APR_FPROT_OS_DEFAULT, pool);
        if (rv == APR_SUCCESS && zk_archive_may_claim(&is_free, place->folder, who, pool, NULL) == APR_SUCCESS &&
            !is_free)
            rv = APR_EEXIST; /* object stores create a folder twice */
    }
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot create folder '%s'", place->folder);
}

apr_status_t zk_archive_find_place(zk_archive_place_t *place, const char *dir, const char *name,
                                   const char *snapshot_dir, int64_t last_zxid, apr_pool_t *pool,
                                   zk_note_t *note)
{
    const zk_archive_claimant_t who = {snapshot_dir, name};
    zk_store_archived_t *archived = &place->archived;
    bool is_ours = false;
    apr_status_t rv =
        need_folder(dir, "; create the folder of archive.dir, or mount it", pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_store_archived_read(archived, snapshot_dir, pool, note);
    if (rv != APR_SUCCESS && !APR_STATUS_IS_ENOENT(rv))
        return rv;
    if (rv == APR_SUCCESS && strcmp(archived->dir, dir) == 0 && archived->zxid <= last_zxid + 1 &&
        zk_archive_checkpoint_read(apr_pstrcat(pool, dir, "/", archived->folder, NULL), pool).zxid <= last_zxid) {
        place->folder = apr_pstrcat(pool, dir, "/", archived->folder, NULL);
        rv = need_folder(place->folder,
                         ", although this server archived files there; is the archive mounted? "
                         "If it was emptied on purpose, create that folder",
                         pool, note);
        if (rv == APR_SUCCESS)
            rv = zk_archive_may_claim(&is_ours, place->folder, &who, pool, note);
        if (rv != APR_SUCCESS || is_ours)
            return rv;
        zk_warn("'%s' belongs to another data directory, of which this one may be a copy: this server "
                "begins a new folder",
                place->folder);
    }
    archived->dir = dir;
    archived->zxid = 0;
    if (last_zxid <= 0 && zk_archive_checkpoint_read(apr_pstrcat(pool, dir, "/", name, NULL), pool).zxid > 0)
        zk_warn("This server started without data, but '%s/%s' contains earlier data. If no other server has that "
                "data, stop all servers and restore it with `zktool recover`", dir, name);
    rv = make_folder(place, dir, &who, pool, note);
    return rv == APR_SUCCESS ? zk_store_archived_save(archived, snapshot_dir, pool, note) : rv;
}
