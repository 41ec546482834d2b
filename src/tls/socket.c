/* socket.c -- lets OpenSSL read and write the socket of a stream.
 *
 * Its own way to sockets raises SIGPIPE when a connection is broken, and takes the descriptor, which may change. */
#include "tls/side.h"

#include "transport/socket.h"

/* OpenSSL reads on by itself while records have little or no data.  The poll reports what this limit leaves. */
enum { RECEIVES_MAX = 8 };

static int write_socket(BIO *bio, const char *bytes, size_t size, size_t *written)
{
    zk_tls_side_t *side = BIO_get_data(bio);
    apr_status_t rv;

    BIO_clear_retry_flags(bio);
    *written = size;
    if (side->is_batching) {
        zk_buffer_append(&side->batch, bytes, size);
        return 1;
    }
    /* An alert must not overtake the records of a batch. */
    rv = zk_buffer_size(&side->batch) > 0 ? APR_EAGAIN : zk_socket_send(side->socket, bytes, written);
    if (rv == APR_SUCCESS)
        return 1;
    *written = 0;
    if (APR_STATUS_IS_EAGAIN(rv))
        BIO_set_retry_write(bio);
    else
        side->status = rv;
    return 0;
}

/* Bytes that were read before OpenSSL was asked. */
static size_t read_head(zk_tls_side_t *side, char *bytes, size_t size)
{
    size_t count = 0;

    while (count < size && side->head_at < side->head_size)
        bytes[count++] = (char)side->head[side->head_at++];
    return count;
}

static int read_socket(BIO *bio, char *bytes, size_t size, size_t *got)
{
    zk_tls_side_t *side = BIO_get_data(bio);
    apr_size_t length = size;
    apr_status_t rv;

    BIO_clear_retry_flags(bio);
    *got = read_head(side, bytes, size);
    if (*got > 0)
        return 1;
    rv = side->is_drained ? APR_EAGAIN : apr_socket_recv(side->socket, bytes, &length);
    if (rv == APR_SUCCESS && length > 0) {
        side->is_drained = length < size || ++side->receives >= RECEIVES_MAX;
        *got = length;
        return 1;
    }
    if (APR_STATUS_IS_EAGAIN(rv))
        BIO_set_retry_read(bio);
    else if (rv == APR_SUCCESS || APR_STATUS_IS_EOF(rv))
        side->is_eof = true;
    else
        side->status = rv;
    return 0;
}

static long control(BIO *bio, int command, long number, void *pointer)
{
    const zk_tls_side_t *side = BIO_get_data(bio);

    (void)number;
    (void)pointer;
    return command == BIO_CTRL_FLUSH || (command == BIO_CTRL_EOF && side->is_eof);
}

static int create(BIO *bio)
{
    BIO_set_init(bio, 1);
    return 1;
}

BIO_METHOD *zk_tls_socket_method(void)
{
    BIO_METHOD *method =
        BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket of a stream");

    BIO_meth_set_write_ex(method, write_socket);
    BIO_meth_set_read_ex(method, read_socket);
    BIO_meth_set_ctrl(method, control);
    BIO_meth_set_create(method, create);
    return method;
}
