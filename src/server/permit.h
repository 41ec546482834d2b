/* permit.h -- verifies that a local connection belongs to an administrator of this machine.
 *
 * A socket does not identify its user.  So the client creates an empty file beside the snapshots, which only the
 * server's account and administrators can do, and then sends a random token (transport/permit.h).  The file is named
 * after a hash of the token and the client's port: a user who can list the directory does not learn the token, and the
 * token is useless from another port.  The client removes the file, so the main thread never writes to the disk. */
#ifndef ZK_SERVER_PERMIT_H
#define ZK_SERVER_PERMIT_H

#include <stdbool.h>
#include <stdint.h>
#include <apr_pools.h>

/* The path of the file for TOKEN and CLIENT_PORT, in POOL; NULL if the system has no SHA-256. */
const char *zk_permit_path(const char *data_dir, const uint8_t *token, uint16_t client_port, apr_pool_t *pool);

/* The callback of zk_net_set_permit; BATON is the server. */
bool zk_permit_verify(void *baton, uint64_t client, const uint8_t *token);

#endif
