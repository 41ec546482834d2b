/* step.c -- runs the checks after every step of a server, in their order. */
#include "sim/sim.h"

void sim_check_step(sim_t *sim, sim_server_t *server)
{
    sim_check_leadership(sim, server);
    if (!sim->failed)
        sim_check_agreement(sim, server);
    if (!sim->failed)
        sim_check_digest(sim, server);
    server->delivered = sim_server_delivered(server);
    if (!server->was_serving && sim_server_serves(sim, server)) {
        server->disk.lost = false; /* a leader has sent it a state */
        server->disk.emptied = false;
        server->disk.lost_zxid = 0;
        server->served++;
    }
    server->was_serving = sim_server_serves(sim, server);
    if (server->was_serving)
        server->served_zxid = server->delivered;
}
