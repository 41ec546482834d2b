/* syncs.c -- answers a sync when everything committed before it is applied here.
 *
 * A learner sends it to the leader, whose answer comes after the commits that it covers.  The
 * leader answers once its last proposal of that moment is applied AND a quorum has confirmed since
 * that it still follows: a leader that was replaced and does not know it yet would otherwise answer
 * from an old state.  A standalone server asks no one.
 *
 * A commit of a later txn confirms it too: the quorum that has the txn followed this leader after the
 * sync came.  The answer to a learner goes out before that commit.  Upstream's learners wait for the
 * writes and syncs of all their clients in one queue, in which one answer out of order would block
 * every later write.
 *
 * They are answered in order of arrival, each in its client's order.  A client's later requests do not wait to be
 * handled, so its syncs and writes share round trips.  Its later write may therefore be committed first.  That write is
 * ordered after everything that was committed when the sync arrived, so the sync completes just before it is applied.
 *
 * An observer asks for a sync of its own before it answers the renewal of a session that moved
 * here.  It receives txns only when they are committed; one that the session proposed elsewhere and
 * that comes later could be taken for the answer to a request of the same number here (clients may
 * restart their numbers).  Any learner does so before it invites a client to authenticate (handshake.c).
 * Any member uses a sync to find out whether a rejected client is ahead of the leader (stuck_clients.c).
 *
 * Facts: upstream Leader.processSync, LearnerSyncRequest.java,
 * Learner/FollowerZooKeeperServer.sync.
 */
#include "replica/replication/syncs.h"

#include "base/mutation.h"
#include "replica/diagnostics/stuck_clients.h"
#include "replica/replica_internal.h"
#include "replica/replication/learner_loads.h"
#include "replica/replication/learner_requests.h"
#include "replica/replication/zab_events.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/handshake.h"
#include "replica/sessions/hold.h"

enum { FIRST_SYNCS = 64 };

typedef struct sync {
    zk_request_t *request; /* of a client here; its client may be gone.  NULL once a later write has completed it */
    uint64_t link;         /* otherwise the link of a learner */
    uint64_t renews;       /* with `is_own`: the client that renews a session */
    bool is_own;
    bool is_for_hold;
    bool is_for_stuck_client;
    int64_t zxid;   /* what must be applied first; learner: once `is_confirmed` */
    int64_t ticket; /* leader: the result of zk_zab_confirm */
    bool is_confirmed;
} sync_t;

struct zk_syncs {
    sync_t *ring; /* in order of arrival */
    size_t capacity, head, tail;
    size_t unanswered;        /* learner: the position of the oldest sync that the leader has not answered */
    size_t for_links;         /* those of learners that are not answered */
    int64_t requested_ticket; /* in this step; -1: none */
    int64_t confirmed_ticket;
};

zk_syncs_t *zk_syncs_create(void)
{
    zk_syncs_t *syncs = zk_calloc(1, sizeof(*syncs));

    syncs->requested_ticket = -1;
    return syncs;
}

void zk_syncs_destroy(zk_syncs_t *syncs)
{
    zk_free(syncs->ring);
    zk_free(syncs);
}

static sync_t *sync_at(const zk_syncs_t *syncs, size_t position)
{
    return &syncs->ring[position & (syncs->capacity - 1)];
}

static void push(zk_replica_t *replica, const sync_t *sync)
{
    zk_syncs_t *syncs = replica->syncs;

    if (sync->request != NULL)
        sync->request->sync_position = syncs->tail;
    if (syncs->tail - syncs->head == syncs->capacity) {
        size_t capacity = syncs->capacity == 0 ? FIRST_SYNCS : syncs->capacity * 2;
        sync_t *ring = zk_malloc(capacity * sizeof(*ring));
        size_t i;

        for (i = syncs->head; i != syncs->tail; i++)
            ring[i & (capacity - 1)] = *sync_at(syncs, i);
        zk_free(syncs->ring);
        syncs->ring = ring;
        syncs->capacity = capacity;
    }
    *sync_at(syncs, syncs->tail) = *sync;
    syncs->tail++;
    syncs->for_links += sync->link != 0 ? 1 : 0;
    replica->stats.pending_syncs++;
}

bool zk_syncs_wait(const zk_replica_t *replica)
{
    return replica->options.in_ensemble &&
           (replica->role == ZK_ROLE_LEADER || replica->role == ZK_ROLE_LEARNER);
}

