/* owner.h -- fetches the superuser's password from a local server whose data this user owns. */
#ifndef ZK_CLI_OWNER_H
#define ZK_CLI_OWNER_H

#include <apr_network_io.h>

#include "base/status.h"

/* The password of the server at ADDRESS, in POOL.  NULL if that server is remote, runs ZooKeeper, or has a data
 * directory in which this user cannot create a file.  A remote server is not contacted. */
const char *zk_owner_fetch(apr_sockaddr_t *address, apr_pool_t *pool);

/* The same of the first server in the connect string SERVERS that gives one; NULL with a sentence in NOTE if none
 * does.  Blocks while hostnames are looked up. */
const char *zk_owner_password(const char *servers, apr_pool_t *pool, zk_note_t *note);

#endif
