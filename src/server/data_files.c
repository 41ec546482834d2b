/* data_files.c -- replaces data files that another program has removed, and tells the replica if that is impossible.
 *
 *   disk thread        finds that the log is gone, and withholds the report of a client's write (disk_thread.c)
 *   snapshot thread    decides whether the directory may be repaired (store/needed_check.c)
 *   main thread        requests the snapshot; the disk thread then writes the waiting records again
 *
 *   state of the files    entered when                              the last group       zk_log_state_t
 *   COMPLETE              all needed files are in place             STORED               not lost
 *   LOST, LOST_OPEN_LOG   one is GONE, TRUNCATED or OVERWRITTEN     UNSTORED             lost if the repair fails
 *   COMPLETE again        the repair's snapshot is durable          DISCARDED, STORED    not lost
 *   DETACHED              the verdict is to stop or to wait         STORED only where    lost after a stop, unless
 *                                                                   a start finds it     the files moved along */
#include "server/server_internal.h"

#include "server/restore.h"
#include "zab/lost_log.h"

enum { REPAIR_MS = 1000, WAITING_CHECK_MS = 50 };

/* Records that were logged in a lost file but not applied when the snapshot began need a second snapshot. */
static void repair(zk_server_t *server, bool has_waiting_write)
{
    zk_files_loss_t loss = zk_snapshot_thread_loss(server->snapshots);

    if (loss == ZK_FILES_COMPLETE || loss == ZK_FILES_DETACHED || server->mono_ms < server->next_repair_ms)
        return;
    server->next_repair_ms = server->mono_ms + REPAIR_MS;
    if (loss == ZK_FILES_LOST_OPEN_LOG && !has_waiting_write)
        zk_disk_thread_roll(server->disk);
    if (zk_replica_saving(server->replica).is_in_progress)
        return;
    zk_replica_need_snapshot(server->replica);
    server->next_tick_ms = server->mono_ms;
}

void zk_server_watch_files(zk_server_t *server)
{
    const zk_log_state_t before = zk_zab_log_state(zk_replica_zab(server->replica));
    const zk_log_state_t now = {.is_lost = zk_snapshot_thread_is_log_lost(server->snapshots),
                                .has_waiting_write = zk_disk_thread_awaits_files(server->disk)};

    if (zk_snapshot_thread_has_late_logs(server->snapshots)) /* with a code after which supervisors restart it */
        zk_server_fail(server, ZK_EXIT_UNEXPECTED, PLAT_SERVICE_EVENT_DISK, "main",
                       "the transaction logs that were missing at the start have returned; start the server again");
    if (zk_restore_is_freezing(server))
        return;
    if (now.has_waiting_write != before.has_waiting_write ||
        (now.has_waiting_write && !now.is_lost && server->mono_ms >= server->next_files_check_ms)) {
        server->next_files_check_ms = server->mono_ms + WAITING_CHECK_MS;
        zk_snapshot_thread_check_files(server->snapshots, now.has_waiting_write);
    }
    if (now.is_lost != before.is_lost || now.has_waiting_write != before.has_waiting_write)
        zk_server_step(server, &(zk_event_t){.type = ZK_EVENT_LOG_STATE, .log_state = now});
    repair(server, now.has_waiting_write);
}
