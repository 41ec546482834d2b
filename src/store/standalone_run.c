/* standalone_run.c -- records that a standalone server has run on the data of a member.
 *
 * That server continues the member's epoch, so a leader would take its writes for uncommitted proposals.
 *
 * The record counts until the data reaches a later epoch.  A new currentEpoch is not enough, because a leader saves it
 * before its followers have its history. */
#include "store/standalone_run.h"

#include "store/datadir.h"
#include "store/needed.h"
#include "wire/txn.h"

/* The zxid at which the run began; -1 if there is none. */
static int64_t find_start(const zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch)
{
    zk_marker_t marker;
    int64_t start;

    (void)zk_marker_read(&marker, store->snapshot_dir, ZK_STORE_STANDALONE, scratch, NULL);
    if (marker.state == ZK_MARKER_ABSENT || last_zxid < 0)
        return -1;
    start = marker.numbers[0];
    if (marker.state == ZK_MARKER_DAMAGED) { /* the earliest possible start, saved so that it ends with this epoch */
        start = last_zxid >> 32 << 32;
        (void)zk_epoch_save(store, ZK_STORE_STANDALONE, start, scratch, NULL);
    }
    return start <= last_zxid && start >> 32 == last_zxid >> 32 ? start : -1;
}

/* Any one sign is enough, because the other files may have been deleted. */
static bool was_member(zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch)
{
    bool may_vote = true;
    int64_t epoch;

    return last_zxid >> 32 > 0 || zk_epoch_read(&epoch, store, "currentEpoch", scratch, NULL) != APR_ENOENT ||
           (zk_store_may_vote(store, &may_vote, scratch, NULL) == APR_SUCCESS && !may_vote);
}

apr_status_t zk_standalone_run_begin(zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch, zk_note_t *note)
{
    int64_t start;

    if (last_zxid < 0 || !was_member(store, last_zxid, scratch))
        return APR_SUCCESS;
    start = find_start(store, last_zxid, scratch);
    store->is_standalone_run = true;
    store->standalone_zxid = start >= 0 ? start : last_zxid;
    return start >= 0 ? APR_SUCCESS : zk_epoch_save(store, ZK_STORE_STANDALONE, last_zxid, scratch, note);
}

void zk_standalone_run_renew(const zk_store_t *store, apr_pool_t *scratch)
{
    bool exists = true;

    if (store->is_standalone_run &&
        zk_store_marker_find(store, ZK_STORE_STANDALONE, &exists, scratch, NULL) == APR_SUCCESS && !exists)
        (void)zk_epoch_save(store, ZK_STORE_STANDALONE, store->standalone_zxid, scratch, NULL);
}

static bool find_write(void *baton, int64_t zxid, zk_str_t payload)
{
    bool *found = baton;

    (void)zxid;
    *found = zk_txn_is_client_write(payload);
    return !*found;
}

bool zk_standalone_run_has_writes(zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch)
{
    int64_t start = find_start(store, last_zxid, scratch);
    bool found = false;

    if (start >= 0 && start < last_zxid &&
        (zk_store_read_log(store, start, NULL, find_write, &found, scratch, NULL) != APR_SUCCESS || found)) {
        store->has_standalone_past = true;
        store->standalone_zxid = start;
        return true;
    }
    /* Otherwise the next transactions of a leader would count as standalone writes. */
    (void)zk_store_marker_remove(store, ZK_STORE_STANDALONE, scratch, NULL);
    return false;
}

void zk_standalone_run_expire(zk_store_t *store, int64_t zxid)
{
    apr_pool_t *scratch;

    if (!store->has_standalone_past || zxid >> 32 <= store->standalone_zxid >> 32)
        return;
    store->has_standalone_past = false;
    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    if (zk_needed_verify(store->needed, NULL) == APR_SUCCESS) /* otherwise the path may lead to other data */
        (void)zk_store_marker_remove(store, ZK_STORE_STANDALONE, scratch, NULL);
    apr_pool_destroy(scratch);
}
