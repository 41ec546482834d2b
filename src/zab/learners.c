/* learners.c -- tells how far the learners of a leader are behind it, and whether its quorum is at risk. */
#include "zab/machine.h"

/* The proposals that PEER has not acknowledged. */
static int64_t lag_of(const zk_peer_t *peer)
{
    if (peer->watched_zxid == 0)
        return 0;
    /* What it got before it was in sync needs no ack, so its last ack may be old. */
    return peer->sent_zxid -
           (peer->acked >= peer->watched_zxid - 1 ? peer->acked : peer->watched_zxid - 1);
}

void zk_zab_visit_learners(const zk_zab_t *zab,
                           void (*visit)(void *baton, const zk_zab_learner_t *learner), void *baton)
{
    size_t i;

    if (zab->state != ZK_SERVER_LEADING)
        return;
    for (i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];
        zk_zab_learner_t learner = {.sid = peer->sid,
                                    .is_observer = peer->is_observer,
                                    .is_synced = peer->stage == ZK_PEER_SERVED,
                                    .lag_txns = -1,
                                    .link = peer->link,
                                    .is_receiving = peer->stage == ZK_PEER_SNAPSHOT,
                                    .is_loading = peer->stage == ZK_PEER_LOADING};

        if (peer->is_gone || peer->stage < ZK_PEER_WAIT_EPOCH)
            continue;
        if (learner.is_synced && !peer->is_observer) {
            learner.lag_txns = lag_of(peer);
            learner.lag_ms = peer->watched_zxid == 0 ? 0 : zab->now_ms - peer->watched_ms;
        }
        if (peer->stage == ZK_PEER_CATCHING_UP) {
            int64_t last = zk_zab_last_committed(zab);

            learner.unsent_txns =
                zk_zxid_epoch(last) == zk_zxid_epoch(peer->last_zxid) ? last - peer->last_zxid : zk_zxid_counter(last);
        }
        visit(baton, &learner);
    }
}

bool zk_zab_next_learner(const zk_zab_t *zab, size_t *index, int64_t *sid, uint64_t *link, uint32_t *features)
{
    if (zab->state != ZK_SERVER_LEADING && !zab->is_observer_master)
        return false;
    while (*index < zab->lead.count) {
        const zk_peer_t *peer = zab->lead.peers[(*index)++];

        if (peer->is_gone || peer->stage != ZK_PEER_SERVED)
            continue;
        *sid = peer->sid;
        *link = peer->link;
        *features = peer->features;
        return true;
    }
    return false;
}

bool zk_zab_find_learner(const zk_zab_t *zab, int64_t sid, uint64_t *link, uint32_t *features)
{
    size_t index = 0;
    int64_t found;

    while (zk_zab_next_learner(zab, &index, &found, link, features))
        if (found == sid)
            return true;
    return false;
}

bool zk_zab_is_at_risk(const zk_zab_t *zab)
{
    bool agrees[ZK_VOTERS_MAX] = {false};
    int32_t own = zk_voters_place(&zab->voters, zab->options.self);
    size_t i;

    if (zab->state != ZK_SERVER_LEADING)
        return false;
    if (own >= 0)
        agrees[own] = true;
    for (i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];
        int32_t place = zk_voters_place(&zab->voters, peer->sid);

        if (place >= 0 && !peer->is_gone && !peer->is_observer && peer->stage == ZK_PEER_SERVED)
            agrees[place] = true;
    }
    for (i = 0; i < ZK_VOTERS_MAX; i++) {
        bool is_needed;

        if (!agrees[i])
            continue;
        agrees[i] = false;
        is_needed = !zk_voters_reached(&zab->voters, agrees);
        agrees[i] = true;
        if (is_needed)
            return true;
    }
    return false;
}
