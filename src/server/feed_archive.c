/* feed_archive.c -- reads the archive for clients that follow the changes from further back than the log.
 *
 * Archived logs are packed, so a place in them is reached only by reading up to it.  Therefore the last reader stays
 * open, for the client that goes on where it has ended. */
#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/log.h"
#include "history/history.h"
#include "server/feed_thread.h"

typedef struct state {
    char *snapshot_dir, *log_dir;
    apr_pool_t *pool; /* of the open reader; NULL: none */
    zk_history_reader_t *reader;
    int64_t zxid; /* after which it goes on */
} state_t;

static void close_reader(state_t *state)
{
    if (state->pool != NULL)
        apr_pool_destroy(state->pool);
    state->pool = NULL;
}

static apr_status_t open_reader(state_t *state, int64_t after_zxid, zk_note_t *note)
{
    zk_store_archived_t archived;
    zk_history_t *history;
    const char *dirs[2];
    apr_status_t rv;

    close_reader(state);
    apr_pool_create_unmanaged_ex(&state->pool, zk_pool_abort, NULL);
    rv = zk_store_archived_read(&archived, state->snapshot_dir, state->pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    dirs[0] = apr_pstrcat(state->pool, archived.dir, "/", archived.folder, NULL);
    dirs[1] = state->log_dir;
    rv = zk_history_open(&history, dirs, 2, state->pool, note);
    if (rv == APR_SUCCESS)
        zk_history_reader_open(&state->reader, history, after_zxid, false, state->pool);
    return rv;
}

/* Nothing follows the zxid asked for: tell from where the history goes on. */
static void refuse(state_t *state, zk_feed_batch_t *batch, apr_status_t rv, const zk_note_t *note)
{
    const zk_txnlog_item_t *item = NULL;
    zk_note_t ignored;

    if (rv == ZK_E_CORRUPT)
        zk_warn("The archive is damaged: %s", note->text);
    else
        zk_info("Changes cannot be read from the archive: %s", note->text);
    batch->zxid = -1;
    if (state->reader != NULL && zk_history_next(state->reader, &item, &ignored) == APR_SUCCESS &&
        item != NULL)
        batch->oldest_zxid = item->zxid - 1;
    close_reader(state);
}

static void read_archive(void *baton, const zk_changes_request_t *request, int64_t upto_zxid,
                         zk_feed_batch_t *batch)
{
    state_t *state = baton;
    const zk_txnlog_item_t *item = NULL;
    bool has_room = true;
    int64_t bytes = 0;
    zk_note_t note = {""};
    apr_status_t rv = APR_SUCCESS;

    if (state->pool == NULL || state->zxid != request->after_zxid) {
        state->reader = NULL;
        rv = open_reader(state, request->after_zxid, &note);
    }
    while (rv == APR_SUCCESS && has_room && bytes < ZK_FEED_READ_BYTES_MAX) {
        rv = zk_history_next(state->reader, &item, &note);
        if (rv != APR_SUCCESS || item == NULL || item->zxid > upto_zxid)
            break;
        has_room = zk_feed_batch_add(batch, request, &item->txn);
        bytes += item->length;
    }
    state->zxid = batch->zxid;
    if (batch->zxid == request->after_zxid && batch->zxid < upto_zxid)
        refuse(state, batch, rv, &note);
    else if (rv != APR_SUCCESS || item == NULL || item->zxid > upto_zxid)
        close_reader(state); /* it has passed what the next request is for */
}

static void close_state(void *baton)
{
    state_t *state = baton;

    close_reader(state);
    zk_free(state->snapshot_dir);
    zk_free(state->log_dir);
    zk_free(state);
}

static char *copy(const char *text)
{
    size_t size = strlen(text) + 1;

    return memcpy(zk_malloc(size), text, size);
}

zk_feed_source_t zk_feed_archive(const zk_store_t *store)
{
    state_t *state = zk_calloc(1, sizeof(*state));

    state->snapshot_dir = copy(zk_store_snapshot_dir(store));
    state->log_dir = copy(zk_store_log_dir(store));
    return (zk_feed_source_t){"zk-feed-archive", read_archive, close_state, state};
}
