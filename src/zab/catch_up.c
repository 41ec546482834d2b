/* catch_up.c -- sends a learner the transactions that were committed while it received and loaded a snapshot.
 *
 *   SNAPSHOT --- the stream is sent ---> [LOADING --- the learner reports that it has loaded it --->] CATCHING_UP
 *   CATCHING_UP --- a part of the log is sent and has drained ---> CATCHING_UP
 *   CATCHING_UP --- the rest is in memory: NEWLEADER ---> WAIT_NEWLEADER
 *
 * The learner is not part of the broadcast meanwhile.  The leader keeps only the last zxid that it has sent, so a slow
 * learner costs no memory, and only silence drops it.  The learner joins if its link is faster than the writes.
 *
 * A proposal leaves the history in memory only when it is durable, and a read that reaches the end of the log is
 * reported in order with syncs.  So such a part always reaches the history.
 *
 * ZooKeeper and earlier releases do not report their load.  They are sent the transactions at once. */
#include <inttypes.h>

#include "base/log.h"
#include "base/mutation.h"
#include "base/status.h"
#include "zab/machine.h"

/* A part is in memory several times on its way, and the history and the broadcast must fit behind the last one. */
enum { PARTS_PER_LINK = 8 };

static int64_t part_bytes(const zk_zab_t *zab)
{
    return zab->options.link_bytes_max / PARTS_PER_LINK + 1;
}

/* Send the rest and NEWLEADER if all of it is in memory. */
static bool finish(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    if (peer->last_zxid < zab->history.base)
        return false;
    zk_sync_send_rest(zab, peer, zk_zab_history_above(&zab->history, peer->last_zxid), outputs);
    peer->deadline_tick = zab->lead.tick + zab->options.init_limit + zab->options.sync_limit;
    return true;
}

static void advance(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    zk_zab_output_t *read;

    peer->stage = ZK_PEER_CATCHING_UP;
    if (finish(zab, peer, outputs))
        return;
    read = zk_zab_output(outputs, ZK_ZAB_READ_LOG);
    read->link = peer->link;
    read->zxid = peer->last_zxid;
    read->length = (size_t)part_bytes(zab);
    peer->is_reading = true;
}

void zk_catch_up_snapshot_sent(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    if (peer->stage != ZK_PEER_SNAPSHOT)
        return;
    peer->stage = ZK_PEER_LOADING;
    if ((peer->features & ZK_ZAB_FEATURE_JOIN) == 0 || ZK_MUTATION(loading_is_silence))
        advance(zab, peer, outputs);
}

void zk_catch_up_reported(zk_zab_t *zab, zk_peer_t *peer, int64_t zxid, zk_zab_outputs_t *outputs)
{
    if (peer->stage == ZK_PEER_LOADING && zxid != ZK_ZAB_LOADING)
        advance(zab, peer, outputs);
}

void zk_catch_up_drained(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    if (peer->stage == ZK_PEER_CATCHING_UP && !peer->is_reading)
        advance(zab, peer, outputs);
}

void zk_catch_up_log_read(zk_zab_t *zab, zk_peer_t *peer, const zk_zab_log_part_t *part, zk_zab_outputs_t *outputs)
{
    size_t sent = 0;

    ZK_ASSERT(peer->stage == ZK_PEER_CATCHING_UP);
    if (!peer->is_reading)
        return;
    peer->is_reading = false;
    while (part != NULL && part->usable && sent < part->count && part->zxids[sent] <= zab->history.base &&
           zk_zxid_epoch(part->zxids[sent]) == zab->lead.epoch &&
           zk_zxid_is_next(peer->last_zxid, part->zxids[sent], zab->options.first_counter)) {
        peer->last_zxid = part->zxids[sent];
        zk_sync_send_committed(peer, peer->last_zxid, part->payloads[sent++], outputs);
    }
    if (sent == 0) {
        zk_warn("The log no longer has the transactions after 0x%" PRIx64 " for server %" PRId64
                ": it will get another snapshot", (uint64_t)peer->last_zxid, peer->sid);
        zk_leader_drop(zab, peer, outputs);
    } else if (!finish(zab, peer, outputs)) {
        outputs->items[outputs->count - 1].tells_drained = true;
    }
}

int64_t zk_zab_catch_up_zxid(const zk_zab_t *zab)
{
    int64_t oldest = 0;

    for (size_t i = 0; i < zab->lead.count; i++) {
        const zk_peer_t *peer = zab->lead.peers[i];

        if (!peer->is_gone && peer->stage >= ZK_PEER_SNAPSHOT && peer->stage <= ZK_PEER_CATCHING_UP &&
            (oldest == 0 || peer->last_zxid < oldest))
            oldest = peer->last_zxid;
    }
    return oldest;
}

/* ---- the learner's side ---- */

void zk_catch_up_report(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_learner_t *learner = &zab->learner;

    if (learner->stage != ZK_LEARNER_SYNCING || (learner->features & ZK_ZAB_FEATURE_JOIN) == 0)
        return;
    learner->next_report_ms = zab->now_ms + zab->options.tick_ms / 2;
    zk_learner_send(zab, ZK_PACKET_PING, zab->is_reloading ? ZK_ZAB_LOADING : zk_zab_last_logged(zab), ZK_STR_NULL,
                    outputs);
}

uint64_t zk_zab_encode_loading(const zk_zab_t *zab, zk_buffer_t *packet)
{
    zk_zab_outputs_t outputs = {.bytes = packet};

    if (!zab->is_reloading || (zab->learner.features & ZK_ZAB_FEATURE_JOIN) == 0)
        return 0;
    (void)zk_machine_encode(&outputs, ZK_PACKET_PING, ZK_ZAB_LOADING, ZK_STR_NULL);
    return zab->learner.link;
}

bool zk_zab_is_behind(const zk_zab_t *zab)
{
    const zk_zab_history_t *history = &zab->history;

    if (zab->is_reloading)
        return (int64_t)zk_buffer_size(&zab->learner.deferred) > part_bytes(zab);
    return zab->phase == ZK_ZAB_SYNCHRONIZATION && history->delivered < history->committed &&
           history->delivered < history->logged &&
           history->pushed_bytes - zk_zab_history_at(history, history->delivered)->bytes_before > part_bytes(zab);
}
