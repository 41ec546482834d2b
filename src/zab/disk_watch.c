/* disk_watch.c -- notices that this server's disk hangs or is slow, so that the others go on without it.
 *
 * A leader commits with the acks of its followers, but it cannot read its log for a learner, what waits for its disk
 * takes memory, and writes stop with the next follower that fails.  A voter times two probes over and over: how long
 * the newest proposal takes to its own disk, and how long to the disks of a quorum without it.
 *
 *   its disk   when
 *   hangs      it finishes nothing for disk_timeout_ms, while the others finish later proposals, each in a quarter of
 *              that time; or it finishes nothing for sync_limit, whatever the others do
 *   is slow    for five times disk_timeout_ms it takes ten times as long as the others, and a twentieth of
 *              disk_timeout_ms at least
 *
 * These states are reported to operators.  A pause of this process is not counted.
 *
 * A former leader needs its disk to rejoin (roles.c), and serves no clients until then.  So a leader gives up its role
 * only if the connected voters are a quorum without it.  It then hands over when the records that wait for its disk
 * reach their memory limit, and steps down when the disk has finished nothing for sync_limit.
 *
 * With a disk_timeout_ms of 0, only the sync_limit rule applies.  The probes still run, because the timeouts of
 * silence.c and handover.c depend on the write latency. */
#include <inttypes.h>

#include "base/log.h"
#include "base/mutation.h"
#include "zab/lost_log.h"
#include "zab/machine.h"

enum {
    STEP_MS_MAX = 100, /* twice the time between ticks: what lasts longer is a pause of this process */
    PROBE_PAUSE_MS = 20,
    OUTLIER_MS = 30000, /* for how long a single slow write counts if no other write follows */
    EPOCH_SYNCS = 8,    /* in a row, until a server serves in a new epoch */
    HUNG_FACTOR = 4,
    SLOW_FACTOR = 10,
    SLOW_TIMEOUTS = 5
};

/* ---- without a comparison ---- */

static bool has_work(const zk_zab_t *zab)
{
    return zab->history.durable < zab->history.logged || zab->saves_pending > 0;
}

void zk_disk_watch_tick(zk_zab_t *zab)
{
    const zk_zab_history_t *history = &zab->history;

    if (!has_work(zab) || history->durable != zab->disk_position)
        zab->disk_moved_ms = zab->now_ms;
    zab->disk_position = history->durable;
}

bool zk_disk_watch_hangs(const zk_zab_t *zab)
{
    return has_work(zab) && zab->now_ms - zab->disk_moved_ms > zk_machine_ms(zab, zab->options.sync_limit);
}

bool zk_disk_watch_is_dispensable(const zk_zab_t *zab)
{
    bool others[ZK_VOTERS_MAX] = {false};

    for (size_t i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];
        int32_t place = zk_voters_place(&zab->voters, peer->sid);

        if (place >= 0 && !peer->is_gone && !peer->is_observer && peer->stage >= ZK_PEER_WAIT_EPOCH)
            others[place] = true;
    }
    return zk_voters_reached(&zab->voters, others) || ZK_MUTATION(needed_leader_leaves);
}

/* A leader that does not serve yet has nothing to lose. */
bool zk_disk_watch_ends_lead(const zk_zab_t *zab)
{
    return zk_disk_watch_hangs(zab) && (!zab->is_serving || zk_disk_watch_is_dispensable(zab)) &&
           !ZK_MUTATION(hung_leader_stays);
}

/* ---- probes ---- */

/* Has a quorum without this server ZXID on disk?  A follower knows that by a commit that did not wait for it. */
static bool others_have(const zk_zab_t *zab, int64_t zxid)
{
    bool agrees[ZK_VOTERS_MAX] = {};
    int32_t i;

    if (zab->state != ZK_SERVER_LEADING)
        return zk_zab_last_committed(zab) >= zxid;
    for (i = 0; i < zab->voters.count; i++)
        agrees[i] = zab->voters.sids[i] != zab->options.self && zab->lead.acked[i] >= zxid;
    return zk_voters_reached(&zab->voters, agrees);
}

