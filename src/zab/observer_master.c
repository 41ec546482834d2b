/* observer_master.c -- lets observers follow this follower instead of the leader.
 *
 * With observerMasterPort set, a follower that serves listens on that port, and treats the observers
 * that connect as a leader treats its own: the code for learners is the leader's, and its state
 * `zab->lead`, which a follower does not use otherwise.  What differs:
 *
 *   the epoch is the leader's, so the follower does not collect ACKEPOCH from a quorum
 *   only OBSERVERINFO is accepted: a follower cannot count acks
 *   a txn goes to the observers when the leader's COMMIT comes
 *   an observer that has more of this epoch than was committed here waits for those commits
 *
 * Requests, sessions and syncs of observers are passed on by the replica (observer_requests.c).  When
 * the follower leaves its role, its observers are disconnected.
 *
 * Facts: upstream ObserverMaster.java, Follower.java; docs/developing/quorum-protocol.md. */
#include "base/log.h"
#include "zab/machine.h"

void zk_observer_master_begin(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_leader_t *lead = &zab->lead;

    ZK_ASSERT(zk_machine_learns(zab) && zab->is_serving && !zab->is_observer_master);
    if (!zab->options.observer_masters || zab->state != ZK_SERVER_FOLLOWING)
        return;
    zk_leader_reset(zab);
    lead->epoch = zab->learner.epoch;
    lead->is_epoch_chosen = lead->is_epoch_fixed = lead->is_elected = true;
    lead->last_proposed = zk_zab_last_committed(zab);
    zab->is_observer_master = true;
    zk_zab_output(outputs, ZK_ZAB_LISTEN)->for_observers = true;
}

void zk_observer_master_end(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    if (!zab->is_observer_master)
        return;
    zk_leader_end(zab, outputs);
    zab->is_observer_master = false;
}

bool zk_observer_master_has(const zk_zab_t *zab, const zk_zab_event_t *event)
{
    return zab->is_observer_master &&
           (event->type == ZK_ZAB_PEER_OPENED || zk_leader_find(zab, event->link) != NULL);
}

void zk_observer_master_tick(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    if (zab->is_observer_master)
        zk_leader_tend(zab, outputs);
}
