/* upgrade_steps.h -- points out the upgrade steps of the changelog that affect a configuration. */
#ifndef ZK_ZKSERVER_CONTROL_UPGRADE_STEPS_H
#define ZK_ZKSERVER_CONTROL_UPGRADE_STEPS_H

#include <stdio.h>

#include "config/config.h"

/* Write a line to OUT for each step. */
void zk_upgrade_steps_print(const zk_config_t *config, FILE *out, apr_pool_t *scratch);

#endif
