/* standing.c -- records that the data of a member is restored, or was refused by its ensemble.
 *
 * zab/standing.c says what follows from that.  Each is a file with the currentEpoch for which it is true, so it has no
 * effect after a Java server or an older release has entered another epoch with this directory.
 *
 * The epoch files of restored data have the epoch of its snapshot, without which Java servers do not start.  No
 * quorum has accepted that epoch, so it is read as 0 here. */
#include "store/datadir.h"

apr_status_t zk_store_mark_restored(const zk_store_t *store, int64_t epoch, apr_pool_t *scratch, zk_note_t *note)
{
    return zk_epoch_save(store, ZK_STORE_UNCONFIRMED, epoch, scratch, note);
}

apr_status_t zk_store_mark_refused(const zk_store_t *store, int64_t epoch, apr_pool_t *scratch, zk_note_t *note)
{
    return zk_epoch_save(store, ZK_STORE_REFUSED, epoch, scratch, note);
}

apr_status_t zk_standing_find(const zk_store_t *store, const char *name, int64_t current, bool *holds,
                              apr_pool_t *scratch, zk_note_t *note)
{
    zk_marker_t marker;
    apr_status_t rv = zk_marker_read(&marker, store->snapshot_dir, name, scratch, note);

    *holds = marker.state == ZK_MARKER_VALID && marker.numbers[0] == current;
    return rv;
}

apr_status_t zk_standing_clear(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = zk_store_marker_remove(store, ZK_STORE_UNCONFIRMED, scratch, note);

    return rv == APR_SUCCESS ? zk_store_marker_remove(store, ZK_STORE_REFUSED, scratch, note) : rv;
}
