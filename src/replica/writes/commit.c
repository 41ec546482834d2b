/* commit.c -- applies what zab delivers, sends events, and then the reply.
 *
 * A txn is decoded from the bytes that were logged, so the same code applies it here, on another
 * server and at the next start.  No read is answered while a txn is applied; an event reaches a
 * client before any reply that shows the change.
 *
 * Invariants
 *   1. Deliveries match the outstanding txns in order and number.
 *   2. After each, the tree's digest is the one that its record carries. */
#include "replica/writes/commit.h"

#include "base/mutation.h"
#include "replica/actions.h"
#include "replica/diagnostics/audit_requests.h"
#include "replica/diagnostics/stats.h"
#include "replica/feed/writer_notes.h"
#include "replica/limits/shares.h"
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/replication/learner_loads.h"
#include "replica/replication/learner_requests.h"
#include "replica/replication/syncs.h"
#include "replica/replication/zab_events.h"
#include "replica/requests/long_reads.h"
#include "replica/requests/reply.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/clients.h"
#include "replica/sessions/handshake.h"
#include "replica/sessions/hold.h"
#include "replica/snapshots/recovery.h"
#include "replica/snapshots/snapshots.h"
#include "replica/writes/outstanding_txns.h"
#include "replica/writes/prepare.h"
#include "tree/digest.h"
#include "tree/legacy_digest.h"
#include "wire/codec.h"

/* ---- applying ---- */

enum { REUSED_BYTES = 1024 };

/* The result of each operation of a failed multi. */
static void list_errors(const zk_multi_txn_t *multi, zk_op_result_t *results)
{
    int32_t i;

    for (i = 0; i < multi->txns.count; i++) {
        const zk_txn_t *entry = &multi->txns.items[i];

        results[i].type = ZK_OP_ERROR;
        results[i].err = entry->type == ZK_OP_ERROR && entry->data.length >= 4
                             ? (int32_t)zk_get_u32(entry->data.data)
                             : ZK_CODE_OK;
    }
}

/* Apply one operation of a multi and note what its reply needs to know, as of now. */
static void apply_op(zk_replica_t *replica, const zk_txn_header_t *header, const zk_txn_t *entry,
                     zk_op_result_t *result)
{
    zk_reader_t reader = zk_reader(entry->data.data, zk_str_size(entry->data));
    zk_txn_body_t body;
    const zk_znode_t *znode;

    ZK_ASSERT(zk_txn_decode_body(&body, entry->type, &reader, replica->arena));
    result->type = entry->type;
    result->err =
        (int32_t)zk_tree_apply_op(replica->tree, header, entry->type, &body, replica->arena);
    result->path = body.create.path; /* every body here begins with its path */
    if (entry->type == ZK_OP_DELETE || entry->type == ZK_OP_CHECK)
        return;
    znode = zk_tree_find(replica->tree, result->path);
    if (znode == NULL)
        return;
    result->has_stat = true;
    zk_znode_stat(znode, &result->stat);
}

/* TXN is a multi of other operations than REQUEST asked for. */
static bool is_another_multi(const zk_request_t *request, const zk_txn_decoded_t *txn)
{
    int32_t done = 0;

    if (txn->header.type != ZK_OP_MULTI)
        return false;
    for (int32_t i = 0; i < txn->body.multi.txns.count; i++) {
        if (done == request->frame_bytes)
            return true;
        done += zk_prepare_ends_operation(request->frame[done], txn->body.multi.txns.items[i].type) ? 1 : 0;
    }
    return done != request->frame_bytes;
}

static void commit_multi(zk_replica_t *replica, zk_request_t *request, const zk_txn_decoded_t *txn)
{
    const zk_multi_txn_t *multi = &txn->body.multi;
    int32_t count = multi->txns.count > 0 ? multi->txns.count : 0;
    zk_op_result_t *results = zk_arena_calloc(replica->arena, (size_t)count + 1, sizeof(*results));
    int32_t i;

    if (zk_txn_multi_failed(multi)) {
        list_errors(multi, results);
    } else {
        for (i = 0; i < count; i++)
            apply_op(replica, &txn->header, &multi->txns.items[i], &results[i]);
    }
    zk_tree_applied(replica->tree, txn->header.zxid);
    if (is_another_multi(request, txn))
        return;
    zk_audit_request_multi_done(replica, request, results, count);
    if (request->client != NULL)
        zk_reply_multi(replica, request, txn->header.zxid, results, count);
}

