/* layer.c -- carries the bytes of a stream through TLS.
 *
 * An accepted stream may be plain where its port takes both: a TLS connection begins with a record of the kind
 * handshake (0x16), and no other protocol here begins with that byte.  Once a plain stream has returned the bytes that
 * told so, it has no layer any more.  On every client port, a stream that begins a permit is plain too. */
#include "tls/side.h"

#include <openssl/err.h>

#include "base/log.h"
#include "tls/explain.h"
#include "tls/names.h"
#include "tls/verify.h"
#include "transport/permit.h"
#include "transport/socket.h"

enum {
    BATCH_BYTES_MAX = 16384, /* of plaintext: one full record */
    KIND_HANDSHAKE = 0x16,
    VERSION_MAJOR = 3,
    DRAIN_BYTES = 4096,
    DRAINS_MAX = 16,
    CONTROLS_MAX = 32 /* in one read, as BoringSSL allows in a row */
};

/* The side of STREAM, ready for a call of OpenSSL. */
static zk_tls_side_t *side_of(const zk_stream_t *stream)
{
    zk_tls_side_t *side = stream->state;

    side->socket = stream->socket;
    side->is_drained = false;
    side->receives = side->controls = 0;
    if (ERR_peek_error() != 0) /* clearing visits every slot, even of an empty queue */
        ERR_clear_error();
    return side;
}

/* ---- beginning ---- */

static apr_status_t start_tls(zk_tls_side_t *side, const char *name)
{
    zk_tls_t *tls = (zk_tls_t *)(uintptr_t)side->tls;
    BIO *bio = BIO_new(tls->socket_method);

    BIO_set_data(bio, side);
    apr_thread_mutex_lock(tls->lock);
    side->ssl = SSL_new(tls->contexts.of[name == NULL ? ZK_TLS_AS_SERVER : ZK_TLS_AS_CLIENT]);
    apr_thread_mutex_unlock(tls->lock);
    SSL_set_bio(side->ssl, bio, bio);
    SSL_set_app_data(side->ssl, side);
    if (name == NULL)
        SSL_set_accept_state(side->ssl);
    else
        SSL_set_connect_state(side->ssl);
    return zk_tls_verify_begin(side, name);
}

static void close_side(zk_stream_t *stream)
{
    zk_tls_side_t *side = stream->state;

    SSL_free(side->ssl);
    zk_buffer_free(&side->batch);
    zk_proof_release(side->proof);
    zk_free(side->failure);
    zk_free(side);
    stream->state = NULL;
    ERR_clear_error();
}

static apr_status_t begin(const zk_layer_t *functions, zk_stream_t *stream, const char *name)
{
    const zk_tls_layer_t *layer = (const zk_tls_layer_t *)(const void *)functions;
    zk_tls_side_t *side = zk_calloc(1, sizeof(*side));
    apr_status_t rv = APR_SUCCESS;

    side->tls = layer->tls;
    side->socket = stream->socket;
    side->is_accepted = name == NULL;
    side->is_undecided = side->is_accepted && layer->may_be_plain;
    side->may_be_permit = side->is_accepted && layer->is_framed && !layer->may_be_plain;
    side->is_framed = layer->is_framed;
    stream->state = side;
    if (!side->is_undecided)
        rv = start_tls(side, name);
    if (rv != APR_SUCCESS)
        close_side(stream);
    return rv;
}

/* Read the first bytes until they tell whether the stream is plain. */
static apr_status_t decide(zk_stream_t *stream, zk_tls_side_t *side)
{
    apr_status_t rv = APR_SUCCESS;

    while (side->head_size < ZK_TLS_HEAD_BYTES &&
           (side->head_size == 0 || side->head[0] == KIND_HANDSHAKE)) {
        apr_size_t size = ZK_TLS_HEAD_BYTES - side->head_size;

        rv = apr_socket_recv(side->socket, (char *)side->head + side->head_size, &size);
        if (rv != APR_SUCCESS || size == 0)
            break;
        side->head_size = (uint8_t)(side->head_size + size);
    }
    stream->read_events = stream->write_events = APR_POLLIN;
    if (rv != APR_SUCCESS || side->head_size == 0)
        return rv != APR_SUCCESS ? rv : APR_EOF;
    side->is_undecided = false;
    side->is_plain = side->head[0] != KIND_HANDSHAKE || side->head[1] != VERSION_MAJOR;
    if (side->is_plain)
        stream->write_events = APR_POLLOUT;
    return side->is_plain ? APR_SUCCESS : start_tls(side, NULL);
}

