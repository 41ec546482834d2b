/* java_verified.h -- lists the settings and values that a test has run on ZooKeeper. */
#ifndef ZK_ZKTOOL_CHECK_JAVA_VERIFIED_H
#define ZK_ZKTOOL_CHECK_JAVA_VERIFIED_H

#include <apr_pools.h>

/* NULL if setting KEY is verified with VALUE.  Otherwise a sentence in POOL, which contains no secret value. */
const char *zk_java_unverified(const char *key, const char *value, apr_pool_t *pool);

#endif
