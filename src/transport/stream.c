/* stream.c -- reads and writes plain sockets, or passes the call to the layer of the stream.
 *
 * APR's send and receive return at once because the socket's timeout is 0. */
#include "transport/stream.h"

#include <apr_portable.h>

#include "base/host.h"
#include "base/plat.h"
#include "base/plat_connect.h"
#include "base/status.h"
#include "transport/socket.h"

#define EITHER (APR_POLLIN | APR_POLLOUT)

apr_status_t zk_stream_open(zk_stream_t *stream, apr_socket_t *socket, const zk_layer_t *layer,
                            const char *name)
{
    apr_status_t rv = APR_SUCCESS;

    ZK_ASSERT(!stream->is_open);
    *stream = (zk_stream_t){.socket = socket,
                            .layer = layer,
                            .read_events = APR_POLLIN,
                            .write_events = APR_POLLOUT,
                            .is_open = true};
    if (layer != NULL)
        rv = layer->begin(layer, stream, name);
    if (rv != APR_SUCCESS) {
        stream->layer = NULL;
        zk_stream_close(stream);
    }
    return rv;
}

/* ---- connecting ---- */

apr_status_t zk_stream_connect(zk_stream_t *stream, const apr_sockaddr_t *address,
                               const zk_layer_t *layer, const char *name, apr_pool_t *pool)
{
    apr_sockaddr_t *copy; /* the socket keeps a pointer to it */
    apr_socket_t *socket;
    bool is_connecting = false;
    char ip[64];
    apr_status_t rv = apr_sockaddr_info_copy(&copy, address, pool);

    if (rv == APR_SUCCESS)
        rv = apr_socket_create(&socket, copy->family, SOCK_STREAM, APR_PROTO_TCP, pool);
    if (rv != APR_SUCCESS)
        return rv;
    if (apr_sockaddr_ip_getbuf(ip, sizeof(ip), copy) == APR_SUCCESS && zk_host_is_loopback(ip))
        plat_socket_connects_locally(socket);
    rv = zk_socket_tune(socket, false);
    if (rv == APR_SUCCESS)
        rv = apr_socket_connect(socket, copy);
    if (APR_STATUS_IS_EINPROGRESS(rv) || APR_STATUS_IS_EAGAIN(rv)) {
        is_connecting = true;
        rv = APR_SUCCESS;
    }
    if (rv != APR_SUCCESS) {
        (void)apr_socket_close(socket);
        return rv;
    }
    rv = zk_stream_open(stream, socket, layer, name != NULL ? name : "");
    stream->is_connecting = rv == APR_SUCCESS && is_connecting;
    return rv;
}

/* Why connecting SOCKET has failed; APR_SUCCESS if it has not. */
static apr_status_t connect_error(apr_socket_t *socket)
{
    apr_os_sock_t os_socket;
    int error = 0;
    socklen_t size = sizeof(error);

    apr_os_sock_get(&os_socket, socket);
    if (getsockopt(os_socket, SOL_SOCKET, SO_ERROR, (void *)&error, &size) != 0)
        return apr_get_netos_error();
    return error == 0 ? APR_SUCCESS : APR_FROM_OS_ERROR(error);
}

apr_status_t zk_stream_continue(zk_stream_t *stream, apr_int16_t events)
{
    apr_status_t rv;

    if (stream->is_connecting) {
        rv = plat_socket_connect_error(stream->socket);
        if (rv == APR_SUCCESS && events != 0)
            rv = connect_error(stream->socket);
        if (rv != APR_SUCCESS)
            return rv;
        if ((events & APR_POLLOUT) == 0)
            return APR_EAGAIN;
        stream->is_connecting = false;
    }
    return stream->layer != NULL ? stream->layer->handshake(stream) : APR_SUCCESS;
}

/* ---- reading and writing ---- */

apr_status_t zk_stream_receive(zk_stream_t *stream, void *bytes, size_t *size)
{
    apr_size_t length = *size;
    apr_status_t rv;

    if (stream->layer != NULL)
        return stream->layer->receive(stream, bytes, size);
    rv = apr_socket_recv(stream->socket, bytes, &length);
    if (rv == APR_SUCCESS || APR_STATUS_IS_EOF(rv)) {
        *size = length;
        return length > 0 ? APR_SUCCESS : APR_EOF;
    }
    *size = 0;
    return rv;
}

apr_status_t zk_stream_send(zk_stream_t *stream, const void *bytes, size_t *size)
{
    return stream->layer != NULL ? stream->layer->send(stream, bytes, size)
                                 : zk_socket_send(stream->socket, bytes, size);
}

/* ---- ending ---- */

apr_status_t zk_stream_end(zk_stream_t *stream)
{
    apr_status_t rv = stream->layer != NULL ? stream->layer->end(stream) : APR_SUCCESS;

    return APR_STATUS_IS_EAGAIN(rv) ? rv : apr_socket_shutdown(stream->socket, APR_SHUTDOWN_WRITE);
}

void zk_stream_close(zk_stream_t *stream)
{
    if (!stream->is_open)
        return;
    if (stream->layer != NULL)
        stream->layer->close(stream);
    (void)apr_socket_close(stream->socket);
    stream->layer = NULL;
    stream->is_open = false;
    stream->is_connecting = false;
    stream->has_pending = false;
}

/* ---- what a layer knows ---- */

zk_proof_t *zk_stream_proof(const zk_stream_t *stream)
{
    const zk_layer_t *layer = stream->layer;

    return layer != NULL && layer->proof != NULL ? layer->proof(stream) : NULL;
}

const char *zk_stream_failure(const zk_stream_t *stream)
{
    const zk_layer_t *layer = stream->layer;

    return layer != NULL && layer->failure != NULL ? layer->failure(stream) : NULL;
}

/* ---- polling through a layer ---- */

apr_int16_t zk_layer_events(const zk_stream_t *stream, apr_int16_t wanted)
{
    apr_int16_t events = wanted & ~EITHER;

    if (stream->is_connecting)
        return wanted;
    if ((wanted & APR_POLLIN) != 0)
        events |= stream->read_events;
    if ((wanted & APR_POLLOUT) != 0)
        events |= stream->write_events;
    return events;
}

apr_int16_t zk_layer_ready(const zk_stream_t *stream, apr_int16_t events)
{
    apr_int16_t ready = events & ~EITHER;

    if (stream->is_connecting)
        return events;
    if ((events & stream->read_events) != 0)
        ready |= APR_POLLIN;
    if ((events & stream->write_events) != 0)
        ready |= APR_POLLOUT;
    return ready;
}
