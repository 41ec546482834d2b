/* plat_connect.h -- prepares a socket for an outgoing connection, on every system. */
#ifndef ZK_BASE_PLAT_CONNECT_H
#define ZK_BASE_PLAT_CONNECT_H

#include <apr_network_io.h>

/* SOCKET is about to connect to a loopback address, where no packet is lost: report a refusal at once.  Windows would
 * repeat the attempt for two seconds. */
void plat_socket_connects_locally(apr_socket_t *socket);

#endif
