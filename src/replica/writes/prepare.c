/* prepare.c -- makes a txn of a write request, and proposes it.
 *
 * A failed write uses up a zxid and is logged as an error, because the ensemble must agree on
 * failures too; only what cannot be decoded is answered -5 here and never becomes a txn.  What one
 * operation may do is in prepare_operation.c; several in one txn are in prepare_multi.c.
 *
 * Facts: upstream PrepRequestProcessor.java; docs/developing/client-protocol.md. */
#include "replica/writes/prepare.h"

#include <stdlib.h>

#include "replica/actions.h"
#include "replica/diagnostics/audit_requests.h"
#include "replica/diagnostics/traffic.h"
#include "replica/feed/writer_notes.h"
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/replication/long_txns.h"
#include "replica/replication/zab_events.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/clients.h"
#include "replica/sessions/hold.h"
#include "replica/sessions/sessions.h"
#include "replica/snapshots/snapshots.h"
#include "replica/writes/outstanding_txns.h"
#include "tree/digest.h"
#include "tree/path.h"

bool zk_prepare_is_too_new(const zk_replica_t *replica, int32_t type)
{
    return zk_opcode(type)->is_after_34 && zk_zab_has_member_34(replica->zab);
}

/* ZooKeeper offers no features on its links. */
bool zk_prepare_rejects_ttl(zk_replica_t *replica)
{
    size_t index = 0;
    uint32_t features;
    uint64_t link;
    int64_t sid;
    bool has_zookeeper;

    if (!replica->options.ttls_need_paddock || !replica->options.in_ensemble)
        return false;
    sid = zk_zab_master(replica->zab) >= 0 ? zk_zab_master(replica->zab) : zk_zab_leader(replica->zab);
    has_zookeeper = replica->role == ZK_ROLE_LEARNER && zk_zab_leader_features(replica->zab) == 0;
    while (!has_zookeeper && zk_zab_next_learner(replica->zab, &index, &sid, &link, &features))
        has_zookeeper = features == 0;
    if (has_zookeeper)
        zk_log_message_ttl_rejected(replica, sid);
    return has_zookeeper;
}

int64_t zk_prepare_record_bytes_max(const zk_replica_t *replica)
{
    const zk_replica_options_t *options = &replica->options;

    if (options->proposal_bytes_max <= 0 || zk_zab_has_member_34(replica->zab))
        return options->record_bytes_max;
    return options->proposal_bytes_max < INT32_MAX ? options->proposal_bytes_max : INT32_MAX;
}

/* ---- proposing ---- */

static void begin(zk_replica_t *replica)
{
    zk_pending_begin(&replica->pending, zk_zab_next_zxid(replica->zab), replica->wall_ms);
}

/* Encode TXN, whose header has client, cxid and type, into replica->record; the pending state holds
 * its effects.  False if the record is too long. */
static bool encode_record(zk_replica_t *replica, zk_txn_decoded_t *txn)
{
    int64_t limit = zk_prepare_record_bytes_max(replica);

    txn->header.zxid = zk_zab_next_zxid(replica->zab);
    txn->header.time = replica->wall_ms;
    txn->has_digest = replica->options.digest_enabled && txn->header.type != ZK_OP_ERROR;
    txn->digest.version = ZK_DIGEST_VERSION;
    txn->digest.tree_digest = (int64_t)replica->pending.digest;
    zk_buffer_clear(&replica->record);
    zk_txn_encode(txn, &replica->record);
    return limit <= 0 || zk_buffer_size(&replica->record) <= (size_t)limit;
}

bool zk_prepare_is_possible(const zk_replica_t *replica)
{
    return replica->role == ZK_ROLE_LEADER && zk_zab_next_zxid(replica->zab) > 0;
}

/* Log and propose the record that encode_record left, whose txn has HEADER.  REQUEST waits for it;
 * NULL: no client does.  SESSION may be NULL. */
