/* login.c -- proves by SASL who the client is, on each new connection.
 *
 *   session granted -> our token -> the server's -> ... -> no token left: the session begins
 *
 * Until then nothing else is sent: requests would be served without the identity.  A login that fails ends the
 * session, because every other server would refuse the same credentials.
 *
 * Facts: upstream ZooKeeperSaslClient.java, ClientCnxn.java. */
#include "client/handle.h"

#include <string.h>
#include <apr_strings.h>

#include "base/log.h"
#include "transport/socket.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/frame.h"
#include "wire/opcode.h"

static void fail_login(zk_client_t *client, const char *why)
{
    client->failure.count++;
    client->failure.is_layers = false;
    apr_cpystrn(client->failure.text, why, sizeof(client->failure.text));
    zk_error("server %s:%u: %s", client->host->name, (unsigned)client->host->port,
             client->failure.text);
    zk_client_end_session(client, ZK_CLIENT_AUTH_FAILED, ZK_CLIENT_EVENT_AUTH_FAILED,
                          ZK_CODE_AUTH_FAILED);
}

static void send_token(zk_client_t *client, zk_str_t token)
{
    zk_get_sasl_request_t request = {token};

    client->login_xid = zk_calls_take_xid(client);
    zk_frame_append_request(&client->out, client->login_xid, ZK_OP_SASL,
                            &zk_record_get_sasl_request, &request);
}

/* Begin with the name that reverse DNS gives the server, if it leads back to it.  False also if Kerberos knows no such
 * server: it may know the name as it was written. */
static bool begin_by_canonical_name(zk_client_t *client, zk_str_t *token)
{
    char ip[ZK_IP_BYTES];
    apr_sockaddr_t *address;
    apr_pool_t *scratch;
    zk_note_t note;
    uint16_t port;
    bool has_begun;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL) == APR_SUCCESS);
    zk_socket_remote(client->connection.stream.socket, ip, &port);
    has_begun = zk_lookup_ask_reverse(&address, ip, port, scratch) == APR_SUCCESS &&
                strcmp(address->hostname, client->host->name) != 0 &&
                zk_sasl_login_begin(&client->login, client->options.initiator, address->hostname,
                                    token, &note) == APR_SUCCESS;
    apr_pool_destroy(scratch);
    return has_begun;
}

void zk_login_begin(zk_client_t *client)
{
    zk_note_t note = {""};
    zk_str_t token;

    client->phase = LINK_LOGIN;
    if ((client->options.initiator->wants_canonical_host &&
         begin_by_canonical_name(client, &token)) ||
        zk_sasl_login_begin(&client->login, client->options.initiator, client->host->name, &token,
                            &note) == APR_SUCCESS)
        send_token(client, token);
    else
        fail_login(client, note.text);
}

void zk_login_continue(zk_client_t *client, const zk_reply_header_t *header, zk_reader_t *reader)
{
    zk_set_sasl_response_t response = {ZK_STR_NULL};
    zk_note_t note = {""};
    zk_str_t token;

    if (header->xid != client->login_xid) {
        zk_link_lose(client, "an answer is out of order");
    } else if (header->err != ZK_CODE_OK) {
        fail_login(client,
                   "the server has refused the SASL login: wrong user, password or mechanism; its "
                   "log has the reason");
    } else if (!zk_record_decode(&zk_record_set_sasl_response, &response, reader, NULL)) {
        zk_link_lose(client, "a reply does not decode");
    } else if (zk_sasl_login_step(client->login, response.token, &token, &note) != APR_SUCCESS) {
        fail_login(client, note.text);
    } else if (zk_str_is_null(token)) {
        zk_client_begin_session(client);
    } else {
        send_token(client, token);
    }
}
