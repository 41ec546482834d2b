/* addresses.h -- orders the addresses of the server's name, and leaves one that the name no longer has.
 *
 * A name may stand for several servers.  Its addresses are tried in random order within each
 * family, IPv4 and IPv6; which family comes first is the system's choice. */
#ifndef ZK_CLIENT_ADDRESSES_H
#define ZK_CLIENT_ADDRESSES_H

#include "client/handle.h"

/* Add the known addresses of client->host to DIALER; without one, fails with the status of the last lookup. */
apr_status_t zk_addresses_begin(zk_client_t *client, zk_dialer_t *dialer);

/* The address that was added with TAG has accepted a connection: the next connection to its name begins with another
 * address. */
void zk_addresses_accepted(zk_client_t *client, int tag);

/* How many servers the name in use probably stands for: its addresses of the family in use.  0: it is not resolved. */
int zk_addresses_count(const zk_client_t *client);

/* Clear the addresses, when the link is closed. */
void zk_addresses_end(zk_client_t *client);

/* While connected: if it is time, look up the server's name again.  May lose the link. */
void zk_addresses_step(zk_client_t *client);

/* When the next step is due. */
int64_t zk_addresses_due_ms(const zk_client_t *client);

#endif