/* Apply the session part of TXN, which the tree does not handle.  A log may hold values that no
 * server writes: session 0 is ignored, and a negative timeout counts as 0. */
static void apply_session(zk_replica_t *replica, const zk_txn_decoded_t *txn)
{
    int64_t id = txn->header.client_id;
    int32_t timeout_ms;
    zk_session_t *session;

    if (id == 0)
        return;
    if (txn->header.type == ZK_OP_CREATE_SESSION) {
        timeout_ms = txn->body.create_session.time_out;
        session = zk_session_add(replica->sessions, id, timeout_ms < 0 ? 0 : timeout_ms);
        /* Only the client's server reports a new session: the leader waits for every server that has. */
        if (replica->role == ZK_ROLE_LEARNER && (session->attached || ZK_MUTATION(all_report_new_sessions)))
            zk_learner_requests_touch(replica, session);
    } else if (txn->header.type == ZK_OP_CLOSE_SESSION) {
        zk_session_remove(replica->sessions, id);
    }
}

void zk_commit_replayed(zk_replica_t *replica, const zk_txn_decoded_t *txn)
{
    zk_tree_apply(replica->tree, txn, replica->arena);
    apply_session(replica, txn);
}

/* ---- one delivery ---- */

/* The txn of REQUEST (may be NULL) is applied.  Remove it from its client's queue unless its reply
 * waits for an earlier sync. */
static void finish_request(zk_replica_t *replica, zk_request_t *request)
{
    if (request != NULL && request->client == NULL && request->type != ZK_OP_CLOSE_SESSION &&
        replica->options.stale_connection_check)
        replica->stats.stale_replies++;
    if (request != NULL && request->kind != ZK_REQUEST_ANSWERED)
        zk_reply_order_done(replica, request);
}

/* TXN closed its session: answer the client that asked for it, and close the session's connection
 * in any case. */
static void commit_close(zk_replica_t *replica, zk_request_t *request, const zk_txn_decoded_t *txn)
{
    const zk_session_t *session = zk_session_find(replica->sessions, txn->header.client_id);
    zk_replica_client_t *client = zk_replica_client_of(replica, session);

    zk_snapshots_before_close(replica, txn->header.client_id);
    zk_audit_session_ends(replica, txn->header.client_id);
    zk_tree_apply(replica->tree, txn, replica->arena);
    if (request != NULL && request->client != NULL)
        zk_reply_write(replica, request, txn, ZK_CODE_OK);
    if (request != NULL && request->kind == ZK_REQUEST_ANSWERED && request->client == client) {
        request->closes = true; /* once the requests before it are answered */
        client->session->attached = false;
        client->session = NULL;
        client = NULL;
    }
    finish_request(replica, request);
    if (client != NULL)
        zk_replica_client_finish(replica, client);
    apply_session(replica, txn);
}

/* The session of CLIENT is now connected to another server: close the old connection without a
 * reply. */
static void commit_moved(zk_replica_t *replica, zk_request_t *request, zk_replica_client_t *client,
                         const zk_txn_decoded_t *txn)
{
    zk_tree_apply(replica->tree, txn, replica->arena);
    zk_audit_request_done(replica, request, txn, ZK_CODE_OK);
    zk_replica_client_finish(replica, client);
    zk_reply_order_done(replica, request);
}

/* Of large data the leader has the checksum since it prepared TXN; of small ones it is computed faster than found. */
static void reuse_checksum(zk_replica_t *replica, const zk_txn_decoded_t *txn)
{
    const zk_set_data_txn_t *set = &txn->body.set_data;
    uint32_t base;

    if (txn->header.type == ZK_OP_SET_DATA && zk_str_size(set->data) > REUSED_BYTES &&
        zk_pending_digest_base(&replica->pending, set->path, txn->header.zxid, &base))
        zk_tree_know_digest_base(replica->tree, base);
}

