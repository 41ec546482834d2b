/* session.c -- keeps a client session with this server over a connection within the process, and sends requests.
 *
 * Frames that come while an answer is awaited are events, which are kept for zk_console_session_event, and answers
 * to pings, which are dropped.  Facts: docs/developing/client-protocol.md. */
#include "console/session.h"

#include <string.h>

#include "base/budget.h"
#include "base/plat.h"
#include "wire/codec.h"
#include "wire/frame.h"
#include "wire/opcode.h"

/* The server grants less if maxSessionTimeout says so. */
enum { SESSION_MS = 40000, CREDENTIALS_MAX = 8, PASSWORD_BYTES = 16 };
enum { EVENTS_SHARE = 64 }; /* a quarter of the console's memory, for 16 streams */

typedef struct session_credential {
    char *scheme;
    zk_buffer_t auth;
} session_credential_t;

struct zk_console_session {
    zk_net_t *net;
    const zk_access_rules_t *rules;
    char *address;
    zk_proof_t *proof; /* NULL: nothing was proved */
    session_credential_t credentials[CREDENTIALS_MAX];
    int credentials_count;
    zk_inside_t *inside; /* NULL: not connected */
    int64_t id;
    int32_t timeout_ms;
    int64_t pinged_ms;
    int32_t xid;
    zk_buffer_t input;  /* received bytes */
    zk_buffer_t events; /* whole frames with events that nobody has asked for yet */
    bool has_overflowed; /* the events after those are lost */
    zk_buffer_t output;
};

zk_console_session_t *zk_console_session_create(zk_net_t *net, const zk_access_rules_t *rules,
                                                const char *address, const char *subject)
{
    const zk_proof_facts_t facts = {.subject = subject};
    zk_console_session_t *session = zk_calloc(1, sizeof(*session));

    session->net = net;
    session->rules = rules;
    session->address = zk_malloc(strlen(address) + 1);
    memcpy(session->address, address, strlen(address) + 1);
    session->proof = subject != NULL ? zk_proof_create(&facts) : NULL;
    return session;
}

int64_t zk_console_session_id(const zk_console_session_t *session)
{
    return session->inside != NULL ? session->id : 0;
}

/* ---- frames ---- */

static void disconnect(zk_console_session_t *session)
{
    if (session->inside != NULL)
        zk_inside_close(session->inside);
    session->inside = NULL;
    session->id = 0;
    zk_buffer_free(&session->input);
    zk_buffer_free(&session->events);
    session->has_overflowed = false;
}

static int32_t next_xid(zk_console_session_t *session)
{
    session->xid = session->xid == INT32_MAX ? 1 : session->xid + 1;
    return session->xid;
}

static void send_output(zk_console_session_t *session)
{
    zk_inside_send(session->inside, zk_buffer_bytes(&session->output),
                   zk_buffer_size(&session->output));
    zk_buffer_clear(&session->output);
    zk_buffer_shrink(&session->output, 0);
}

/* Wait until END_MS for a whole frame at the front of the input; false: none came. */
static bool await_frame(zk_console_session_t *session, zk_frame_t *frame, int64_t end_ms)
{
    while (zk_frame_scan(frame, zk_buffer_bytes(&session->input), zk_buffer_size(&session->input),
                         INT32_MAX) != ZK_FRAME_WHOLE) {
        int64_t left_ms = end_ms - plat_monotonic_ms();

        if (zk_inside_receive(session->inside, &session->input,
                              left_ms > 0 ? (int32_t)left_ms : 0) != APR_SUCCESS)
            return false;
    }
    return true;
}

/* Keep the event in FRAME.  Above the limit, the oldest ones stay, and the reader learns of the loss after them. */
static void keep_event(zk_console_session_t *session, const zk_frame_t *frame)
{
    if ((int64_t)zk_buffer_size(&session->events) >= zk_budget_bytes(ZK_BUDGET_CONSOLE) / EVENTS_SHARE)
        session->has_overflowed = true;
    if (!session->has_overflowed)
        zk_buffer_append(&session->events, frame->body - ZK_FRAME_PREFIX_BYTES, frame->bytes);
}

