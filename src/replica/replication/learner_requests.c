/* learner_requests.c -- forwards writes of a learner's clients to the leader.
 *
 * A write is decoded here to its end, so that the leader never gets one that it could not propose,
 * and sent on as a REQUEST with the identities of its client.  The leader makes exactly one txn of
 * each, in the order in which they arrive, so the oldest request here belongs to the next txn with
 * its session, cxid and type; txns of other servers lie between them.  The cxid is this server's
 * own: a client may repeat both the xid and the content of a request on another connection.
 *
 * Each answer to the leader's ping lists the sessions that were active here, as many as fit a
 * packet that any leader reads; the others wait for the next.
 *
 * A request whose client is gone stays outstanding until its txn comes.  When the role ends the
 * others go to hold_writes.c.
 *
 * Facts: upstream FollowerRequestProcessor, CommitProcessor, Learner (request, ping,
 * validateSession), LearnerSessionTracker.java; docs/developing/quorum-protocol.md. */
#include "replica/replication/learner_requests.h"

#include "auth/aliases.h"
#include "base/mutation.h"
#include "replica/diagnostics/audit_requests.h"
#include "replica/diagnostics/traffic.h"
#include "replica/replica_internal.h"
#include "replica/replication/observer_requests.h"
#include "replica/replication/syncs.h"
#include "replica/replication/zab_events.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/handshake.h"
#include "replica/sessions/hold.h"
#include "replica/writes/outstanding_txns.h"
#include "replica/writes/prepare.h"
#include "wire/codec.h"

enum { TOUCH_BYTES = 12, CXID_COUNTER_BITS = 22 };

struct zk_learner_requests {
    zk_buffer_t touched; /* {long session, int timeout} of those active since the last ping */
    zk_buffer_t packet;  /* being encoded */
    uint32_t forwarded;  /* counts the writes */
};

zk_learner_requests_t *zk_learner_requests_create(void)
{
    zk_learner_requests_t *requests = zk_calloc(1, sizeof(*requests));

    requests->touched = ZK_BUFFER_INIT;
    requests->packet = ZK_BUFFER_INIT;
    return requests;
}

void zk_learner_requests_destroy(zk_learner_requests_t *requests)
{
    zk_buffer_free(&requests->touched);
    zk_buffer_free(&requests->packet);
    zk_free(requests);
}

/* The error with which WRITE is rejected instead of forwarded, if any.  A standalone server also treats a create or a
 * delete with a null path as undecodable. */
static zk_code_t check_write(zk_replica_t *replica, const zk_write_request_t *write)
{
    int32_t family = zk_opcode(write->type)->family;

    if (!write->is_valid || ((family == ZK_OP_CREATE || family == ZK_OP_DELETE) && zk_str_is_null(write->path)))
        return ZK_CODE_MARSHALLING_ERROR;
    for (int32_t i = 0; i < write->list.count; i++)
        if (zk_prepare_is_too_new(replica, write->list.ops[i].type) ||
            (write->list.ops[i].type == ZK_OP_CREATE_TTL && zk_prepare_rejects_ttl(replica)))
            return ZK_CODE_UNIMPLEMENTED;
    return ZK_CODE_OK;
}

/* ---- forwarding ---- */

/* The cxid under which a write with the client's XID is forwarded: the bits 10, the server id as in session ids, and a
 * counter.  The xids of clients, which leaders and Java servers use as cxids, are positive.  The counter starts at a
 * random value, because the leader may still have requests from before a restart. */
static int32_t next_cxid(zk_replica_t *replica, int32_t xid)
{
    uint64_t counter = zk_hash_u64(replica->options.random_seed) + replica->learner_requests->forwarded++;
    int32_t server = (int32_t)(replica->options.server_id & 0xff);

    if (ZK_MUTATION(forwards_client_xid))
        return xid;
    return INT32_MIN + (server << CXID_COUNTER_BITS) + (int32_t)(counter % (1U << CXID_COUNTER_BITS));
}

