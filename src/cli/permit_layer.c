/* permit_layer.c -- opens connections to a local server as an owner of its data.
 *
 * Each connection has its own permit, whose file exists only until the server has responded. */
#include "cli/permit_layer.h"

#include <apr_file_io.h>

#include "base/bytes.h"
#include "base/plat.h"
#include "base/plat_in_use.h"
#include "transport/socket.h"

typedef struct permit_attempt {
    zk_permit_layer_t *layer;
    apr_pool_t *pool; /* holds this struct */
    const char *path; /* NULL: the file is not created yet */
} permit_attempt_t;

static apr_status_t begin(const zk_layer_t *functions, zk_stream_t *stream, const char *name)
{
    permit_attempt_t *attempt;
    apr_pool_t *pool;

    (void)name;
    apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL);
    attempt = apr_palloc(pool, sizeof(*attempt));
    *attempt = (permit_attempt_t){(zk_permit_layer_t *)(uintptr_t)functions, pool, NULL};
    stream->state = attempt;
    return APR_SUCCESS;
}

static void close_attempt(zk_stream_t *stream)
{
    permit_attempt_t *attempt = stream->state;

    if (attempt->path != NULL)
        (void)plat_file_remove(attempt->path, attempt->pool);
    apr_pool_destroy(attempt->pool);
    stream->state = NULL;
}

static apr_status_t send_permit(zk_stream_t *stream, permit_attempt_t *attempt)
{
    zk_permit_layer_t *layer = attempt->layer;
    uint8_t permit[ZK_PERMIT_BYTES], *token = permit + ZK_PERMIT_MAGIC_BYTES;
    size_t size = sizeof(permit);
    const char *path = NULL;
    apr_file_t *file;
    apr_status_t rv;

    layer->is_unsupported = false;
    layer->denial.text[0] = '\0';
    zk_put_u32(permit, ZK_PERMIT_MAGIC);
    if (plat_random_bytes(token, ZK_PERMIT_TOKEN_BYTES) == APR_SUCCESS)
        path = zk_permit_path(layer->data_dir, layer->kind, token, stream->socket, false, attempt->pool);
    if (path == NULL)
        return zk_note(&layer->denial, ZK_E_UNSUPPORTED, "the connection was lost, or this system has no SHA-256");
    rv = apr_file_open(&file, path, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_EXCL,
                       APR_FPROT_UREAD | APR_FPROT_UWRITE, attempt->pool);
    if (rv != APR_SUCCESS)
        return zk_note(&layer->denial, rv, "cannot create a file in the data directory '%s'", layer->data_dir);
    (void)apr_file_close(file);
    attempt->path = path;
    stream->read_events = stream->write_events = APR_POLLIN;
    rv = zk_socket_send(stream->socket, permit, &size);
    return rv == APR_SUCCESS && size == sizeof(permit) ? rv : ZK_E_CLOSED; /* a new socket has room for all of it */
}

static apr_status_t handshake(zk_stream_t *stream)
{
    permit_attempt_t *attempt = stream->state;
    zk_permit_layer_t *layer = attempt->layer;
    apr_status_t rv = attempt->path == NULL ? send_permit(stream, attempt) : APR_SUCCESS;
    apr_size_t size = 1;
    char response = 0;

    if (rv != APR_SUCCESS)
        return rv;
    rv = apr_socket_recv(stream->socket, &response, &size);
    if (APR_STATUS_IS_EAGAIN(rv))
        return rv;
    if (response == ZK_PERMIT_DENIED)
        return zk_note(&layer->denial, ZK_E_CLOSED, "the server on this port does not use the data directory '%s'",
                       layer->data_dir);
    layer->is_unsupported = response != ZK_PERMIT_ACCEPTED;
    if (layer->is_unsupported)
        return ZK_E_CLOSED;
    close_attempt(stream);
    stream->layer = NULL;
    return APR_SUCCESS;
}

/* The next three are only reached if the handshake has not succeeded. */

static apr_status_t receive(zk_stream_t *stream, void *bytes, size_t *size)
{
    (void)stream;
    (void)bytes;
    *size = 0;
    return ZK_E_CLOSED;
}

static apr_status_t send_bytes(zk_stream_t *stream, const void *bytes, size_t *size)
{
    (void)bytes;
    return receive(stream, NULL, size);
}

static apr_status_t end(zk_stream_t *stream)
{
    (void)stream;
    return APR_SUCCESS;
}

zk_permit_layer_t *zk_permit_layer_create(const char *data_dir, zk_permit_kind_t kind, apr_pool_t *pool)
{
    zk_permit_layer_t *layer = apr_pcalloc(pool, sizeof(*layer));

    layer->functions = (zk_layer_t){begin, handshake, receive, send_bytes, end, close_attempt, NULL, NULL, NULL};
    layer->data_dir = data_dir;
    layer->kind = kind;
    return layer;
}
