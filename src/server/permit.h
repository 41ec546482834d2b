/* permit.h -- verifies that a local connection belongs to an owner of the server's data; see transport/permit.h. */
#ifndef ZK_SERVER_PERMIT_H
#define ZK_SERVER_PERMIT_H

#include "base/secret.h"
#include "net/net.h"

/* A random password in POOL, which makes its holder the superuser of this run of the server.  It is never stored. */
zk_secret_t zk_permit_create_password(apr_pool_t *pool);

/* The callback of zk_net_set_permit; its baton is the server. */
zk_net_permit_fn_t zk_permit_verify;

#endif
