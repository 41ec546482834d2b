/* listener.c -- listens on a port and accepts connections.
 *
 * "Every address" is one IPv6 socket that accepts IPv4 too, or an IPv4 one if the machine has no
 * IPv6 or family.h excludes it.  Of a name with both, such as `localhost`, the preferred family is taken, as
 * in a JVM.  An address that cannot be used is passed over, but not one whose port is in use: another
 * server has it, and on a second address our clients would not find us. */
#include "transport/listener.h"

#include <apr_strings.h>

#include "base/host.h"
#include "base/plat.h"
#include "transport/family.h"
#include "transport/resolver.h"

/* Create, bind and listen on ADDRESS. */
static apr_status_t open_socket(apr_socket_t **out, apr_sockaddr_t *address, int backlog,
                                bool both_families, apr_pool_t *pool)
{
    apr_socket_t *socket;
    apr_status_t rv = apr_socket_create(&socket, address->family, SOCK_STREAM, APR_PROTO_TCP, pool);

    if (rv != APR_SUCCESS)
        return rv;
#if APR_HAVE_IPV6
    if (both_families && address->family == APR_INET6)
        rv = apr_socket_opt_set(socket, APR_IPV6_V6ONLY, 0);
#else
    (void)both_families;
#endif
    /* On systems where that option would let us take the port of a running server, it is not
     * needed: a port in TIME_WAIT is free there. */
    if (rv == APR_SUCCESS && !plat_socket_reuse_steals())
        rv = apr_socket_opt_set(socket, APR_SO_REUSEADDR, 1);
    if (rv == APR_SUCCESS)
        rv = plat_socket_own_port(socket);
    if (rv == APR_SUCCESS)
        rv = apr_socket_timeout_set(socket, 0);
    if (rv == APR_SUCCESS)
        rv = apr_socket_bind(socket, address);
    if (rv == APR_SUCCESS)
        rv = apr_socket_listen(socket, backlog);
    if (rv == APR_SUCCESS)
        *out = socket;
    else
        (void)apr_socket_close(socket);
    return rv;
}

static apr_status_t open_everywhere(apr_socket_t **socket, uint16_t port, int backlog,
                                    apr_pool_t *pool)
{
    apr_sockaddr_t *address = NULL;
    apr_status_t rv;

#if APR_HAVE_IPV6
    rv = zk_lookup_ask_system(&address, "::", port, pool);
    if (rv == APR_SUCCESS)
        rv = open_socket(socket, address, backlog, true, pool);
    if (rv == APR_SUCCESS)
        return rv;
#endif
    rv = apr_sockaddr_info_get(&address, "0.0.0.0", APR_INET, port, 0, pool);
    return rv == APR_SUCCESS ? open_socket(socket, address, backlog, false, pool) : rv;
}

/* Listen on the first usable address of the list at ADDRESS, of IPv4 or of the others.  Returns
 * EARLIER if there is none of that kind. */
static apr_status_t open_first(apr_socket_t **socket, apr_sockaddr_t *address, bool v4, int backlog,
                               apr_status_t earlier, apr_pool_t *pool)
{
    apr_status_t rv = earlier;

    for (; address != NULL; address = address->next) {
        if ((address->family == APR_INET) != v4)
            continue;
        rv = open_socket(socket, address, backlog, false, pool);
        if (rv == APR_SUCCESS || plat_status_is_port_taken(rv))
            break;
    }
    return rv;
}

apr_status_t zk_listener_open_at(zk_listener_t *listener, apr_sockaddr_t *addresses, int backlog,
                                 apr_pool_t *pool)
{
    const bool prefers_v4 = zk_families_preferred(addresses) == APR_INET;
    apr_status_t rv;

    listener->paused_until_ms = 0;
    listener->socket = NULL;
    rv = open_first(&listener->socket, addresses, prefers_v4, backlog, APR_EGENERAL, pool);
    if (rv != APR_SUCCESS && !plat_status_is_port_taken(rv))
        rv = open_first(&listener->socket, addresses, !prefers_v4, backlog, rv, pool);
    return rv;
}

apr_status_t zk_listener_open(zk_listener_t *listener, const char *host, uint16_t port, int backlog,
                              apr_pool_t *pool)
{
    apr_sockaddr_t *addresses = NULL;
    apr_status_t rv;

    listener->paused_until_ms = 0;
    listener->socket = NULL;
    if (host == NULL || zk_host_is_wildcard(host))
        return open_everywhere(&listener->socket, port, backlog, pool);
    rv = zk_lookup_ask_system(&addresses, host, port, pool);
    return rv == APR_SUCCESS ? zk_listener_open_at(listener, addresses, backlog, pool) : rv;
}

const char *zk_listener_rival(apr_status_t rv, uint16_t port, apr_pool_t *pool)
{
    /* If several processes have the port at different addresses, none is named. */
    const apr_int64_t owner = plat_status_is_port_taken(rv) ? plat_port_owner(port) : 0;
    const char *program;

    if (owner <= 0)
        return NULL;
    program = plat_process_program(owner, pool);
    return apr_psprintf(pool, "process %" APR_INT64_T_FMT " (%s)", owner, program != NULL ? program : "name unknown");
}

apr_status_t zk_listener_explain(apr_status_t rv, const char *host, uint16_t port, apr_pool_t *pool, zk_note_t *note)
{
    const char *rival = zk_listener_rival(rv, port, pool);

    /* Windows reports a port that another program holds exclusively as a denied access. */
    zk_note(note, rival != NULL ? APR_SUCCESS : rv, "cannot listen on '%s' port %u%s%s",
            host == NULL || zk_host_is_wildcard(host) ? "0.0.0.0" : host, (unsigned)port,
            rival != NULL ? ": Address already in use by " : "", rival != NULL ? rival : "");
    return rv;
}

uint16_t zk_listener_port(const zk_listener_t *listener)
{
    apr_sockaddr_t *local = NULL;

    return apr_socket_addr_get(&local, APR_LOCAL, listener->socket) == APR_SUCCESS ? local->port
                                                                                   : 0;
}

apr_status_t zk_listener_accept(zk_listener_t *listener, apr_socket_t **accepted, int64_t now_ms,
                                apr_pool_t *pool)
{
    apr_status_t rv;

    do {
        *accepted = NULL;
        rv = apr_socket_accept(accepted, listener->socket, pool);
    } while (APR_STATUS_IS_ECONNABORTED(rv) || APR_STATUS_IS_EINTR(rv));
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(rv))
        listener->paused_until_ms = now_ms + ZK_LISTENER_PAUSE_MS;
    return rv;
}

bool zk_listener_resume(zk_listener_t *listener, int64_t now_ms)
{
    if (listener->paused_until_ms <= now_ms)
        listener->paused_until_ms = 0;
    return listener->paused_until_ms == 0;
}

void zk_listener_close(zk_listener_t *listener)
{
    if (listener->socket != NULL)
        (void)apr_socket_close(listener->socket);
    listener->socket = NULL;
    listener->paused_until_ms = 0;
}
