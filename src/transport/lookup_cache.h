/* lookup_cache.h -- keeps the last known addresses of one host, for use while DNS fails or hangs.
 *
 * The cache does not replace lookups: callers refresh it before each connection.  Only a successful lookup
 * changes the addresses, however late it finishes.  A cache belongs to one thread; all zeros is an empty cache. */
#ifndef ZK_TRANSPORT_LOOKUP_CACHE_H
#define ZK_TRANSPORT_LOOKUP_CACHE_H

#include "transport/resolver.h"

/* How long a lookup may take before the last known addresses are used. */
enum { ZK_LOOKUP_CACHE_WAIT_MS = 250 };

typedef struct zk_lookup_cache {
    zk_lookup_t *pending; /* the lookup in progress, or NULL */
    zk_lookup_t *known;   /* the last successful lookup, or NULL */
    int64_t started_ms;   /* of the latest lookup */
    apr_status_t status;  /* of the last finished lookup */
    unsigned generation;  /* counts successful lookups */
} zk_lookup_cache_t;

/* Start a lookup of HOST with ASK, unless one is in progress.  If RESOLVER is NULL, the lookup runs on the
 * calling thread. */
void zk_lookup_cache_refresh(zk_lookup_cache_t *cache, zk_resolver_t *resolver, zk_lookup_ask_fn_t *ask,
                             const char *host);

/* Store the result of a finished lookup.  Returns false while a lookup is in progress. */
bool zk_lookup_cache_poll(zk_lookup_cache_t *cache);

/* When to stop waiting for the lookup in progress; INT64_MAX if no addresses are known. */
int64_t zk_lookup_cache_fallback_ms(const zk_lookup_cache_t *cache);

/* Poll, and return true if the caller should wait no longer. */
bool zk_lookup_cache_is_ready(zk_lookup_cache_t *cache, int64_t now_ms);

/* The last known addresses, without a port, or NULL.  They are valid until CACHE changes. */
const apr_sockaddr_t *zk_lookup_cache_peek(const zk_lookup_cache_t *cache);

/* Copy the last known addresses into POOL, with PORT.  If there are none, returns the error of the last lookup. */
apr_status_t zk_lookup_cache_copy(const zk_lookup_cache_t *cache, uint16_t port, apr_sockaddr_t **addresses,
                                  apr_pool_t *pool);

/* Release the lookups of CACHE and leave it empty. */
void zk_lookup_cache_clear(zk_lookup_cache_t *cache);

#endif
