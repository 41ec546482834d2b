/* past.c -- builds the tree as it was after a transaction, from a snapshot and the records after
 * it. */
#include "history/past.h"

#include <inttypes.h>
#include <string.h>

#include <apr_strings.h>

#include "store/snapshot_read.h"
#include "tree/digest.h"
#include "tree/legacy_digest.h"
#include "tree/path.h"
#include "wire/opcode.h"

/* Older snapshots that are tried when the digest in the log does not agree with the tree. */
enum { OLDER_MAX = 3 };

static apr_status_t free_past(void *data)
{
    zk_past_t *past = data;

    if (past->tree != NULL) {
        zk_tree_destroy(past->tree);
        zk_arena_destroy(past->arena);
        zk_map64_free(&past->sessions);
    }
    past->tree = NULL;
    return APR_SUCCESS;
}

void zk_past_close(zk_past_t *past)
{
    free_past(past);
}

zk_past_t *zk_past_create(zk_str_t top, bool is_partial, apr_pool_t *pool)
{
    const zk_tree_options_t options = {.hash_seed = 1};
    zk_past_t *past = apr_pcalloc(pool, sizeof(*past));

    past->tree = zk_tree_create(&options);
    past->arena = zk_arena_create();
    past->sessions = ZK_MAP64_INIT;
    past->top = zk_str_n(apr_pstrmemdup(pool, top.data, zk_str_size(top)), zk_str_size(top));
    past->is_partial = is_partial;
    apr_pool_cleanup_register(pool, past, free_past, apr_pool_cleanup_null);
    return past;
}

bool zk_past_covers(const zk_past_t *past, zk_str_t path)
{
    return zk_path_is_within(path, past->top);
}

zk_str_t zk_past_value(const zk_past_t *past, zk_str_t path, zk_str_t data)
{
    return past->omits_values && !zk_str_equal(path, past->top) ? zk_str("") : data;
}

static bool may_go_on(const zk_past_t *past, const zk_history_t *history)
{
    return history->may_go_on == NULL || history->may_go_on(history->progress_baton, past->tree);
}

/* ---- snapshots ---- */

typedef struct loading {
    zk_past_t *past;
    const zk_history_t *history;
    int64_t znodes;
    int64_t zxid_max;
    bool is_above;   /* a znode has a change above zxid_max */
    bool has_znodes; /* the built-in znodes were removed */
} loading_t;

static apr_status_t on_session(void *baton, int64_t session_id, int32_t timeout_ms)
{
    loading_t *loading = baton;

    if (timeout_ms < 0)
        return ZK_E_CORRUPT;
    zk_map64_set(&loading->past->sessions, (uint64_t)session_id,
                 (void *)((uintptr_t)timeout_ms + 1));
    zk_tree_add_session(loading->past->tree, session_id);
    return APR_SUCCESS;
}

static void expect_znodes(loading_t *loading)
{
    if (!loading->has_znodes)
        zk_tree_load_begin(loading->past->tree);
    loading->has_znodes = true;
}

static apr_status_t on_acl(void *baton, int64_t acl_id, const zk_acl_vector_t *acl)
{
    loading_t *loading = baton;

    expect_znodes(loading);
    zk_acl_load(zk_tree_acls(loading->past->tree), acl_id, acl);
    return APR_SUCCESS;
}

/* Ensembles set this znode without a transaction. */
static bool is_config(zk_str_t path)
{
    return zk_str_equal_c(path, "/zookeeper/config");
}

