/* lookup_cache.c -- keeps the last known addresses of one host, for use while DNS fails or hangs. */
#include "transport/lookup_cache.h"

#include "base/log.h"
#include "base/plat.h"
#include "base/status.h"

void zk_lookup_cache_refresh(zk_lookup_cache_t *cache, zk_resolver_t *resolver, zk_lookup_ask_fn_t *ask,
                             const char *host)
{
    const zk_lookup_name_t name = {host, 0};

    if (!zk_lookup_cache_poll(cache))
        return;
    cache->started_ms = plat_monotonic_ms();
    cache->pending = resolver != NULL ? zk_lookup_start(resolver, ask, &name, 1) : zk_lookup_wait(ask, &name, 1);
    (void)zk_lookup_cache_poll(cache);
}

bool zk_lookup_cache_poll(zk_lookup_cache_t *cache)
{
    apr_sockaddr_t *addresses;
    char reason[128];
    apr_status_t rv;

    if (cache->pending == NULL)
        return true;
    if (!zk_lookup_is_done(cache->pending))
        return false;
    rv = zk_lookup_result(cache->pending, 0, &addresses);
    if (rv == APR_SUCCESS) {
        zk_lookup_drop(cache->known);
        cache->known = cache->pending;
        cache->generation++;
    } else {
        if (cache->known != NULL && cache->status == APR_SUCCESS)
            zk_warn("DNS lookup of %s failed: %s; using the last known result", zk_lookup_host(cache->pending, 0),
                    zk_status_text(rv, reason, sizeof(reason)));
        zk_lookup_drop(cache->pending);
    }
    cache->pending = NULL;
    cache->status = rv;
    return true;
}

int64_t zk_lookup_cache_fallback_ms(const zk_lookup_cache_t *cache)
{
    return cache->known != NULL ? cache->started_ms + ZK_LOOKUP_CACHE_WAIT_MS : INT64_MAX;
}

bool zk_lookup_cache_is_ready(zk_lookup_cache_t *cache, int64_t now_ms)
{
    return zk_lookup_cache_poll(cache) || now_ms >= zk_lookup_cache_fallback_ms(cache);
}

const apr_sockaddr_t *zk_lookup_cache_peek(const zk_lookup_cache_t *cache)
{
    apr_sockaddr_t *addresses = NULL;

    if (cache->known != NULL)
        (void)zk_lookup_result(cache->known, 0, &addresses);
    return addresses;
}

apr_status_t zk_lookup_cache_copy(const zk_lookup_cache_t *cache, uint16_t port, apr_sockaddr_t **addresses,
                                  apr_pool_t *pool)
{
    apr_status_t rv;

    if (cache->known == NULL)
        return cache->status != APR_SUCCESS ? cache->status : ZK_E_NOT_FOUND;
    rv = apr_sockaddr_info_copy(addresses, zk_lookup_cache_peek(cache), pool);
    if (rv != APR_SUCCESS)
        return rv;
    for (apr_sockaddr_t *address = *addresses; address != NULL; address = address->next) {
        address->port = port;
        address->sa.sin.sin_port = htons(port); /* IPv6 has its port at the same offset */
    }
    return APR_SUCCESS;
}

void zk_lookup_cache_clear(zk_lookup_cache_t *cache)
{
    zk_lookup_drop(cache->pending);
    zk_lookup_drop(cache->known);
    *cache = (zk_lookup_cache_t){0};
}
