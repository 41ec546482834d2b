/* spared.c -- chooses the old snapshots and logs that a purge spares while the disk has room.
 *
 * The oldest files go first, a snapshot together with its logs, so that the history has no gap.  For the same reason,
 * no file is removed for its age while files of another server remain: those have no age limit, because ZooKeeper
 * would have kept them. */
#include "store/spared.h"

#include <string.h>

#include "base/plat.h"
#include "store/extra.h"

enum { CUT_MS_MAX = 1000 }; /* the thread also has to watch the disk; the next purge continues */

void zk_spared_reset(zk_spared_t *spared)
{
    memset(spared->taken, 0, sizeof(spared->taken));
    spared->files = 0;
}

bool zk_spared_lacks_room(const zk_spared_t *spared)
{
    bool lacks = spared->files > ZK_SPARED_FILES_MAX;

    for (int disk = 0; disk < ZK_SPARED_DISKS; disk++)
        lacks |= spared->taken[disk].bytes * ZK_SPARED_ROOM_MULTIPLE > spared->room[disk].bytes ||
                 spared->taken[disk].inodes * ZK_SPARED_ROOM_MULTIPLE > spared->room[disk].inodes;
    return lacks && spared->files > 0;
}

/* Count AMOUNT on the disk WHERE as spared or, if IS_FREED, as room instead. */
static void count(zk_spared_t *spared, zk_spared_disk_t where, zk_disk_amount_t amount, bool is_freed)
{
    const int sign = is_freed ? -1 : 1;

    spared->files += sign * amount.inodes;
    for (zk_spared_disk_t disk = 0; disk < ZK_SPARED_DISKS; disk++) {
        if (disk != where && !spared->is_one_disk)
            continue;
        spared->taken[disk].bytes += sign * amount.bytes;
        spared->taken[disk].inodes += sign * amount.inodes;
        spared->room[disk].bytes += is_freed ? amount.bytes : 0;
        spared->room[disk].inodes += is_freed ? amount.inodes : 0;
    }
}

/* Count the old files on DISK as spared.  Returns what removing each of them would free. */
static const zk_disk_amount_t *measure(zk_spared_t *spared, const zk_old_files_t *old, zk_spared_disk_t disk,
                                       apr_pool_t *scratch)
{
    const zk_data_file_t *files = disk == ZK_SPARED_LOGS ? old->logs : old->snapshots;
    const size_t files_count = disk == ZK_SPARED_LOGS ? old->logs_count : old->snapshots_count;
    zk_disk_amount_t *amounts = apr_pcalloc(scratch, (files_count + 1) * sizeof(*amounts));

    for (size_t i = 0; i < files_count; i++) {
        if (files[i].zxid > old->kept_zxid)
            amounts[i] = (zk_disk_amount_t){zk_store_disk_bytes(files[i].path, scratch), 1};
        count(spared, disk, amounts[i], false);
    }
    count(spared, disk, old->superseded[disk], false);
    return amounts;
}

static void cut_padding(zk_spared_t *spared, const zk_old_files_t *old, apr_pool_t *pool)
{
    const int64_t until_ms = plat_monotonic_ms() + CUT_MS_MAX;
    apr_pool_t *scratch;

    apr_pool_create_ex(&scratch, pool, zk_pool_abort, NULL);
    for (size_t i = 0; i < old->logs_count; i++) {
        if (old->logs[i].zxid <= spared->cut_zxid || old->logs[i].zxid <= old->foreign_zxid)
            continue;
        zk_extra_cut_padding(&old->logs[i], scratch);
        apr_pool_clear(scratch);
        spared->cut_zxid = old->logs[i].zxid;
        if (plat_monotonic_ms() >= until_ms)
            break;
    }
    apr_pool_destroy(scratch);
}

/* True if the history from the snapshot with the index NEXT on is long enough. */
static bool is_long_enough(const zk_old_files_t *old, size_t next)
{
    if (old->snapshots[0].zxid <= old->foreign_zxid || (old->logs_count > 0 && old->logs[0].zxid <= old->foreign_zxid))
        return false;
    return apr_time_as_msec(old->snapshots[next].mtime) < plat_wall_ms() - ZK_SPARED_MS;
}

int64_t zk_spared_choose(zk_spared_t *spared, const zk_old_files_t *old, apr_pool_t *scratch)
{
    const zk_disk_amount_t *snapshots, *logs;
    int64_t oldest = 0;
    size_t log = 0;

    if (spared->room[ZK_SPARED_LOGS].bytes > 0)
        cut_padding(spared, old, scratch);
    snapshots = measure(spared, old, ZK_SPARED_SNAPSHOTS, scratch);
    logs = measure(spared, old, ZK_SPARED_LOGS, scratch);
    for (size_t next = 0; zk_spared_lacks_room(spared) || is_long_enough(old, next); next++) {
        if (next == old->snapshots_count) {
            zk_spared_reset(spared);
            return INT64_MAX;
        }
        oldest = old->snapshots[next].zxid;
        if (next > 0)
            count(spared, ZK_SPARED_SNAPSHOTS, snapshots[next - 1], true);
        for (zk_spared_disk_t disk = 0; next == 1 && disk < ZK_SPARED_DISKS; disk++)
            count(spared, disk, old->superseded[disk], true);
        for (; log < old->logs_count && old->logs[log + 1].zxid <= oldest; log++)
            count(spared, ZK_SPARED_LOGS, logs[log], true);
    }
    return oldest;
}
