/* plat_connect.h -- adjusts the TCP retransmissions of a connection, on every system. */
#ifndef ZK_BASE_PLAT_CONNECT_H
#define ZK_BASE_PLAT_CONNECT_H

#include <apr_network_io.h>

/* SOCKET is about to connect to a loopback address, where no packet is lost: report a refusal at once.  Windows would
 * repeat the attempt for two seconds. */
void plat_socket_connects_locally(apr_socket_t *socket);

/* SOCKET, which is connected, retransmits at least once a second, and fails after about 15 s without an
 * acknowledgement.  Has an effect only on Linux 6.15 and later. */
void plat_socket_limit_backoff(apr_socket_t *socket);

#endif
