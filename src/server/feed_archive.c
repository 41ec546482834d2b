/* feed_archive.c -- reads the archive for clients that follow the changes from further back than the log.
 *
 * No file stays open between two requests: marks lead each client to where it has ended, also in packed logs.  Only the
 * list of files is kept, because an archive may have thousands, on a network drive. */
#include <string.h>
#include <apr_strings.h>

#include "base/log.h"
#include "history/history.h"
#include "server/feed_thread.h"

typedef struct archive_source {
    char *snapshot_dir, *log_dir;
    apr_pool_t *pool; /* of the list */
    zk_history_t *history; /* NULL: there is no list */
    int64_t listed_zxid;   /* what was committed when it was made; later records may have been truncated since */
    zk_log_marks_t marks;
} archive_source_t;

/* Snapshots are among the files, because they show where the logs do not lead on. */
static apr_status_t list_files(archive_source_t *state, int64_t upto_zxid, zk_note_t *note)
{
    zk_store_archived_t archived;
    const char *dirs[3] = {NULL, state->snapshot_dir, state->log_dir};
    apr_status_t rv;

    apr_pool_clear(state->pool);
    state->history = NULL;
    state->listed_zxid = upto_zxid;
    rv = zk_store_archived_read(&archived, state->snapshot_dir, state->pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    dirs[0] = apr_pstrcat(state->pool, archived.dir, "/", archived.folder, NULL);
    return zk_history_open(&state->history, dirs, 3, state->pool, note);
}

/* Fill BATCH from the files of the list.  If nothing follows the zxid asked for, *OLDEST_ZXID is from where the
 * history goes on, or -1. */
static apr_status_t read_listed(archive_source_t *state, const zk_changes_request_t *request, int64_t upto_zxid,
                                zk_feed_batch_t *batch, int64_t *oldest_zxid, zk_note_t *note)
{
    const zk_txnlog_item_t *item = NULL;
    zk_history_reader_t *reader;
    zk_log_mark_t mark = {.zxid = 0};
    bool has_room = true;
    int64_t bytes = 0;
    apr_pool_t *scratch;
    apr_status_t rv = APR_SUCCESS;

    apr_pool_create_ex(&scratch, state->pool, zk_pool_abort, NULL);
    zk_history_reader_open(&reader, state->history, request->after_zxid, false, scratch);
    zk_history_reader_use(reader, &state->marks);
    while (has_room && bytes < ZK_FEED_READ_BYTES_MAX && batch->zxid < upto_zxid) {
        rv = zk_history_next(reader, &item, note);
        if (rv != APR_SUCCESS || item == NULL || item->zxid > upto_zxid)
            break;
        has_room = zk_feed_batch_add(batch, request, &item->txn);
        bytes += item->length;
        mark = zk_history_reader_mark(reader);
    }
    zk_log_marks_add(&state->marks, &mark);
    *oldest_zxid = -1;
    if (rv != APR_SUCCESS && bytes == 0 && zk_history_next(reader, &item, NULL) == APR_SUCCESS &&
        item != NULL)
        *oldest_zxid = item->zxid - 1;
    apr_pool_destroy(scratch);
    return rv;
}

static void read_archive(void *baton, const zk_changes_request_t *request, int64_t upto_zxid,
                         zk_feed_batch_t *batch)
{
    archive_source_t *state = baton;
    int64_t oldest_zxid = -1;
    zk_note_t note = {"its logs end before that zxid"};
    apr_status_t rv;

    if (zk_feed_is_undone(state->snapshot_dir, request, batch))
        return;
    if (state->history != NULL && request->after_zxid < state->listed_zxid)
        (void)read_listed(state, request, state->listed_zxid < upto_zxid ? state->listed_zxid : upto_zxid,
                          batch, &oldest_zxid, NULL);
    if (batch->zxid != request->after_zxid || batch->zxid >= upto_zxid)
        return;
    rv = list_files(state, upto_zxid, &note); /* files may have been purged and archived meanwhile */
    if (rv == APR_SUCCESS)
        rv = read_listed(state, request, upto_zxid, batch, &oldest_zxid, &note);
    if (batch->zxid != request->after_zxid)
        return;
    if (rv == ZK_E_CORRUPT)
        zk_warn("The archive is damaged: %s", note.text);
    else
        zk_info("Changes cannot be read from the archive: %s", note.text);
    batch->zxid = -1;
    batch->oldest_zxid = oldest_zxid;
}

static const zk_history_t *list_archive(void *baton, int64_t upto_zxid, apr_pool_t *scratch)
{
    archive_source_t *state = baton;

    (void)scratch;
    return list_files(state, upto_zxid, NULL) == APR_SUCCESS ? state->history : NULL;
}

static void close_state(void *baton)
{
    archive_source_t *state = baton;

    apr_pool_destroy(state->pool);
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
    archive_source_t *state = zk_calloc(1, sizeof(*state));

    state->snapshot_dir = copy(zk_store_snapshot_dir(store));
    state->log_dir = copy(zk_store_log_dir(store));
    apr_pool_create_unmanaged_ex(&state->pool, zk_pool_abort, NULL);
    return (zk_feed_source_t){"zk-feed-archive", read_archive, list_archive, close_state, state};
}
