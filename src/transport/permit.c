/* permit.c -- computes the name of a permit's file, for the client and the server. */
#include "transport/permit.h"

#include <string.h>
#include <apr_portable.h>
#include <apr_strings.h>

#include "base/bytes.h"
#include "base/plat.h"

enum { PORT_BYTES = 4, IPV4_BYTES = 4, IPV6_BYTES = 16, END_BYTES = PORT_BYTES + IPV6_BYTES };

/* Write the port and the address of one end of SOCKET.  An IPv4 address is mapped, as a socket for both families shows
 * it.  APR does not know the ends after a non-blocking connect on every system. */
static bool write_end(uint8_t end[END_BYTES], apr_socket_t *socket, bool is_local)
{
    apr_sockaddr_t address = {0};
    struct sockaddr *name = (struct sockaddr *)&address.sa;
    socklen_t size = sizeof(address.sa);
    apr_os_sock_t os_socket;

    apr_os_sock_get(&os_socket, socket);
    if ((is_local ? getsockname(os_socket, name, &size) : getpeername(os_socket, name, &size)) != 0)
        return false;
    zk_put_u32(end, ntohs(address.sa.sin.sin_port)); /* at the same offset for IPv6 */
    memset(end + PORT_BYTES, 0, IPV6_BYTES);
    memset(end + END_BYTES - IPV4_BYTES - 2, 0xff, 2);
    memcpy(end + END_BYTES - IPV4_BYTES, &address.sa.sin.sin_addr, IPV4_BYTES);
#if APR_HAVE_IPV6
    if (address.sa.sin.sin_family == APR_INET6)
        memcpy(end + PORT_BYTES, &address.sa.sin6.sin6_addr, IPV6_BYTES);
#endif
    return true;
}

const char *zk_permit_path(const char *data_dir, zk_permit_kind_t kind, const uint8_t *token, apr_socket_t *socket,
                           bool is_server, apr_pool_t *pool)
{
    uint8_t input[ZK_PERMIT_TOKEN_BYTES + 2 * END_BYTES], hash[PLAT_DIGEST_BYTES_MAX];
    size_t used = kind == ZK_PERMIT_PASSWORD ? sizeof(input) : ZK_PERMIT_TOKEN_BYTES + PORT_BYTES;
    size_t size = 0;

    memcpy(input, token, ZK_PERMIT_TOKEN_BYTES);
    if (!write_end(input + ZK_PERMIT_TOKEN_BYTES, socket, !is_server) ||
        !write_end(input + ZK_PERMIT_TOKEN_BYTES + END_BYTES, socket, is_server) ||
        plat_digest_kind(PLAT_DIGEST_SHA256, input, used, hash, &size) != APR_SUCCESS)
        return NULL;
    return apr_psprintf(pool, "%s/version-2/paddock.permit.%016" APR_UINT64_T_HEX_FMT "%016" APR_UINT64_T_HEX_FMT,
                        data_dir, (apr_uint64_t)zk_get_u64(hash), (apr_uint64_t)zk_get_u64(hash + sizeof(uint64_t)));
}
