/* addresses.c -- orders the addresses of the server's name, and leaves one that the name no longer has.
 *
 * The addresses of one name may be different servers.  Each client has its own fixed order of them, whatever the order
 * of the name server, and an attempt begins after the address that accepted the last connection. */
#include "client/addresses.h"

#include "base/host.h"
#include "base/map.h"
#include "base/plat.h"
#include "client/lookup.h"

/* ---- the order ---- */

static apr_sockaddr_t **item(const zk_client_t *client, int i)
{
    return &APR_ARRAY_IDX(client->addresses.items, i, apr_sockaddr_t *);
}

static uint64_t rank(const zk_client_t *client, const apr_sockaddr_t *address)
{
    return zk_hash_bytes(address->ipaddr_ptr, (size_t)address->ipaddr_len, zk_hash_u64(client->options.seed));
}

/* Sort each run of addresses of one family by rank. */
static void mix_families(zk_client_t *client)
{
    for (int i = 1; i < client->addresses.items->nelts; i++) {
        apr_sockaddr_t *address = *item(client, i);
        int at = i;

        for (; at > 0 && (*item(client, at - 1))->family == address->family &&
               rank(client, *item(client, at - 1)) > rank(client, address);
             at--)
            *item(client, at) = *item(client, at - 1);
        *item(client, at) = address;
    }
}

apr_status_t zk_addresses_begin(zk_client_t *client, zk_dialer_t *dialer)
{
    zk_addresses_t *addresses = &client->addresses;
    apr_sockaddr_t *found;
    const zk_lookup_cache_t *cache = &client->host->cache;
    apr_status_t rv = zk_lookup_cache_copy(cache, client->host->port, &found, client->link_pool);

    if (rv != APR_SUCCESS)
        return rv;
    addresses->items = apr_array_make(client->link_pool, 4, sizeof(apr_sockaddr_t *));
    for (; found != NULL; found = found->next)
        APR_ARRAY_PUSH(addresses->items, apr_sockaddr_t *) = found;
    if (!client->options.keeps_order)
        mix_families(client);
    for (int i = 0; i < addresses->items->nelts; i++) {
        int index = (client->host->next_address + i) % addresses->items->nelts;

        zk_dialer_add(dialer, *item(client, index), client->host->name, index);
    }
    addresses->are_unconfirmed = cache->pending != NULL || cache->status != APR_SUCCESS;
    return rv;
}

void zk_addresses_accepted(zk_client_t *client, int tag)
{
    int next = (tag + 1) % client->addresses.items->nelts;

    /* An address of another family is probably the same server. */
    client->host->next_address = (*item(client, next))->family == client->address->family ? next : 0;
}

int zk_addresses_count(const zk_client_t *client)
{
    int count = 0;

    for (int i = 0; client->addresses.items != NULL && i < client->addresses.items->nelts; i++)
        count += (*item(client, i))->family == client->address->family;
    return count;
}

void zk_addresses_end(zk_client_t *client)
{
    client->address = NULL;
    client->addresses.items = NULL;
    client->addresses.is_rechecking = false;
    client->addresses.due_ms = 0;
}

/* ---- while connected ---- */

static bool is_checked(const zk_client_t *client)
{
    return client->phase == LINK_UP && client->addresses.pause_ms > 0 &&
           !zk_host_is_numeric(client->host->name);
}

void zk_client_recheck_names(zk_client_t *client, int32_t pause_ms)
{
    client->addresses.pause_ms = pause_ms;
    client->addresses.due_ms = 0;
}

void zk_addresses_step(zk_client_t *client)
{
    zk_addresses_t *addresses = &client->addresses;
    int64_t now = plat_monotonic_ms();

    if (!is_checked(client))
        return;
    if (addresses->due_ms == 0)
        addresses->due_ms = now + addresses->pause_ms;
    if (!addresses->is_rechecking && now >= addresses->due_ms) {
        zk_client_lookup_start(client, client->host);
        addresses->is_rechecking = true;
    }
    if (!addresses->is_rechecking || !zk_lookup_cache_poll(&client->host->cache))
        return;
    addresses->is_rechecking = false;
    addresses->due_ms = plat_monotonic_ms() + addresses->pause_ms;
    if (client->host->cache.status == APR_SUCCESS && !zk_host_has_address(client->host, client->address))
        zk_link_lose(client, "the name of the server has other addresses now");
}

int64_t zk_addresses_due_ms(const zk_client_t *client)
{
    return is_checked(client) && !client->addresses.is_rechecking ? client->addresses.due_ms : INT64_MAX;
}
