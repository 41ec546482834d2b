/* pod_rules.h -- reloads the server of a pod when its subtree rules change. */
#ifndef ZK_ZKSERVER_POD_POD_RULES_H
#define ZK_ZKSERVER_POD_POD_RULES_H

#include "config/config.h"

/* Call this in the server's process, after plat_reload_listen.  Does nothing outside a pod, or without rules. */
void zk_pod_follow_rules(const zk_config_t *config);

#endif
