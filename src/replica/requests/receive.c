/* receive.c -- decodes the header of a client's frame and enforces authentication.
 *
 * The first frame of a connection is the handshake.  An auth packet takes effect here: later requests have the new
 * identities, and earlier ones keep the old ones.
 *
 * Facts: upstream ZooKeeperServer.processPacket, Request.isValid. */
#include "replica/requests/receive.h"

#include "replica/limits/shares.h"
#include "replica/limits/throttle.h"
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/replication/maintenance.h"
#include "replica/replication/roles.h"
#include "replica/requests/dispatch.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/handshake.h"
#include "replica/sessions/logins.h"
#include "wire/codec.h"

static void count_ensemble_name(zk_replica_t *replica, zk_str_t name, zk_auth_outcome_t outcome)
{
    if (outcome == ZK_AUTH_CLOSE_SILENTLY)
        replica->stats.ensemble_names_rejected++;
    else if (zk_str_size(name) == 0 || replica->options.auth.ensemble_names == NULL)
        replica->stats.ensemble_names_skipped++;
    else
        replica->stats.ensemble_names_matched++;
}

static void receive_auth(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                         zk_reader_t *reader)
{
    zk_auth_packet_t packet;
    zk_auth_outcome_t outcome;

    if (!zk_record_decode(&zk_record_auth_packet, &packet, reader, replica->arena)) {
        zk_replica_client_finish(replica, client);
        return;
    }
    zk_log_message_auth_packet(replica, client);
    if (zk_str_equal_c(packet.scheme, "digest") && zk_auth_is_wrong_password(&replica->options.auth, packet.auth)) {
        replica->stats.wrong_passwords++;
        zk_log_message_wrong_digest(replica, client, packet.auth);
    }
    outcome = zk_auth_authenticate(&replica->options.auth, &client->identities, packet.scheme, packet.auth);
    if (zk_str_equal_c(packet.scheme, "ensemble") && outcome != ZK_AUTH_FAILED)
        count_ensemble_name(replica, packet.auth, outcome);
    switch (outcome) {
    case ZK_AUTH_OK:
        zk_log_message_auth_ok(replica, client, packet.scheme);
        zk_handshake_authenticated(replica, client);
        if (client->state != ZK_REPLICA_CLIENT_CLOSED)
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

static void receive_request(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    size_t frame_bytes = zk_str_size(frame);
    zk_reader_t reader = zk_reader(frame.data, frame_bytes);
    int32_t xid;
    int32_t type;

    if (frame_bytes < ZK_REQUEST_HEADER_BYTES || !zk_throttle_admits(replica, frame_bytes)) {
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
        if (!client->is_operator) /* a command finds out in this way whether it has to authenticate */
            zk_log_message_not_authenticated(replica, client);
        zk_reply_order_answer(replica, client, xid, type, 0,
                              ZK_CODE_SESSION_CLOSED_REQUIRE_SASL_AUTH, true);
        return;
    }
    if (client->is_operator)
        zk_maintenance_receive(replica, client, xid, type, &reader);
    if (client->session == NULL || client->session->closing)
        return; /* requests behind closeSession get no response */
    client->ends_session |= type == ZK_OP_CLOSE_SESSION;
    if (type != ZK_OP_PING) {
        zk_shares_note(replica, client->session_id);
        if (client->asked < 2)
            client->asked++;
    }
    zk_dispatch(replica, client, xid, type, &reader, frame_bytes);
}

static void receive_connect(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    if (zk_maintenance_connect(replica, client, frame))
        return;
    if (zk_role_takes_clients(replica) && client->origin != ZK_ORIGIN_PERMIT)
        zk_handshake_connect(replica, client, frame);
    else
        zk_replica_client_finish(replica, client);
}

void zk_receive(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    ZK_ASSERT(client->held == NULL && client->state != ZK_REPLICA_CLIENT_CLOSED && !client->close_pending);
    if (client->state == ZK_REPLICA_CLIENT_NEW && !client->is_operator)
        receive_connect(replica, client, frame);
    else
        receive_request(replica, client, frame);
}
