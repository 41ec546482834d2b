/* java_stores.h -- checks whether a key store or trust store has a format that is known to work in ZooKeeper. */
#ifndef ZK_TLS_JAVA_STORES_H
#define ZK_TLS_JAVA_STORES_H

#include <apr_pools.h>

#include "tls/tls.h"

/* NULL if STORE, which is a file, has a verified format.  Otherwise the reason and the remedy, in POOL.  NAME is the
 * prefix of its settings, such as "ssl.keyStore".  RELEASE is 30906 for ZooKeeper 3.9.6. */
const char *zk_tls_check_java_store(const zk_tls_store_t *store, const char *name, bool is_key_store, int release,
                                    apr_pool_t *pool);

/* True if the key store STORE can be read, and the certificate of its key lists an IP address.  NAME is as above. */
bool zk_tls_store_has_ip_address(const zk_tls_store_t *store, const char *name, apr_pool_t *pool);

#endif
