/* receive.c -- decodes the header of a client's frame and dispatches the request.
 *
 * Every frame keeps its session alive.  Auth packets take effect here, when they are read;
 * later requests are made with the new identities, earlier ones with the old ones. Writes are
 * prepared at once, even if the client has earlier requests open; reads are answered at once unless
 * the client has an earlier request open.
 *
 * Facts: upstream ZooKeeperServer.processPacket, Request.isValid. */
#include "replica/receive.h"

#include "base/mutation.h"
#include "replica/clients.h"
#include "replica/handshake.h"
#include "replica/held_frames.h"
#include "replica/keeper.h"
#include "replica/learner_requests.h"
#include "replica/local_sessions.h"
#include "replica/log_messages.h"
#include "replica/logins.h"
#include "replica/maintenance.h"
#include "replica/prepare.h"
#include "replica/read.h"
#include "replica/replica_internal.h"
#include "replica/reply.h"
#include "replica/reply_estimate.h"
#include "replica/reply_order.h"
#include "replica/roles.h"
#include "replica/sessions.h"
#include "replica/shares.h"
#include "replica/syncs.h"
#include "replica/throttle.h"
#include "replica/throttle_queue.h"
#include "replica/traffic.h"
#include "wire/codec.h"

enum { REQUEST_HEADER_BYTES = 8 };

static void receive_auth(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                         zk_reader_t *reader)
{
    zk_auth_packet_t packet;

    if (!zk_record_decode(&zk_record_auth_packet, &packet, reader, replica->arena)) {
        zk_replica_client_finish(replica, client);
        return;
    }
    zk_log_message_auth_packet(replica, client);
    switch (zk_auth_authenticate(&replica->options.auth, &client->identities, packet.scheme,
                                 packet.auth)) {
    case ZK_AUTH_OK:
        zk_log_message_auth_ok(replica, client, packet.scheme);
        zk_reply_order_answer(replica, client, xid, ZK_OP_AUTH, 0, ZK_CODE_OK, false);
        break;
    case ZK_AUTH_FAILED:
        zk_log_message_auth_failed(replica, packet.scheme);
        zk_reply_order_answer(replica, client, xid, ZK_OP_AUTH, 0, ZK_CODE_AUTH_FAILED, true);
        break;
    case ZK_AUTH_CLOSE_SILENTLY:
        zk_replica_client_finish(replica, client);
        break;
    }
}

static bool sync_decodes(zk_replica_t *replica, zk_reader_t reader)
{
    zk_sync_request_t request;

    return zk_record_decode(&zk_record_sync_request, &request, &reader, replica->arena);
}

static void receive_read(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                         int32_t type, zk_reader_t *reader, size_t frame_bytes)
{
    zk_request_t *request;

    if (type == ZK_OP_SYNC && zk_syncs_wait(replica) && sync_decodes(replica, *reader)) {
        zk_syncs_ask(replica, client, xid, reader, frame_bytes);
        return;
    }
    if (client->first == NULL || ZK_MUTATION(read_overtakes_write)) {
        zk_str_t body = zk_str_n((const char *)reader->at, zk_reader_left(reader));

        if (zk_replica_read_answer(replica, client, client->identities, xid, type, reader)) {
            zk_traffic_count_reply(replica, client, type, replica->came.us, body);
            zk_reply_count_executed(replica, client, type, xid, zk_replica_last_zxid(replica), replica->came);
        }
        return;
    }
    request = zk_reply_order_add(replica, client, ZK_REQUEST_READ, xid, type, frame_bytes);
    request->identities = zk_identities_hold(client->identities);
    zk_throttle_expect(replica, request, zk_reply_estimate(replica, client, type, *reader));
    request->frame_bytes = (int32_t)zk_reader_left(reader);
    if (request->frame_bytes > 0) {
        request->frame = zk_malloc((size_t)request->frame_bytes);
        memcpy(request->frame, reader->at, (size_t)request->frame_bytes);
    }
}

static void receive_write(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                          int32_t type, zk_reader_t *reader, size_t frame_bytes)
{
    if (replica->role == ZK_ROLE_LEARNER && !zk_keeper_admit(replica, client, type, *reader))
        return;
    if (client->session->local && !zk_local_session_admit(replica, client, xid, type, *reader))
        return;
    if (replica->role == ZK_ROLE_LEARNER)
        zk_learner_requests_write(replica, client, xid, type, reader, frame_bytes);
    else
        zk_prepare_write(replica, client, xid, type, reader, frame_bytes);
}

static void receive_close(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid)
{
    if (client->session->local || replica->role == ZK_ROLE_READ_ONLY)
        zk_local_session_close(replica, client, xid);
    else if (replica->role == ZK_ROLE_LEARNER)
        zk_learner_requests_close_session(replica, client, client->session, xid);
    else
        zk_prepare_close_session(replica, client, client->session, xid);
}

