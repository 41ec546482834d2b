/* lookup.c -- looks up the addresses of a server without blocking the session. */
#include "client/lookup.h"

#include "base/host.h"

zk_client_ask_fn_t *zk_client_ask = zk_lookup_ask_system;

bool zk_hosts_look_up(zk_hosts_t *hosts)
{
    bool is_found = false;
    int i;

    for (i = 0; i < hosts->count; i++) {
        zk_host_t *host = &hosts->items[i];

        zk_lookup_cache_refresh(&host->cache, NULL, zk_client_ask, host->name);
        is_found = is_found || host->cache.known != NULL;
    }
    return is_found;
}

bool zk_host_has_address(const zk_host_t *host, const apr_sockaddr_t *address)
{
    const apr_sockaddr_t *found = zk_lookup_cache_peek(&host->cache);

    while (found != NULL && !apr_sockaddr_equal(found, address))
        found = found->next;
    return found != NULL && host->port == address->port;
}

void zk_client_lookup_start(zk_client_t *client, zk_host_t *host)
{
    zk_resolver_t *resolver = client->options.blocks_in_lookup ? NULL : client->resolver;

    zk_lookup_cache_refresh(&host->cache, resolver, zk_client_ask, host->name);
}

void zk_client_lookup_others(zk_client_t *client)
{
    for (int i = 0; i < client->hosts->count; i++) {
        zk_host_t *host = &client->hosts->items[i];
        bool is_first = host->cache.known == NULL && host->cache.status == APR_SUCCESS;

        if (host != client->host && !zk_host_is_numeric(host->name) && (is_first || !client->options.blocks_in_lookup))
            zk_client_lookup_start(client, host);
    }
}