/* Read the first byte, which tells a permit from TLS.  OpenSSL explains a connection that ends before it. */
static apr_status_t detect_permit(zk_stream_t *stream, zk_tls_side_t *side)
{
    apr_size_t size = 1;
    apr_status_t rv = apr_socket_recv(side->socket, (char *)side->head, &size);

    if (APR_STATUS_IS_EAGAIN(rv)) {
        stream->read_events = stream->write_events = APR_POLLIN;
        return rv;
    }
    side->may_be_permit = false;
    side->head_size = rv == APR_SUCCESS ? (uint8_t)size : 0;
    side->is_plain = side->head_size > 0 && side->head[0] == ZK_PERMIT_FIRST_BYTE;
    stream->write_events = APR_POLLOUT;
    return APR_SUCCESS;
}

/* ---- results of OpenSSL ---- */

/* A socket that is closed while it has unread input resets the connection, and the other side may not see the alert
 * that tells it why. */
static void deliver_alert(const zk_tls_side_t *side)
{
    char rest[DRAIN_BYTES];
    apr_status_t rv = apr_socket_shutdown(side->socket, APR_SHUTDOWN_WRITE);

    for (int i = 0; i < DRAINS_MAX && rv == APR_SUCCESS; i++) {
        apr_size_t size = sizeof(rest);

        rv = apr_socket_recv(side->socket, rest, &size);
    }
}

/* The status after a call that returned RESULT, which was no success.  EAGAIN: poll for *EVENTS first. */
static apr_status_t judge(zk_tls_side_t *side, int result, apr_int16_t *events)
{
    int error = SSL_get_error(side->ssl, result);

    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) {
        *events = error == SSL_ERROR_WANT_READ ? APR_POLLIN : APR_POLLOUT;
        return APR_EAGAIN;
    }
    if (error == SSL_ERROR_ZERO_RETURN && side->proof != NULL)
        return APR_EOF;
    zk_tls_explain_error(side);
    if (side->status == APR_SUCCESS)
        side->status = side->is_eof ? APR_EOF : ZK_E_TLS;
    if (side->status == ZK_E_TLS)
        deliver_alert(side);
    return side->status;
}

/* ---- handshake ---- */

static zk_proof_t *make_proof(const zk_tls_side_t *side)
{
    const SSL *ssl = side->ssl;
    const zk_tls_t *judge_of_names = side->is_accepted ? side->tls->settings.names_by : NULL;
    zk_proof_facts_t facts = {.protocol = SSL_get_version(ssl),
                              .cipher = SSL_CIPHER_standard_name(SSL_get_current_cipher(ssl))};
    X509 *certificate = SSL_get1_peer_certificate(ssl);
    zk_proof_t *proof;
    apr_pool_t *pool;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, NULL, NULL) == APR_SUCCESS);
    if (certificate != NULL && (judge_of_names == NULL || zk_tls_verify_again(side, judge_of_names)))
        zk_tls_names_read(&facts, certificate, pool);
    proof = zk_proof_create(&facts);
    apr_pool_destroy(pool);
    X509_free(certificate);
    return proof;
}

/* Count a message without application data, such as a key update.  OpenSSL handles any number of them in one read. */
static void count_control(int is_sent, int version, int type, const void *bytes, size_t size, SSL *ssl, void *baton)
{
    zk_tls_side_t *side = baton;

    (void)version;
    (void)bytes;
    (void)size;
    if (is_sent || (type != SSL3_RT_HANDSHAKE && type != SSL3_RT_ALERT) || ++side->controls <= CONTROLS_MAX)
        return;
    zk_tls_explain(side, "the other side has sent more than %d key updates or other control messages at once",
                   CONTROLS_MAX);
    side->status = ZK_E_TLS;
    SSL_set_shutdown(ssl, SSL_RECEIVED_SHUTDOWN); /* so that it handles no further record */
}

