/* inside.h -- connects other threads of this process to the server as clients, without a socket.
 *
 * Such a connection has the address of the person or program that it serves, for example of a browser,
 * and everything that follows from an address: `ip` identities, the limits of connections, `cons`.  Its
 * frames take the same way as those of a socket, so no request has a second way into the server.
 *
 * While the users of all leave more unread than the budget allows, one that is behind is closed.
 *
 * Its user belongs to one thread at a time.  All must be closed before the net is destroyed. */
#ifndef ZK_NET_INSIDE_H
#define ZK_NET_INSIDE_H

#include "base/buffer.h"
#include "net/net.h"

/* Connections without a socket at the same time. */
enum { ZK_INSIDE_MAX = 64 };

typedef struct zk_inside zk_inside_t;

/* Connect to NET for the peer at ADDRESS, in digits, and PORT.  FACTS: what its TLS connection has
 * proved, copied; NULL: nothing.  ZK_E_FULL: there are ZK_INSIDE_MAX; ZK_E_USAGE: ADDRESS is none. */
apr_status_t zk_inside_open(zk_inside_t **inside, zk_net_t *net, const char *address, uint16_t port,
                            const zk_proof_facts_t *facts);

/* Send SIZE BYTES, one or more whole frames. */
void zk_inside_send(zk_inside_t *inside, const void *bytes, size_t size);

/* Append all that the server has sent to BYTES, after waiting up to TIMEOUT_MS for something.
 * APR_TIMEUP: there is nothing yet; APR_EOF: the server has closed the connection, or refused it
 * because of its limits. */
apr_status_t zk_inside_receive(zk_inside_t *inside, zk_buffer_t *bytes, int32_t timeout_ms);

/* End the connection; INSIDE is invalid from now on. */
void zk_inside_close(zk_inside_t *inside);

/* In the main thread, when it has ended its last pass: end all connections for their users, so that none of them waits,
 * and refuse further ones. */
void zk_inside_end_all(zk_net_t *net);

#endif
