/* saved_lists.c -- saves the server lists of a member in its simulated configuration files.
 *
 * While these files hang, a member postpones the save in at least the cases in which server/server_list.c does.  In
 * all other cases the save takes no time. */
#include "sim/sim.h"

#include "membership/quorum.h"

enum { RETRY_MS = 100 };

/* A failure does not stop SERVER: its log and its snapshots have the lists, too. */
static void write_lists(sim_server_t *server)
{
    const zk_zab_t *zab = zk_replica_zab(server->replica);
    const zk_server_list_t *next = zk_zab_next_servers(zab);

    if (server->disk.full || server->disk.fails_next)
        return;
    zk_server_list_release(server->servers);
    zk_server_list_release(server->next_servers);
    server->servers = zk_server_list_hold(zk_zab_servers(zab));
    server->next_servers = next != NULL ? zk_server_list_hold(next) : NULL;
}

static void write_after_hang(sim_t *sim, void *object, uint64_t life, uint64_t unused)
{
    sim_server_t *server = object;

    if (sim_server_is_not_now(sim, server, life, write_after_hang, unused))
        return;
    if (sim->now_us < server->lists_hang_until_us)
        sim_at(sim, sim->now_us + (RETRY_MS * SIM_MS), write_after_hang, server, life, unused);
    else
        write_lists(server);
}

static bool may_save_later(const sim_server_t *server, bool acknowledges)
{
    const zk_zab_t *zab = zk_replica_zab(server->replica);

    if (!zk_zab_is_serving(zab) || server->servers == NULL || zk_server_list_find(server->servers, server->sid) == NULL)
        return false;
    if (!zk_quorum_remains(server->used_servers, zk_zab_servers(zab)))
        return false;
    if (zk_quorum_is_same(server->used_servers, zk_zab_servers(zab)))
        return true;
    if (acknowledges && !zk_quorum_always_remains(server->used_servers, zk_zab_servers(zab)))
        return false;
    return zk_zab_state(zab) == ZK_SERVER_OBSERVING || zk_zab_others_save_list(zab, server->servers);
}

void sim_save_lists(sim_t *sim, sim_server_t *server, bool acknowledges)
{
    if (sim->now_us < server->lists_hang_until_us && may_save_later(server, acknowledges))
        write_after_hang(sim, server, server->life, 0);
    else
        write_lists(server);
    zk_server_list_release(server->used_servers);
    server->used_servers = zk_server_list_hold(zk_zab_servers(zk_replica_zab(server->replica)));
    sim_changes_proposed(sim, server);
}
