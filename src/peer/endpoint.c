/* endpoint.c -- lists the addresses of a server, and prints one as Java prints an InetSocketAddress:
 * name/ip:port. */
#include "peer/peer_internal.h"

#include <stdio.h>
#include <string.h>

#include "base/host.h"

int zk_endpoints_of(const zk_peers_t *peers, zk_endpoint_t to[ZK_PEER_ADDRESSES_MAX],
                    const zk_member_t *member, zk_port_kind_t kind)
{
    int count = 0;
    int32_t i;

    for (i = 0; i < member->addresses_count && count < ZK_PEER_ADDRESSES_MAX; i++) {
        const zk_member_address_t *address = &member->addresses[i];
        size_t length = strlen(address->host);

        if (length >= sizeof(to[0].host))
            continue;
        memcpy(to[count].host, address->host, length + 1);
        to[count++].port = kind == ZK_PORT_ELECTION ? address->election_port
                           : kind == ZK_PORT_QUORUM ? address->quorum_port
                                                    : peers->options.observer_port;
    }
    return count;
}

const char *zk_endpoint_show(char text[ZK_PEER_SHOWN_BYTES], const char *host, const char *ip,
                             uint16_t port)
{
    char address[ZK_HOST_PORT_BYTES];

    if (zk_host_is_numeric(host))
        snprintf(text, ZK_PEER_SHOWN_BYTES, "/%s", zk_host_write(address, sizeof(address), zk_str(host), port));
    else if (ip == NULL || ip[0] == '\0')
        snprintf(text, ZK_PEER_SHOWN_BYTES, "%s/<unresolved>:%u", host, (unsigned)port);
    else
        snprintf(text, ZK_PEER_SHOWN_BYTES, "%s/%s", host, zk_host_write(address, sizeof(address), zk_str(ip), port));
    return text;
}
