/* handshake.c -- creates and renews the sessions of new connections.
 *
 *   from         on                             to
 *   NEW          ConnectRequest, new session    CONNECTING   [create]
 *   NEW          ConnectRequest, renewal        ESTABLISHED  [renew], or
 *                                               CONNECTING   while its older writes are outstanding
 *   CONNECTING   createSession applied          ESTABLISHED  [zk_handshake_welcome]
 *   CONNECTING   older writes applied           ESTABLISHED  [zk_handshake_renewed]
 *   any          refused, expired, closed       CLOSED       [zk_replica_client_finish]
 *
 * A client may send requests right after its ConnectRequest: they are prepared as they come, and
 * answered after the ConnectResponse, which is first in the client's queue.
 *
 * A renewal with a wrong password changes nothing: it is checked before the living connection of
 * that session is closed, which upstream does first.  A renewed session gets its ConnectResponse
 * when its outstanding writes from the old connection are applied, so that it reads what it wrote.
 *
 * On a learner no request is read from it before that, because the leader must first make this
 * server the owner of the session.
 *
 * A session's password is no secret.  Where authentication is required, a renewal therefore takes effect only after the
 * client has authenticated.  Clients do that after their ConnectResponse, so they get it early [invite], and have no
 * session until then [zk_handshake_authenticated].  The response to their authentication waits for the renewal.
 *
 * Facts: upstream ZooKeeperServer.processConnectRequest, reopenSession, finishSessionInit;
 * docs/developing/client-protocol.md. */
#include "replica/sessions/handshake.h"

#include "base/mutation.h"
#include "replica/diagnostics/stuck_clients.h"
#include "replica/diagnostics/traffic.h"
#include "replica/limits/throttle_connections.h"
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/replication/learner_requests.h"
#include "replica/replication/roles.h"
#include "replica/replication/syncs.h"
#include "replica/requests/reply.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/clients.h"
#include "replica/sessions/lease.h"
#include "replica/sessions/local_sessions.h"
#include "replica/sessions/sessions.h"
#include "replica/sessions/shedding.h"
#include "replica/writes/outstanding_txns.h"
#include "replica/writes/prepare.h"
#include "wire/codec.h"
#include "wire/frame.h"
#include "wire/keeper.h"
#include "wire/maintenance.h"
#include "zab/lost_log.h"

static void put_response(zk_replica_t *replica, zk_replica_client_t *client, int32_t timeout_ms,
                         int64_t session_id, const uint8_t password[16])
{
    zk_buffer_t *bytes = &replica->actions->bytes;
    zk_connect_response_t response;
    size_t mark = zk_frame_begin(bytes);
    const zk_request_t *request = client->first;
    bool has_waited = request != NULL && request->kind == ZK_REQUEST_CONNECT;

    response.protocol_version = 0;
    response.time_out = timeout_ms;
    response.session_id = session_id;
    response.passwd = zk_str_n((const char *)password, 16);
    response.read_only = replica->role == ZK_ROLE_READ_ONLY;
    zk_connect_response_encode(&response, client->has_read_only, bytes);
    zk_reply_end(replica, client, mark);
    zk_traffic_count(replica, (zk_exchange_t){client, ZK_OP_CREATE_SESSION,
                                              session_id == 0 ? ZK_CODE_SESSION_EXPIRED : ZK_CODE_OK, ZK_STR_NULL,
                                              replica->stats.response_last_bytes,
                                              has_waited ? request->received.us : replica->mono_us});
}

static void establish(zk_replica_t *replica, zk_replica_client_t *client)
{
    uint8_t password[16];

    zk_session_password(client->session_id, password);
    if (!client->has_connect_response)
        put_response(replica, client, client->timeout_ms, client->session_id, password);
    client->has_connect_response = true;
    client->state = ZK_REPLICA_CLIENT_ESTABLISHED;
}

void zk_handshake_welcome(zk_replica_t *replica, zk_replica_client_t *client)
{
    ZK_ASSERT(client->state == ZK_REPLICA_CLIENT_CONNECTING && client->session != NULL);
    establish(replica, client);
    client->written_zxid = zk_replica_last_known_zxid(replica);
    zk_log_message_established(client);
}

static void answer_without_session(zk_replica_t *replica, zk_replica_client_t *client)
{
    static const uint8_t zeros[16];

    zk_lease_forget(replica, client);
    client->lease = ZK_LEASE_NONE; /* this response makes it trust nothing */
    put_response(replica, client, 0, 0, zeros);
    zk_replica_client_finish(replica, client);
}

/* There is no session SESSION_ID (any more): answer that and close.  An invited client learns it when it reconnects. */
static void refuse(zk_replica_t *replica, zk_replica_client_t *client, int64_t session_id)
{
    zk_log_message_invalid(replica, client, session_id);
    if (client->has_connect_response)
        zk_replica_client_finish(replica, client);
    else
        answer_without_session(replica, client);
}

