/* handovers.c -- tells leaders to hand over and servers to stop, and lets other faults begin in the middle of that. */
#include "sim/sim.h"

#include "wire/packet.h"

#define STOP_US_MAX (20 * SIM_SECOND) /* as in src/server/server.c */

bool sim_knows_handovers(const sim_t *sim, int index)
{
    return (sim->config.hand_over >> index & 1) != 0;
}

void sim_hand_over(sim_t *sim, sim_server_t *server, int64_t sid)
{
    zk_event_t event = {.type = ZK_EVENT_HANDOVER, .handover.sid = sid};

    if (!sim_server_is_paused(sim, server) && sim_knows_handovers(sim, server->index))
        sim_server_step(sim, server, &event);
}

void sim_stopped(sim_t *sim, sim_server_t *server)
{
    if (server->up && server->stopping_life == server->life)
        sim_server_crash(sim, server, false, server->stop_lasts_us);
}

static void stop_takes_too_long(sim_t *sim, void *object, uint64_t life, uint64_t b)
{
    sim_server_t *server = object;

    (void)b;
    if (server->life == life)
        sim_stopped(sim, server);
}

void sim_stop(sim_t *sim, sim_server_t *server, int64_t lasts_us)
{
    zk_event_t event = {.type = ZK_EVENT_SHUTDOWN};

    if (!server->up || sim_server_is_paused(sim, server))
        return;
    sim_trace(sim, "server %" PRId64 " is told to stop", server->sid);
    server->stopping_life = server->life;
    server->stop_lasts_us = lasts_us;
    sim_at(sim, sim->now_us + STOP_US_MAX, stop_takes_too_long, server, server->life, 0);
    sim_server_step(sim, server, &event);
}

/* A handover takes milliseconds, in which a fault of the schedule would hardly ever begin. */
static void disturb(sim_t *sim, void *object, uint64_t a, uint64_t b)
{
    const sim_fault_t *fault = object;
    sim_server_t *server = &sim->servers[(fault->b >> 24) % (uint64_t)sim->servers_count];

    (void)a;
    (void)b;
    if (sim->calm)
        return;
    switch ((fault->b >> 32) % 10) {
    case 0:
    case 1:
        sim_server_crash(sim, server, (fault->b >> 32) % 2 == 0, fault->lasts_us);
        break;
    case 2:
        sim_server_pause(sim, server, fault->lasts_us);
        break;
    case 3:
        sim_disk_hang(&server->disk, sim->now_us + fault->lasts_us, fault->a >> 8);
        break;
    case 4:
        sim_stop(sim, server, fault->lasts_us);
        break;
    default:
        break;
    }
}

void sim_handover_fault(sim_t *sim, sim_fault_t *fault, sim_server_t *server)
{
    int64_t takes_us = 4 * (sim->config.net_max_us + sim->config.sync_max_us);
    int64_t sid = (int64_t)((fault->b >> 1) % (uint64_t)(sim->servers_count + 2)) + 1;

    sim_at(sim, sim->now_us + (int64_t)(fault->a >> 16) % takes_us, disturb, fault, 0, 0);
    if (fault->kind == SIM_FAULT_STOP)
        sim_stop(sim, server, fault->lasts_us);
    else
        sim_hand_over(sim, server, sid > sim->servers_count ? -1 : sid);
}

void sim_check_handover_packet(sim_t *sim, const sim_conn_t *conn, int32_t type)
{
    if (type < ZK_PACKET_HANDOVER_ASK || type > ZK_PACKET_PREFERENCE)
        return;
    sim->stats.appointments += type == ZK_PACKET_HANDOVER;
    if (!sim_knows_handovers(sim, conn->end[0]) || !sim_knows_handovers(sim, conn->end[1]))
        sim_fail(sim, "a packet of type %d between servers %d and %d, of which one does not know it", type,
                 conn->end[0] + 1, conn->end[1] + 1);
}
