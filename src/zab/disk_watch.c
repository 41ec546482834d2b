/* disk_watch.c -- notices that this server's disk hangs, so that the others go on without it.
 *
 * A leader commits with the acks of its followers, but it cannot read its log for a learner, and what waits for its
 * disk takes memory.  It gets as long as it gives a follower for an ack, syncLimit, and then steps down.  No role
 * begins before the disk has done its work (roles.c), so the server stays out until then. */
#include "base/mutation.h"
#include "zab/machine.h"

void zk_disk_watch_tick(zk_zab_t *zab)
{
    const zk_history_t *history = &zab->history;
    bool waits = history->durable < history->logged || zab->saves_pending > 0;

    if (!waits || history->durable != zab->disk_position)
        zab->disk_moved_ms = zab->now_ms;
    zab->disk_position = history->durable;
}

bool zk_disk_watch_hangs(const zk_zab_t *zab)
{
    return zab->now_ms - zab->disk_moved_ms > zk_machine_ms(zab, zab->options.sync_limit);
}

bool zk_disk_watch_ends_lead(const zk_zab_t *zab)
{
    bool others[ZK_VOTERS_MAX];
    int32_t i;

    if (!zk_disk_watch_hangs(zab) || ZK_MUTATION(hung_leader_stays))
        return false;
    for (i = 0; i < zab->voters.count; i++)
        others[i] = zab->voters.sids[i] != zab->options.self;
    return zk_voters_reached(&zab->voters, others);
}
