/* disk.c -- writes, syncs and renames, each with injected failures in tests.  After the first
 * injected failure every later call fails as well, as with a disk that is gone: further attempts of
 * the caller must do no harm. */
#include "store/disk.h"

#include "base/dir_sync.h"
#include "base/file.h"
#include "base/file_in_use.h"
#include "base/plat.h"

static bool omits_syncs;

void zk_disk_omit_syncs(void)
{
    omits_syncs = true;
}

static apr_status_t fault(zk_disk_faults_t *faults)
{
    if (faults == NULL)
        return APR_SUCCESS;
    faults->calls++;
    if (faults->countdown > 0)
        faults->countdown--;
    return faults->countdown == 0 ? faults->status : APR_SUCCESS;
}

apr_status_t zk_disk_open(apr_file_t **file, const char *path, apr_int32_t flags,
                          zk_disk_faults_t *faults, apr_pool_t *pool)
{
    apr_status_t rv = fault(faults);

    *file = NULL;
    if (rv != APR_SUCCESS)
        return rv;
    return zk_file_open(file, path, flags | APR_FOPEN_BINARY, pool);
}

apr_status_t zk_disk_write(apr_file_t *file, const void *data, size_t size,
                           zk_disk_faults_t *faults)
{
    apr_status_t rv = fault(faults);

    if (rv != APR_SUCCESS) {
        apr_file_write_full(file, data, size / 2, NULL);
        return rv;
    }
    return apr_file_write_full(file, data, size, NULL);
}

apr_status_t zk_disk_sync(apr_file_t *file, zk_disk_faults_t *faults)
{
    apr_status_t rv = fault(faults);

    if (rv != APR_SUCCESS)
        return rv;
    return omits_syncs ? apr_file_flush(file) : plat_file_datasync(file);
}

apr_status_t zk_disk_finish(apr_file_t *file, apr_status_t rv, zk_disk_faults_t *faults)
{
    const apr_status_t synced = rv == APR_SUCCESS ? zk_disk_sync(file, faults) : rv;
    const apr_status_t closed = file != NULL ? apr_file_close(file) : APR_SUCCESS;

    return synced != APR_SUCCESS ? synced : closed;
}

apr_status_t zk_disk_cut(apr_file_t *file, int64_t bytes, zk_disk_faults_t *faults)
{
    apr_status_t rv = fault(faults);

    return rv != APR_SUCCESS ? rv : zk_file_cut(file, bytes);
}

apr_status_t zk_disk_replace(const char *from, const char *to, zk_disk_faults_t *faults)
{
    apr_status_t rv = fault(faults);

    return rv != APR_SUCCESS ? rv : zk_file_replace(from, to);
}

apr_status_t zk_disk_remove(const char *path, zk_disk_faults_t *faults, apr_pool_t *pool)
{
    apr_status_t rv = fault(faults);

    return rv != APR_SUCCESS ? rv : zk_file_remove(path, pool);
}

apr_status_t zk_disk_write_file(const char *path, const char *text, int flags, zk_disk_faults_t *faults,
                                apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = fault(faults);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot write '%s'", path);
    return zk_file_write(path, zk_str(text), omits_syncs ? flags | ZK_FILE_UNSYNCED : flags, scratch, note);
}

bool zk_disk_lacks_dir_sync(const char *path)
{
    return !omits_syncs && !plat_dir_has_sync(path);
}

apr_status_t zk_disk_sync_dir(const char *path, zk_disk_faults_t *faults, zk_note_t *note)
{
    apr_status_t rv = fault(faults);

    if (rv == APR_SUCCESS && !omits_syncs)
        rv = plat_dir_sync(path);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot sync directory '%s'", path);
}

apr_status_t zk_disk_sync_path(const char *path, apr_pool_t *scratch)
{
    if (!omits_syncs)
        zk_dir_sync_parents(path, scratch);
    return zk_disk_sync_dir(path, NULL, NULL);
}