static void time_others(zk_zab_t *zab)
{
    zk_disk_watch_t *watch = &zab->disk_watch;
    int64_t last = zk_zab_last_logged(zab);

    if (watch->others.zxid != 0) {
        if (watch->running_ms - watch->others.began_ms > watch->others_worst_ms)
            watch->others_worst_ms = watch->running_ms - watch->others.began_ms;
        if (!others_have(zab, watch->others.zxid))
            return;
        watch->others_done = watch->others;
        watch->others.zxid = 0;
    }
    if (last > watch->others_done.zxid && watch->running_ms - watch->others.began_ms >= PROBE_PAUSE_MS)
        watch->others = (zk_disk_probe_t){last, watch->running_ms};
}

/* Has our own probe, which is TOOK_MS old, taken FACTOR times as long as any of the others meanwhile? */
static bool is_outrun(const zk_disk_watch_t *watch, int64_t took_ms, int64_t factor)
{
    return (watch->others_done.zxid >= watch->own.zxid && took_ms >= factor * watch->others_worst_ms) ||
           ZK_MUTATION(disks_not_compared);
}

/* Our own probe is on disk.  Slow ones add their time up, and the rest take twice as much away. */
static void count_probe(zk_zab_t *zab)
{
    zk_disk_watch_t *watch = &zab->disk_watch;
    int64_t timeout_ms = zab->options.disk_timeout_ms, least_ms = timeout_ms / 20;
    int64_t took_ms = watch->running_ms - watch->own.began_ms;
    int64_t weight_ms = took_ms < least_ms ? least_ms : took_ms > timeout_ms / 2 ? timeout_ms / 2 : took_ms;
    bool was_slow = watch->is_slow;

    watch->repeated_write_ms = took_ms < watch->write_ms ? took_ms : watch->write_ms;
    watch->write_ms = took_ms;
    watch->slow_ms += took_ms >= least_ms && is_outrun(watch, took_ms, SLOW_FACTOR) ? weight_ms : -2 * weight_ms;
    if (watch->slow_ms <= 0 || watch->slow_ms >= SLOW_TIMEOUTS * timeout_ms) {
        watch->is_slow = watch->slow_ms > 0;
        watch->slow_ms = watch->is_slow ? SLOW_TIMEOUTS * timeout_ms : 0;
    }
    if (watch->is_slow && !was_slow)
        zk_warn("The disk of this server stays far slower than those of the other voters: a write took %" PRId64
                " ms here and %" PRId64 " ms there",
                took_ms, watch->others_worst_ms);
    watch->own.zxid = 0;
}

/* An unfinished write is the only sign of a disk that has just become slow. */
int64_t zk_disk_watch_write_ms(const zk_zab_t *zab)
{
    const zk_disk_watch_t *watch = &zab->disk_watch;
    int64_t age_ms = watch->running_ms - watch->own.began_ms;

    if (watch->own.zxid != 0)
        return age_ms > watch->write_ms && !ZK_MUTATION(unfinished_write_ignored) ? age_ms : watch->write_ms;
    return age_ms > OUTLIER_MS && !ZK_MUTATION(slow_write_never_expires) ? watch->repeated_write_ms : watch->write_ms;
}

/* A leader counts only repeated slow writes.  The next quorum does not need its disk, and a single hang often precedes
 * the failure of the whole machine. */
int64_t zk_disk_watch_epoch_ms(const zk_zab_t *zab)
{
    bool is_leader = zab->state == ZK_SERVER_LEADING && !ZK_MUTATION(leaders_outlier_delays_failover);

    return EPOCH_SYNCS * (is_leader ? zab->disk_watch.repeated_write_ms : zk_disk_watch_write_ms(zab));
}

static bool blocks_commits(const zk_zab_t *zab)
{
    return zab->state == ZK_SERVER_LEADING && zab->history.committed < zab->history.tail &&
           zk_broadcast_waits_for_disk(zab);
}

/* Have the others written while our disk did not?  Their write of our probe does not show it: a disk that all share
 * may have stopped just after that.  No later proposal may come once commits wait for our disk. */
static bool others_went_on(const zk_zab_t *zab)
{
    const zk_disk_watch_t *watch = &zab->disk_watch;

    return watch->others_done.began_ms - watch->moved_ms >= zab->options.disk_timeout_ms / 4 || blocks_commits(zab) ||
           ZK_MUTATION(one_write_shows_hang);
}