static void commit_one(zk_replica_t *replica, zk_request_t *request, const zk_txn_decoded_t *txn)
{
    zk_replica_client_t *client = request == NULL ? NULL : request->client;
    zk_code_t code;
    bool is_foreign = client != NULL && is_another_multi(request, txn);

    if (client != NULL && txn->header.type == ZK_OP_ERROR &&
        (txn->body.error.err == ZK_CODE_SESSION_MOVED || request->kind == ZK_REQUEST_CONNECT)) {
        commit_moved(replica, request, client, txn);
        return;
    }
    if (txn->header.type == ZK_OP_CLOSE_SESSION) {
        commit_close(replica, request, txn);
        return;
    }
    if (txn->header.type == ZK_OP_MULTI && request != NULL) {
        commit_multi(replica, request, txn);
    } else {
        reuse_checksum(replica, txn);
        code = zk_tree_apply(replica->tree, txn, replica->arena);
        apply_session(replica, txn);
        zk_audit_request_done(replica, request, txn, code);
        if (client != NULL && request->kind == ZK_REQUEST_CONNECT) {
            zk_handshake_welcome(replica, client);
            zk_reply_count_executed(replica, client, request->type, request->xid, txn->header.zxid,
                                    request->received);
        } else if (client != NULL)
            zk_reply_write(replica, request, txn, (int32_t)code);
    }
    if (is_foreign) {
        zk_replica_client_finish(replica, client); /* TXN does not match its request */
        client = NULL;
    }
    finish_request(replica, request);
    if (client != NULL)
        zk_reply_order_run(replica, client);
}

/* Check the tree's digest after TXN; PROPOSED (may be NULL) holds the digest computed when it was
 * proposed. */
static void check_digest(zk_replica_t *replica, const zk_outstanding_txn_t *proposed,
                         const zk_txn_decoded_t *txn)
{
    uint64_t expected;

    if (!replica->options.digest_enabled)
        return;
    if (proposed != NULL && replica->role == ZK_ROLE_LEADER)
        expected = proposed->digest;
    else if (txn->has_digest && txn->digest.version == ZK_DIGEST_VERSION)
        expected = (uint64_t)txn->digest.tree_digest;
    else
        return;
    if (zk_recovery_digest_agrees(replica, txn->header.zxid, expected))
        return;
    replica->stats.digest_mismatches++;
    zk_log_message_digest(replica, txn->header.zxid, expected);
#ifdef ZK_DEBUG
    ZK_ASSERT(replica->role != ZK_ROLE_LEADER || proposed == NULL);
#endif
}

/* The tree's digest, in the charset of the server that proposed TXN if that makes them equal. */
static uint64_t comparable_digest(zk_replica_t *replica, const zk_txn_decoded_t *txn)
{
    return txn->has_digest && zk_tree_has_digest(replica->tree, (uint64_t)txn->digest.tree_digest)
               ? (uint64_t)txn->digest.tree_digest
               : zk_tree_digest(replica->tree);
}

/* When the next txn is a write of a renewed session, everything that its renewal waited for has
 * been applied: send the ConnectResponse first. */
static void welcome_first(zk_replica_t *replica, const zk_request_t *request)
{
    if (request != NULL && request->client != NULL && request->client->renewal_pending)
        zk_reply_order_run(replica, request->client);
}

/* Remove the outstanding txn with HEADER into *TAKEN; false: there is none, the txn is another
 * server's or an older leader's. */
static bool take_outstanding(zk_replica_t *replica, const zk_txn_header_t *header,
                             zk_outstanding_txn_t *taken)
{
    const zk_outstanding_txn_t *first = zk_outstanding_txns_first(replica->outstanding_txns);

    if (first == NULL)
        return false;
    if (replica->role == ZK_ROLE_LEADER)
        ZK_ASSERT(first->zxid == header->zxid);
    else if (!zk_outstanding_txn_matches(first, header))
        return false;
    *taken = *first;
    zk_outstanding_txns_remove_first(replica->outstanding_txns);
    if (taken->link != 0)
        zk_learner_loads_done(replica, taken->link, taken->bytes);
    return true;
}