static apr_status_t on_node(void *baton, zk_str_t path, zk_str_t data, int64_t acl_id,
                            const zk_stat_persisted_t *stat)
{
    loading_t *loading = baton;
    zk_past_t *past = loading->past;
    int64_t newest = stat->mzxid > stat->pzxid ? stat->mzxid : stat->pzxid;

    expect_znodes(loading);
    if (!may_go_on(past, loading->history))
        return APR_EINTR;
    if (++loading->znodes % ZK_HISTORY_PROGRESS_EVERY == 0 && loading->history->progress != NULL)
        loading->history->progress(loading->history->progress_baton, loading->znodes, -1, 0);
    if (newest > past->settled && !is_config(path))
        past->settled = newest;
    loading->is_above = past->settled > loading->zxid_max;
    if (loading->is_above)
        return ZK_E_NOT_FOUND;
    if (!zk_path_is_within(path, past->top) && !zk_path_is_within(past->top, path))
        return APR_SUCCESS;
    data = zk_past_value(past, path, data);
    return zk_tree_load_node(past->tree, path, data, acl_id, stat) ? APR_SUCCESS : ZK_E_CORRUPT;
}

apr_status_t zk_past_load(zk_past_t **past, const zk_history_t *history,
                          const zk_history_file_t *snapshot, int64_t zxid_max, zk_str_t top,
                          apr_pool_t *pool, zk_note_t *note)
{
    loading_t loading = {
        .past = zk_past_create(top, false, pool), .history = history, .zxid_max = zxid_max};
    const zk_store_sink_t sink = {
        .baton = &loading, .session = on_session, .acl = on_acl, .node = on_node};
    zk_past_t *made = loading.past;
    zk_snapshot_info_t info = {0};
    apr_status_t rv;

    *past = NULL;
    made->omits_values = history->omits_values;
    made->settled = made->zxid = snapshot->zxid;
    rv = (snapshot->reader != NULL ? snapshot->reader : zk_snapshot_read)(snapshot->path, ZK_HISTORY_RECORD_BYTES_MAX,
                                                                          &sink, &info, pool, note);
    if (rv == APR_SUCCESS && !info.has_digest)
        made->tail = info.has_last_zxid ? ZK_SNAPSHOT_TAIL_ZXID : ZK_SNAPSHOT_TAIL_NONE;
    if (rv == APR_SUCCESS && info.digest_zxid > made->settled)
        made->settled = info.digest_zxid;
    if (loading.is_above || (rv == APR_SUCCESS && made->settled > zxid_max))
        rv = zk_note(note, ZK_E_NOT_FOUND,
                     "snapshot '%s' has transactions up to 0x%" PRIx64 " and perhaps later ones",
                     snapshot->path, (uint64_t)made->settled);
    if (rv == APR_SUCCESS && loading.has_znodes && !zk_tree_load_end(made->tree, snapshot->zxid))
        rv = zk_note(note, ZK_E_CORRUPT, "snapshot '%s' has no root", snapshot->path);
    if (rv != APR_SUCCESS) {
        free_past(made);
        return rv;
    }
    *past = made;
    return APR_SUCCESS;
}

/* ---- a moment ---- */

/* The newest state that is right at ZXID or before it, from a snapshot below number *NEXT, which is
 * then the one used. */
static apr_status_t find_start(zk_past_t **past, const zk_history_t *history, size_t *next,
                               int64_t zxid, zk_str_t top, apr_pool_t *pool, zk_note_t *note)
{
    zk_note_t why = {""};

    while (*next > 0) {
        const zk_history_file_t *snapshot = &history->snapshots[--*next];

        if (snapshot->zxid > zxid || (snapshot->reader == NULL && !zk_snapshot_looks_whole(snapshot->path, pool)))
            continue;
        if (zk_past_load(past, history, snapshot, zxid, top, pool, &why) == APR_SUCCESS)
            return APR_SUCCESS;
    }
    if (zk_history_has_beginning(history)) {
        *past = zk_past_create(top, false, pool);
        (*past)->omits_values = history->omits_values;
        return APR_SUCCESS;
    }
    return zk_note(note, ZK_E_NOT_FOUND,
                   "the state at zxid 0x%" PRIx64
                   " cannot be built: there is no snapshot of that time or before in %s%s%s",
                   (uint64_t)zxid, history->folders, *why.text != '\0' ? "; " : "", why.text);
}