/* Wait for the answer to XID; its body is copied to ARENA.  CONNECTION_LOSS: none came. */
static zk_code_t await_answer(zk_console_session_t *session, int32_t xid, zk_str_t *body,
                              zk_arena_t *arena)
{
    int64_t end_ms = plat_monotonic_ms() + ZK_CONSOLE_ANSWER_MS_MAX;
    zk_reply_header_t header;
    zk_frame_t frame;

    while (await_frame(session, &frame, end_ms)) {
        zk_reader_t reader = zk_frame_reader(&frame);

        if (!zk_record_decode(&zk_record_reply_header, &header, &reader, arena))
            break;
        if (header.xid == ZK_XID_NOTIFICATION)
            keep_event(session, &frame);
        if (header.xid == xid) {
            size_t left = zk_reader_left(&reader);

            *body = zk_str_n(zk_arena_copy(arena, frame.body + frame.length - left, left), left);
            zk_buffer_consume(&session->input, frame.bytes);
            zk_buffer_shrink(&session->input, 0);
            return (zk_code_t)header.err;
        }
        zk_buffer_consume(&session->input, frame.bytes);
    }
    disconnect(session);
    return ZK_CODE_CONNECTION_LOSS;
}

/* ---- connecting ---- */

/* Send TOKEN of SASL, and replace it by the server's. */
static zk_code_t exchange_token(zk_console_session_t *session, zk_str_t *token, zk_arena_t *arena)
{
    const zk_get_sasl_request_t request = {*token};
    zk_set_sasl_response_t response;
    zk_str_t body = {NULL, 0};
    zk_reader_t reader;
    zk_code_t code;

    zk_frame_append_request(&session->output, next_xid(session), ZK_OP_SASL,
                            &zk_record_get_sasl_request, &request);
    send_output(session);
    code = await_answer(session, session->xid, &body, arena);
    if (code == ZK_CODE_CONNECTION_LOSS)
        return code;
    reader = zk_reader(body.data, zk_str_size(body));
    if (code != ZK_CODE_OK ||
        !zk_record_decode(&zk_record_set_sasl_response, &response, &reader, arena))
        return ZK_CODE_AUTH_FAILED;
    *token = response.token;
    return ZK_CODE_OK;
}

static zk_code_t log_in_by_sasl(zk_console_session_t *session, zk_str_t auth, zk_arena_t *arena)
{
    zk_sasl_initiator_t *initiator = zk_access_initiator(session->rules, auth);
    zk_sasl_login_t *login = NULL;
    zk_code_t code = ZK_CODE_AUTH_FAILED;
    zk_str_t token = ZK_STR_NULL;
    zk_note_t note;

    if (initiator != NULL &&
        zk_sasl_login_begin(&login, initiator, ZK_SASL_DIGEST_HOST, &token, &note) == APR_SUCCESS)
        code = ZK_CODE_OK;
    while (code == ZK_CODE_OK && !zk_str_is_null(token)) {
        code = exchange_token(session, &token, arena);
        if (code == ZK_CODE_OK && zk_sasl_login_step(login, token, &token, &note) != APR_SUCCESS)
            code = ZK_CODE_AUTH_FAILED;
    }
    zk_sasl_login_end(login);
    zk_sasl_initiator_destroy(initiator);
    return code;
}

static zk_code_t send_credential(zk_console_session_t *session, const session_credential_t *credential,
                                 zk_arena_t *arena)
{
    zk_auth_packet_t packet = {0, zk_str(credential->scheme),
                               zk_str_n((const char *)zk_buffer_bytes(&credential->auth),
                                        zk_buffer_size(&credential->auth))};
    zk_str_t body;

    if (strcmp(credential->scheme, "sasl") == 0)
        return log_in_by_sasl(session, packet.auth, arena);
    zk_frame_append_request(&session->output, ZK_XID_AUTH, ZK_OP_AUTH, &zk_record_auth_packet,
                            &packet);
    send_output(session);
    return await_answer(session, ZK_XID_AUTH, &body, arena);
}

/* Ask for a session; false: there is none. */
static bool shake_hands(zk_console_session_t *session, zk_arena_t *arena)
{
    static const char no_password[PASSWORD_BYTES];
    zk_connect_request_t request = {0,   0, SESSION_MS, 0, zk_str_n(no_password, PASSWORD_BYTES),
                                    true};
    zk_connect_response_t response;
    size_t mark = zk_frame_begin(&session->output);
    zk_frame_t frame;
    zk_reader_t reader;

    zk_record_encode(&zk_record_connect_request, &request, &session->output);
    zk_frame_end(&session->output, mark);
    send_output(session);
    if (!await_frame(session, &frame, plat_monotonic_ms() + ZK_CONSOLE_ANSWER_MS_MAX))
        return false;
    reader = zk_frame_reader(&frame);
    if (!zk_record_decode(&zk_record_connect_response, &response, &reader, arena) ||
        response.session_id == 0)
        return false;
    session->id = response.session_id;
    session->timeout_ms = response.time_out;
    session->pinged_ms = plat_monotonic_ms();
    zk_buffer_consume(&session->input, frame.bytes);
    return true;
}

