/* rolling.h -- restarts the servers of one machine one after the other, so that their ensembles keep serving. */
#ifndef ZK_ZKSERVER_MAINTENANCE_ROLLING_H
#define ZK_ZKSERVER_MAINTENANCE_ROLLING_H

#include "base/plat_unit.h"
#include "zkserver/verbs_internal.h"

typedef struct zk_rolling_server {
    const char *label; /* begins its lines: "server 2" */
    const zk_instance_t *instance;
    const plat_unit_process_t *unit; /* of systemd, in place of `instance` and `service` */
    const char *service; /* NULL: the one that runs its configuration, if any */
    bool runs;           /* false: it is only started */
    bool must_serve;     /* it has to serve again before the next one is stopped; set for each that is seen serving */
    bool is_done;
} zk_rolling_server_t;

/* Restart the COUNT SERVERS: each when its quorum can spare it and after it is drained, leaders last.  Nothing is
 * stopped unless all would start again.  Waits WAIT_SECONDS for a quorum that can spare a server, and as long for the
 * servers after a restart.  Stops at the first failure and prints the state of each server; returns the exit code. */
int zk_rolling_restart(zk_verbs_t *verbs, const zk_verb_arguments_t *words, zk_rolling_server_t *servers, int count,
                       int wait_seconds);

/* The last argument of UNIT that is no option; NULL if it uses the default configuration. */
const char *zk_rolling_unit_config(const plat_unit_process_t *unit);

/* roll_call.c: why SERVER, one of the COUNT SERVERS, must not be stopped, in POOL; NULL if the quorum can spare it, or
 * could not even if all others ran.  Needs no login, and nothing of the server itself. */
const char *zk_rolling_call_roll(const zk_rolling_server_t *server, const zk_rolling_server_t *servers, int count,
                                 apr_pool_t *pool);

#endif