/* No record was applied: take time and digest from the one that the snapshot ends with. */
static void look_at_last(zk_past_t *past, const zk_history_t *history, apr_pool_t *pool)
{
    const zk_txnlog_item_t *item = NULL;
    zk_history_reader_t *reader;

    zk_history_reader_open(&reader, history, past->zxid - 1, true, pool);
    if (zk_history_next(reader, &item, NULL) == APR_SUCCESS && item != NULL &&
        item->zxid == past->zxid) {
        past->time_ms = item->txn.header.time;
        past->has_digest = item->txn.has_digest && item->txn.digest.version == ZK_DIGEST_VERSION;
        past->digest = (uint64_t)item->txn.digest.tree_digest;
    }
    zk_history_reader_close(reader);
}

apr_status_t zk_past_replay(zk_past_t *past, const zk_history_t *history, int64_t zxid, apr_pool_t *pool,
                            zk_note_t *note)
{
    const zk_txnlog_item_t *item = NULL;
    zk_history_reader_t *reader;
    apr_status_t rv = APR_SUCCESS;

    zk_history_reader_open(&reader, history, past->zxid, false, pool);
    while (past->zxid < zxid) {
        rv = may_go_on(past, history) ? zk_history_next(reader, &item, note) : APR_EINTR;
        if (rv != APR_SUCCESS || item == NULL || item->zxid > zxid)
            break;
        zk_past_apply(past, &item->txn, NULL, NULL);
    }
    zk_history_reader_close(reader);
    if (rv == APR_SUCCESS && past->time_ms == 0 && past->zxid > 0)
        look_at_last(past, history, pool);
    return rv;
}

/* NOTE says why the state at ZXID cannot be built from PAST on: add which ones can.  Returns RV. */
static apr_status_t name_others(const zk_past_t *past, const zk_history_t *history, int64_t zxid,
                                apr_status_t rv, apr_pool_t *pool, zk_note_t *note)
{
    zk_note_t why = {""};
    size_t i = 0;

    if (note != NULL)
        why = *note;
    while (i < history->snapshots_count &&
           (history->snapshots[i].zxid <= zxid ||
            !zk_snapshot_looks_whole(history->snapshots[i].path, pool)))
        i++;
    if (i == history->snapshots_count)
        return zk_note(note, rv, "%s; the state can be built up to zxid 0x%" PRIx64, why.text,
                       (uint64_t)past->zxid);
    return zk_note(note, rv,
                   "%s; the state can be built up to zxid 0x%" PRIx64 ", and from 0x%" PRIx64 " on",
                   why.text, (uint64_t)past->zxid, (uint64_t)history->snapshots[i].zxid);
}

bool zk_past_agrees(const zk_past_t *past)
{
    return !past->has_digest || past->omits_values || !zk_path_is_within(zk_str("/"), past->top) ||
           zk_tree_has_digest(past->tree, past->digest);
}

apr_status_t zk_past_open(zk_past_t **past, const zk_history_t *history, int64_t zxid, zk_str_t top,
                          apr_pool_t *pool, zk_note_t *note)
{
    size_t next = history->snapshots_count;
    apr_status_t rv = find_start(past, history, &next, zxid, top, pool, note);
    zk_past_t *older;
    int tries;

    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_past_replay(*past, history, zxid, pool, note);
    if (rv != APR_SUCCESS) {
        rv = name_others(*past, history, zxid, rv, pool, note);
        free_past(*past);
        *past = NULL;
        return rv;
    }
    /* A Java server's snapshot may have changes of ACLs that no zxid in it shows. */
    for (tries = 0; tries < OLDER_MAX && !zk_past_agrees(*past); tries++) {
        if (find_start(&older, history, &next, zxid, top, pool, NULL) != APR_SUCCESS)
            break;
        if (zk_past_replay(older, history, zxid, pool, NULL) == APR_SUCCESS && zk_past_agrees(older)) {
            free_past(*past);
            *past = older;
        } else {
            free_past(older);
        }
    }
    return APR_SUCCESS;
}