/* Send a REQUEST; IDENTITIES may be NULL. */
static void send_request(zk_replica_t *replica, int64_t session_id, int32_t cxid, int32_t type,
                         const zk_identities_t *identities, const void *body, size_t size)
{
    zk_buffer_t *packet = &replica->learner_requests->packet;
    zk_id_vector_t authinfo = {-1, NULL};
    int32_t i;

    zk_buffer_clear(packet);
    zk_write_long(packet, session_id);
    zk_write_int(packet, cxid);
    zk_write_int(packet, type);
    zk_write_raw(packet, body, size);
    if (identities != NULL) {
        authinfo.count = zk_identities_count_with_aliases(identities);
        authinfo.items =
            zk_arena_alloc(replica->arena, ((size_t)authinfo.count + 1) * sizeof(*authinfo.items));
        for (i = 0; i < authinfo.count; i++)
            authinfo.items[i] = zk_identities_at(identities, i);
    }
    zk_zab_events_send(replica, 0, ZK_PACKET_REQUEST, -1,
                       zk_buffer_str(packet),
                       &authinfo);
}

/* REQUEST was sent to the leader (NULL: no client waits for it). */
static void push(zk_replica_t *replica, zk_request_t *request, zk_session_t *session, int32_t cxid,
                 int32_t type)
{
    zk_outstanding_txn_t txn = {.zxid = zk_replica_last_known_zxid(replica),
                                .request = request,
                                .session_id = session->id,
                                .cxid = cxid,
                                .type = type,
                                .proposed_us = replica->mono_us};

    zk_outstanding_txns_add(replica->outstanding_txns, &txn, session);
}

/* The body of WRITE for the leader.  A create with the flag of a container makes a
 * persistent znode and is sent as one: a Java leader would count a container in its digest. */
static zk_str_t body_to_send(zk_replica_t *replica, const zk_write_request_t *write)
{
    zk_create_request_t create;

    if ((write->type != ZK_OP_CREATE && write->type != ZK_OP_CREATE2) ||
        write->one.request.create.flags != ZK_CREATE_CONTAINER)
        return zk_str_n((const char *)write->body.at, zk_reader_left(&write->body));
    create = write->one.request.create;
    create.flags = ZK_CREATE_PERSISTENT;
    zk_buffer_clear(&replica->text);
    zk_record_encode(&zk_record_create_request, &create, &replica->text);
    return zk_buffer_str(&replica->text);
}

void zk_learner_requests_write(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                               const zk_write_request_t *write, size_t frame_bytes)
{
    zk_session_t *session = client->session;
    zk_code_t code = check_write(replica, write);
    int32_t cxid = next_cxid(replica, xid);
    zk_request_t *request;
    zk_str_t body;

    if (code != ZK_CODE_OK) {
        zk_reply_order_answer(replica, client, xid, write->type, ZK_ZXID_LAST_APPLIED, code, false);
        return;
    }
    request = zk_reply_order_add(replica, client, ZK_REQUEST_WRITE, xid, write->type, frame_bytes);
    zk_prepare_keep_operations(request, write);
    request->identities = zk_identities_hold(client->identities);
    zk_audit_request_begin(replica, request, write);
    zk_hold_keep_write(replica, request, write->body);
    zk_traffic_hold_path(request, write->body);
    push(replica, request, session, cxid, write->txn_type);
    body = body_to_send(replica, write);
    send_request(replica, session->id, cxid, write->type, client->identities, body.data, zk_str_size(body));
}

void zk_learner_requests_create_session(zk_replica_t *replica, zk_request_t *request,
                                        zk_session_t *session)
{
    uint8_t timeout[4];

    zk_put_u32(timeout, (uint32_t)session->timeout_ms);
    push(replica, request, session, 0, ZK_OP_CREATE_SESSION);
    send_request(replica, session->id, 0, ZK_OP_CREATE_SESSION, NULL, timeout, sizeof(timeout));
}

void zk_learner_requests_close_session(zk_replica_t *replica, zk_replica_client_t *client,
                                       zk_session_t *session, int32_t xid)
{
    zk_request_t *request =
        zk_reply_order_add(replica, client, ZK_REQUEST_WRITE, xid, ZK_OP_CLOSE_SESSION, 0);
    int32_t cxid = next_cxid(replica, xid);

    zk_session_set_closing(replica->sessions, session);
    push(replica, request, session, cxid, ZK_OP_CLOSE_SESSION);
    send_request(replica, session->id, cxid, ZK_OP_CLOSE_SESSION, client->identities, "", 0);
}