/* Ask the quorum for confirmation, once for all syncs of a step. */
static int64_t confirm(zk_replica_t *replica)
{
    zk_syncs_t *syncs = replica->syncs;

    if (syncs->requested_ticket < 0) {
        syncs->requested_ticket = zk_zab_confirm(replica->zab, &replica->outputs);
        zk_zab_events_carry_out(replica);
    }
    return syncs->requested_ticket;
}

static void push_for_leader(zk_replica_t *replica, sync_t sync)
{
    sync.zxid = zk_zab_last_logged(replica->zab);
    sync.ticket = confirm(replica);
    push(replica, &sync);
}

void zk_syncs_ask(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                  zk_reader_t *reader, size_t frame_bytes)
{
    zk_request_t *request =
        zk_reply_order_add(replica, client, ZK_REQUEST_SYNC, xid, ZK_OP_SYNC, frame_bytes);
    sync_t sync = {.request = request};

    request->identities = zk_identities_hold(client->identities);
    request->frame_bytes = (int32_t)zk_reader_left(reader);
    request->frame = zk_malloc((size_t)request->frame_bytes + 1);
    memcpy(request->frame, reader->at, (size_t)request->frame_bytes);
    if (replica->role == ZK_ROLE_LEADER) {
        push_for_leader(replica, sync);
        return;
    }
    push(replica, &sync);
    zk_learner_requests_sync(replica, client, xid, *reader);
}

static void ask_own(zk_replica_t *replica, zk_replica_client_t *client, const sync_t *sync)
{
    static const uint8_t root[] = {0, 0, 0, 1, '/'};

    push(replica, sync);
    zk_learner_requests_sync(replica, client, 0, zk_reader(root, sizeof(root)));
}

void zk_syncs_ask_to_renew(zk_replica_t *replica, zk_replica_client_t *client)
{
    ask_own(replica, client, &(sync_t){.renews = client->handle, .is_own = true});
}

void zk_syncs_ask_for_hold(zk_replica_t *replica, zk_replica_client_t *client)
{
    ask_own(replica, client, &(sync_t){.is_for_hold = true});
}

void zk_syncs_ask_for_stuck_client(zk_replica_t *replica, zk_replica_client_t *client)
{
    const sync_t sync = {.is_for_stuck_client = true};

    if (replica->role == ZK_ROLE_LEADER)
        push_for_leader(replica, sync);
    else
        ask_own(replica, client, &sync);
}

void zk_syncs_ask_for(zk_replica_t *replica, uint64_t link)
{
    push_for_leader(replica, (sync_t){.link = link});
}

void zk_syncs_expect(zk_replica_t *replica, uint64_t link)
{
    const sync_t sync = {.link = link};

    push(replica, &sync);
}

void zk_syncs_begin_step(zk_replica_t *replica)
{
    replica->syncs->requested_ticket = -1;
}

void zk_syncs_begin_role(zk_replica_t *replica)
{
    replica->syncs->requested_ticket = -1;
    replica->syncs->confirmed_ticket = -1;
}

void zk_syncs_confirmed(zk_replica_t *replica, int64_t ticket)
{
    if (ticket > replica->syncs->confirmed_ticket)
        replica->syncs->confirmed_ticket = ticket;
}

void zk_syncs_answered(zk_replica_t *replica)
{
    zk_syncs_t *syncs = replica->syncs;
    sync_t *sync;

    if (syncs->unanswered == syncs->tail) {
        zk_warn("Leader answers a sync that nobody asked for");
        return;
    }
    sync = sync_at(syncs, syncs->unanswered++);
    sync->is_confirmed = true;
    sync->zxid = zk_zab_last_committed(replica->zab);
}

/* SYNC is answered, or its learner is gone. */
static void leave_link(zk_syncs_t *syncs, sync_t *sync)
{
    sync->link = 0;
    syncs->for_links--;
}

void zk_syncs_forget(zk_replica_t *replica, uint64_t link)
{
    size_t i;

    for (i = replica->syncs->head; i != replica->syncs->tail; i++)
        if (sync_at(replica->syncs, i)->link == link)
            leave_link(replica->syncs, sync_at(replica->syncs, i));
}

size_t zk_syncs_take_before(zk_replica_t *replica, uint64_t link, int64_t zxid)
{
    zk_syncs_t *syncs = replica->syncs;
    size_t count = 0;
    size_t i;

    for (i = syncs->head; i != syncs->tail && syncs->for_links > 0; i++) {
        sync_t *sync = sync_at(syncs, i);

        if (sync->zxid >= zxid || (replica->role != ZK_ROLE_LEADER && !sync->is_confirmed))
            break; /* as all that came after it */
        if (sync->link != link)
            continue;
        leave_link(syncs, sync);
        zk_learner_loads_done(replica, link, 0);
        count++;
    }
    return count;
}

