/* rule_paths.h -- finds the subtree rules whose path has no znode in the data directory. */
#ifndef ZK_ZKSERVER_CONTROL_RULE_PATHS_H
#define ZK_ZKSERVER_CONTROL_RULE_PATHS_H

#include <stdio.h>

#include "config/config.h"

/* Print a warning to OUT for each such path of CONFIG.  It reads the newest snapshot and the logs after it, also beside
 * a running server, and changes nothing. */
void zk_rule_paths_warn(const zk_config_t *config, FILE *out, apr_pool_t *scratch);

#endif
