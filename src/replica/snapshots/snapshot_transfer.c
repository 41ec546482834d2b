/* snapshot_transfer.c -- sends snapshots to learners, and receives one from the leader.
 *
 * Sending: the session table, then a walk of the tree as it is now, end mark and signature, in
 * parts of bounded size; the next part is encoded when the one before is written, so that a slow
 * learner costs no memory.  Writes go on meanwhile; several learners may be served at once.
 *
 * Receiving: the parts go to the snapshot writer as they come.  Only when the whole snapshot is
 * durable under its final name does it replace what this server had; a link that ends before leaves
 * everything as it was.
 *
 *   NONE -- SNAP --> STREAM -- last part --> FINISH -- SNAPSHOT_DONE --> INSTALL -- RELOADED --+
 *     ^                |                    ^  |                                              |
 *     |                +- link ends: ABORT -+  | failed                                       |
 *     +----------------------------------------+----------------------------------------------+
 *
 * A link that ends in FINISH or INSTALL no longer matters to the snapshot: it takes effect, which
 * is reported to zab first, then the end of the link. */
#include "replica/snapshots/snapshot_transfer.h"

#include "replica/actions.h"
#include "replica/replica_internal.h"
#include "replica/replication/roles.h"
#include "replica/replication/zab_events.h"
#include "replica/sessions/hold.h"
#include "replica/snapshots/snapshots.h"
#include "tree/walk.h"

#define PART_BYTES ((size_t)256 * 1024)
#define PART_ZNODES ((size_t)2048)
#define ZNODE_FIXED_BYTES 76 /* in a snapshot, beside path and data */

typedef struct outgoing {
    uint64_t link;
    zk_walk_t *walk; /* NULL: everything is sent or cancelled, waiting for PEER_DRAINED */
    bool is_cancelled, is_packed;
    int64_t sent_bytes, expected_bytes;
    struct outgoing *next;
} outgoing_t;

typedef enum incoming_phase {
    INCOMING_NONE,
    INCOMING_STREAM, /* parts come on `link` */
    INCOMING_FINISH, /* all parts have come; waiting for SNAPSHOT_DONE */
    INCOMING_INSTALL /* waiting for RELOADED */
} incoming_phase_t;

typedef struct incoming {
    incoming_phase_t phase;
    uint64_t link;
    int64_t zxid;
    bool link_gone; /* reported to zab when the snapshot is installed */
} incoming_t;

struct zk_snapshot_transfer {
    outgoing_t *outgoing;
    incoming_t incoming;
};

zk_snapshot_transfer_t *zk_snapshot_transfer_create(void)
{
    return zk_calloc(1, sizeof(zk_snapshot_transfer_t));
}

/* ---- sending ---- */

/* Send what was encoded after MARK. */
static void send_part(zk_replica_t *replica, outgoing_t *outgoing, size_t mark)
{
    zk_action_t *send = zk_action_add(replica, ZK_ACTION_PEER_SEND, 0);

    send->link = outgoing->link;
    send->offset = mark;
    send->length = zk_buffer_size(&replica->actions->bytes) - mark;
    send->tells_drained = true;
    send->is_packed = outgoing->is_packed;
    outgoing->sent_bytes += (int64_t)send->length;
}

static void encode_part(zk_replica_t *replica, outgoing_t *outgoing)
{
    zk_buffer_t *bytes = &replica->actions->bytes;

    if (zk_walk_step(outgoing->walk, bytes, PART_BYTES, PART_ZNODES))
        return;
    zk_write_str(bytes, zk_str("BenWasHere"));
    zk_walk_end(outgoing->walk);
    outgoing->walk = NULL;
}

void zk_snapshot_transfer_send(zk_replica_t *replica, uint64_t link, bool is_packed)
{
    outgoing_t *outgoing = zk_calloc(1, sizeof(*outgoing));
    size_t mark = zk_buffer_size(&replica->actions->bytes);

    outgoing->link = link;
    outgoing->is_packed = is_packed;
    outgoing->expected_bytes =
        zk_tree_approximate_bytes(replica->tree) + ZNODE_FIXED_BYTES * zk_tree_count(replica->tree);
    outgoing->walk = zk_walk_begin(replica->tree);
    outgoing->next = replica->snapshot_transfer->outgoing;
    replica->snapshot_transfer->outgoing = outgoing;
    zk_session_table_encode(replica->sessions, &replica->actions->bytes);
    encode_part(replica, outgoing);
    send_part(replica, outgoing, mark);
}

int32_t zk_replica_snapshot_percent(const zk_replica_t *replica, uint64_t link)
{
    for (const outgoing_t *at = replica->snapshot_transfer->outgoing; at != NULL; at = at->next)
        if (at->link == link && at->sent_bytes < at->expected_bytes)
            return (int32_t)(100 * at->sent_bytes / at->expected_bytes);
    return 99;
}

/* Unlink and free *AT. */
static void forget(outgoing_t **at)
{
    outgoing_t *outgoing = *at;

    *at = outgoing->next;
    if (outgoing->walk != NULL)
        zk_walk_end(outgoing->walk);
    zk_free(outgoing);
}

void zk_snapshot_transfer_destroy(zk_snapshot_transfer_t *transfer)
{
    while (transfer->outgoing != NULL)
        forget(&transfer->outgoing);
    zk_free(transfer);
}

