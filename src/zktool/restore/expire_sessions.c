/* expire_sessions.c -- expires all sessions in data that may lack acknowledged writes.
 *
 * A restore begins a new history with a snapshot, so the sessions are left out of that snapshot.  A forced ensemble
 * continues its history, which old members, the archive and the change feed follow, so it needs transactions. */
#include "zktool/restore/expire_sessions.h"

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "store/logged.h"
#include "wire/opcode.h"

bool zk_expire_sessions_is_wanted(const zk_arguments_t *arguments)
{
    return !zk_arguments_has(arguments, "--keep-sessions");
}

/* ---- in a restored tree ---- */

static void add_owner(void *baton, int64_t session_id)
{
    APR_ARRAY_PUSH((apr_array_header_t *)baton, int64_t) = session_id;
}

/* The parents get the last zxid of PAST as their pzxid, as when ZooKeeper drops dead sessions at its start.  With a
 * zxid of the new epoch, lineage.c would take an unused copy for one with changes of its own. */
const char *zk_expire_sessions_in_tree(zk_past_t *past, apr_pool_t *pool)
{
    apr_array_header_t *owners = apr_array_make(pool, 16, sizeof(int64_t));
    uint32_t sessions = zk_map64_count(&past->sessions);
    int64_t znodes = zk_tree_count(past->tree);

    zk_tree_visit_owners(past->tree, add_owner, owners);
    for (int i = 0; i < owners->nelts; i++)
        zk_tree_drop_ephemerals(past->tree, APR_ARRAY_IDX(owners, i, int64_t));
    zk_map64_free(&past->sessions);
    past->sessions = ZK_MAP64_INIT;
    znodes -= zk_tree_count(past->tree);
    return apr_psprintf(pool, "all sessions expire: the new data omits %u session%s and %" APR_INT64_T_FMT
                        " ephemeral znode%s\n", (unsigned)sessions, sessions == 1 ? "" : "s", (apr_int64_t)znodes,
                        znodes == 1 ? "" : "s");
}

/* ---- in the log of a member ---- */

static apr_status_t on_begin(void *baton, int64_t zxid)
{
    zk_map64_t *sessions = baton;

    (void)zxid;
    zk_map64_free(sessions);
    *sessions = ZK_MAP64_INIT;
    return APR_SUCCESS;
}

static apr_status_t on_session(void *baton, int64_t session_id, int32_t timeout_ms)
{
    (void)timeout_ms;
    (void)zk_map64_set(baton, (uint64_t)session_id, baton /* any pointer */);
    return APR_SUCCESS;
}

static apr_status_t on_txn(void *baton, const zk_txn_decoded_t *txn, zk_str_t payload)
{
    (void)payload;
    if (txn->header.type == ZK_OP_CREATE_SESSION)
        return on_session(baton, txn->header.client_id, 0);
    if (txn->header.type == ZK_OP_CLOSE_SESSION)
        (void)zk_map64_remove(baton, (uint64_t)txn->header.client_id);
    return APR_SUCCESS;
}

/* The records have neither paths nor a digest, like those of ZooKeeper 3.5.  A server finds the ephemerals itself. */
static apr_status_t append_closes(zk_txnlog_t *log, const zk_map64_t *sessions, int64_t epoch, zk_note_t *note)
{
    zk_txn_decoded_t txn = {.header = {.zxid = epoch << 32, .time = plat_wall_ms(), .type = ZK_OP_CLOSE_SESSION},
                            .body.close_session.paths2_delete.count = -1};
    zk_buffer_t payload = ZK_BUFFER_INIT;
    const zk_map64_entry_t *entry;
    uint32_t cursor = 0;
    int64_t sync_ns;
    apr_status_t rv = APR_SUCCESS;

    while (rv == APR_SUCCESS && (entry = zk_map64_next(sessions, &cursor)) != NULL) {
        txn.header.client_id = (int64_t)entry->key;
        txn.header.zxid++;
        zk_buffer_clear(&payload);
        zk_txn_encode(&txn, &payload);
        rv = zk_txnlog_append(log, txn.header.zxid, zk_buffer_bytes(&payload), zk_buffer_size(&payload), note);
        if (rv == APR_SUCCESS && (uint32_t)txn.header.zxid % ZK_STORE_GROUP_RECORDS_MAX == 0)
            rv = zk_txnlog_sync(log, &sync_ns, note);
    }
    zk_buffer_free(&payload);
    return rv == APR_SUCCESS ? zk_txnlog_sync(log, &sync_ns, note) : rv;
}

apr_status_t zk_expire_sessions_in_log(const char **log_path, zk_store_t *store, int64_t epoch, apr_pool_t *pool,
                                       zk_note_t *note)
{
    zk_map64_t sessions = ZK_MAP64_INIT;
    const zk_store_sink_t sink = {.baton = &sessions, .begin = on_begin, .session = on_session, .txn = on_txn};
    zk_store_loaded_t loaded;
    zk_txnlog_t *log = NULL;
    /* As in a start, this cuts a torn record and syncs the last log, before another log follows it. */
    apr_status_t rv = zk_store_load(store, &sink, &loaded, pool, note);

    *log_path = NULL;
    if (rv == APR_SUCCESS && zk_map64_count(&sessions) > 0)
        rv = zk_txnlog_open(&log, store, pool);
    if (log != NULL) {
        *log_path = apr_psprintf(pool, "%s/log.%" APR_UINT64_T_HEX_FMT, zk_store_log_dir(store),
                                 (apr_uint64_t)(epoch << 32) + 1);
        rv = append_closes(log, &sessions, epoch, note);
        zk_txnlog_close(log);
    }
    zk_map64_free(&sessions);
    return rv;
}

void zk_expire_sessions_undo(const char *log_path, const zk_store_t *store, apr_pool_t *pool)
{
    if (log_path == NULL)
        return;
    zk_logged_forget(store, pool);
    (void)apr_file_remove(log_path, pool);
    (void)plat_dir_sync(zk_store_log_dir(store));
}
