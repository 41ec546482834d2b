/* removal.c -- removes large files so that syncs of the log hardly wait for it. */
#include "store/removal.h"

#include <apr_file_io.h>

#include "base/plat.h"
#include "store/snapshot_pace.h"

typedef struct progress {
    const zk_store_t *store;
    int64_t all_bytes, freed_bytes, pieces;
    int64_t began_ms;
    int64_t log_first, log_last; /* bytes that the log had synced at the beginning, and after the last piece */
} progress_t;

apr_status_t zk_removal_add(zk_removal_t *removal, const zk_data_file_t *file, apr_pool_t *pool)
{
    apr_file_t *opened;
    apr_status_t rv;

    if (file->bytes <= ZK_REMOVAL_PIECE_BYTES || removal->count == ZK_REMOVAL_FILES_MAX ||
        apr_file_open(&opened, file->path, APR_FOPEN_WRITE, APR_FPROT_OS_DEFAULT, pool) != APR_SUCCESS)
        return apr_file_remove(file->path, pool);
    rv = apr_file_remove(file->path, pool);
    if (rv != APR_SUCCESS || plat_file_is_shared(opened)) {
        (void)apr_file_close(opened);
        return rv;
    }
    removal->files[removal->count].file = opened;
    removal->files[removal->count++].bytes = file->bytes;
    return APR_SUCCESS;
}

int64_t zk_removal_piece_bytes(int64_t all, int64_t freed, int64_t took_ms, int64_t log_bytes)
{
    int64_t due = took_ms < ZK_REMOVAL_MS_MAX ? all * took_ms / ZK_REMOVAL_MS_MAX : all;

    if (due < log_bytes * ZK_REMOVAL_LOG_MULTIPLE)
        due = log_bytes * ZK_REMOVAL_LOG_MULTIPLE;
    return due - freed > ZK_REMOVAL_PIECE_BYTES ? due - freed : ZK_REMOVAL_PIECE_BYTES;
}

/* Free the last piece of FILE, which has BYTES; returns how many it has then, 0 also after a failure.  Without the sync
 * a journal would collect the pieces and free them together. */
static int64_t free_piece(progress_t *progress, apr_file_t *file, int64_t bytes)
{
    int64_t began_ns = plat_monotonic_ns();
    int64_t piece = zk_removal_piece_bytes(progress->all_bytes, progress->freed_bytes,
                                           plat_monotonic_ms() - progress->began_ms,
                                           progress->log_last - progress->log_first);
    int64_t log_before = progress->log_last;

    if (piece > bytes)
        piece = bytes;
    if (apr_file_trunc(file, (apr_off_t)(bytes - piece)) != APR_SUCCESS || plat_file_datasync(file) != APR_SUCCESS)
        return 0;
    progress->freed_bytes += piece;
    progress->pieces++;
    progress->log_last = atomic_load(&progress->store->log_bytes_synced);
    if (progress->log_last != log_before && piece == ZK_REMOVAL_PIECE_BYTES)
        apr_sleep((plat_monotonic_ns() - began_ns) * ZK_SNAPSHOT_FREE_MULTIPLE / 1000);
    return bytes - piece;
}

int64_t zk_removal_finish(zk_removal_t *removal, const zk_store_t *store)
{
    progress_t progress = {.store = store, .began_ms = plat_monotonic_ms()};
    size_t i;

    progress.log_first = progress.log_last = atomic_load(&store->log_bytes_synced);
    for (i = 0; i < removal->count; i++)
        progress.all_bytes += removal->files[i].bytes;
    for (i = 0; i < removal->count; i++) {
        int64_t bytes = removal->files[i].bytes;

        while (bytes > 0)
            bytes = free_piece(&progress, removal->files[i].file, bytes);
        (void)apr_file_close(removal->files[i].file);
    }
    removal->count = 0;
    return progress.pieces;
}