static void propose(zk_replica_t *replica, const zk_txn_header_t *header, zk_request_t *request,
                    zk_session_t *session)
{
    int64_t zxid = header->zxid;
    zk_outstanding_txn_t txn = {.zxid = zxid,
                                .request = request,
                                .digest = replica->pending.digest,
                                .session_id = header->client_id,
                                .cxid = header->cxid,
                                .type = header->type,
                                .proposed_us = replica->mono_us};
    zk_blob_t *blob =
        zk_blob_copy(zk_buffer_bytes(&replica->record), zk_buffer_size(&replica->record));
    zk_action_t *append;

    ZK_ASSERT(replica->pending.zxid == 0);
    zk_zab_propose(replica->zab, zxid, blob, &replica->outputs);
    zk_outstanding_txns_add(replica->outstanding_txns, &txn, session);
    replica->stats.proposals++;
    append = zk_action_add(replica, ZK_ACTION_APPEND_LOG, 0);
    append->zxid = zxid;
    append->blob = blob;
    zk_snapshots_logged(replica, zxid, blob->size);
    zk_zab_events_carry_out(replica);
}

/* Check WRITE, do it in the pending state, and fill TXN. */
static zk_code_t prepare_body(zk_replica_t *replica, const zk_requester_t *requester, const zk_write_request_t *write,
                              zk_txn_decoded_t *txn)
{
    if (!write->is_valid)
        return zk_prepare_is_too_new(replica, write->type) ? ZK_CODE_UNIMPLEMENTED : ZK_CODE_MARSHALLING_ERROR;
    if (write->txn_type == ZK_OP_MULTI)
        return zk_prepare_multi(replica, requester, write, txn);
    return zk_prepare_operation(replica, requester, &write->one, &txn->body, &txn->header.type);
}

/* Prepare a write of REQUESTER, unless REFUSAL is an error: TXN is encoded and its changes are in the
 * pending state, or the error is returned and nothing has changed. */
static zk_code_t build(zk_replica_t *replica, const zk_requester_t *requester, zk_code_t refusal,
                       int32_t cxid, const zk_write_request_t *write, zk_txn_decoded_t *txn)
{
    zk_code_t code = refusal;

    memset(&txn->header, 0, sizeof(txn->header));
    begin(replica);
    txn->header.client_id = requester->session_id;
    txn->header.cxid = cxid;
    txn->header.zxid = replica->pending.zxid;
    if (code == ZK_CODE_OK)
        code = prepare_body(replica, requester, write, txn);
    if (code == ZK_CODE_OK && !encode_record(replica, txn))
        code = ZK_CODE_BAD_ARGUMENTS;
    if (code == ZK_CODE_OK)
        zk_pending_keep(&replica->pending);
    else
        zk_pending_rollback(&replica->pending);
    if (code == ZK_CODE_OK && txn->header.type == ZK_OP_MULTI)
        zk_long_txns_announce(replica, txn);
    return code;
}

/* TXN becomes the record of WRITE, which failed with CODE. */
static void build_error(zk_replica_t *replica, zk_txn_decoded_t *txn, const zk_write_request_t *write, zk_code_t code)
{
    txn->header.type = ZK_OP_ERROR;
    txn->body.error.err = code;
    encode_record(replica, txn);
    zk_log_message_failed(replica, &txn->header, write->type, write->path, code);
}

void zk_prepare_write(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, const zk_write_request_t *write,
                      size_t frame_bytes)
{
    zk_requester_t requester = {client->session->id, client->session, client->identities};
    zk_session_t *session = client->session;
    zk_txn_decoded_t txn;
    zk_request_t *request;
    zk_code_t code;

    if (!zk_prepare_is_possible(replica)) {
        zk_replica_client_finish(replica, client);
        return;
    }
    code = zk_replica_session_may_write(replica, session->id, session, replica->options.server_id);
    code = build(replica, &requester, code, xid, write, &txn);
    if (code == ZK_CODE_MARSHALLING_ERROR) {
        zk_reply_order_answer(replica, client, xid, write->type, ZK_ZXID_LAST_APPLIED, code, false);
        return;
    }
    if (code != ZK_CODE_OK)
        build_error(replica, &txn, write, code);
    request = zk_reply_order_add(replica, client, ZK_REQUEST_WRITE, xid, write->type, frame_bytes);
    if (code == ZK_CODE_OK)
        zk_prepare_keep_operations(request, write);
    request->identities = zk_identities_hold(client->identities);
    zk_audit_request_begin(replica, request, write);
    zk_hold_keep_write(replica, request, write->body);
    if (code != ZK_CODE_OK || txn.header.type == ZK_OP_MULTI)
        zk_traffic_hold_path(request, write->body);
    propose(replica, &txn.header, request, session);
}

