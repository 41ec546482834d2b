/* hostnames.c -- keeps the last known addresses of the hostnames in the server lists.
 *
 * Hostnames are also resolved while no connection is needed: when DNS fails, this server may never have connected
 * to its next leader.  Only listed hostnames are kept, so other servers cannot make the table grow. */
#include "peer/peer_internal.h"

#include <string.h>

#include "base/host.h"

struct zk_peer_hostname {
    char host[ZK_PEER_HOST_BYTES];
    zk_lookup_cache_t cache;
    struct zk_peer_hostname *next;
};

/* The pointer to the entry of HOST in the list AT, or to the end of that list. */
static zk_peer_hostname_t **find(zk_peer_hostname_t **at, const char *host)
{
    while (*at != NULL && strcmp((*at)->host, host) != 0)
        at = &(*at)->next;
    return at;
}

zk_lookup_cache_t *zk_hostnames_find(zk_peers_t *peers, const char *host)
{
    zk_peer_hostname_t *entry = *find(&peers->hostnames, host);

    return entry != NULL ? &entry->cache : NULL;
}

void zk_hostnames_resolve(zk_peers_t *peers, const char *host, zk_lookup_cache_t *cache)
{
    zk_lookup_ask_fn_t *ask = peers->options.resolve != NULL ? peers->options.resolve : zk_lookup_ask_system;

    zk_lookup_cache_refresh(cache, peers->resolver, ask, host);
}

void zk_hostnames_resolve_member(zk_peers_t *peers, const zk_member_t *member)
{
    for (int32_t i = 0; i < member->addresses_count; i++) {
        zk_lookup_cache_t *cache = zk_hostnames_find(peers, member->addresses[i].host);

        if (cache != NULL)
            zk_hostnames_resolve(peers, member->addresses[i].host, cache);
    }
}

/* Add HOST to the table and resolve it.  If the list OLD has an entry for HOST, that entry is moved. */
static void add_host(zk_peers_t *peers, const char *host, zk_peer_hostname_t **old)
{
    zk_peer_hostname_t **at = find(old, host);
    zk_peer_hostname_t *entry = *at;

    if (zk_host_is_numeric(host) || strlen(host) >= ZK_PEER_HOST_BYTES || zk_hostnames_find(peers, host) != NULL)
        return;
    if (entry != NULL) {
        *at = entry->next;
    } else {
        entry = zk_calloc(1, sizeof(*entry));
        apr_cpystrn(entry->host, host, sizeof(entry->host));
    }
    entry->next = peers->hostnames;
    peers->hostnames = entry;
    zk_hostnames_resolve(peers, host, &entry->cache);
}

static void add_members(zk_peers_t *peers, const zk_server_list_t *list, zk_peer_hostname_t **old)
{
    for (int32_t i = 0; list != NULL && i < list->count; i++) {
        const zk_member_t *member = &list->members[i];

        for (int32_t j = 0; member->sid != peers->options.self && j < member->addresses_count; j++)
            add_host(peers, member->addresses[j].host, old);
    }
}

void zk_hostnames_refresh(zk_peers_t *peers)
{
    zk_peer_hostname_t *old = peers->hostnames;

    peers->hostnames = NULL;
    add_members(peers, peers->options.servers, &old);
    add_members(peers, peers->options.next_servers, &old);
    zk_hostnames_free(old);
    peers->hostnames_due_ms = peers->now_ms + ZK_PEER_RESOLVE_IDLE_MS;
}

void zk_hostnames_free(zk_peer_hostname_t *list)
{
    while (list != NULL) {
        zk_peer_hostname_t *next = list->next;

        zk_lookup_cache_clear(&list->cache);
        zk_free(list);
        list = next;
    }
}