static void time_own(zk_zab_t *zab)
{
    zk_disk_watch_t *watch = &zab->disk_watch;
    int64_t still_ms = watch->running_ms - watch->moved_ms;

    if (watch->own.zxid != 0 && zk_zab_last_durable(zab) >= watch->own.zxid)
        count_probe(zab);
    if (watch->own.zxid == 0 && watch->others.zxid > zk_zab_last_durable(zab)) {
        watch->own = watch->others;
        watch->others_worst_ms = 0;
    }
    if (zab->options.disk_timeout_ms <= 0)
        return;
    if (watch->own.zxid == 0 || watch->is_hung || still_ms < zab->options.disk_timeout_ms ||
        !is_outrun(watch, still_ms, HUNG_FACTOR) || !(others_went_on(zab) || ZK_MUTATION(disks_not_compared)))
        return;
    watch->is_hung = true;
    zk_warn("The disk of this server has finished no write for %" PRId64 " ms, while those of the other voters have",
            still_ms);
}

/* ---- consequences ---- */

/* handover.c limits these handovers, because the load of leading may be the cause.  A hung disk is exempt. */
static void hand_over(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    bool is_hung = zab->disk_watch.is_hung && !ZK_MUTATION(limit_blocks_commits);

    if (zab->options.disk_timeout_ms <= 0 || zk_disk_watch_lag_ms(zab) < zab->options.disk_timeout_ms / 20)
        return; /* a burst of large writes can reach a small limit even on a fast disk */
    if ((blocks_commits(zab) || ZK_MUTATION(harmless_disk_ends_lead)) &&
        (is_hung || zk_handover_wait_ms(zab, ZK_HANDOVER_SLOW_DISK) == 0) && zk_disk_watch_is_dispensable(zab) &&
        zk_handover_refusal(zab, ZK_HANDOVER_ANY) == ZK_HANDOVER_POSSIBLE && !ZK_MUTATION(slow_leader_keeps_role))
        zk_handover_begin(zab, ZK_HANDOVER_ANY, ZK_HANDOVER_SLOW_DISK, outputs);
}

void zk_disk_watch_begin(zk_zab_t *zab)
{
    zk_disk_watch_t *watch = &zab->disk_watch;

    watch->own.zxid = watch->others.zxid = 0;
    watch->others_done = (zk_disk_probe_t){zk_zab_last_logged(zab), 0};
    if (zab->state != ZK_SERVER_FOLLOWING) { /* an operator may have chosen this leader nevertheless */
        watch->slow_ms = 0;
        watch->is_slow = false;
    }
}

void zk_disk_watch_progress(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_disk_watch_t *watch = &zab->disk_watch;
    const zk_zab_history_t *history = &zab->history;
    int64_t step_ms = zab->now_ms - watch->counted_ms;

    if (zab->options.is_alone)
        return;
    watch->running_ms += step_ms < STEP_MS_MAX || ZK_MUTATION(pause_counts_for_disk) ? step_ms : STEP_MS_MAX;
    watch->counted_ms = zab->now_ms;
    if (history->durable == history->logged || history->durable != watch->position) {
        watch->position = history->durable;
        watch->moved_ms = watch->running_ms;
        watch->is_hung = false;
    }
    if (!zab->is_serving || zab->state == ZK_SERVER_OBSERVING)
        return;
    time_others(zab);
    time_own(zab);
    if (zab->state == ZK_SERVER_LEADING)
        hand_over(zab, outputs);
}

zk_disk_health_t zk_disk_watch_health(const zk_zab_t *zab)
{
    if (zab->options.is_alone)
        return ZK_DISK_HEALTH_GOOD;
    if (zab->disk_watch.is_hung || zk_disk_watch_hangs(zab) || zk_zab_is_log_blocked(zab))
        return ZK_DISK_HEALTH_HUNG;
    return zab->disk_watch.is_slow ? ZK_DISK_HEALTH_SLOW : ZK_DISK_HEALTH_GOOD;
}

int64_t zk_disk_watch_lag_ms(const zk_zab_t *zab)
{
    const zk_disk_watch_t *watch = &zab->disk_watch;
    const zk_disk_probe_t *probe = watch->own.zxid != 0 ? &watch->own : &watch->others_done;
    int64_t age_ms = watch->running_ms - probe->began_ms;

    if (probe->zxid <= zk_zab_last_durable(zab))
        return 0;
    return age_ms > watch->write_ms ? age_ms : watch->write_ms;
}
