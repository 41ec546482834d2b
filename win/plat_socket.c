/* plat_socket.c -- implements the functions of `src/base/plat.h` for sockets: ownership of ports,
 * and refused connections. */
#include "plat_win.h"

#include "base/plat.h"
#include "base/plat_connect.h"

#include <apr_portable.h>

/* SIO_TCP_INITIAL_RTO without retransmissions, which older headers lack.  Windows 10 before 1709 takes that value for
 * a count of 254, so it is used only where the system is known to be newer. */
void plat_socket_connects_locally(apr_socket_t *socket)
{
    enum { BUILD_1709 = 16299 };
    typedef LONG WINAPI get_version_fn_t(OSVERSIONINFOW *version);
    FARPROC get = GetProcAddress(GetModuleHandleW(L"ntdll.dll"), "RtlGetVersion");
    OSVERSIONINFOW version = {.dwOSVersionInfoSize = sizeof(version)};
    struct {
        USHORT round_trip_ms;
        UCHAR retransmissions;
    } none = {0xffff, 0xfe};
    apr_os_sock_t handle = INVALID_SOCKET;
    DWORD bytes;

    if (get == NULL || ((get_version_fn_t *)(void (*)(void))get)(&version) != 0 ||
        version.dwBuildNumber < BUILD_1709)
        return;
    apr_os_sock_get(&handle, socket);
    (void)WSAIoctl(handle, _WSAIOW(IOC_VENDOR, 17), &none, sizeof(none), NULL, 0, &bytes, NULL, NULL);
}

void plat_socket_limit_backoff(apr_socket_t *socket)
{
    (void)socket;
}

bool plat_socket_reuse_steals(void)
{
    return true;
}

/* Without this, a socket with SO_REUSEADDR of another program may bind our port and get our
 * clients. */
apr_status_t plat_socket_own_port(apr_socket_t *socket)
{
    apr_os_sock_t handle = INVALID_SOCKET;
    BOOL on = TRUE;

    apr_os_sock_get(&handle, socket);
    ZK_ASSERT(handle != INVALID_SOCKET);
    if (setsockopt(handle, SOL_SOCKET, SO_EXCLUSIVEADDRUSE, (const char *)&on, sizeof(on)) != 0)
        return APR_FROM_OS_ERROR(WSAGetLastError());
    return APR_SUCCESS;
}

/* select reports a failed connection as an exception. */
apr_status_t plat_socket_connect_error(apr_socket_t *socket)
{
    apr_os_sock_t handle = INVALID_SOCKET;
    struct timeval now = {0, 0};
    int size = sizeof(int);
    int error = 0;
    fd_set failed;

    apr_os_sock_get(&handle, socket);
    FD_ZERO(&failed);
    FD_SET(handle, &failed);
    if (select(0, NULL, NULL, &failed, &now) != 1 ||
        getsockopt(handle, SOL_SOCKET, SO_ERROR, (char *)&error, &size) != 0 || error == 0)
        return APR_SUCCESS;
    return APR_FROM_OS_ERROR(error);
}

/* For a port of another user's process the error is "access denied". */
bool plat_status_is_port_taken(apr_status_t rv)
{
    return rv == APR_FROM_OS_ERROR(WSAEADDRINUSE) || rv == APR_FROM_OS_ERROR(WSAEACCES);
}

size_t plat_socket_unread_bytes(apr_socket_t *socket)
{
    apr_os_sock_t handle = INVALID_SOCKET;
    u_long bytes = 0;

    apr_os_sock_get(&handle, socket);
    return ioctlsocket(handle, (long)FIONREAD, &bytes) == 0 ? (size_t)bytes : 0;
}

size_t plat_socket_unsent_bytes(apr_socket_t *socket)
{
    (void)socket;
    return 0;
}