void zk_learner_requests_end_session(zk_replica_t *replica, int64_t session_id)
{
    send_request(replica, session_id, 0, ZK_OP_CLOSE_SESSION, NULL, "", 0);
}

void zk_learner_requests_sync(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                              zk_reader_t reader)
{
    send_request(replica, client->session_id, xid, ZK_OP_SYNC, client->identities, reader.at,
                 zk_reader_left(&reader));
}

/* Send a REVALIDATE for the session of CLIENT, with or without a claim's ZXID, as SIZE says. */
static void revalidate(zk_replica_t *replica, const zk_replica_client_t *client, int64_t zxid, size_t size)
{
    char data[ZK_CLAIM_BYTES];

    zk_put_u64((uint8_t *)data, (uint64_t)client->session_id);
    zk_put_u32((uint8_t *)data + 8, (uint32_t)client->timeout_ms);
    zk_put_u64((uint8_t *)data + TOUCH_BYTES, (uint64_t)zxid);
    zk_observer_requests_asked(replica, client->session_id, 0);
    zk_zab_events_send(replica, 0, ZK_PACKET_REVALIDATE, -1, zk_str_n(data, size), NULL);
}

void zk_learner_requests_revalidate(zk_replica_t *replica, const zk_replica_client_t *client)
{
    revalidate(replica, client, 0, TOUCH_BYTES);
}

void zk_learner_requests_claim(zk_replica_t *replica, const zk_replica_client_t *client, int64_t zxid)
{
    revalidate(replica, client, zxid, ZK_CLAIM_BYTES);
}

/* ---- pings and answers of the leader ---- */

void zk_learner_requests_touch(zk_replica_t *replica, zk_session_t *session)
{
    session->alive_ms = replica->mono_ms;
    if (session->local || session->touched)
        return;
    session->touched = true;
    zk_write_long(&replica->learner_requests->touched, session->id);
    zk_write_int(&replica->learner_requests->touched, session->touch_ms);
}

static void answer_ping(zk_replica_t *replica, const zk_quorum_packet_t *packet)
{
    zk_buffer_t *touched = &replica->learner_requests->touched;
    size_t size = (size_t)replica->options.learner_touches_max * TOUCH_BYTES;
    zk_reader_t reader;

    if (size > zk_buffer_size(touched))
        size = zk_buffer_size(touched);
    reader = zk_reader(zk_buffer_bytes(touched), size);
    while (zk_reader_left(&reader) >= TOUCH_BYTES) {
        zk_session_t *session = zk_session_find(replica->sessions, zk_read_long(&reader));

        (void)zk_read_int(&reader);
        if (session != NULL)
            session->touched = false;
    }
    zk_zab_events_send(
        replica, 0, ZK_PACKET_PING, packet->zxid,
        size == 0 ? zk_str("") : zk_str_n((const char *)zk_buffer_bytes(touched), size), NULL);
    zk_buffer_consume(touched, size);
}

static void take_revalidation(zk_replica_t *replica, const zk_quorum_packet_t *packet)
{
    zk_str_t data = packet->data;
    zk_reader_t reader = zk_reader(data.data, zk_str_size(data));
    uint64_t link;
    int64_t id;

    if (zk_str_size(data) < 9) {
        zk_warn("Leader's word on a session has %zu bytes", zk_str_size(data));
        return;
    }
    id = zk_read_long(&reader);
    link = zk_observer_requests_answered(replica, id);
    if (link != 0)
        zk_zab_events_send(replica, link, packet->type, packet->zxid, data, NULL);
    else if (!zk_hold_take_answer(replica, id, reader.at[0] != 0, zk_str_size(data) == ZK_CLAIM_ANSWER_BYTES))
        zk_handshake_revalidated(replica, id, reader.at[0] != 0);
}

void zk_learner_requests_packet(zk_replica_t *replica, const zk_quorum_packet_t *packet)
{
    if (packet->type == ZK_PACKET_PING) {
        answer_ping(replica, packet);
        return;
    }
    if (replica->role != ZK_ROLE_LEARNER)
        return;
    if (packet->type == ZK_PACKET_REVALIDATE)
        take_revalidation(replica, packet);
    else if (packet->type == ZK_PACKET_SYNC)
        zk_syncs_answered(replica);
}

void zk_learner_requests_end_role(zk_replica_t *replica)
{
    zk_buffer_clear(&replica->learner_requests->touched);
}