static apr_status_t shake(zk_stream_t *stream, zk_tls_side_t *side)
{
    apr_int16_t events = APR_POLLIN;
    apr_status_t rv;
    int result;

    result = SSL_do_handshake(side->ssl);
    if (result == 1) {
        side->proof = make_proof(side);
        SSL_set_msg_callback(side->ssl, count_control);
        (void)SSL_set_msg_callback_arg(side->ssl, side);
        stream->read_events = APR_POLLIN;
        stream->write_events = APR_POLLOUT;
        return APR_SUCCESS;
    }
    rv = judge(side, result, &events);
    stream->read_events = stream->write_events = events;
    return rv;
}

static apr_status_t handshake(zk_stream_t *stream)
{
    zk_tls_side_t *side = side_of(stream);
    apr_status_t rv = side->status;

    if (rv == APR_SUCCESS && side->is_undecided)
        rv = decide(stream, side);
    if (rv == APR_SUCCESS && side->may_be_permit)
        rv = detect_permit(stream, side);
    if (rv != APR_SUCCESS || side->is_plain || side->proof != NULL)
        return rv;
    return shake(stream, side);
}

/* ---- reading and writing ---- */

static apr_status_t receive_plain(zk_stream_t *stream, zk_tls_side_t *side, uint8_t *bytes,
                                  size_t *size)
{
    size_t count = 0;
    size_t more;

    while (count < *size && side->head_at < side->head_size)
        bytes[count++] = side->head[side->head_at++];
    stream->has_pending = side->head_at < side->head_size;
    if (stream->has_pending) {
        *size = count;
        return APR_SUCCESS;
    }
    close_side(stream);
    stream->layer = NULL;
    more = *size - count;
    if (more == 0 || zk_stream_receive(stream, bytes + count, &more) != APR_SUCCESS)
        more = 0; /* the next call tells why */
    *size = count + more;
    return APR_SUCCESS;
}

static apr_status_t receive(zk_stream_t *stream, void *bytes, size_t *size)
{
    apr_status_t rv = handshake(stream);
    zk_tls_side_t *side = stream->state;
    size_t wanted = *size;
    size_t got;

    if (rv == APR_SUCCESS && side->is_plain)
        return receive_plain(stream, side, bytes, size);
    *size = 0;
    stream->read_events = rv == APR_SUCCESS ? APR_POLLIN : stream->read_events;
    while (rv == APR_SUCCESS && *size < wanted && (*size == 0 || !side->is_drained || SSL_has_pending(side->ssl))) {
        int result = SSL_read_ex(side->ssl, (char *)bytes + *size, wanted - *size, &got);

        if (result == 1)
            *size += got;
        else
            rv = judge(side, result, &stream->read_events);
        if (side->controls > CONTROLS_MAX)
            rv = side->status;
    }
    stream->has_pending =
        *size > 0 && !APR_STATUS_IS_EAGAIN(rv) && (rv != APR_SUCCESS || SSL_has_pending(side->ssl));
    return *size > 0 ? APR_SUCCESS : rv;
}

/* The other side may have said why it ends the connection, before writing to it failed. */
static void look_for_alert(zk_tls_side_t *side)
{
    size_t got;
    char byte;

    ERR_clear_error();
    side->is_drained = false;
    if (SSL_read_ex(side->ssl, &byte, 1, &got) != 1)
        zk_tls_explain_error(side);
}

/* Advance CURSOR over at most SIZE BYTES, stopping at the end of a frame.  Returns the number of bytes passed. */
static size_t advance_in_frame(zk_tls_frame_cursor_t *cursor, const uint8_t *bytes, size_t size)
{
    size_t count = 0;

    for (; cursor->prefix_bytes < sizeof(cursor->length); cursor->prefix_bytes++) {
        if (count == size)
            return size;
        cursor->length = cursor->length << 8 | bytes[count++];
    }
    if (cursor->length > size - count) {
        cursor->length -= (uint32_t)(size - count);
        return size;
    }
    count += cursor->length;
    *cursor = (zk_tls_frame_cursor_t){0, 0};
    return count;
}

