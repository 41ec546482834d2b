/* incoming.c -- reads what the server sends, cuts it into frames and passes each to its handler.
 *
 *   in the handshake        the grant or refusal of a session   session.c
 *   while logging in        the server's token                   login.c
 *   xid of a notification   an event                            events.c
 *   xid of a credential     its answer                          credentials.c
 *   xid of a ping, of watches set again                         no handler: only its arrival counts
 *   any other xid           the answer to a request             calls.c
 *
 * A frame that answers no request ends the link: the bytes after it cannot be trusted, so the
 * client connects again.
 *
 * Invariants
 *   1. A frame is handled when it is complete; memory grows with the bytes that arrived.
 *   2. Every handler may close the link, which empties the buffer: the frame is not used after the
 *      call. */
#include "client/handle.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/plat.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/frame.h"
#include "wire/opcode.h"

enum { READ_BYTES = 64 * 1024 };

/* A credential that is refused ends the session. */
static void on_auth(zk_client_t *client, int32_t code)
{
    if (!zk_credentials_judge(client, code))
        zk_link_lose(client, "an answer to no credential");
    else if (code != ZK_CODE_OK)
        zk_client_end_session(client, ZK_CLIENT_AUTH_FAILED, ZK_CLIENT_EVENT_AUTH_FAILED,
                              ZK_CODE_AUTH_FAILED);
}

static void on_frame(zk_client_t *client, zk_reader_t *reader)
{
    zk_reply_header_t header;

    if (client->phase == LINK_HANDSHAKE) {
        zk_client_take_grant(client, reader);
        return;
    }
    if (!zk_record_decode(&zk_record_reply_header, &header, reader, NULL)) {
        zk_link_lose(client, "a reply does not decode");
        return;
    }
    if (client->phase == LINK_LOGIN) {
        zk_login_continue(client, &header, reader);
        return;
    }
    zk_contacts_answer(&client->contacts, header.xid, header.zxid, client->heard_at_ms);
    switch (header.xid) {
    case ZK_XID_NOTIFICATION:
        zk_events_take(client, header.zxid, reader);
        break;
    case ZK_XID_AUTH:
        on_auth(client, header.err);
        break;
    case ZK_XID_OWNER:
        if (header.err != ZK_CODE_OK) /* the server closes the connection; the next one is an ordinary client's */
            client->fetch_password = NULL;
        break;
    case ZK_XID_PING:
    case ZK_XID_SET_WATCHES:
        break;
    default:
        if (!zk_calls_answer(client, &header, reader))
            zk_link_lose(client, "an answer is out of order");
    }
}

static void refuse_frame(zk_client_t *client, int32_t length)
{
    char why[128];

    if (client->phase != LINK_UP || length <= 0) {
        zk_link_lose(client, "the length of a frame is not acceptable");
        return;
    }
    snprintf(why, sizeof(why), "an answer has %" PRId32 " bytes, and this client accepts %" PRId32,
             length, client->frame_bytes_max);
    zk_link_lose(client, why);
    client->failure.refused_bytes = length;
}

/* Cut and handle the frames read so far.  The link may be closed meanwhile, which empties the
 * buffer. */
static void handle_frames(zk_client_t *client)
{
    while (client->phase != LINK_DOWN) {
        zk_frame_t frame;
        zk_reader_t reader;
        /* Before the session, an alert of TLS must not pass for the length of a long answer. */
        int32_t bytes_max =
            client->phase == LINK_UP ? client->frame_bytes_max : ZK_CLIENT_ANSWER_BYTES_MAX;
        zk_frame_scan_t scan = zk_frame_scan(&frame, zk_buffer_bytes(&client->in),
                                             zk_buffer_size(&client->in), bytes_max);

        if (scan == ZK_FRAME_PARTIAL)
            return;
        if (scan == ZK_FRAME_REFUSED) {
            refuse_frame(client, frame.length);
            return;
        }
        reader = zk_frame_reader(&frame);
        on_frame(client, &reader);
        if (client->phase != LINK_DOWN)
            zk_buffer_consume(&client->in, frame.bytes);
    }
}

/* Why the connection has ended with RV, in BUFFER. */
static const char *explain_end(const zk_client_t *client, apr_status_t rv, char *buffer,
                               size_t size)
{
    if (!APR_STATUS_IS_EOF(rv) || zk_stream_failure(&client->connection.stream) != NULL)
        return zk_connection_why(&client->connection, rv, buffer, size);
    if (client->phase == LINK_HANDSHAKE && client->options.layer == NULL)
        return "the server closed the connection without an answer: it is not serving now, or its "
               "port is "
               "for TLS";
    return "the server closed the connection";
}

void zk_incoming_read(zk_client_t *client)
{
    size_t size = READ_BYTES;
    uint8_t *at = zk_buffer_extend(&client->in, READ_BYTES);
    apr_status_t rv = zk_stream_receive(&client->connection.stream, at, &size);

    client->in.length -= READ_BYTES - size;
    if (size > 0) {
        client->heard_at_ms = plat_monotonic_ms();
        handle_frames(client);
    } else if (!APR_STATUS_IS_EAGAIN(rv) && !APR_STATUS_IS_EINTR(rv)) {
        char text[512];

        zk_link_lose(client, explain_end(client, rv, text, sizeof(text)));
    }
}
