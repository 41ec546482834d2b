/* save.c -- writes a tree of the past as a snapshot that servers load. */
#include "history/save.h"

#include <apr_file_io.h>

#include "store/datadir.h"
#include "store/restored.h"
#include "tree/path.h"
#include "tree/walk.h"

#define CHUNK_BYTES ((size_t)256 << 10)
#define CHUNK_ZNODES ((size_t)4096)

static void encode_sessions(const zk_map64_t *sessions, zk_buffer_t *buffer)
{
    const zk_map64_entry_t *entry;
    uint32_t cursor = 0;

    zk_write_int(buffer, (int32_t)zk_map64_count(sessions));
    while ((entry = zk_map64_next(sessions, &cursor)) != NULL) {
        zk_write_long(buffer, (int64_t)entry->key);
        zk_write_int(buffer, (int32_t)((uintptr_t)entry->value - 1));
    }
}

apr_status_t zk_past_save(zk_past_t *past, zk_store_t *store, int64_t zxid, const char **path,
                          int64_t *bytes, apr_pool_t *pool, zk_note_t *note)
{
    zk_buffer_t buffer = ZK_BUFFER_INIT;
    zk_snapshot_writer_t *writer;
    uint64_t digest;
    zk_walk_t *walk;
    bool more = true;
    apr_status_t rv;

    ZK_ASSERT(zxid >= past->zxid && !past->is_partial && zk_path_is_within(zk_str("/"), past->top));
    rv = zk_snapshot_begin(&writer, store, zxid, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    walk = zk_walk_begin(past->tree);
    encode_sessions(&past->sessions, &buffer);
    while (rv == APR_SUCCESS && more) {
        more = zk_walk_step(walk, &buffer, CHUNK_BYTES, CHUNK_ZNODES);
        rv = zk_snapshot_append(writer, zk_buffer_bytes(&buffer), zk_buffer_size(&buffer), note);
        zk_buffer_clear(&buffer);
    }
    digest = zk_walk_digest(walk);
    zk_walk_end(walk);
    zk_buffer_free(&buffer);
    if (rv == APR_SUCCESS)
        return zk_snapshot_finish(writer, (int64_t)digest, path, bytes, note);
    zk_snapshot_abort(writer);
    return rv;
}

apr_status_t zk_past_restore(zk_past_t *past, zk_store_t *store, int64_t epoch, const char **path,
                             apr_pool_t *pool, zk_note_t *note)
{
    zk_znode_t *config = zk_tree_find(past->tree, zk_str("/zookeeper/config"));
    int64_t bytes;
    apr_status_t rv = zk_store_mark_restored(store, epoch, pool, note);

    store->options.snapshot_tail = ZK_SNAPSHOT_TAIL_NONE; /* the settings of the new servers are unknown */
    if (config != NULL && zk_str_size(zk_znode_data(config)) > 0)
        zk_tree_set_config(past->tree, zk_str(""), 0, 0);
    if (rv == APR_SUCCESS)
        rv = zk_store_expect_old_logs(store, pool, note);
    if (rv == APR_SUCCESS)
        rv = zk_past_save(past, store, epoch << 32, path, &bytes, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_epoch_save(store, "acceptedEpoch", epoch, pool, note);
    if (rv == APR_SUCCESS)
        rv = zk_epoch_save(store, "currentEpoch", epoch, pool, note);
    if (rv != APR_SUCCESS)
        (void)apr_file_remove(*path, pool);
    return rv;
}
