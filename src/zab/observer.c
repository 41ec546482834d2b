/* observer.c -- handles the packets that observers, learners without a vote, receive, and chooses the
 * server that an observer follows.
 *
 * An observer receives a proposal once, when it is committed: INFORM replaces PROPOSAL and COMMIT.
 * It acks NEWLEADER and UPTODATE, never a proposal, and counts in no quorum. Its log only makes a
 * restart faster, so it is optional.  During synchronisation learners of both kinds accept both
 * forms, because leaders send observers their history as PROPOSAL and COMMIT, and other observers'
 * masters send it as INFORM.
 *
 * With observerMasterPort set, an observer follows a follower, to take load off the leader.  Each
 * time it connects it chooses another one, and the leader only after it has tried them all.  A leader that has just
 * been replaced is not its first choice, because it may be unreachable.
 *
 * Facts: upstream Observer.java; docs/developing/quorum-protocol.md. */
#include "base/log.h"
#include "base/mutation.h"
#include "base/status.h"
#include "zab/machine.h"

enum { DESIGNATED_LEADER_BYTES = 8 };

void zk_observer_choose_master(zk_zab_t *zab)
{
    const zk_server_list_t *servers = zab->voters.servers;
    int32_t followers = servers->voters_count - (zk_quorum_place(servers, zab->leader_sid) >= 0);
    zk_learner_t *learner = &zab->learner;

    ZK_ASSERT(zk_machine_learns(zab) && learner->stage == ZK_LEARNER_CONNECTING);
    learner->master = zab->leader_sid;
    learner->is_through_follower =
        zab->options.observer_masters && zab->options.is_observer && zab->masters_tried < followers;
    if (!learner->is_through_follower) {
        zab->masters_tried = 0;
        return;
    }
    zab->masters_tried++;
    while (learner->master == zab->leader_sid ||
           (learner->master == zab->former_leader && zab->masters_tried == 1 && followers > 1 &&
            !ZK_MUTATION(observer_tries_former_leader)))
        learner->master =
            servers->voters[zab->next_master++ % (uint32_t)servers->voters_count]->sid;
    zk_info("Observing server %" PRId64 ", which follows leader %" PRId64, learner->master,
            zab->leader_sid);
}

void zk_observer_inform(zk_zab_t *zab, const zk_quorum_packet_t *packet, zk_zab_outputs_t *outputs)
{
    zk_zab_history_t *history = &zab->history;
    zk_str_t payload = packet->data;

    if (packet->type == ZK_PACKET_INFORM_AND_ACTIVATE) {
        if (zk_str_size(payload) < DESIGNATED_LEADER_BYTES) {
            zk_error("INFORMANDACTIVATE without a leader: the link ends");
            zk_machine_leave(zab, outputs);
            return;
        }
        payload = zk_str_n(payload.data + DESIGNATED_LEADER_BYTES,
                           zk_str_size(payload) - DESIGNATED_LEADER_BYTES);
    }
    if (history->committed != history->tail) {
        zk_error("INFORM while a proposal waits for its COMMIT: the link ends");
        zk_machine_leave(zab, outputs);
        return;
    }
    if (!zk_learner_take(zab, packet->zxid, payload, outputs))
        return;
    history->committed = history->tail;
    if (packet->type == ZK_PACKET_INFORM_AND_ACTIVATE)
        zk_reconfig_follow(zab, packet->zxid, packet->data, outputs);
}
