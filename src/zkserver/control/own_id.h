/* own_id.h -- detects a myid file that names the server line of another machine. */
#ifndef ZK_ZKSERVER_CONTROL_OWN_ID_H
#define ZK_ZKSERVER_CONTROL_OWN_ID_H

#include <stdio.h>

#include "config/config.h"

#define ZK_OWN_ID_HELP "Correct myid, or the server lines if they are wrong, and restart this server."

/* A phrase in POOL if this machine lacks the address of the line that myid selects, but has that of another line;
 * otherwise NULL.  CONFIG may be NULL.  Waits up to two seconds for DNS. */
const char *zk_own_id_find_mismatch(const zk_config_t *config, apr_pool_t *pool);

/* Print that phrase and the advice to OUT as a warning, if there is a mismatch. */
void zk_own_id_warn(const zk_config_t *config, FILE *out, apr_pool_t *pool);

#endif