static zk_code_t connect_again(zk_console_session_t *session, zk_arena_t *arena)
{
    zk_code_t code = ZK_CODE_OK;

    if (session->inside != NULL)
        return ZK_CODE_OK;
    if (zk_inside_open(&session->inside, session->net, session->address, 0,
                       session->proof != NULL ? zk_proof_facts(session->proof) : NULL) !=
        APR_SUCCESS)
        return ZK_CODE_CONNECTION_LOSS;
    if (!shake_hands(session, arena)) {
        disconnect(session);
        return ZK_CODE_CONNECTION_LOSS;
    }
    for (int i = 0; i < session->credentials_count && code == ZK_CODE_OK; i++)
        code = send_credential(session, &session->credentials[i], arena);
    if (code != ZK_CODE_OK) /* the password has changed: do not go on without the login */
        disconnect(session);
    return code;
}

/* ---- requests ---- */

static bool is_write(int32_t opcode)
{
    return opcode == ZK_OP_CREATE || opcode == ZK_OP_CREATE2 || opcode == ZK_OP_DELETE ||
           opcode == ZK_OP_SET_DATA || opcode == ZK_OP_SET_ACL;
}

static zk_code_t call_once(zk_console_session_t *session, int32_t opcode,
                           const zk_record_desc_t *desc, const void *record, zk_str_t *body,
                           zk_arena_t *arena)
{
    zk_code_t code = connect_again(session, arena);

    if (code != ZK_CODE_OK)
        return code;
    zk_frame_append_request(&session->output, next_xid(session), opcode, desc, record);
    send_output(session);
    return await_answer(session, session->xid, body, arena);
}

zk_code_t zk_console_session_call(zk_console_session_t *session, int32_t opcode,
                                  const zk_record_desc_t *desc, const void *record,
                                  const zk_record_desc_t *reply_desc, void *reply,
                                  zk_arena_t *arena)
{
    bool was_connected = session->inside != NULL;
    zk_str_t body = {NULL, 0};
    zk_code_t code = call_once(session, opcode, desc, record, &body, arena);
    zk_reader_t reader;

    if (code == ZK_CODE_CONNECTION_LOSS && was_connected && !is_write(opcode))
        code = call_once(session, opcode, desc, record, &body, arena);
    if (code != ZK_CODE_OK || reply_desc == NULL)
        return code;
    reader = zk_reader(body.data, zk_str_size(body));
    return zk_record_decode(reply_desc, reply, &reader, arena) ? ZK_CODE_OK
                                                               : ZK_CODE_MARSHALLING_ERROR;
}

zk_code_t zk_console_session_send(zk_console_session_t *session, int32_t opcode, zk_str_t request, zk_str_t *answer,
                                  zk_arena_t *arena)
{
    zk_code_t code = connect_again(session, arena);
    size_t mark;

    if (code != ZK_CODE_OK)
        return code;
    mark = zk_frame_begin(&session->output);
    zk_record_encode(&zk_record_request_header, &(zk_request_header_t){next_xid(session), opcode}, &session->output);
    zk_buffer_append(&session->output, request.data, zk_str_size(request));
    zk_frame_end(&session->output, mark);
    send_output(session);
    return await_answer(session, session->xid, answer, arena);
}

zk_code_t zk_console_session_exists(zk_console_session_t *session, const zk_str_t *paths,
                                    int32_t count, zk_code_t *codes, zk_stat_t *stats,
                                    zk_arena_t *arena)
{
    zk_code_t code = connect_again(session, arena);
    int32_t first = session->xid < INT32_MAX - count ? session->xid + 1 : 1;

    if (code != ZK_CODE_OK || count == 0)
        return code;
    for (int32_t i = 0; i < count; i++) {
        zk_exists_request_t request = {paths[i], false};

        zk_frame_append_request(&session->output, first + i, ZK_OP_EXISTS,
                                &zk_record_exists_request, &request);
    }
    session->xid = first + count - 1;
    send_output(session);
    for (int32_t i = 0; i < count; i++) {
        zk_exists_response_t reply = {{0}};
        zk_str_t body = {NULL, 0};
        zk_reader_t reader;

        code = await_answer(session, first + i, &body, arena);
        if (code == ZK_CODE_CONNECTION_LOSS)
            return code;
        reader = zk_reader(body.data, zk_str_size(body));
        if (code == ZK_CODE_OK &&
            !zk_record_decode(&zk_record_exists_response, &reply, &reader, arena))
            code = ZK_CODE_MARSHALLING_ERROR;
        codes[i] = code;
        stats[i] = reply.stat;
    }
    return ZK_CODE_OK;
}

