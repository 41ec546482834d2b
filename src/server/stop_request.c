/* stop_request.c -- passes a stop request on, which may come before the server exists or after it has ended.
 *
 * Invariant: only the holder of `busy` uses the two pointers, so removing the server waits for a
 * stop request that is being passed to it.  That is short and rare, so it spins. */
#include "server/stop_request.h"

#include <apr_thread_proc.h>

static void enter(zk_stopper_t *stopper)
{
    while (atomic_flag_test_and_set_explicit(&stopper->busy, memory_order_acquire))
        apr_thread_yield();
}

static void leave(zk_stopper_t *stopper)
{
    atomic_flag_clear_explicit(&stopper->busy, memory_order_release);
}

void zk_stopper_stop(zk_stopper_t *stopper, const char *reason)
{
    ZK_ASSERT(reason != NULL);
    enter(stopper);
    if (stopper->reason == NULL) {
        stopper->reason = reason;
        if (stopper->server != NULL)
            zk_server_stop(stopper->server, reason);
    }
    leave(stopper);
}

void zk_stopper_set_server(zk_stopper_t *stopper, zk_server_t *server)
{
    enter(stopper);
    stopper->server = server;
    if (server != NULL && stopper->reason != NULL)
        zk_server_stop(server, stopper->reason);
    leave(stopper);
}

void zk_stopper_reload(zk_stopper_t *stopper, zk_config_t *fresh)
{
    enter(stopper);
    if (stopper->server != NULL)
        zk_server_reload(stopper->server, fresh);
    else if (fresh != NULL)
        apr_pool_destroy(fresh->pool);
    leave(stopper);
}

bool zk_stopper_take_reload_report(zk_stopper_t *stopper, char **report)
{
    bool has_server;

    enter(stopper);
    has_server = stopper->server != NULL;
    *report = has_server ? zk_server_take_reload_report(stopper->server) : NULL;
    leave(stopper);
    return has_server;
}
