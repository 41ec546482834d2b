/* ports_file.h -- publishes the client ports of a private zoo.cfg, so that every account can run `status`.
 *
 * The file zoo.cfg.ports has the syntax of zoo.cfg.  `join` or the operator creates it, and the server updates it. */
#ifndef ZK_CONFIG_PORTS_FILE_H
#define ZK_CONFIG_PORTS_FILE_H

#include <apr_pools.h>

/* The path of the ports file of CONFIG_FILE, in POOL. */
const char *zk_ports_file_path(const char *config_file, apr_pool_t *pool);

/* Write the current ports of CONFIG_FILE to its ports file, if that exists.  Logs a failure. */
void zk_ports_file_update(const char *config_file, apr_pool_t *scratch);

#endif
