/* lookup.h -- looks up the addresses of a server without blocking the session. */
#ifndef ZK_CLIENT_LOOKUP_H
#define ZK_CLIENT_LOOKUP_H

#include "client/handle.h"

/* Resolves a name; the default uses the system's resolver, which may be slow. */
typedef zk_lookup_ask_fn_t zk_client_ask_fn_t;

/* The function that resolves names; tests set a slow one. */
extern zk_client_ask_fn_t *zk_client_ask;

/* Begin to refresh the cache of HOST.  When the lookup is done, a waiting step of CLIENT returns.  A client with
 * blocks_in_lookup waits here. */
void zk_client_lookup_start(zk_client_t *client, zk_host_t *host);

/* The same for all servers except the one in use, so that their addresses are known if DNS fails later.  A client
 * with blocks_in_lookup does this only once for each server. */
void zk_client_lookup_others(zk_client_t *client);

/* Is ADDRESS, with its port, among the last known addresses of HOST? */
bool zk_host_has_address(const zk_host_t *host, const apr_sockaddr_t *address);

#endif