void zk_prepare_forwarded(zk_replica_t *replica, const zk_requester_t *requester, zk_code_t refusal,
                          int32_t cxid, const zk_write_request_t *write)
{
    zk_session_t *session = zk_session_find(replica->sessions, requester->session_id);
    zk_txn_decoded_t txn;
    zk_code_t code = refusal;

    if (code == ZK_CODE_OK && !zk_opcode_is_write(write->type))
        code = ZK_CODE_UNIMPLEMENTED;
    code = build(replica, requester, code, cxid, write, &txn);
    if (code != ZK_CODE_OK)
        build_error(replica, &txn, write, code);
    propose(replica, &txn.header, NULL, session);
    if (code == ZK_CODE_OK)
        zk_writer_notes_forwarded(replica, requester->identities, &txn.header);
}

/* ---- sessions and reaping ---- */

void zk_prepare_create_session(zk_replica_t *replica, zk_request_t *request, zk_session_t *session)
{
    zk_txn_decoded_t txn;

    memset(&txn.header, 0, sizeof(txn.header));
    txn.header.client_id = session->id;
    txn.header.type = ZK_OP_CREATE_SESSION;
    txn.body.create_session.time_out = session->timeout_ms;
    encode_record(replica, &txn);
    propose(replica, &txn.header, request, session);
}

/* How many bytes of paths the next closeSession may list.  All in flight share one limit, because many sessions can
 * expire at once.  Applying the txn also deletes the ephemerals that it does not list. */
static int64_t listed_bytes_max(const zk_replica_t *replica)
{
    enum { SHARED_BYTES_MIN = 1 << 20, OVERHEAD_BYTES = 64 /* header, count, ZK_TXN_MORE_PATHS and digest */ };
    int64_t shared = replica->options.limits.reply_bytes / 2;
    int64_t record = replica->options.record_bytes_max;
    int64_t bytes = (shared > SHARED_BYTES_MIN ? shared : SHARED_BYTES_MIN) - replica->pending.listed_bytes;

    if (record > 0 && bytes > record - OVERHEAD_BYTES)
        bytes = record - OVERHEAD_BYTES;
    return bytes > 0 ? bytes : 0;
}

static int longer_first(const void *a, const void *b)
{
    return ((const zk_str_t *)b)->length - ((const zk_str_t *)a)->length;
}

/* Delete PATH in the pending state, if it is still there. */
static void end_znode(zk_replica_t *replica, zk_str_t path)
{
    zk_pending_znode_t znode;

    if (zk_pending_look(&replica->pending, path, &znode) &&
        zk_pending_look(&replica->pending, zk_path_parent(path), &znode))
        zk_pending_delete(&replica->pending, path);
}

static const zk_znode_t *lowest_first(const zk_znode_t *znode)
{
    while (zk_znode_first_child(znode) != NULL)
        znode = zk_znode_first_child(znode);
    return znode;
}

/* Delete what is below PATH, deepest first. */
static void end_descendants(zk_replica_t *replica, zk_str_t path)
{
    const zk_znode_t *top = zk_tree_find(replica->tree, path);
    const zk_znode_t *at = top == NULL ? NULL : lowest_first(top);

    while (at != top) {
        const zk_znode_t *next = zk_znode_next_sibling(at);

        zk_buffer_clear(&replica->text);
        zk_znode_path(at, &replica->text);
        end_znode(replica, zk_buffer_str(&replica->text));
        at = next != NULL ? lowest_first(next) : zk_znode_parent(at);
    }
}

/* Delete the ephemerals LEFT in the pending state, as applying a txn that lists PATHS will.  No server
 * creates children of an ephemeral, but a snapshot or a log may hold some: they are deleted with it. */