/* Tell CLIENT, which has yet to authenticate, whether its session exists.  The response makes it trust the session, so
 * the timeout restarts; nothing else about the session changes. */
static void invite(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_session_t *session = zk_session_find(replica->sessions, client->session_id);

    if (session != NULL ? session->closing : replica->role != ZK_ROLE_READ_ONLY) {
        refuse(replica, client, client->session_id);
        return;
    }
    if (session != NULL)
        zk_replica_session_alive(replica, session);
    establish(replica, client);
}

void zk_handshake_renewed(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (zk_handshake_awaits_authentication(client)) {
        invite(replica, client);
        return;
    }
    if (client->session == NULL || client->session->closing) {
        refuse(replica, client, client->session_id);
        return;
    }
    zk_handshake_welcome(replica, client);
    replica->stats.connections_revalidated++;
}

static void attach(zk_replica_t *replica, zk_replica_client_t *client, zk_session_t *session)
{
    zk_replica_client_attach(client, session);
    session->owner = replica->options.server_id;
    if (session->local)
        session->timeout_ms = client->timeout_ms;
    client->state = ZK_REPLICA_CLIENT_CONNECTING;
    zk_replica_session_alive(replica, session);
}

static void create(zk_replica_t *replica, zk_replica_client_t *client)
{
    int64_t id = replica->next_session_id;
    zk_session_t *session;
    zk_request_t *request;

    while (id == 0 || zk_session_find(replica->sessions, id) != NULL)
        id++;
    replica->next_session_id = id + 1;
    if (replica->options.local_sessions_enabled || replica->role == ZK_ROLE_READ_ONLY || client->is_rescue) {
        session = zk_session_add_local(replica->sessions, id, client->timeout_ms);
        attach(replica, client, session);
        zk_local_session_create(replica, client, session);
        return;
    }
    if (replica->role == ZK_ROLE_LEADER && (!zk_prepare_is_possible(replica) || zk_zab_is_log_blocked(replica->zab))) {
        zk_replica_client_finish(replica, client);
        return;
    }
    session = zk_session_propose(replica->sessions, id, client->timeout_ms);
    attach(replica, client, session);
    request = zk_reply_order_add(replica, client, ZK_REQUEST_CONNECT, 0, ZK_OP_CREATE_SESSION, 0);
    if (replica->role == ZK_ROLE_LEARNER)
        zk_learner_requests_create_session(replica, request, session);
    else
        zk_prepare_create_session(replica, request, session);
}

/* The session of ID that a client renews here; NULL: there is none.  On a learner only the leader
 * knows that, and the createSession may not have arrived here yet.  A read-only server has no
 * leader to ask: a valid password is enough. */
static zk_session_t *find_renewed(zk_replica_t *replica, int64_t id, int32_t timeout_ms)
{
    zk_session_t *session = zk_session_find(replica->sessions, id);

    if (session != NULL)
        return session->closing ? NULL : session;
    if (replica->role == ZK_ROLE_READ_ONLY)
        return zk_session_add_local(replica->sessions, id, timeout_ms);
    if (replica->role == ZK_ROLE_LEARNER)
        return zk_session_propose(replica->sessions, id, timeout_ms);
    return NULL;
}

/* Move the session ID to CLIENT. */
static void renew(zk_replica_t *replica, zk_replica_client_t *client, int64_t id)
{
    zk_session_t *session = find_renewed(replica, id, client->timeout_ms);
    zk_replica_client_t *old;
    bool asks;

    if (session == NULL) {
        refuse(replica, client, id);
        return;
    }
    asks = replica->role == ZK_ROLE_LEARNER && !session->local;
    old = zk_replica_client_of(replica, session);
    if (old != NULL)
        zk_replica_client_finish(replica, old);
    attach(replica, client, session);
    if (session->last_txn_number <= zk_outstanding_txns_done(replica->outstanding_txns) && !asks) {
        zk_handshake_renewed(replica, client);
        return;
    }
    zk_reply_order_add_renewal(replica, client, session->last_txn_number, asks);
    if (asks)
        zk_learner_requests_revalidate(replica, client);
}

/* A learner's sessions are current only after a sync.  Unlike a revalidation, a sync does not move the session. */
static void postpone_renewal(zk_replica_t *replica, zk_replica_client_t *client, int64_t id)
{
    const zk_session_t *session = zk_session_find(replica->sessions, id);

    client->session_id = id;
    client->authentication_due_ms = replica->mono_ms + client->timeout_ms;
    client->state = ZK_REPLICA_CLIENT_CONNECTING;
    if (replica->role != ZK_ROLE_LEARNER || (session != NULL && session->local)) {
        invite(replica, client);
        return;
    }
    zk_reply_order_add_renewal(replica, client, 0, true);
    zk_syncs_ask_to_renew(replica, client);
}

