/* step.c -- passes an event to the replica, with the time of this pass of the loop, and has the
 * actions carried out. */
#include "server/server_internal.h"

#include "base/plat.h"

enum { CLOCK_AGE_MS_MAX = 50 };

void zk_server_read_clocks(zk_server_t *server)
{
    server->wall_ms = plat_wall_ms();
    server->mono_us = plat_monotonic_ns() / 1000;
    server->mono_ms = server->mono_us / 1000;
    zk_source_set_clocks(server->source, server->wall_ms, server->mono_ms);
}

/* A read that was served at once takes little time, and is too frequent to check the clock after it. */
static bool was_quick_read(const zk_event_t *event, const zk_actions_t *actions)
{
    return event->type == ZK_EVENT_CLIENT_FRAME && actions->count == 1 && actions->items[0].type == ZK_ACTION_SEND;
}

void zk_server_step(zk_server_t *server, zk_event_t *event)
{
    bool checks_clock;

    if (server->failed)
        return;
    event->wall_ms = server->wall_ms;
    event->mono_ms = server->mono_ms;
    event->mono_us = server->mono_us;
    zk_replica_step(server->replica, event, &server->actions);
    checks_clock = server->peers != NULL && !was_quick_read(event, &server->actions);
    if (server->actions.count > 0)
        zk_server_carry_out(server);
    /* The lease may have expired during a long step, and the rest of this pass must notice that. */
    if (checks_clock && plat_monotonic_ms() - server->mono_ms > CLOCK_AGE_MS_MAX)
        zk_server_read_clocks(server);
}
