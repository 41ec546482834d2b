/* feed_log.c -- reads the server's own log for clients that follow the changes. */
#include "base/log.h"
#include "server/feed_thread.h"
#include "store/log_range.h"
#include "store/needed.h"
#include "store/restored.h"

typedef struct log_source {
    const zk_store_t *store;
    zk_log_marks_t marks;
} log_source_t;

typedef struct log_reading {
    const zk_changes_request_t *request;
    zk_feed_batch_t *batch;
} log_reading_t;

static bool take_txn(void *baton, const zk_txn_decoded_t *txn)
{
    log_reading_t *reading = baton;

    return zk_feed_batch_add(reading->batch, reading->request, txn);
}

bool zk_feed_is_undone(const char *snapshot_dir, const zk_changes_request_t *request,
                       zk_feed_batch_t *batch)
{
    apr_pool_t *scratch;
    int64_t restored_zxid;

    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    restored_zxid = zk_store_restored_zxid(snapshot_dir, scratch);
    apr_pool_destroy(scratch);
    if (request->after_zxid >= restored_zxid)
        return false;
    batch->zxid = -1;
    batch->oldest_zxid = restored_zxid;
    return true;
}

static void read_log(void *baton, const zk_changes_request_t *request, int64_t upto_zxid,
                     zk_feed_batch_t *batch)
{
    log_source_t *state = baton;
    log_reading_t reading = {request, batch};
    const zk_log_range_t range = {.after_zxid = request->after_zxid,
                                  .upto_zxid = upto_zxid,
                                  .bytes_max = ZK_FEED_READ_BYTES_MAX,
                                  .txn = take_txn,
                                  .baton = &reading};
    apr_pool_t *scratch;
    zk_note_t note = {""};

    if (zk_feed_is_undone(zk_store_snapshot_dir(state->store), request, batch))
        return;
    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    if (zk_needed_verify(state->store->needed, &note) != APR_SUCCESS ||
        zk_store_read_range(state->store, &range, &state->marks, &batch->oldest_zxid, scratch,
                            &note) != APR_SUCCESS) {
        batch->zxid = -1;
        zk_info("Changes cannot be read from the log: %s", note.text);
    }
    apr_pool_destroy(scratch);
}

static const zk_history_t *list_logs(void *baton, int64_t upto_zxid, apr_pool_t *scratch)
{
    const log_source_t *state = baton;
    const char *dirs[] = {zk_store_snapshot_dir(state->store), zk_store_log_dir(state->store)};
    zk_history_t *history;

    (void)upto_zxid;
    if (zk_needed_verify(state->store->needed, NULL) != APR_SUCCESS)
        return NULL;
    return zk_history_open(&history, dirs, 2, scratch, NULL) == APR_SUCCESS ? history : NULL;
}

zk_feed_source_t zk_feed_log(const zk_store_t *store)
{
    log_source_t *state = zk_calloc(1, sizeof(*state));

    state->store = store;
    return (zk_feed_source_t){"zk-feed", read_log, list_logs, zk_free, state};
}