/* Dispatch a request of an established (or connecting) session. */
static void dispatch(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, int32_t type,
                     zk_reader_t *reader, size_t frame_bytes)
{
    if (zk_throttle_is_overdue(replica, type, replica->came.ms)) {
        replica->stats.throttled_ops++;
        zk_reply_order_answer(replica, client, xid, type, ZK_ZXID_LAST_APPLIED,
                              ZK_CODE_THROTTLED_OP, false);
    } else if (zk_opcode_is_keeper(type) && !replica->options.has_keeper_extensions) {
        zk_reply_order_answer(replica, client, xid, type, -1, ZK_CODE_UNIMPLEMENTED, true);
    } else if (replica->role == ZK_ROLE_READ_ONLY &&
               (zk_prepare_is_write(type) || type == ZK_OP_SYNC || type == ZK_OP_CHANGES ||
                type == ZK_OP_BACKUP)) {
        zk_reply_order_answer(replica, client, xid, type, ZK_ZXID_LAST_APPLIED,
                              ZK_CODE_NOT_READ_ONLY, false);
    } else if (zk_replica_read_is(type)) {
        receive_read(replica, client, xid, type, reader, frame_bytes);
    } else if (zk_prepare_is_write(type)) {
        receive_write(replica, client, xid, type, reader, frame_bytes);
    } else if (type == ZK_OP_CLOSE_SESSION) {
        receive_close(replica, client, xid);
    } else if (type == ZK_OP_CHANGES && !replica->options.has_no_feed) {
        zk_reply_order_add_slow(replica, client, ZK_REQUEST_CHANGES, xid, type, *reader, frame_bytes,
                                ZK_FEED_BYTES_DEFAULT);
    } else if (type == ZK_OP_BACKUP) {
        zk_reply_order_add_slow(replica, client, ZK_REQUEST_BACKUP, xid, type, *reader, frame_bytes, 0);
    } else if (type == ZK_OP_SURVEY) {
        zk_reply_order_add_slow(replica, client, ZK_REQUEST_SURVEY, xid, type, *reader, frame_bytes, 0);
    } else {
        zk_reply_order_answer(replica, client, xid, type, -1, ZK_CODE_UNIMPLEMENTED, true);
    }
}

void zk_receive_again(zk_replica_t *replica, zk_replica_client_t *client, const zk_request_t *request)
{
    zk_identities_t *identities = client->identities;
    zk_reader_t reader = zk_reader("", 0);

    if (request->type == ZK_OP_SYNC)
        reader = zk_reader(request->frame, (size_t)request->frame_bytes);
    else if (request->body != NULL)
        reader = zk_reader(request->body->bytes, request->body->size);
    if (request->identities != NULL)
        client->identities = request->identities;
    replica->came = request->received;
    dispatch(replica, client, request->xid, request->type, &reader, (size_t)request->bytes);
    replica->came = (zk_arrival_t){replica->mono_ms, replica->mono_us};
    client->identities = identities;
}

void zk_receive_frame(zk_replica_t *replica, uint64_t handle, zk_str_t frame)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL || client->state == ZK_REPLICA_CLIENT_CLOSED || client->close_pending ||
        replica->shutting_down)
        return;
    client->received++;
    replica->stats.packets_received++;
    replica->stats.bytes_received += (int64_t)zk_str_size(frame);
    if (!zk_throttle_queue_takes(replica, client, frame))
        zk_receive_waited(replica, client, frame);
}

void zk_receive_waited(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    if (client->close_pending)
        return;
    if (client->is_operator)
        zk_receive_request(replica, client, frame);
    else if (client->state == ZK_REPLICA_CLIENT_NEW && zk_maintenance_connect(replica, client, frame))
        return;
    else if (!zk_role_takes_clients(replica) && client->held == NULL)
        zk_replica_client_finish(replica, client);
    else if (client->state == ZK_REPLICA_CLIENT_NEW)
        zk_handshake_connect(replica, client, frame);
    else if (!zk_held_frames_take(replica, client, frame))
        zk_receive_request(replica, client, frame);
}

void zk_receive_request(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    size_t frame_bytes = zk_str_size(frame);
    zk_reader_t reader = zk_reader(frame.data, frame_bytes);
    int32_t xid;
    int32_t type;

    ZK_ASSERT(client->held == NULL);
    if (frame_bytes < REQUEST_HEADER_BYTES || !zk_throttle_admits(replica, frame_bytes)) {
        zk_replica_client_finish(replica, client);
        return;
    }
    xid = zk_read_int(&reader);
    type = zk_read_int(&reader);
    if (type == ZK_OP_AUTH) {
        receive_auth(replica, client, xid, &reader);
        return;
    }
    if (type == ZK_OP_SASL) {
        zk_logins_receive(replica, client, xid, &reader);
        return;
    }
    if (!zk_auth_enforced_ok(&replica->options.auth, client->identities)) {
        zk_log_message_not_authenticated(replica, client);
        zk_reply_order_answer(replica, client, xid, type, 0,
                              ZK_CODE_SESSION_CLOSED_REQUIRE_SASL_AUTH, true);
        return;
    }
    if (client->is_operator)
        zk_maintenance_receive(replica, client, xid, type, &reader);
    if (client->session == NULL || client->session->closing)
        return; /* its session ends; later requests are not answered */
    zk_replica_session_alive(replica, client->session);
    if (type != ZK_OP_PING) {
        zk_shares_note(replica, client->session_id);
        if (client->asked < 2)
            client->asked++;
    }
    dispatch(replica, client, xid, type, &reader, frame_bytes);
}
