/* pem.h -- finds the blocks of a PEM file as leniently as ZooKeeper does, and writes them as OpenSSL expects them. */
#ifndef ZK_TLS_PEM_H
#define ZK_TLS_PEM_H

#include <apr_pools.h>

/* The blocks among SIZE BYTES, each in regular lines, and nothing else; "" if there is none.  A damaged block stays
 * damaged.  One that is commented out line by line is left out. */
const char *zk_tls_pem_tidy(const unsigned char *bytes, size_t size, apr_pool_t *pool);

#endif