zk_code_t zk_console_session_login(zk_console_session_t *session, const char *scheme, zk_str_t auth)
{
    zk_arena_t *arena = zk_arena_create();
    session_credential_t *credential = &session->credentials[session->credentials_count];
    zk_code_t code = ZK_CODE_AUTH_FAILED;

    if (session->credentials_count < CREDENTIALS_MAX) {
        credential->scheme = zk_malloc(strlen(scheme) + 1);
        memcpy(credential->scheme, scheme, strlen(scheme) + 1);
        zk_buffer_append(&credential->auth, auth.data, zk_str_size(auth));
        code = connect_again(session, arena);
        if (code == ZK_CODE_OK)
            code = send_credential(session, credential, arena);
        if (code == ZK_CODE_OK) {
            session->credentials_count++;
        } else {
            zk_free(credential->scheme);
            zk_buffer_free(&credential->auth);
            credential->scheme = NULL;
        }
    }
    zk_arena_destroy(arena);
    return code;
}

/* ---- events ---- */

/* Move the events at the front of the input to the others, and drop the rest. */
static void sort_input(zk_console_session_t *session)
{
    zk_frame_t frame;

    while (zk_frame_scan(&frame, zk_buffer_bytes(&session->input), zk_buffer_size(&session->input),
                         INT32_MAX) == ZK_FRAME_WHOLE) {
        if (frame.length >= 4 && (int32_t)zk_get_u32(frame.body) == ZK_XID_NOTIFICATION)
            keep_event(session, &frame);
        zk_buffer_consume(&session->input, frame.bytes);
    }
}

bool zk_console_session_event(zk_console_session_t *session, int32_t timeout_ms,
                              zk_watcher_event_t *event, bool *is_lost, zk_arena_t *arena)
{
    zk_reply_header_t header;
    zk_frame_t frame;
    zk_reader_t reader;
    apr_status_t rv = APR_SUCCESS;
    bool is_whole;

    if (session->has_overflowed && zk_buffer_size(&session->events) == 0) {
        rv = ZK_E_FULL;
    } else if (session->inside != NULL && zk_buffer_size(&session->events) == 0) {
        rv = zk_inside_receive(session->inside, &session->input, timeout_ms);
        sort_input(session);
    }
    *is_lost = session->inside == NULL || (rv != APR_SUCCESS && rv != APR_TIMEUP);
    if (zk_frame_scan(&frame, zk_buffer_bytes(&session->events), zk_buffer_size(&session->events),
                      INT32_MAX) != ZK_FRAME_WHOLE)
        return false;
    reader =
        zk_reader(zk_arena_copy(arena, frame.body, (size_t)frame.length), (size_t)frame.length);
    is_whole = zk_record_decode(&zk_record_reply_header, &header, &reader, arena) &&
               zk_record_decode(&zk_record_watcher_event, event, &reader, arena);
    zk_buffer_consume(&session->events, frame.bytes);
    return is_whole;
}

void zk_console_session_ping(zk_console_session_t *session)
{
    int64_t now_ms = plat_monotonic_ms();

    if (session->inside == NULL || now_ms - session->pinged_ms < session->timeout_ms / 4)
        return;
    session->pinged_ms = now_ms;
    zk_frame_append_request(&session->output, ZK_XID_PING, ZK_OP_PING, NULL, NULL);
    send_output(session);
    if (zk_inside_receive(session->inside, &session->input, 0) == APR_EOF)
        disconnect(session);
    else
        sort_input(session);
}

void zk_console_session_destroy(zk_console_session_t *session)
{
    zk_arena_t *arena = zk_arena_create();
    zk_str_t body;

    if (session->inside != NULL)
        (void)call_once(session, ZK_OP_CLOSE_SESSION, NULL, NULL, &body, arena);
    disconnect(session);
    zk_arena_destroy(arena);
    for (int i = 0; i < session->credentials_count; i++) {
        zk_buffer_t *auth = &session->credentials[i].auth;

        memset(zk_buffer_bytes(auth), 0, zk_buffer_size(auth));
        zk_buffer_free(auth);
        zk_free(session->credentials[i].scheme);
    }
    zk_buffer_free(&session->output);
    zk_proof_release(session->proof);
    zk_free(session->address);
    zk_free(session);
}