static void end_ephemerals(zk_replica_t *replica, zk_str_vector_t *paths, zk_str_vector_t *left)
{
    zk_pending_znode_t znode;
    bool has_children = false;
    int32_t i;

    for (i = 0; i < left->count && !has_children; i++)
        has_children = zk_pending_look(&replica->pending, left->items[i], &znode) && znode.num_children > 0;
    if (has_children) {
        qsort(paths->items, (size_t)paths->count, sizeof(*paths->items), longer_first);
        qsort(left->items, (size_t)left->count, sizeof(*left->items), longer_first);
    }
    for (i = 0; i < left->count; i++) {
        if (has_children)
            end_descendants(replica, left->items[i]);
        end_znode(replica, left->items[i]);
    }
}

/* Propose the end of session SESSION_ID.  REQUEST, which waits for it, and SESSION may be NULL. */
static void close_session(zk_replica_t *replica, int64_t session_id, int32_t cxid,
                          zk_request_t *request, zk_session_t *session)
{
    zk_txn_decoded_t txn;
    zk_ended_ephemerals_t ended;

    memset(&txn.header, 0, sizeof(txn.header));
    txn.header.client_id = session_id;
    txn.header.cxid = cxid;
    txn.header.type = ZK_OP_CLOSE_SESSION;
    begin(replica);
    ended = zk_pending_end_session(&replica->pending, session_id, listed_bytes_max(replica), replica->arena);
    end_ephemerals(replica, &ended.listed, &ended.left);
    zk_pending_keep(&replica->pending);
    if (ended.is_truncated)
        ended.listed.items[ended.listed.count++] = zk_str(ZK_TXN_MORE_PATHS);
    txn.body.close_session.paths2_delete = ended.listed;
    encode_record(replica, &txn);
    zk_long_txns_announce(replica, &txn);
    propose(replica, &txn.header, request, session);
}

void zk_prepare_close_session(zk_replica_t *replica, zk_replica_client_t *client,
                              zk_session_t *session, int32_t xid)
{
    zk_request_t *request = NULL;

    ZK_ASSERT(!session->closing);
    if (!zk_prepare_is_possible(replica)) {
        if (client != NULL)
            zk_replica_client_finish(replica, client);
        return;
    }
    zk_session_set_closing(replica->sessions, session);
    if (client != NULL)
        request =
            zk_reply_order_add(replica, client, ZK_REQUEST_WRITE, xid, ZK_OP_CLOSE_SESSION, 0);
    close_session(replica, session->id, xid, request, session);
}

void zk_prepare_close_forwarded(zk_replica_t *replica, int64_t session_id, int32_t cxid)
{
    zk_session_t *session = zk_session_find(replica->sessions, session_id);

    if (!zk_prepare_is_possible(replica))
        return;
    if (session != NULL && !session->closing)
        zk_session_set_closing(replica->sessions, session);
    close_session(replica, session_id, cxid, NULL, session);
}

void zk_prepare_delete_container(zk_replica_t *replica, zk_str_t path)
{
    zk_pending_znode_t znode;
    zk_pending_znode_t parent;
    zk_txn_decoded_t txn;

    if (zk_prepare_is_too_new(replica, ZK_OP_DELETE_CONTAINER))
        return;
    if (!zk_prepare_is_possible(replica) || !zk_path_has_parent_form(path) ||
        zk_path_is_special(path) || !zk_pending_look(&replica->pending, path, &znode) ||
        znode.num_children > 0 || zk_prepare_is_ephemeral(replica, &znode) ||
        !zk_pending_look(&replica->pending, zk_path_parent(path), &parent))
        return;
    memset(&txn.header, 0, sizeof(txn.header));
    txn.header.type = ZK_OP_DELETE_CONTAINER;
    txn.body.delete_.path = path;
    begin(replica);
    zk_pending_delete(&replica->pending, path);
    zk_pending_keep(&replica->pending);
    encode_record(replica, &txn);
    propose(replica, &txn.header, NULL, NULL);
}
