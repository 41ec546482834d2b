/* limits.h -- opens the budget of the process, and passes its bounds on to the modules that do not ask it. */
#ifndef ZK_SERVER_LIMITS_H
#define ZK_SERVER_LIMITS_H

#include "config/config.h"
#include "replica/replica.h"

struct zk_server;

/* What zk_limits_follow remembers. */
typedef struct zk_limits {
    int64_t buffers_bytes; /* of connections, when the bounds were given last: all change with it */
    int32_t members;
    int64_t refusals; /* of writes, as counted at the last look */
    int warned_level; /* 1: of a tree that is nearly full; 2: that is full */
    int64_t next_warning_ms;
} zk_limits_t;

/* Open the budget for a server with CONFIG, before any of its parts is made. */
void zk_limits_open(const zk_config_t *config);

/* The present bounds of a replica of CONFIG that is one of MEMBERS servers. */
zk_replica_limits_t zk_limits_of_replica(const zk_config_t *config, int32_t members);

/* What may wait for one other server, and for all of them. */
int64_t zk_limits_link_bytes(void);
int64_t zk_limits_links_bytes(void);

/* Once in a pass: tell the budget how large the tree is, and the modules their bounds if these have changed. */
void zk_limits_follow(struct zk_server *server);

/* Apply the reloaded memory settings, and read the memory limit of the process again. */
void zk_limits_reload(struct zk_server *server);

#endif
