/* logins.c -- passes the tokens of clients that log in by SASL to the caller, and its answers back.
 *
 * What a token proves needs keys, a random nonce and perhaps a long computation, so it is not decided here.  Until
 * the answer comes nothing more is read from that client: its next request may need the new identity.
 *
 *     SASL packet -> PAUSE, ACTION_LOGIN ... EVENT_CLIENT_PROVED (at the end), EVENT_CLIENT_ANSWERED -> reply, RESUME
 *
 * Facts: upstream ZooKeeperServer.processSasl; docs/developing/client-protocol.md. */
#include "replica/sessions/logins.h"

#include "replica/actions.h"
#include "replica/limits/pauses.h"
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/requests/reply_order.h"
#include "wire/codec.h"

void zk_logins_receive(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                       zk_reader_t *reader)
{
    zk_get_sasl_request_t request;
    zk_buffer_t *bytes = &replica->actions->bytes;
    zk_action_t *action;
    size_t offset;

    if (!zk_record_decode(&zk_record_get_sasl_request, &request, reader, replica->arena) ||
        zk_str_is_null(request.token) || zk_pause_has(client, ZK_PAUSE_LOGIN)) {
        zk_replica_client_finish(replica, client);
        return;
    }
    if (!replica->options.auth.sasl_enabled) {
        zk_reply_order_answer_token(replica, client, xid, ZK_STR_NULL, ZK_CODE_OK, false);
        return;
    }
    client->login_xid = xid;
    zk_pause_begin(replica, client, ZK_PAUSE_LOGIN);
    offset = bytes->length;
    zk_buffer_append(bytes, request.token.data, zk_str_size(request.token));
    action = zk_action_add(replica, ZK_ACTION_LOGIN, client->handle);
    action->offset = offset;
    action->length = zk_str_size(request.token);
}

/* The login of CLIENT has failed for the reason WHY, which only our log gets. */
static void refuse(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t why)
{
    const zk_auth_config_t *config = &replica->options.auth;
    bool is_enforced = zk_auth_enforces(config, "sasl");
    bool stays = config->sasl_may_fail && !is_enforced;
    int32_t err = is_enforced ? ZK_CODE_SESSION_CLOSED_REQUIRE_SASL_AUTH : ZK_CODE_AUTH_FAILED;

    zk_log_message_login_failed(replica, client, why, stays);
    zk_reply_order_answer_token(replica, client, client->login_xid, ZK_STR_NULL,
                                stays ? ZK_CODE_OK : err, !stays);
}

void zk_logins_answered(zk_replica_t *replica, uint64_t handle, zk_str_t token, const char *failure)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL || !zk_pause_has(client, ZK_PAUSE_LOGIN))
        return;
    if (failure != NULL)
        refuse(replica, client, zk_str(failure));
    else
        zk_reply_order_answer_token(replica, client, client->login_xid, token, ZK_CODE_OK, false);
    zk_pause_end(replica, client, ZK_PAUSE_LOGIN);
}