/* Encrypt SIZE BYTES into the batch, so that all their records need only one system call. */
static apr_status_t fill_batch(zk_stream_t *stream, zk_tls_side_t *side, const uint8_t *bytes, size_t size)
{
    int result = 1;

    zk_buffer_grow(&side->batch, size + SSL3_RT_MAX_ENCRYPTED_OVERHEAD);
    side->is_batching = true;
    SSL_clear_mode(side->ssl, SSL_MODE_RELEASE_BUFFERS); /* OpenSSL reuses its buffer until the last record */
    while (result == 1 && side->batched < size) {
        const uint8_t *next = bytes + side->batched;
        zk_tls_frame_cursor_t ahead = side->cursor;
        size_t part = size - side->batched;
        size_t written = 0; /* less than PART if the other side has negotiated smaller records */

        if (side->is_framed)
            part = advance_in_frame(&ahead, next, part);
        if (side->batched + part == size)
            SSL_set_mode(side->ssl, SSL_MODE_RELEASE_BUFFERS);
        result = SSL_write_ex(side->ssl, next, part, &written);
        if (side->is_framed)
            (void)advance_in_frame(&side->cursor, next, written);
        side->batched += written;
    }
    side->is_batching = false;
    return result == 1 ? APR_SUCCESS : judge(side, result, &stream->write_events);
}

/* Write the batch to the socket.  EAGAIN: part of it remains. */
static apr_status_t flush_batch(zk_stream_t *stream, zk_tls_side_t *side)
{
    while (zk_buffer_size(&side->batch) > 0) {
        size_t size = zk_buffer_size(&side->batch);
        apr_status_t rv = zk_socket_send(side->socket, zk_buffer_bytes(&side->batch), &size);

        if (APR_STATUS_IS_EAGAIN(rv)) {
            stream->write_events = APR_POLLOUT;
            return rv;
        }
        if (rv != APR_SUCCESS) {
            side->status = rv;
            look_for_alert(side);
            return rv;
        }
        zk_buffer_consume(&side->batch, size);
    }
    zk_buffer_free(&side->batch);
    return APR_SUCCESS;
}

/* Send the first of *SIZE BYTES as one batch.  They count as sent only when the socket has taken the whole batch; until
 * then the caller keeps polling and offers them again. */
static apr_status_t send_batch(zk_stream_t *stream, zk_tls_side_t *side, const uint8_t *bytes, size_t *size)
{
    apr_status_t rv = APR_SUCCESS;

    ZK_ASSERT(side->batched <= *size);
    if (side->batched == 0)
        rv = fill_batch(stream, side, bytes, *size < BATCH_BYTES_MAX ? *size : BATCH_BYTES_MAX);
    if (rv == APR_SUCCESS)
        rv = flush_batch(stream, side);
    *size = rv == APR_SUCCESS ? side->batched : 0;
    side->batched -= *size;
    return rv;
}

static apr_status_t send_records(zk_stream_t *stream, const void *bytes, size_t *size)
{
    apr_status_t rv = handshake(stream);
    zk_tls_side_t *side = stream->state;
    size_t wanted = *size;

    if (rv == APR_SUCCESS && side->is_plain)
        return zk_socket_send(side->socket, bytes, size);
    *size = 0;
    while (rv == APR_SUCCESS && *size < wanted) {
        size_t part = wanted - *size;

        rv = send_batch(stream, side, (const uint8_t *)bytes + *size, &part);
        *size += part;
    }
    return *size > 0 ? APR_SUCCESS : rv;
}

/* ---- ending ---- */

static apr_status_t end(zk_stream_t *stream)
{
    zk_tls_side_t *side = side_of(stream);
    apr_int16_t events = APR_POLLOUT;
    apr_status_t rv;
    int result;

    if (side->proof == NULL || side->status != APR_SUCCESS || side->is_ended || zk_buffer_size(&side->batch) > 0)
        return APR_SUCCESS; /* no message can follow half a record */
    result = SSL_shutdown(side->ssl);
    rv = result >= 0 ? APR_SUCCESS : judge(side, result, &events);
    stream->write_events = events;
    side->is_ended = !APR_STATUS_IS_EAGAIN(rv);
    return rv;
}

/* ---- what is known ---- */

static zk_proof_t *proof(const zk_stream_t *stream)
{
    const zk_tls_side_t *side = stream->state;

    return side->proof;
}

static const char *failure(const zk_stream_t *stream)
{
    const zk_tls_side_t *side = stream->state;

    return side->failure;
}

const zk_layer_t zk_tls_layer_functions = {
    begin, handshake, receive, send_records, end, close_side, proof, failure, NULL};
