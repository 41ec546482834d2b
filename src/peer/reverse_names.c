/* reverse_names.c -- finds the names of servers that the list has by their addresses in digits.
 *
 * Only for ssl.quorum.allowReverseDnsLookup.  A name counts only for an address in the list, never for that of a
 * connection, so that a name server which lies can not make another host a member; and only if it leads back to
 * the address.  The last known name stays valid until a lookup returns another one. */
#include "peer/peer_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/host.h"

static zk_reverse_name_t *find(const zk_peers_t *peers, const char *ip)
{
    zk_reverse_name_t *one = peers->reverse_names;

    while (one != NULL && strcmp(one->ip, ip) != 0)
        one = one->next;
    return one;
}

void zk_peers_ask_name(zk_peers_t *peers, const char *ip)
{
    zk_reverse_name_t *one = find(peers, ip);

    if (!peers->options.asks_reverse_dns || (one != NULL && peers->now_ms - one->cache.started_ms < ZK_PEER_REVERSE_MS))
        return;
    if (one == NULL) {
        one = zk_calloc(1, sizeof(*one));
        apr_cpystrn(one->ip, ip, sizeof(one->ip));
        one->next = peers->reverse_names;
        peers->reverse_names = one;
    }
    zk_lookup_cache_refresh(&one->cache, peers->resolver, zk_lookup_ask_reverse, ip);
}

void zk_peers_ask_names(zk_peers_t *peers, const zk_server_list_t *list)
{
    int32_t i;
    int32_t j;

    if (list == NULL)
        return;
    for (i = 0; i < list->count; i++)
        for (j = 0; j < list->members[i].addresses_count; j++)
            if (zk_host_is_numeric(list->members[i].addresses[j].host))
                zk_peers_ask_name(peers, list->members[i].addresses[j].host);
}

const char *zk_peers_reverse_name(const zk_peers_t *peers, const char *host)
{
    zk_reverse_name_t *one = find(peers, host);
    const apr_sockaddr_t *address;

    if (one == NULL)
        return NULL;
    (void)zk_lookup_cache_poll(&one->cache);
    address = zk_lookup_cache_peek(&one->cache);
    return address != NULL ? address->hostname : NULL;
}

void zk_peers_free_names(zk_peers_t *peers)
{
    while (peers->reverse_names != NULL) {
        zk_reverse_name_t *one = peers->reverse_names;

        peers->reverse_names = one->next;
        zk_lookup_cache_clear(&one->cache);
        zk_free(one);
    }
}
