/* load.c -- loads the stored data into the replica, and saves the replica while it does not serve.
 *
 * The callbacks only translate: the store detects damage, the replica
 * impossible content. */
#include "server/load.h"

#include <apr_strings.h>

#include "base/budget.h"
#include "base/log.h"
#include "base/memory_ahead.h"
#include "base/plat.h"
#include "base/plat_service.h"
#include "server/service_notify.h"
#include "store/extra.h"
#include "tree/legacy_digest.h"

typedef struct loader {
    zk_replica_t *replica;
    int64_t digest_mismatches;
    int64_t snapshot_end_ms; /* when its snapshot was loaded, monotonic */
    bool has_other_digest;   /* its snapshot: the next record tells whether that is wrong */
    const zk_store_t *store;
    apr_pool_t *scratch;
    zk_progress_t progress;
    const zk_load_watcher_t *watcher;
    int64_t unwatched_bytes;
} loader_t;

static void watch(loader_t *loader, int64_t bytes)
{
    enum { ITEM_BYTES = 256, WATCH_EVERY_BYTES = 256 * 1024 };

    loader->unwatched_bytes += bytes + ITEM_BYTES;
    if (loader->watcher == NULL || loader->unwatched_bytes < WATCH_EVERY_BYTES)
        return;
    loader->unwatched_bytes = 0;
    loader->watcher->progressed(loader->watcher->baton);
}

static apr_status_t on_begin(void *baton, int64_t zxid)
{
    loader_t *loader = baton;

    loader->has_other_digest = false;
    zk_replica_load_begin(loader->replica, zxid);
    zk_progress_begin(&loader->progress, loader->store, zxid, loader->scratch);
    return APR_SUCCESS;
}

static apr_status_t on_session(void *baton, int64_t session_id, int32_t timeout_ms)
{
    loader_t *loader = baton;

    return zk_replica_load_session(loader->replica, session_id, timeout_ms) ? APR_SUCCESS
                                                                            : ZK_E_CORRUPT;
}

static apr_status_t on_acl(void *baton, int64_t acl_id, const zk_acl_vector_t *acl)
{
    loader_t *loader = baton;

    return zk_replica_load_acl(loader->replica, acl_id, acl) ? APR_SUCCESS : ZK_E_CORRUPT;
}

static apr_status_t on_node(void *baton, zk_str_t path, zk_str_t data, int64_t acl_id,
                            const zk_stat_persisted_t *stat)
{
    loader_t *loader = baton;

    zk_progress_znode(&loader->progress, (int64_t)path.length + data.length);
    watch(loader, data.length);
    return zk_replica_load_znode(loader->replica, path, data, acl_id, stat) ? APR_SUCCESS
                                                                            : ZK_E_CORRUPT;
}

static apr_status_t on_snapshot_end(void *baton, int64_t zxid, int64_t digest_zxid,
                                    int32_t digest_version, int64_t digest)
{
    loader_t *loader = baton;
    bool digest_ok = true;
    zk_extra_t extra;

    loader->snapshot_end_ms = plat_monotonic_ms();
    if (!zk_replica_load_snapshot_end(loader->replica, zxid, digest_zxid, digest_version, digest,
                                      &digest_ok))
        return ZK_E_CORRUPT;
    loader->has_other_digest = !digest_ok;
    if (zk_extra_find(&extra, zk_store_snapshot_dir(loader->store), zxid, loader->scratch))
        zk_replica_load_extra(loader->replica, extra.records, extra.bytes);
    return APR_SUCCESS;
}

static apr_status_t on_txn(void *baton, const zk_txn_decoded_t *txn, zk_str_t payload)
{
    loader_t *loader = baton;

    zk_progress_txn(&loader->progress);
    watch(loader, payload.length);
    loader->has_other_digest = loader->has_other_digest && !txn->has_digest;
    if (!zk_replica_load_txn(loader->replica, txn, payload) && loader->digest_mismatches++ == 0)
        zk_error("First digest mismatch on txn: 0x%" PRIx64
                 " of type %d, expected digest is %" PRIu64 ", actual digest is %" PRIu64 "%s",
                 (uint64_t)txn->header.zxid, txn->header.type, (uint64_t)txn->digest.tree_digest,
                 zk_tree_digest(zk_replica_tree(loader->replica)),
                 zk_tree_digest_hint(zk_replica_tree(loader->replica)));
    return APR_SUCCESS;
}

static void on_ahead(void *baton, const zk_str_t *payloads, size_t count)
{
    const loader_t *loader = baton;

    zk_replica_fetch_txns(loader->replica, payloads, count);
}

typedef struct saving {
    zk_snapshot_writer_t *writer;
    apr_status_t status;
    zk_note_t *note;
} saving_t;

static void save_chunk(void *baton, zk_buffer_t *body)
{
    saving_t *saving = baton;

    if (saving->status == APR_SUCCESS)
        saving->status = zk_snapshot_append(saving->writer, zk_buffer_bytes(body),
                                            zk_buffer_size(body), saving->note);
    zk_buffer_clear(body);
}

