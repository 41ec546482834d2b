/* stop_request.h -- passes a stop request on, which may come before the server exists or after it has ended.
 *
 * Signals and service managers may ask for a stop at any time: while the configuration is read,
 * while data is loaded, twice, or when the server has ended already.  The request is kept until
 * there is a server, and no server is used after it was removed here. */
#ifndef ZK_SERVER_STOP_REQUEST_H
#define ZK_SERVER_STOP_REQUEST_H

#include <stdatomic.h>

#include "server/server.h"

/* Uses no pool, because a signal may still come after the last one is destroyed. */
typedef struct zk_stopper {
    atomic_flag busy;
    zk_server_t *server;
    const char *reason; /* NULL: no request yet */
} zk_stopper_t;

#define ZK_STOPPER_INIT                                                                            \
    {                                                                                              \
        ATOMIC_FLAG_INIT, NULL, NULL                                                               \
    }

/* From any thread and at any time: stop the server, or the next one set.  REASON is static text for
 * the log. */
void zk_stopper_stop(zk_stopper_t *stopper, const char *reason);

/* Pass stop requests to SERVER from now on, and an earlier one at once.  NULL: there is no server
 * any more, and when this returns no other thread still uses it. */
void zk_stopper_set_server(zk_stopper_t *stopper, zk_server_t *server);

/* From any thread and at any time: call zk_server_reload if there is a server.  Takes the pool of FRESH. */
void zk_stopper_reload(zk_stopper_t *stopper, zk_config_t *fresh);

/* The same for zk_server_take_reload_report; false if there is no server. */
bool zk_stopper_take_reload_report(zk_stopper_t *stopper, char **report);

#endif
