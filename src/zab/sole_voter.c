/* sole_voter.c -- lets one of two voters go on without the other, when an oracle says so.
 *
 * Two voters are a quorum only together.  With an oracle, which is asked outside of this module, one of
 * them may lead alone while the other one is away:
 *
 *   LOOKING      the oracle grants it, and the other voter has been silent for a while   [elect]
 *   LEADING      its own ack is a quorum until the other voter has its history           [decides]
 *   the other    follows a server that says it leads, though no quorum of votes confirms it [election.c]
 *
 * Invariants
 *   1. A transaction committed by one voter alone is of an epoch that the other one has not entered: a
 *      leader that loses the other voter begins a new epoch.
 *   2. A server without a state never leads alone.
 *   3. One voter alone cannot change who the voters are.
 *
 * This server cannot find out whether the other voter leads as well, or has transactions that are
 * missing here.  So the oracle must grant only one of them, and never one that was away while the
 * other went on alone.  If it does otherwise, the servers notice their different histories when
 * they meet, unless the later epoch began after the earlier one's transactions; then those are
 * lost.
 *
 * Facts: upstream QuorumOracleMaj.java, FastLeaderElection.java, Leader.java. */
#include "base/log.h"
#include "membership/quorum.h"
#include "zab/machine.h"

enum { SILENT_NOTIFICATIONS = 2 };

static bool is_allowed(const zk_zab_t *zab)
{
    const zk_server_list_t *servers = zab->voters.servers;
    const zk_server_list_t *next = zab->voters.next;

    return zab->is_granted && zab->may_vote && servers->voters_count == 2 &&
           !servers->is_hierarchical && zk_quorum_place(servers, zab->options.self) >= 0 &&
           (next == NULL || zk_quorum_is_same(servers, next));
}

void zk_sole_voter_elect(zk_zab_t *zab)
{
    /* A server that has served knows what was committed until then, and need not wait long.  After a
     * start the other voter may have newer transactions. */
    int64_t wait_ms = zab->has_served
                          ? SILENT_NOTIFICATIONS * (int64_t)zab->options.notification_min_ms
                          : zk_machine_ms(zab, zab->options.init_limit);
    zk_vote_t vote;

    if (!is_allowed(zab) || (zk_machine_is_new(zab) && zab->standing != ZK_ZAB_RESTORED) ||
        zk_election_heard(zab->election) > 1 ||
        zab->now_ms - zab->look_began_ms < wait_ms || zk_election_is_decided(zab->election, &vote))
        return;
    zk_warn("The oracle lets this server lead without the other voter. What that one has committed "
            "alone is lost");
    zab->is_sole = true;
    zk_election_appoint(zab->election, zab->options.self, zab->now_ms);
}

bool zk_sole_voter_decides(const zk_zab_t *zab)
{
    size_t i;

    if (!zab->is_sole || !is_allowed(zab))
        return false;
    for (i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];

        if (!peer->is_gone && !peer->is_observer && peer->stage > ZK_PEER_OPENED &&
            zk_voters_place(&zab->voters, peer->sid) >= 0)
            return peer->stage < ZK_PEER_ACKED;
    }
    /* The other voter is gone.  If it was told the epoch, it may have entered it. */
    return !zab->lead.is_epoch_told;
}

bool zk_sole_voter_is_refused(const zk_zab_t *zab, const zk_quorum_packet_t *packet)
{
    int64_t last = zk_zab_last_logged(zab);

    return zab->options.has_oracle && zab->may_vote && packet->type == ZK_PACKET_SNAP &&
           zab->learner.repeats_epoch && zk_zxid_epoch(last) == zab->learner.epoch &&
           zk_zxid_counter(last) != 0 && last > packet->zxid;
}
