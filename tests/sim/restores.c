/* restores.c -- restores servers from a backup: all of an ensemble, or one member while the others go on.
 *
 * A backup is the committed history up to some transaction.  Each server gets it at its next start, as the beginning
 * of an epoch that is above all earlier ones and differs from server to server, as zktool chooses it by the clock.
 * After a restore of all servers the committed history is that of the backup, and the clients are new ones. */
#include "sim/sim.h"

#include <string.h>

#include "wire/txn.h"

static zk_blob_t *payload_of(const sim_history_t *history, size_t number)
{
    const sim_proposal_t *proposal = zk_map64_get(&history->proposals, (uint64_t)history->txns[number].zxid + 1);

    return proposal->blob;
}

/* The state after the first COUNT transactions. */
static sim_snapshot_t make_backup(sim_t *sim, sim_server_t *server, size_t count)
{
    zk_replica_t *replica = sim_server_new_replica(sim, server);
    zk_buffer_t body = ZK_BUFFER_INIT;
    sim_snapshot_t backup = {.came = true};
    size_t i;

    zk_replica_load_begin(replica, 0);
    for (i = 0; i < count; i++) {
        const zk_blob_t *payload = payload_of(&sim->history, i);
        zk_txn_decoded_t txn;

        zk_arena_reset(sim->arena);
        ZK_ASSERT(zk_txn_decode(&txn, payload->bytes, payload->size, sim->arena));
        (void)zk_replica_load_txn(replica, &txn, zk_str_n((const char *)payload->bytes, payload->size));
    }
    zk_replica_snapshot_now(replica, &body, NULL, NULL, &backup.zxid, &backup.digest);
    backup.body = zk_blob_copy(zk_buffer_bytes(&body), zk_buffer_size(&body));
    zk_buffer_free(&body);
    zk_replica_destroy(replica);
    return backup;
}

/* Any number of committed transactions, but no change of the server list: zktool leaves the list out. */
static size_t draw_moment(const sim_t *sim, uint64_t choice)
{
    size_t count = choice % (sim->history.count + 1), i;

    for (i = 0; i < count && sim->history.txns[i].type != ZK_OP_RECONFIG; i++)
        continue;
    return i;
}

static int64_t highest_epoch(const sim_t *sim)
{
    int64_t epoch = sim->restored_epoch;
    int i;

    for (i = 0; i < sim->servers_count; i++)
        if (sim->servers[i].disk.accepted_epoch > epoch)
            epoch = sim->servers[i].disk.accepted_epoch;
    return epoch;
}

/* Put BACKUP on the empty disk of SERVER, as the beginning of EPOCH. */
static void put_backup(sim_t *sim, sim_server_t *server, sim_snapshot_t backup, int64_t epoch)
{
    backup.zxid = epoch << 32;
    backup.body = zk_blob_hold(backup.body);
    sim_disk_add_snapshot(&server->disk, backup);
    server->disk.restored_epoch = epoch;
    if (epoch > sim->restored_epoch)
        sim->restored_epoch = epoch;
    sim_trace(sim, "server %" PRId64 " is restored as the beginning of epoch %" PRId64, server->sid, epoch);
}

void sim_restore_one(sim_t *sim, sim_server_t *server, uint64_t choice)
{
    sim_snapshot_t backup = make_backup(sim, server, draw_moment(sim, choice / 8));
    int64_t epoch = highest_epoch(sim) + (int64_t)(choice % 8) - 3; /* one in use, too, by chance */

    if (epoch <= backup.zxid >> 32)
        epoch = (backup.zxid >> 32) + 1;
    sim_disk_empty(&server->disk);
    put_backup(sim, server, backup, epoch);
    zk_blob_release(backup.body);
}

void sim_restore_standalone(sim_t *sim, sim_server_t *server, size_t count)
{
    sim_snapshot_t snapshot = make_backup(sim, server, count);

    snapshot.zxid = (int64_t)count;
    sim_disk_empty(&server->disk);
    sim_disk_add_snapshot(&server->disk, snapshot);
    sim_trace(sim, "server %" PRId64 " gets the data of a standalone server", server->sid);
}

/* Let the committed history end after its first COUNT transactions. */
static void rewind_history(sim_t *sim, size_t count)
{
    sim_history_t former = sim->history;
    size_t i;

    memset(&sim->history, 0, sizeof(sim->history));
    sim_history_init(sim);
    for (i = 0; i < count; i++)
        sim_history_keep(sim, former.txns[i].zxid, payload_of(&former, i));
    sim_history_free(&former);
    for (i = 0; i < (size_t)sim->clients_count; i++)
        sim_client_forget(sim, &sim->clients[i]);
}

void sim_restore_all(sim_t *sim, uint64_t choice, int64_t lasts_us)
{
    size_t count = draw_moment(sim, choice);
    sim_snapshot_t backup = make_backup(sim, &sim->servers[0], count);
    zk_random_t random;
    int64_t above;
    int i;

    zk_random_seed(&random, choice);
    for (i = 0; i < sim->servers_count; i++)
        sim_server_stop_for(sim, &sim->servers[i], (int64_t)zk_random_below(&random, (uint64_t)lasts_us + 1));
    above = highest_epoch(sim);
    rewind_history(sim, count);
    for (i = 0; i < sim->servers_count; i++) {
        sim_server_t *server = &sim->servers[i];

        sim_disk_empty(&server->disk);
        server->disk.emptied = false;
        server->disk.lost_zxid = 0;
        server->new_disk = NULL;
        if (sim->config.changes_servers)
            sim_changes_join(sim, server, true);
        put_backup(sim, server, backup, above + 1 + (int64_t)zk_random_below(&random, 6));
    }
    zk_blob_release(backup.body);
}
