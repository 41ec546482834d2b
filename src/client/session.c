/* session.c -- requests, continues and ends the session.
 *
 *   state       from -> to                                  [function]
 *   CONNECTING  -> CONNECTED, CONNECTED_READ_ONLY  granted  [zk_client_begin_session]
 *   CONNECTED*  -> CONNECTING   the link was lost           [zk_link_lose]
 *   any         -> CLOSED       closed, or expired          [zk_client_end_session]
 *   any         -> AUTH_FAILED  a credential or login was refused  [zk_client_end_session]
 *
 * A session outlives its connections: its id and password are sent to the next server, which
 * continues it or answers that it has expired.  Credentials and then watches are sent on the new
 * connection before any request, so that requests have the same identity and no event is missed.
 *
 * The id of a session that only read-only servers know is not sent: a read-write server does not
 * know it, and would answer that it has expired.
 *
 * Invariants
 *   1. An ended session stays ended: no link is opened, a request or credential fails at once.
 *   2. At the end credentials are completed first, then the event is reported, then requests are
 *     completed.
 *
 * Facts: upstream ClientCnxn.java (primeConnection, onConnected, close). */
#include "client/handle.h"

#include <inttypes.h>
#include <string.h>

#include "base/log.h"
#include "base/plat.h"
#include "client/balance.h"
#include "client/probe.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/frame.h"
#include "wire/opcode.h"

enum { CLOSE_WAIT_MS = 5000 };

/* ---- handshake ---- */

void zk_client_resume(zk_client_t *client, int64_t session_id, const char *password)
{
    client->session_id = session_id;
    memcpy(client->password, password, PASSWORD_BYTES);
    client->seen_read_write = true;
}

void zk_client_greet(zk_client_t *client)
{
    zk_connect_request_t request = {0,
                                    client->last_zxid,
                                    client->options.timeout_ms,
                                    client->seen_read_write ? client->session_id : 0,
                                    zk_str_n(client->password, PASSWORD_BYTES),
                                    client->options.read_only};
    size_t mark = zk_frame_begin(&client->out);

    zk_record_encode(&zk_record_connect_request, &request, &client->out);
    zk_frame_end(&client->out, mark);
}

void zk_client_begin_session(zk_client_t *client)
{
    bool read_only = client->is_read_only;

    client->phase = LINK_UP;
    client->tried = 0;
    client->failed_rounds = 0;
    zk_balance_end(client->hosts);
    zk_probe_reset(client);
    client->seen_read_write = client->seen_read_write || !read_only;
    client->state = read_only ? ZK_CLIENT_CONNECTED_READ_ONLY : ZK_CLIENT_CONNECTED;
    zk_info("Session establishment complete on server %s:%u, %s = 0x%" PRIx64
            ", negotiated timeout = %" PRId32,
            client->host->name, (unsigned)client->host->port, client->session_word,
            (uint64_t)client->session_id, client->timeout_ms);
    zk_credentials_send(client);
    zk_watches_encode(&client->watches, client->last_zxid, &client->out);
    zk_calls_send(client);
    zk_events_tell_session(client, read_only ? ZK_CLIENT_EVENT_CONNECTED_READ_ONLY
                                             : ZK_CLIENT_EVENT_CONNECTED);
    if (client->options.initiator != NULL && client->phase == LINK_UP)
        zk_events_tell_session(client, ZK_CLIENT_EVENT_LOGGED_IN);
}

/* Servers older than read-only mode leave the last byte out. */
void zk_client_take_grant(zk_client_t *client, zk_reader_t *reader)
{
    int32_t timeout_ms;
    int64_t session_id;
    zk_str_t password;

    zk_read_int(reader);
    timeout_ms = zk_read_int(reader);
    session_id = zk_read_long(reader);
    password = zk_read_str(reader);
    client->is_read_only = !reader->failed && zk_reader_left(reader) > 0 && zk_read_bool(reader);
    if (reader->failed || (timeout_ms > 0 && password.length != PASSWORD_BYTES)) {
        zk_link_lose(client, "the reply to the handshake does not decode");
        return;
    }
    if (timeout_ms <= 0) {
        zk_client_end_session(client, ZK_CLIENT_CLOSED, ZK_CLIENT_EVENT_EXPIRED,
                              ZK_CODE_SESSION_EXPIRED);
        return;
    }
    client->session_id = session_id;
    memcpy(client->password, password.data, PASSWORD_BYTES);
    client->timeout_ms = timeout_ms > SESSION_TIMEOUT_MIN_MS ? timeout_ms : SESSION_TIMEOUT_MIN_MS;
    if (client->options.initiator != NULL)
        zk_login_begin(client);
    else
        zk_client_begin_session(client);
}

/* ---- end ---- */

void zk_client_end_session(zk_client_t *client, zk_client_state_t state, int32_t event,
                           int32_t code)
{
    zk_link_close(client);
    client->state = state;
    zk_credentials_tell(client, code);
    zk_events_tell_session(client, event);
    zk_calls_fail(client, code);
}

int32_t zk_client_end_code(const zk_client_t *client)
{
    return client->state == ZK_CLIENT_AUTH_FAILED ? ZK_CODE_AUTH_FAILED : ZK_CODE_SESSION_EXPIRED;
}

static void on_closed(void *baton, int32_t code, zk_str_t body)
{
    (void)code;
    (void)body;
    *(bool *)baton = true;
}

void zk_client_close(zk_client_t *client)
{
    int64_t until = plat_monotonic_ms() + CLOSE_WAIT_MS;
    bool closed = false;

    if (!zk_client_is_alive(client))
        return;
    client->is_closing = true;
    client->is_paused = false;
    if (client->phase == LINK_UP) {
        zk_client_send(client, ZK_OP_CLOSE_SESSION, NULL, NULL, on_closed, &closed);
        while (!closed && client->phase == LINK_UP && plat_monotonic_ms() < until)
            zk_client_step(client, until - plat_monotonic_ms());
    }
    zk_client_end_session(client, ZK_CLIENT_CLOSED, ZK_CLIENT_EVENT_CLOSED,
                          ZK_CODE_SESSION_EXPIRED);
    client->is_closing = false;
}

/* ---- queries ---- */

zk_client_state_t zk_client_state(const zk_client_t *client)
{
    return client->state;
}

bool zk_client_is_alive(const zk_client_t *client)
{
    return client->state != ZK_CLIENT_CLOSED && client->state != ZK_CLIENT_AUTH_FAILED;
}

int64_t zk_client_last_zxid(const zk_client_t *client)
{
    return client->last_zxid;
}

int64_t zk_client_session_id(const zk_client_t *client)
{
    return client->session_id;
}

const char *zk_client_password(const zk_client_t *client)
{
    return client->password;
}

int32_t zk_client_timeout_ms(const zk_client_t *client)
{
    return client->timeout_ms;
}