void zk_syncs_drop(zk_replica_t *replica)
{
    for (; replica->syncs->head != replica->syncs->tail; replica->syncs->head++) {
        sync_t *sync = sync_at(replica->syncs, replica->syncs->head);
        zk_request_t *request = sync->request;

        if (sync->link != 0)
            leave_link(replica->syncs, sync);
        if (sync->is_for_stuck_client)
            zk_stuck_clients_synced(replica, false);
        if (request != NULL && request->client != NULL)
            request->kind = ZK_REQUEST_LOST;
        else if (request != NULL)
            zk_reply_order_free_request(replica, request);
    }
    replica->syncs->unanswered = replica->syncs->tail;
    replica->stats.pending_syncs = 0;
}

static bool is_through(const zk_replica_t *replica, const sync_t *sync)
{
    bool confirmed = replica->role == ZK_ROLE_LEADER
                         ? sync->ticket <= replica->syncs->confirmed_ticket
                         : sync->is_confirmed;

    return (confirmed || (replica->role == ZK_ROLE_LEADER && ZK_MUTATION(sync_without_quorum))) &&
           zk_zab_last_delivered(replica->zab) >= sync->zxid;
}

/* REQUEST may be answered, in its client's order. */
static void answer_client(zk_replica_t *replica, zk_request_t *request)
{
    zk_replica_client_t *client = request->client;

    if (client == NULL) {
        zk_reply_order_free_request(replica, request);
        return;
    }
    request->kind = ZK_REQUEST_READ;
    if (ZK_MUTATION(overlapping_syncs_complete_together))
        zk_syncs_complete_before(replica, client, NULL);
    zk_reply_order_run(replica, client);
}

bool zk_syncs_complete_before(zk_replica_t *replica, zk_replica_client_t *client, const zk_request_t *write)
{
    bool has_completed = false;

    for (zk_request_t *request = client->first; request != write; request = request->next) {
        if (request->type != ZK_OP_SYNC || (request->kind != ZK_REQUEST_SYNC && request->kind != ZK_REQUEST_LOST))
            continue;
        if (request->kind == ZK_REQUEST_SYNC) /* its entry stays, because the leader still responds to it */
            sync_at(replica->syncs, request->sync_position)->request = NULL;
        request->kind = ZK_REQUEST_READ;
        has_completed = true;
    }
    if (has_completed)
        zk_reply_order_run(replica, client);
    return has_completed;
}

void zk_syncs_run(zk_replica_t *replica)
{
    while (replica->syncs->head != replica->syncs->tail) {
        sync_t sync = *sync_at(replica->syncs, replica->syncs->head);

        if (!is_through(replica, &sync))
            return;
        replica->syncs->head++;
        replica->stats.pending_syncs--;
        if (sync.request != NULL)
            answer_client(replica, sync.request);
        else if (sync.is_own)
            zk_handshake_caught_up(replica, sync.renews);
        else if (sync.is_for_hold)
            zk_hold_synced(replica);
        else if (sync.is_for_stuck_client)
            zk_stuck_clients_synced(replica, true);
        else if (sync.link != 0) {
            replica->syncs->for_links--;
            zk_learner_loads_done(replica, sync.link, 0);
            zk_zab_events_send(replica, sync.link, ZK_PACKET_SYNC, 0, ZK_STR_NULL, NULL);
        }
    }
}

/* ---- queries ---- */

size_t zk_syncs_count(const zk_replica_t *replica)
{
    return replica->syncs->tail - replica->syncs->head;
}

size_t zk_syncs_count_for(const zk_replica_t *replica, uint64_t link)
{
    size_t count = 0;
    size_t i;

    for (i = replica->syncs->head; i != replica->syncs->tail; i++)
        count += sync_at(replica->syncs, i)->link == link ? 1 : 0;
    return count;
}

size_t zk_syncs_count_abandoned(const zk_replica_t *replica)
{
    size_t count = 0;
    size_t i;

    for (i = replica->syncs->head; i != replica->syncs->tail; i++) {
        const zk_request_t *request = sync_at(replica->syncs, i)->request;

        count += request != NULL && request->client == NULL ? 1 : 0;
    }
    return count;
}
