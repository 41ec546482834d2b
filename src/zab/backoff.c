/* backoff.c -- lengthens the leader timeout after a fast failover, so that repeated stalls cost only one election.
 *
 * A stalled leader looks like an unreachable one until it returns, and whatever stalled it may stall its successor too.
 * So for one syncLimit after a fast failover the timeout is syncLimit, as in ZooKeeper.  If the old leader returns in
 * that time, the election was needless, and the timeout becomes twice its silence until the stalls have stopped.
 *
 * The backoff is local.  The followers renew each other's leases while it delays an election (witness.c). */
#include "zab/backoff.h"

#include <inttypes.h>

#include "base/log.h"
#include "base/mutation.h"

enum { LEARNED_FOR_MS = 10 * 60 * 1000 };

void zk_backoff_leave(zk_backoff_t *backoff, int64_t leader, int64_t silent_ms, int64_t limit_ms, int64_t now_ms)
{
    backoff->limit_ms = limit_ms;
    backoff->suspect = leader;
    backoff->silent_since_ms = now_ms - silent_ms;
    backoff->undecided_until_ms = now_ms + limit_ms;
}

void zk_backoff_heard(zk_backoff_t *backoff, int64_t sid, int64_t now_ms)
{
    int64_t stall_ms = now_ms - backoff->silent_since_ms;

    if (sid != backoff->suspect || now_ms >= backoff->undecided_until_ms)
        return;
    backoff->undecided_until_ms = 0;
    backoff->learned_ms = 2 * stall_ms < backoff->limit_ms ? 2 * stall_ms : backoff->limit_ms;
    backoff->learned_until_ms = now_ms + LEARNED_FOR_MS;
    zk_warn("Former leader %" PRId64 " was unresponsive for %" PRId64 " ms: the leader timeout is %" PRId64
            " ms until no leader has stalled for 10 minutes",
            sid, stall_ms, backoff->learned_ms);
}

void zk_backoff_extend(zk_backoff_t *backoff, int64_t now_ms)
{
    if (now_ms < backoff->learned_until_ms)
        backoff->learned_until_ms = now_ms + LEARNED_FOR_MS;
}

int64_t zk_backoff_timeout_ms(const zk_backoff_t *backoff, int64_t now_ms)
{
    if (now_ms < backoff->undecided_until_ms && !ZK_MUTATION(no_backoff_before_return))
        return backoff->limit_ms;
    return now_ms < backoff->learned_until_ms && !ZK_MUTATION(stall_is_forgotten) ? backoff->learned_ms : 0;
}
