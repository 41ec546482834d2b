/* catch_up.c -- sends a learner the committed transactions that it lacks, after a snapshot or as a difference.
 *
 *   SNAPSHOT --- the stream is sent ---> [LOADING --- the learner reports that it has loaded it --->] CATCHING_UP
 *   CATCHING_UP --- a part of the log is sent and has drained ---> CATCHING_UP
 *   CATCHING_UP --- the rest is in memory, and small: NEWLEADER ---> WAIT_NEWLEADER
 *
 * The learner is not part of the broadcast meanwhile.  The leader keeps only the last zxid that it has sent, so a slow
 * learner costs no memory, and only silence drops it.  The learner joins if its link is faster than the writes.
 *
 * What is proposed while the last part is in transit must be acknowledged within sync_limit.  So NEWLEADER waits until
 * the parts are small, or no longer shrink.
 *
 * A proposal leaves the history in memory only when it is durable, and a read that reaches the end of the log is
 * reported in order with syncs.  So such a part always reaches the history.
 *
 * ZooKeeper does not report its load.  It is sent the transactions at once. */
#include <inttypes.h>

#include "base/log.h"
#include "base/mutation.h"
#include "base/status.h"
#include "zab/machine.h"

/* A part is in memory several times on its way, and the history and the broadcast must fit behind the last one. */
enum { PARTS_PER_LINK = 8 };
/* A part is small below this fraction of a full one: at most 64 KiB. */
enum { SMALL_PER_PART = 512 };

static int64_t part_bytes(const zk_zab_t *zab)
{
    return zab->options.link_bytes_max / PARTS_PER_LINK + 1;
}

/* The last output ends a part for PEER. */
static void await_drained(zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(outputs->count > 0 && outputs->items[outputs->count - 1].link == peer->link);
    peer->stage = ZK_PEER_CATCHING_UP;
    outputs->items[outputs->count - 1].tells_drained = true;
}

/* Should NEWLEADER follow a part of BYTES that reaches the last commit? */
static bool is_last_part(const zk_zab_t *zab, const zk_peer_t *peer, int64_t bytes)
{
    return !zab->is_serving || (peer->features & ZK_ZAB_FEATURE_JOIN) == 0 ||
           bytes <= part_bytes(zab) / SMALL_PER_PART || (peer->round_bytes != 0 && bytes >= peer->round_bytes);
}

void zk_catch_up_from_memory(zk_zab_t *zab, zk_peer_t *peer, size_t position, int64_t bytes, zk_zab_outputs_t *outputs)
{
    for (size_t i = position; i < zab->history.committed; i++)
        bytes += (int64_t)zk_zab_history_at(&zab->history, i)->payload->size;
    if (is_last_part(zab, peer, bytes)) {
        if (peer->stage == ZK_PEER_CATCHING_UP)
            peer->deadline_tick = zab->lead.tick + zab->options.init_limit + zab->options.sync_limit;
        zk_sync_send_rest(zab, peer, position, outputs);
        return;
    }
    for (; position < zab->history.committed; position++) {
        const zk_proposal_t *proposal = zk_zab_history_at(&zab->history, position);

        peer->last_zxid = proposal->zxid;
        zk_sync_send_committed(peer, proposal->zxid, proposal->payload, outputs);
    }
    peer->round_bytes = bytes;
    await_drained(peer, outputs);
}

void zk_catch_up_from_log(zk_zab_t *zab, zk_peer_t *peer, const zk_zab_log_part_t *part, size_t first, size_t end,
                          zk_zab_outputs_t *outputs)
{
    int64_t bytes = 0;

    for (size_t i = first; i < end; i++) {
        peer->last_zxid = part->zxids[i];
        bytes += (int64_t)part->payloads[i]->size;
        zk_sync_send_committed(peer, part->zxids[i], part->payloads[i], outputs);
    }
    if (peer->last_zxid < zab->history.base)
        await_drained(peer, outputs);
    else
        zk_catch_up_from_memory(zab, peer, zab->history.first, bytes, outputs);
}

void zk_catch_up_read(const zk_zab_t *zab, const zk_peer_t *peer, int64_t zxid, zk_zab_outputs_t *outputs)
{
    zk_zab_output_t *read = zk_zab_output(outputs, ZK_ZAB_READ_LOG);

    read->link = peer->link;
    read->zxid = zxid;
    read->length = peer->stage == ZK_PEER_CATCHING_UP || peer->prefers_log ? (size_t)part_bytes(zab) : 0;
}

static void advance(zk_zab_t *zab, zk_peer_t *peer, zk_zab_outputs_t *outputs)
{
    peer->stage = ZK_PEER_CATCHING_UP;
    peer->is_reading = peer->last_zxid < zab->history.base;
    if (peer->is_reading)
        zk_catch_up_read(zab, peer, peer->last_zxid, outputs);
    else
        zk_catch_up_from_memory(zab, peer, zk_zab_history_above(&zab->history, peer->last_zxid), 0, outputs);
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

static bool is_next(const zk_zab_t *zab, int64_t before, int64_t zxid)
{
    return zk_zxid_is_next(before, zxid, zab->options.first_counter) &&
           (zk_zxid_epoch(zxid) == zk_zxid_epoch(before) || zk_zxid_counter(zxid) == zab->options.first_counter);
}

void zk_catch_up_log_read(zk_zab_t *zab, zk_peer_t *peer, const zk_zab_log_part_t *part, zk_zab_outputs_t *outputs)
{
    int64_t before = peer->last_zxid;
    size_t count = 0;

    ZK_ASSERT(peer->stage == ZK_PEER_CATCHING_UP);
    if (!peer->is_reading)
        return;
    peer->is_reading = false;
    while (part != NULL && part->usable && count < part->count && part->zxids[count] <= zab->history.base &&
           is_next(zab, before, part->zxids[count]))
        before = part->zxids[count++];
    if (count == 0) {
        zk_warn("The log no longer has the transactions after 0x%" PRIx64 " for server %" PRId64
                ": it will get another snapshot", (uint64_t)peer->last_zxid, peer->sid);
        zk_leader_drop(zab, peer, outputs);
    } else {
        zk_catch_up_from_log(zab, peer, part, 0, count, outputs);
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
