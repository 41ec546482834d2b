/* origin.c -- verifies an accepted connection whose certificate the server list does not vouch for.
 *
 * One CA often issues the certificates of servers and of clients, and a server that is in no list receives the whole
 * tree.  What such a server says about itself proves nothing, so its certificate must be for the address that it
 * connects from: the certificate has that address, or a name that resolves to it.  The reverse lookup finds that name
 * for a wildcard or a common name, and the forward lookup finds it in a network without PTR records.
 *
 * Behind NAT that address is another one.  A certificate that was issued explicitly for a server is therefore accepted
 * from any address, provided that it names a host that exists.  Some CAs give every certificate both usages, and copy
 * the name of a user into its DNS names.
 *
 * Facts: ZooKeeper 3.9.6 compares the address, and with fips-mode=false also its reverse DNS name
 * (ZKTrustManager.java). */
#include "peer/peer_internal.h"

#include "base/host.h"

/* Is ADDRESS a host that could be the other side of LINK, behind NAT? */
static bool may_be_translated(const zk_peer_link_t *link, const char *address)
{
    return zk_proof_facts(zk_stream_proof(&link->stream))->usage == ZK_PROOF_SERVER_USAGE &&
           (!zk_host_is_loopback(address) || zk_host_is_loopback(link->ip));
}

static void start_forward(zk_peer_link_t *link, const char *const *dns_names)
{
    const zk_peers_t *peers = link->peers;
    apr_array_header_t *names = apr_array_make(link->pool, 4, sizeof(zk_lookup_name_t));

    for (; *dns_names != NULL; dns_names++)
        if (**dns_names != '*')
            APR_ARRAY_PUSH(names, zk_lookup_name_t) = (zk_lookup_name_t){*dns_names, 0};
    link->origin.names_count = names->nelts;
    link->origin.forward = zk_lookup_start(
        peers->origin_resolver, peers->options.resolve != NULL ? peers->options.resolve : zk_lookup_ask_system,
        (const zk_lookup_name_t *)(void *)names->elts, names->nelts);
}

/* The name in a client certificate counts only if it is a listed host: that member may be the first one that has been
 * given a separate certificate for its outgoing connections. */
static bool needs_lookups(const zk_peers_t *peers, const zk_proof_t *proof)
{
    const bool is_listed = zk_peers_lists_host_of(peers, proof);

    if (zk_peers_is_client_certificate(peers, proof))
        return is_listed && zk_proof_facts(proof)->dns_names[0] != NULL;
    return !is_listed;
}

static void begin(zk_peer_link_t *link, const zk_proof_t *proof)
{
    const zk_proof_facts_t *facts = zk_proof_facts(proof);

    link->origin.is_verified = zk_proof_is_for(proof, link->ip);
    for (const char *const *address = facts->addresses; *address != NULL; address++)
        link->origin.is_verified |= may_be_translated(link, *address);
    if (link->origin.is_verified || !needs_lookups(link->peers, proof))
        return;
    link->origin.reverse =
        zk_lookup_start(link->peers->origin_resolver, zk_lookup_ask_reverse, &(zk_lookup_name_t){link->ip, 0}, 1);
    start_forward(link, facts->dns_names);
}

static bool has_matching_name(const zk_peer_link_t *link)
{
    apr_sockaddr_t *address;

    return zk_lookup_result(link->origin.reverse, 0, &address) == APR_SUCCESS &&
           zk_proof_is_for(zk_stream_proof(&link->stream), address->hostname);
}

static bool has_matching_address(const zk_peer_link_t *link)
{
    apr_sockaddr_t *remote;
    apr_sockaddr_t *address;
    char ip[ZK_IP_BYTES];

    if (apr_socket_addr_get(&remote, APR_REMOTE, link->stream.socket) != APR_SUCCESS)
        return false;
    for (int i = 0; i < link->origin.names_count; i++)
        for ((void)zk_lookup_result(link->origin.forward, i, &address); address != NULL; address = address->next)
            if (apr_sockaddr_equal(address, remote) ||
                (apr_sockaddr_ip_getbuf(ip, sizeof(ip), address) == APR_SUCCESS && may_be_translated(link, ip)))
                return true;
    return false;
}

/* If *LOOKUP is done, let MATCHES judge its result, and drop it. */
static void finish(zk_peer_link_t *link, zk_lookup_t **lookup, bool (*matches)(const zk_peer_link_t *link))
{
    if (*lookup == NULL || !zk_lookup_is_done(*lookup))
        return;
    link->origin.is_verified |= matches(link);
    zk_lookup_drop(*lookup);
    *lookup = NULL;
}

bool zk_peer_origin_continue(zk_peer_link_t *link)
{
    if (!link->origin.has_begun && !link->dialled && link->checks_host && zk_peer_certificate(&link->stream) != NULL)
        begin(link, zk_peer_certificate(&link->stream));
    link->origin.has_begun = true;
    finish(link, &link->origin.reverse, has_matching_name);
    finish(link, &link->origin.forward, has_matching_address);
    if (link->origin.is_verified)
        zk_peer_origin_drop(link);
    return !zk_peer_origin_is_pending(link);
}

bool zk_peer_origin_is_pending(const zk_peer_link_t *link)
{
    return link->origin.forward != NULL || link->origin.reverse != NULL;
}

void zk_peer_origin_drop(zk_peer_link_t *link)
{
    zk_lookup_drop(link->origin.forward);
    zk_lookup_drop(link->origin.reverse);
    link->origin.forward = link->origin.reverse = NULL;
}
