/* connection.c -- opens a connection of the client, watches it in the pollset, and closes it. */
#include "client/handle.h"

#include <apr_strings.h>

#include "base/plat.h"

const zk_stream_t *zk_connection_stream(const zk_connection_t *connection)
{
    const zk_stream_t *attempt = connection->dialer != NULL ? zk_dialer_stream(connection->dialer, 0) : NULL;

    return attempt != NULL ? attempt : &connection->stream;
}

apr_status_t zk_connection_continue(zk_client_t *client, zk_connection_t *connection)
{
    apr_status_t rv;

    (void)zk_connection_watch(client, connection, 0);
    rv = zk_dialer_continue(connection->dialer, plat_monotonic_ms(), &connection->stream);
    if (!APR_STATUS_IS_EAGAIN(rv))
        connection->dialer = NULL;
    return rv;
}

apr_status_t zk_connection_watch(zk_client_t *client, zk_connection_t *connection,
                                 apr_int16_t wanted)
{
    const zk_stream_t *stream = zk_connection_stream(connection);
    apr_int16_t events = zk_stream_events(stream, wanted);
    apr_pollfd_t fd = {.desc_type = APR_POLL_SOCKET, .desc.s = stream->socket};
    apr_status_t rv = APR_SUCCESS;

    if (connection->polled == events)
        return rv;
    if (connection->polled != 0) {
        fd.reqevents = connection->polled;
        (void)apr_pollset_remove(client->pollset, &fd);
    }
    fd.reqevents = events;
    if (events != 0)
        rv = apr_pollset_add(client->pollset, &fd);
    connection->polled = rv == APR_SUCCESS ? events : 0;
    return rv;
}

const char *zk_connection_why(const zk_connection_t *connection, apr_status_t rv, char *buffer,
                              size_t size)
{
    const char *why = zk_stream_failure(&connection->stream);

    if (why == NULL)
        return zk_status_text(rv, buffer, size);
    apr_cpystrn(buffer, why, size); /* the layer's text ends with the stream */
    return buffer;
}

void zk_connection_close(zk_client_t *client, zk_connection_t *connection)
{
    (void)zk_connection_watch(client, connection, 0);
    if (connection->dialer != NULL)
        zk_dialer_abandon(connection->dialer);
    connection->dialer = NULL;
    zk_stream_close(&connection->stream);
}