static void deliver(zk_replica_t *replica, int64_t zxid, const zk_blob_t *payload)
{
    zk_outstanding_txn_t proposed = {.request = NULL};
    zk_txn_decoded_t txn;
    zk_reader_t reader = zk_reader(payload->bytes, payload->size);
    zk_txn_header_t header;
    bool is_ours;

    zk_arena_reset(replica->arena);
    ZK_ASSERT(zk_record_decode(&zk_record_txn_header, &header, &reader, replica->arena));
    ZK_ASSERT(header.zxid == zxid);
    is_ours = take_outstanding(replica, &header, &proposed) || zk_hold_take_txn(replica, &header, &proposed);
    welcome_first(replica, proposed.request);
    ZK_ASSERT(zk_txn_decode(&txn, payload->bytes, payload->size, replica->arena));
    zk_hold_note_write(replica, &txn, proposed.request);
    zk_writer_notes_own(replica, proposed.request, &txn.header);
    commit_one(replica, proposed.request, &txn);
    if (replica->role == ZK_ROLE_LEADER)
        zk_pending_applied(&replica->pending, zxid);
    check_digest(replica, is_ours ? &proposed : NULL, &txn);
    zk_recovery_report_digest(replica);
    if (replica->applied != NULL)
        replica->applied(replica->applied_baton, &txn, comparable_digest(replica, &txn),
                         zk_recovery_digest_is_exact(replica, zxid));
    replica->stats.commits++;
    if (is_ours)
        zk_stats_applied(replica, proposed.proposed_us);
    if (proposed.request == NULL)
        zk_shares_note_txn(replica, header.client_id);
    if (replica->wall_ms >= txn.header.time)
        zk_reservoir_add(&replica->stats.propagation_latency, replica->wall_ms - txn.header.time);
}

/* Apply one txn; returns its cost, 0: there is none. */
static int32_t deliver_next(zk_replica_t *replica)
{
    zk_blob_t *payload;
    int64_t zxid;
    int32_t cost;

    if (!zk_zab_deliver(replica->zab, &zxid, &payload, &replica->outputs))
        return 0;
    deliver(replica, zxid, payload);
    cost = 1 + (int32_t)(payload->size / ZK_APPLY_BYTES_PER_COST);
    zk_blob_release(payload);
    return cost;
}

void zk_commit_all(zk_replica_t *replica)
{
    unsigned number = 0;

    do {
        if (number++ % ZK_REPLICA_FETCH_MAX == 0)
            zk_replica_fetch_commits(replica);
    } while (deliver_next(replica) > 0);
    zk_zab_events_carry_out(replica);
}

/* If the next txn is a write that overtook syncs of its client, complete them and return true. */
static bool complete_overtaken_syncs(zk_replica_t *replica)
{
    const zk_outstanding_txn_t *first = zk_outstanding_txns_first(replica->outstanding_txns);
    zk_replica_client_t *client = first == NULL || first->request == NULL ? NULL : first->request->client;
    zk_txn_header_t header;
    zk_reader_t reader;
    zk_str_t payload;

    if (client == NULL || client->first == first->request || zk_zab_next_payloads(replica->zab, &payload, 1) == 0 ||
        ZK_MUTATION(write_overtakes_sync))
        return false;
    reader = zk_reader(payload.data, zk_str_size(payload));
    ZK_ASSERT(zk_record_decode(&zk_record_txn_header, &header, &reader, replica->arena));
    return (replica->role == ZK_ROLE_LEADER || zk_outstanding_txn_matches(first, &header)) &&
           zk_syncs_complete_before(replica, client, first->request);
}

bool zk_commit_delivered(zk_replica_t *replica)
{
    int32_t left = replica->options.apply_step_cost;
    unsigned number = 0;

    while (left > 0 && !zk_actions_are_full(replica) && !replica->answers_wait && !zk_long_reads_freeze(replica)) {
        int32_t cost;

        if (complete_overtaken_syncs(replica))
            continue; /* the responses may have filled this step */
        if (number++ % ZK_REPLICA_FETCH_MAX == 0)
            zk_replica_fetch_commits(replica);
        cost = deliver_next(replica);
        if (cost == 0)
            return true;
        left -= cost;
    }
    return false;
}
