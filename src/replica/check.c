/* check.c -- checks the invariants of a replica and of every module below. */
#include "replica/replica_internal.h"

#include <inttypes.h>
#include <stdio.h>

#include "replica/limits/throttle_queue.h"
#include "replica/replication/learner_loads.h"
#include "replica/replication/syncs.h"
#include "replica/requests/client_outbox.h"
#include "replica/requests/inbox.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/clients.h"
#include "replica/sessions/hold.h"
#include "replica/snapshots/snapshot_transfer.h"
#include "replica/writes/outstanding_txns.h"

/* Returns what is wrong with CLIENT in SLOT, or NULL; adds the requests in its queue to
 * *REQUESTS. */
static const char *client_fault(const zk_replica_t *replica, const zk_replica_client_t *client,
                                uint32_t slot, int64_t *requests)
{
    const zk_request_t *request;
    const zk_request_t *last = NULL;
    uint64_t newest = zk_outstanding_txns_done(replica->outstanding_txns);
    uint64_t last_txn = newest + zk_outstanding_txns_count(replica->outstanding_txns);
    int32_t outstanding = 0;

    if (zk_replica_client_slot(client) != slot)
        return "sits in another's slot";
    if (client->state == ZK_REPLICA_CLIENT_CLOSED &&
        (client->session != NULL || client->first != NULL))
        return "is closed and still holds something";
    if (client->session != NULL &&
        (zk_session_find(replica->sessions, client->session_id) != client->session ||
         !client->session->attached || client->session->client != client->handle))
        return "and its session disagree";
    for (request = client->first; request != NULL; request = request->next) {
        if (request->client != client)
            return "has another's request in its queue";
        if (request->kind == ZK_REQUEST_LOST && client->held == NULL)
            return "has a lost request that nobody submits";
        if (client->held == NULL && (request->kind == ZK_REQUEST_WRITE || request->kind == ZK_REQUEST_CONNECT)) {
            if (request->txn_number <= newest || request->txn_number > last_txn)
                return "has writes out of order in its queue";
            newest = request->txn_number;
        }
        outstanding++;
        last = request;
        (*requests)++;
    }
    if (last != client->last || outstanding != client->outstanding)
        return "has miscounted its queue";
    if (client->is_muted && (client->state != ZK_REPLICA_CLIENT_CLOSED || client->long_read != NULL))
        return "has missed output and is still connected";
    if (client->state != ZK_REPLICA_CLIENT_CLOSED && outstanding + client->inbox.throttled == 0 &&
        (client->share_bytes != 0 || client->pauses[ZK_PAUSE_SHARE] > 0))
        return "uses its share without a request";
    if (!client->is_backlogged && client->first != NULL &&
        (client->first->kind == ZK_REQUEST_READ || client->first->kind == ZK_REQUEST_DONE ||
         client->first->kind == ZK_REQUEST_ANSWERED ||
         (zk_request_is_slow(client->first) && !client->first->awaits_files)))
        return "waits for an answer that could be given";
    return zk_inbox_check(client) != NULL ? zk_inbox_check(client) : zk_client_outbox_check(client);
}

static const char *clients_fault(const zk_replica_t *replica, int64_t *requests, char *text,
                                 size_t size)
{
    const zk_replica_client_t *client;
    uint32_t slot = 0;

    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        const char *fault = client_fault(replica, client, slot - 1, requests);

        if (fault != NULL) {
            snprintf(text, size, "client %u %s", slot - 1, fault);
            return text;
        }
    }
    return NULL;
}

/* Checks what zab and the other parts of the replica must agree on. */
static const char *ensemble_fault(const zk_replica_t *replica, char *text, size_t size)
{
    size_t outstanding = zk_outstanding_txns_count(replica->outstanding_txns);
    int64_t delivered = zk_zab_last_delivered(replica->zab);
    const char *fault;

    if (replica->role == ZK_ROLE_LEADER && outstanding != zk_zab_outstanding(replica->zab)) {
        snprintf(text, size, "%zu txns wait here, %zu in zab", outstanding,
                 zk_zab_outstanding(replica->zab));
        return text;
    }
    if (replica->role != ZK_ROLE_LEADER && replica->role != ZK_ROLE_LEARNER &&
        outstanding + zk_syncs_count(replica) > 0) {
        snprintf(text, size, "something is under way without a leader");
        return text;
    }
    if ((fault = zk_learner_loads_check(replica, text, size)) != NULL)
        return fault;
    if (delivered >= 0 && !replica->truncating && !zk_snapshot_transfer_is_installing(replica) &&
        delivered != zk_replica_last_zxid(replica)) {
        snprintf(text, size, "delivered 0x%" PRIx64 ", applied 0x%" PRIx64, (uint64_t)delivered,
                 (uint64_t)zk_replica_last_zxid(replica));
        return text;
    }
    return NULL;
}

const char *zk_replica_check(zk_replica_t *replica, char *text, size_t size)
{
    int64_t requests = 0;
    const char *fault;
    size_t i;

    if ((fault = zk_tree_check(replica->tree, text, size)) != NULL ||
        (fault = zk_watch_check(replica->watches, text, size)) != NULL ||
        (fault = zk_session_check(replica->sessions, text, size)) != NULL)
        return fault;
    if (!replica->started)
        return NULL; /* the checks below hold only after recovery */
    if ((fault = zk_zab_check(replica->zab, text, size)) != NULL ||
        (fault = clients_fault(replica, &requests, text, size)) != NULL)
        return fault;
    if (replica->role == ZK_ROLE_LEADER &&
        (fault = zk_pending_check(&replica->pending, text, size)) != NULL)
        return fault;
    for (i = 0; i < zk_outstanding_txns_count(replica->outstanding_txns); i++) {
        const zk_request_t *request = zk_outstanding_txns_at(replica->outstanding_txns, i)->request;

        requests += request != NULL && request->client == NULL ? 1 : 0;
    }
    requests += (int64_t)(zk_syncs_count_abandoned(replica) + zk_hold_count_abandoned(replica));
    if (requests != replica->stats.outstanding) {
        snprintf(text, size, "%" PRId64 " requests are open, %" PRId64 " are counted", requests,
                 replica->stats.outstanding);
        return text;
    }
    if ((fault = zk_throttle_queue_check(replica)) != NULL)
        return fault;
    return ensemble_fault(replica, text, size);
}
