/* agreement.c -- checks S3 to S8: all servers deliver the same transactions in the same order, from
 * the first on.
 *
 * Transactions applied by a serving server are committed.  When it begins to serve, its whole log
 * is checked, and after that the additions of each step.  The committed history grows at its end
 * only, so equal bytes at equal zxids and no gap make every server's sequence a prefix of it. */
#include "sim/sim.h"

/* Check that SERVER has exactly the committed history in (FROM, TO]. */
static void check_range(sim_t *sim, sim_server_t *server, int64_t from, int64_t to)
{
    const sim_disk_t *disk = &server->disk;
    const sim_history_t *history = &sim->history;
    int64_t before = from;
    size_t i;

    for (i = sim_disk_above(disk, from); i < disk->count && disk->records[i].zxid <= to; i++) {
        sim_history_commit(sim, server, &disk->records[i]);
        if (sim->failed)
            return;
        before = disk->records[i].zxid;
    }
    /* Also the records that this step logs and delivers (on an observer). */
    for (i = 0; i < server->actions.count; i++) {
        const zk_action_t *action = &server->actions.items[i];
        sim_record_t record = {action->zxid, action->blob, false};

        if (action->type == ZK_ACTION_APPEND_LOG && action->zxid > before && action->zxid <= to) {
            sim_history_commit(sim, server, &record);
            before = action->zxid;
        }
        if (sim->failed)
            return;
    }
    /* A state that came as a snapshot, or a new epoch without a txn, must be within the known
     * history. */
    if (before > sim_history_last(history) && (uint32_t)before != 0)
        sim_fail(sim, "S4: server %" PRId64 " delivered 0x%" PRIx64 ", which nobody committed",
                 server->sid, (uint64_t)before);
}

/* The zxid from which the log of SERVER is valid. */
static int64_t log_begins(const sim_server_t *server)
{
    return server->disk.snapshots_count > 0 ? server->disk.snapshots[0].zxid : 0;
}

/* Must SERVER have TXN when it begins to serve?  One that leads needs all of former epochs: a leader that
 * was paused meanwhile may not know of later ones, in which it can commit nothing. */
static bool needs(const sim_server_t *server, const sim_txn_t *txn, int64_t delivered, bool leads)
{
    return txn->zxid <= delivered || (leads && txn->zxid >> 32 <= server->disk.current_epoch);
}

/* The log of a server that begins to serve must have all commits: up to its own last one, and for a
 * leader up to the end of its epoch (I6, S9). */
static void check_complete(sim_t *sim, sim_server_t *server, int64_t delivered)
{
    const sim_disk_t *disk = &server->disk;
    const sim_history_t *history = &sim->history;
    bool leads = sim_server_leads(sim, server);
    int64_t floor = 0;
    size_t i;

    for (i = 0; i < (size_t)disk->snapshots_count; i++)
        if (i == 0 || disk->snapshots[i].came || disk->snapshots[i].zxid <= delivered)
            floor = disk->snapshots[i].zxid;
    if (disk->count > 0 && disk->records[0].zxid - 1 > floor && disk->snapshots_count > 1)
        floor = disk->records[0].zxid - 1;
    for (i = history->count; i > 0 && history->txns[i - 1].zxid > floor; i--) {
        const sim_txn_t *txn = &history->txns[i - 1];

        if (needs(server, txn, delivered, leads) && sim_disk_find(disk, txn->zxid) == NULL) {
            sim_fail(sim, "S5, I6, I10: server %" PRId64 " %s at 0x%" PRIx64 " without 0x%" PRIx64,
                     server->sid, leads ? "leads" : "serves", (uint64_t)delivered,
                     (uint64_t)txn->zxid);
            return;
        }
    }
    for (i = history->count; i > 0 && !needs(server, &history->txns[i - 1], delivered, leads); i--)
        continue;
    if (leads && i > 0 && floor < delivered && delivered < history->txns[i - 1].zxid)
        sim_fail(sim, "S9: server %" PRId64 " leads at 0x%" PRIx64 ", committed is 0x%" PRIx64,
                 server->sid, (uint64_t)delivered, (uint64_t)history->txns[i - 1].zxid);
}

/* An observer without a log may apply a transaction, and answer its client, before any other server has applied it.
 * The record is then in the log of its leader, which may have left its role since, to hand over. */
static void check_unlogged(sim_t *sim, const sim_server_t *observer, int64_t delivered)
{
    sim_server_t *leader = &sim->servers[zk_zab_leader(zk_replica_zab(observer->replica)) - 1];
    int64_t last = sim_history_last(&sim->history);

    if (delivered > last && sim_disk_find(&leader->disk, delivered) != NULL &&
        (sim_server_leads(sim, leader) || leader->disk.current_epoch == delivered >> 32))
        check_range(sim, leader, last, delivered);
}

void sim_check_agreement(sim_t *sim, sim_server_t *server)
{
    int64_t delivered = sim_server_delivered(server);
    bool logs = sim->config.observer_logs || !sim_server_observes(server);

    if (!sim_server_serves(sim, server))
        return;
    if (!server->was_serving && logs) {
        int64_t from = log_begins(server);
        const sim_snapshot_t *newest = sim_disk_newest(&server->disk);

        if (newest != NULL && newest->came && newest->zxid > sim_history_last(&sim->history) &&
            sim_server_leads(sim, server))
            sim_history_catch_up(sim, server, delivered);
        check_range(sim, server, from < delivered ? from : delivered, delivered);
        if (!sim->failed)
            check_complete(sim, server, delivered);
    } else if (delivered > server->delivered && logs) {
        check_range(sim, server, server->delivered, delivered);
    } else if (delivered > server->delivered) {
        check_unlogged(sim, server, delivered);
    } else if (delivered < server->delivered && server->was_serving) {
        sim_fail(sim, "S8: server %" PRId64 " goes back from 0x%" PRIx64 " to 0x%" PRIx64,
                 server->sid, (uint64_t)server->delivered, (uint64_t)delivered);
    }
}