apr_status_t zk_save_snapshot(zk_store_t *store, zk_replica_t *replica, bool is_received,
                              apr_pool_t *scratch, zk_note_t *note)
{
    saving_t saving = {.note = note};
    zk_buffer_t chunk = ZK_BUFFER_INIT;
    const char *name;
    int64_t zxid = zk_tree_last_zxid(zk_replica_tree(replica));
    int64_t bytes;
    uint64_t digest;

    saving.status = (is_received ? zk_snapshot_receive : zk_snapshot_begin)(&saving.writer, store,
                                                                            zxid, scratch, note);
    if (saving.status != APR_SUCCESS)
        return saving.status;
    zk_replica_snapshot_now(replica, &chunk, save_chunk, &saving, &zxid, &digest);
    zk_buffer_free(&chunk);
    if (saving.status == APR_SUCCESS)
        return zk_snapshot_finish(saving.writer, (int64_t)digest, &name, &bytes, note);
    zk_snapshot_abort(saving.writer);
    return saving.status;
}

/* The end of the log lies in disk blocks where a sync once failed.  It was written there again
 * successfully, so the server starts even if this extra snapshot fails (on a full disk). */
static void save_doubtful(zk_store_t *store, zk_replica_t *replica, apr_pool_t *scratch)
{
    zk_note_t note = {""};
    apr_status_t rv;

    zk_warn("The log could not be synced when the server ended last: what was loaded is saved in a "
            "snapshot as well");
    rv = zk_save_snapshot(store, replica, false, scratch, &note);
    if (rv == APR_SUCCESS)
        rv = zk_store_trust_tail(store, scratch, &note);
    if (rv != APR_SUCCESS)
        zk_warn("%s", note.text);
}

void zk_save_before_exit(zk_store_t *store, zk_replica_t *replica, apr_pool_t *scratch)
{
    const zk_replica_saving_t saving = zk_replica_saving(replica);
    const zk_extra_t extra = {saving.records, saving.bytes};
    zk_note_t note = {""};

    if (!saving.is_possible)
        return;
    zk_extra_mark(store, zk_tree_last_zxid(zk_replica_tree(replica)), &extra, scratch);
    if (zk_save_snapshot(store, replica, false, scratch, &note) != APR_SUCCESS)
        zk_error("The snapshot at shutdown failed: %s", note.text);
}

apr_status_t zk_load(zk_store_t *store, zk_replica_t *replica, zk_source_t *source,
                     int64_t *last_zxid, zk_note_t *note)
{
    return zk_load_watched(store, replica, source, NULL, last_zxid, note);
}

apr_status_t zk_load_watched(zk_store_t *store, zk_replica_t *replica, zk_source_t *source,
                             const zk_load_watcher_t *watcher, int64_t *last_zxid, zk_note_t *note)
{
    loader_t loader = {.replica = replica, .store = store, .watcher = watcher};
    const zk_store_sink_t sink = {&loader, on_begin,        on_session, on_acl,
                                  on_node, on_snapshot_end, on_txn,     on_ahead, 0};
    zk_store_loaded_t loaded = {0};
    int64_t began_ms = plat_monotonic_ms();
    char damage[256];
    apr_pool_t *scratch;
    apr_status_t rv;

    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    loader.scratch = scratch;
    if (zk_budget_least_bytes(ZK_BUDGET_CONNECTIONS) >= ZK_MEMORY_AHEAD_BYTES) /* unused during a load */
        zk_memory_ahead_begin();
    rv = zk_store_load(store, &sink, &loaded, scratch, note);
    zk_memory_ahead_end();
    if (rv == APR_SUCCESS) {
        int64_t took_ms = plat_monotonic_ms() - began_ms;
        int64_t snapshot_ms = loaded.has_snapshot ? loader.snapshot_end_ms - began_ms : 0;

        if (loader.has_other_digest)
            zk_error("The digest in the snapshot 0x%" PRIx64
                     " does not agree with the tree it holds%s",
                     (uint64_t)loaded.snapshot_zxid, zk_tree_digest_hint(zk_replica_tree(replica)));
        zk_info("%" PRId64 " txns loaded in %" PRId64 " ms", loaded.txns_count,
                took_ms - snapshot_ms);
        zk_info("Snapshot loaded in %" PRId64 " ms, highest zxid is 0x%" PRIx64
                ", digest is %" PRIu64,
                took_ms, (uint64_t)loaded.last_zxid, zk_tree_digest(zk_replica_tree(replica)));
        if (zk_manager_describe_damage(&loaded, damage, sizeof(damage)))
            plat_service_report(PLAT_SERVICE_EVENT_RECOVERED, damage);
        *last_zxid = loaded.last_zxid;
        zk_source_loaded(source, &loaded, snapshot_ms, took_ms);
        /* -1: data is missing, and may be elsewhere.  A snapshot would make the next start take
         * this directory for a new one. */
        if (!loaded.has_snapshot && loaded.last_zxid >= 0 && !loaded.is_ignored)
            rv = zk_save_snapshot(store, replica, false, scratch, note);
        if (rv == APR_SUCCESS && loaded.tail_in_doubt)
            save_doubtful(store, replica, scratch);
        else if (loaded.has_snapshot)
            zk_replica_need_snapshot(replica);
    }
    if (rv == APR_SUCCESS)
        zk_source_find_snapshot(source);
    apr_pool_destroy(scratch);
    return rv;
}
