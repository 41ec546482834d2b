/* plat_socket.c -- implements the functions of `src/base/plat.h` for sockets. */
#include "base/plat.h"

#include <errno.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <apr_portable.h>

#include "base/plat_connect.h"

void plat_socket_connects_locally(apr_socket_t *socket)
{
    (void)socket;
}

void plat_socket_limit_backoff(apr_socket_t *socket)
{
#ifdef __linux__
    enum { RTO_MAX_MS = 44 }; /* TCP_RTO_MAX_MS, which older headers lack */
    const int limit_ms = 1000;
    apr_os_sock_t descriptor = -1;

    apr_os_sock_get(&descriptor, socket);
    (void)setsockopt(descriptor, IPPROTO_TCP, RTO_MAX_MS, &limit_ms, sizeof(limit_ms));
#else
    (void)socket;
#endif
}

bool plat_socket_reuse_steals(void)
{
    return false;
}

apr_status_t plat_socket_own_port(apr_socket_t *socket)
{
    (void)socket;
    return APR_SUCCESS;
}

apr_status_t plat_socket_connect_error(apr_socket_t *socket)
{
    (void)socket;
    return APR_SUCCESS;
}

bool plat_status_is_port_taken(apr_status_t rv)
{
    return rv == EADDRINUSE;
}

size_t plat_socket_unread_bytes(apr_socket_t *socket)
{
    apr_os_sock_t descriptor = -1;
    int bytes = 0;

    apr_os_sock_get(&descriptor, socket);
    return ioctl(descriptor, FIONREAD, &bytes) == 0 && bytes > 0 ? (size_t)bytes : 0;
}

size_t plat_socket_unsent_bytes(apr_socket_t *socket)
{
    apr_os_sock_t descriptor = -1;
    int bytes = 0, result;

    apr_os_sock_get(&descriptor, socket);
#if defined(SO_NWRITE) /* macOS */
    result = getsockopt(descriptor, SOL_SOCKET, SO_NWRITE, &bytes, &(socklen_t){sizeof(bytes)});
#elif defined(FIONWRITE) /* BSD */
    result = ioctl(descriptor, FIONWRITE, &bytes);
#else
    result = ioctl(descriptor, TIOCOUTQ, &bytes);
#endif
    return result == 0 && bytes > 0 ? (size_t)bytes : 0;
}