bool zk_snapshot_transfer_drained(zk_replica_t *replica, uint64_t link)
{
    outgoing_t **at = &replica->snapshot_transfer->outgoing;
    size_t mark = zk_buffer_size(&replica->actions->bytes);

    while (*at != NULL && (*at)->link != link)
        at = &(*at)->next;
    if (*at == NULL)
        return false;
    if ((*at)->walk == NULL) {
        forget(at);
        return true;
    }
    encode_part(replica, *at);
    send_part(replica, *at, mark);
    return false;
}

void zk_snapshot_transfer_cancel(zk_replica_t *replica)
{
    for (outgoing_t *at = replica->snapshot_transfer->outgoing; at != NULL; at = at->next) {
        at->is_cancelled |= at->walk != NULL;
        zk_walk_end(at->walk);
        at->walk = NULL;
    }
}

bool zk_snapshot_transfer_is_cancelled(const zk_replica_t *replica, uint64_t link)
{
    const outgoing_t *at = replica->snapshot_transfer->outgoing;

    while (at != NULL && at->link != link)
        at = at->next;
    return at != NULL && at->is_cancelled;
}

void zk_snapshot_transfer_stop(zk_replica_t *replica, uint64_t link)
{
    outgoing_t **at = &replica->snapshot_transfer->outgoing;

    while (*at != NULL)
        if (link == 0 || (*at)->link == link)
            forget(at);
        else
            at = &(*at)->next;
}

/* ---- receiving ---- */

void zk_snapshot_transfer_receive(zk_replica_t *replica, uint64_t link, int64_t zxid)
{
    zk_action_t *begin;

    ZK_ASSERT(replica->role == ZK_ROLE_NONE &&
              replica->snapshot_transfer->incoming.phase == INCOMING_NONE);
    zk_snapshots_abort(replica);
    replica->snapshot_transfer->incoming = (incoming_t){INCOMING_STREAM, link, zxid, false};
    begin = zk_action_add(replica, ZK_ACTION_SNAPSHOT_BEGIN, 0);
    begin->zxid = zxid;
    begin->is_received = true;
}

void zk_snapshot_transfer_part(zk_replica_t *replica, uint64_t link, zk_str_t part, bool is_last)
{
    incoming_t *incoming = &replica->snapshot_transfer->incoming;
    zk_action_t *action;

    if (incoming->phase != INCOMING_STREAM || incoming->link != link)
        return;
    if (zk_str_size(part) > 0) {
        action = zk_action_add(replica, ZK_ACTION_SNAPSHOT_CHUNK, 0);
        action->zxid = incoming->zxid;
        action->is_received = true;
        action->blob = zk_blob_copy(part.data, zk_str_size(part));
    }
    if (!is_last)
        return;
    action = zk_action_add(replica, ZK_ACTION_SNAPSHOT_END, 0);
    action->zxid = incoming->zxid;
    action->is_received = true;
    incoming->phase = INCOMING_FINISH;
}

bool zk_snapshot_transfer_link_ends(zk_replica_t *replica, uint64_t link, bool is_gone)
{
    incoming_t *incoming = &replica->snapshot_transfer->incoming;

    if (incoming->phase == INCOMING_NONE || incoming->link != link)
        return true;
    if (incoming->phase == INCOMING_STREAM) {
        /* SNAPSHOT_DONE will report the failure to zab, which waits for it before it looks for
         * another leader. */
        zk_action_add(replica, ZK_ACTION_SNAPSHOT_ABORT, 0)->zxid = incoming->zxid;
        incoming->phase = INCOMING_FINISH;
    }
    incoming->link_gone = incoming->link_gone || is_gone;
    return false;
}

/* The stream is installed or has FAILED: report that to zab. */
static void over(zk_replica_t *replica, bool failed)
{
    incoming_t incoming = replica->snapshot_transfer->incoming;
    zk_zab_event_t step = {
        .type = ZK_ZAB_STREAMED, .link = incoming.link, .zxid = incoming.zxid, .failed = failed};

    replica->snapshot_transfer->incoming.phase = INCOMING_NONE;
    zk_zab_events_step(replica, &step);
    if (incoming.link_gone) {
        step = (zk_zab_event_t){.type = ZK_ZAB_PEER_GONE, .link = incoming.link};
        zk_zab_events_step(replica, &step);
    }
}

bool zk_snapshot_transfer_reloaded(zk_replica_t *replica, bool failed)
{
    if (!zk_snapshot_transfer_is_installing(replica))
        return false;
    zk_role_state_loaded(replica, !failed);
    over(replica, failed);
    return true;
}

bool zk_snapshot_transfer_done(zk_replica_t *replica, bool failed)
{
    incoming_t *incoming = &replica->snapshot_transfer->incoming;

    if (incoming->phase != INCOMING_FINISH && incoming->phase != INCOMING_STREAM)
        return false;
    if (failed || incoming->phase == INCOMING_STREAM) {
        over(replica, true);
        return true;
    }
    zk_hold_before_reload(replica, true, incoming->zxid);
    incoming->phase = INCOMING_INSTALL;
    zk_action_add(replica, ZK_ACTION_INSTALL_SNAPSHOT, 0)->zxid = incoming->zxid;
    return true;
}

bool zk_snapshot_transfer_is_installing(const zk_replica_t *replica)
{
    return replica->snapshot_transfer->incoming.phase == INCOMING_INSTALL;
}
