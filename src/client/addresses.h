/* addresses.h -- chooses an address of the server's name, and leaves it when the name loses it.
 *
 * A name may stand for several servers.  Its addresses are tried in random order within each
 * family, IPv4 and IPv6; which family comes first is the system's choice. */
#ifndef ZK_CLIENT_ADDRESSES_H
#define ZK_CLIENT_ADDRESSES_H

#include "client/handle.h"

/* Let client->address be the first known address of client->host; without one, fails with the status of the
 * last lookup. */
apr_status_t zk_addresses_begin(zk_client_t *client);

/* Let client->address be the next one; false if there is none. */
bool zk_addresses_advance(zk_client_t *client);

/* client->address has accepted a connection: the next attempt at its name begins with another one. */
void zk_addresses_accepted(zk_client_t *client);

/* How many servers the name in use probably stands for: its addresses of the family in use.  0: it is not resolved. */
int zk_addresses_count(const zk_client_t *client);

/* Clear the addresses, when the link is closed. */
void zk_addresses_end(zk_client_t *client);

/* While connected: if it is time, look up the server's name again.  May lose the link. */
void zk_addresses_step(zk_client_t *client);

/* When the next step is due. */
int64_t zk_addresses_due_ms(const zk_client_t *client);

#endif
