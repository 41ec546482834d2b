/* host.c -- converts an address that Java accepts into one that the system's resolver accepts.
 *
 * Facts: InetAddress.getByName and Inet6Address of the JDK; RFC 4007 for zones. */
#include "base/host.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <apr_network_io.h>
#include <apr_strings.h>

bool zk_host_is_ipv6(const char *text, apr_pool_t *pool)
{
    const char *zone = strchr(text, '%');
    apr_ipsubnet_t *parsed;

    if (strchr(text, ':') == NULL || strchr(text, '/') != NULL)
        return false;
    if (zone != NULL)
        text = apr_pstrmemdup(pool, text, (apr_size_t)(zone - text));
    return apr_ipsubnet_create(&parsed, text, NULL, pool) == APR_SUCCESS;
}

/* fe80::/10 */
static bool is_link_local(const char *address)
{
    return (address[0] | 0x20) == 'f' && (address[1] | 0x20) == 'e' &&
           strchr("89abAB", address[2]) != NULL && address[2] != '\0' && address[3] != ':' &&
           address[3] != '\0';
}

const char *zk_host_plain(const char *text, apr_pool_t *pool)
{
    size_t size = strlen(text);
    const char *zone;

    if (size > 2 && text[0] == '[' && text[size - 1] == ']')
        text = apr_pstrmemdup(pool, text + 1, size - 2);
    zone = strchr(text, '%');
    if (zone == NULL || !zk_host_is_ipv6(text, pool) || is_link_local(text))
        return text;
    return apr_pstrmemdup(pool, text, (apr_size_t)(zone - text));
}

const char *zk_host_in_full(const char *host, apr_pool_t *pool)
{
#if APR_HAVE_IPV6
    apr_sockaddr_t *address;
    const uint8_t *b;

    /* No name is looked up: what has a colon is an address in digits. */
    if (!zk_host_is_ipv6(host, pool) ||
        apr_sockaddr_info_get(&address, host, APR_INET6, 0, 0, pool) != APR_SUCCESS)
        return host;
    b = address->sa.sin6.sin6_addr.s6_addr;
    return apr_psprintf(pool, "%x:%x:%x:%x:%x:%x:%x:%x", b[0] << 8 | b[1], b[2] << 8 | b[3],
                        b[4] << 8 | b[5], b[6] << 8 | b[7], b[8] << 8 | b[9], b[10] << 8 | b[11],
                        b[12] << 8 | b[13], b[14] << 8 | b[15]);
#else
    return host;
#endif
}

const char *zk_host_write(char *to, size_t size, zk_str_t host, int32_t port)
{
    const char *name = host.length > 0 ? host.data : "";
    const size_t length = zk_str_size(host);

    snprintf(to, size, memchr(name, ':', length) != NULL ? "[%.*s]:%d" : "%.*s:%d", (int)length, name, (int)port);
    return to;
}

const char *zk_host_with_port(const char *host, int32_t port, apr_pool_t *pool)
{
    const size_t size = strlen(host) + sizeof("[]:-2147483648");

    return zk_host_write(apr_palloc(pool, size), size, zk_str(host), port);
}

bool zk_host_is_numeric(const char *host)
{
    if (strchr(host, ':') != NULL)
        return true;
    return host[0] != '\0' && strspn(host, "0123456789.") == strlen(host);
}

bool zk_host_is_wildcard(const char *host)
{
    return strcmp(host, "0.0.0.0") == 0 ||
           (strchr(host, ':') != NULL && strspn(host, "0:") == strlen(host));
}

bool zk_host_is_loopback(const char *host)
{
    return strncmp(host, "127.", 4) == 0 || strcmp(host, "::1") == 0 ||
           strcmp(host, "0:0:0:0:0:0:0:1") == 0 || strcmp(host, "localhost") == 0;
}
