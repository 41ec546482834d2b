/* reservation.c -- reserves free ports of 127.0.0.1 by sockets that are bound to them and do not listen.
 *
 * Systems differ in which socket lets a listener share its port:
 *
 *   Windows  one that is bound to every address
 *   POSIX    one that is connected, as those of a server that restarts.  One that is only bound would make macOS drop
 *            attempts to connect instead of refusing them
 *
 * The connections lead to an anchor that never accepts them.  It is closed first, which resets them, so no port is left
 * in TIME_WAIT. */
#include "transport/reservation.h"

#include "base/plat.h"
#include "base/status.h"
#include "transport/listener.h"

/* Bound without SO_REUSEADDR, with which BSD would also choose among the ports of connected sockets. */
static apr_status_t bind_free_port(apr_socket_t **socket, uint16_t *port, const char *host, apr_pool_t *pool)
{
    apr_sockaddr_t *address = NULL;
    apr_status_t rv = apr_sockaddr_info_get(&address, host, APR_INET, 0, 0, pool);

    if (rv == APR_SUCCESS)
        rv = apr_socket_create(socket, APR_INET, SOCK_STREAM, APR_PROTO_TCP, pool);
    if (rv == APR_SUCCESS)
        rv = apr_socket_bind(*socket, address);
    if (rv == APR_SUCCESS)
        rv = apr_socket_addr_get(&address, APR_LOCAL, *socket);
    if (rv == APR_SUCCESS)
        *port = address->port;
    return rv;
}

static apr_status_t hold_connected(uint16_t *ports, int count, apr_pool_t *pool)
{
    apr_sockaddr_t *address = NULL;
    apr_socket_t *socket = NULL;
    zk_listener_t anchor;
    apr_pool_t *first; /* child pools are destroyed before the sockets of POOL */
    apr_status_t rv;

    apr_pool_create_ex(&first, pool, zk_pool_abort, NULL);
    rv = zk_listener_open(&anchor, ZK_RESERVATION_HOST, 0, 2 * ZK_RESERVATION_PORTS_MAX, first);
    if (rv == APR_SUCCESS)
        rv = apr_sockaddr_info_get(&address, ZK_RESERVATION_HOST, APR_INET, zk_listener_port(&anchor), 0, pool);
    for (int i = 0; i < count && rv == APR_SUCCESS; i++) {
        rv = bind_free_port(&socket, &ports[i], ZK_RESERVATION_HOST, pool);
        if (rv == APR_SUCCESS)
            rv = apr_socket_connect(socket, address);
        if (rv == APR_SUCCESS)
            rv = apr_socket_opt_set(socket, APR_SO_REUSEADDR, 1);
    }
    return rv;
}

apr_status_t zk_reservation_make(uint16_t *ports, int count, apr_pool_t *pool)
{
    apr_status_t rv = APR_SUCCESS;
    apr_socket_t *socket;

    ZK_ASSERT(count <= ZK_RESERVATION_PORTS_MAX);
    if (!plat_socket_reuse_steals())
        return hold_connected(ports, count, pool);
    for (int i = 0; i < count && rv == APR_SUCCESS; i++)
        rv = bind_free_port(&socket, &ports[i], "0.0.0.0", pool);
    return rv;
}