static void request_renewal(zk_replica_t *replica, zk_replica_client_t *client, const zk_connect_request_t *request)
{
    if (!zk_session_password_matches(request->session_id, request->passwd)) {
        zk_log_message_wrong_password(replica, client, request->session_id);
        refuse(replica, client, request->session_id);
    } else if (zk_auth_enforced_ok(&replica->options.auth, client->identities)) {
        renew(replica, client, request->session_id);
    } else {
        postpone_renewal(replica, client, request->session_id);
    }
}

void zk_handshake_authenticated(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (!zk_handshake_awaits_authentication(client) || client->state != ZK_REPLICA_CLIENT_ESTABLISHED ||
        !zk_auth_enforced_ok(&replica->options.auth, client->identities))
        return;
    client->authentication_due_ms = 0;
    renew(replica, client, client->session_id);
}

/* Only responses to authentication packets can be ahead of it. */
static zk_request_t *pending_renewal(const zk_replica_client_t *client)
{
    zk_request_t *request = client->first;

    while (request->kind != ZK_REQUEST_RENEW)
        request = request->next;
    return request;
}

void zk_handshake_revalidated(zk_replica_t *replica, int64_t id, bool valid)
{
    zk_session_t *session = zk_session_find(replica->sessions, id);
    zk_replica_client_t *client = zk_replica_client_of(replica, session);

    if (client != NULL && client->renewal_pending && pending_renewal(client)->awaits_leader) {
        if (valid && zk_zab_state(replica->zab) == ZK_SERVER_OBSERVING) {
            zk_syncs_ask_to_renew(replica, client);
        } else if (valid) {
            pending_renewal(client)->awaits_leader = false;
            zk_reply_order_run(replica, client);
        } else {
            refuse(replica, client, id);
            client = NULL;
        }
    }
    if (!valid && session != NULL && !session->applied && !session->attached)
        zk_session_remove(replica->sessions, id);
}

void zk_handshake_caught_up(zk_replica_t *replica, uint64_t handle)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL || !client->renewal_pending)
        return;
    pending_renewal(client)->awaits_leader = false;
    zk_reply_order_run(replica, client);
}

static int32_t clamp_timeout(const zk_replica_t *replica, int32_t timeout_ms)
{
    if (timeout_ms < replica->options.session_timeout_min_ms)
        return replica->options.session_timeout_min_ms;
    if (timeout_ms > replica->options.session_timeout_max_ms)
        return replica->options.session_timeout_max_ms;
    return timeout_ms;
}

/* Is REQUEST for the backup of a tree that is only in memory, on a server that cannot commit a new session? */
static bool is_rescue(const zk_replica_t *replica, const zk_connect_request_t *request)
{
    const zk_log_state_t log = zk_zab_log_state(replica->zab);

    return log.is_lost && (log.has_waiting_write || replica->role == ZK_ROLE_READ_ONLY) && request->session_id == 0 &&
           zk_str_equal_c(request->passwd, ZK_BACKUP_PASSWORD);
}

void zk_handshake_connect(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    zk_reader_t reader = zk_reader(frame.data, zk_str_size(frame));
    zk_connect_request_t request;

    if (!zk_connect_request_decode(&request, &client->has_read_only, &reader)) {
        zk_replica_client_finish(replica, client);
        return;
    }
    replica->stats.connection_requests++;
    if (zk_str_size(frame) == ZK_KEEPER_CONNECT_BYTES &&
        (request.protocol_version == ZK_PROTOCOL_COMPRESSION || request.protocol_version == ZK_PROTOCOL_TRACING)) {
        zk_log_message_protocol(replica, client, request.protocol_version == ZK_PROTOCOL_TRACING);
        answer_without_session(replica, client); /* ClickHouse sees the lower version in it */
        return;
    }
    client->timeout_ms = clamp_timeout(replica, request.time_out);
    client->is_rescue = is_rescue(replica, &request);
    if (client->is_rescue) {
        create(replica, client);
        return;
    }
    if (!zk_lease_grant(replica, client, request.session_id, request.read_only)) {
        zk_replica_client_finish(replica, client); /* another server may have a lease */
        return;
    }
    if (replica->role == ZK_ROLE_READ_ONLY && !(request.read_only && replica->options.read_only_mode)) {
        zk_log_message_not_read_only(replica, client);
        zk_replica_client_finish(replica, client);
        return;
    }
    if (!zk_throttle_connections_admit(replica, request.session_id != 0)) {
        replica->stats.connections_rejected++;
        zk_log_message_throttled(replica);
        zk_replica_client_finish(replica, client);
        return;
    }
    if (request.last_zxid_seen > zk_role_reached_zxid(replica)) {
        /* it has seen a higher zxid than ours: it must connect to another server */
        zk_log_message_ahead(replica, client, &request);
        zk_stuck_clients_ahead(replica, client, &request);
        zk_replica_client_finish(replica, client);
        return;
    }
    if (!zk_shedding_admits(replica, client, &request))
        zk_replica_client_finish(replica, client);
    else if (request.session_id == 0)
        create(replica, client);
    else
        request_renewal(replica, client, &request);
}
