/* client_memory.c -- disconnects clients that need more memory than the limits allow.
 *
 * A client cannot be closed while a txn is applied, because the caller still uses its watches and requests.  It is
 * muted instead, and closed at the end of the step.  It keeps its session, and sets its watches again when it
 * reconnects.
 *
 * A watch cannot be rejected: clients ignore errors of setWatches, and would wait for its event forever.  So when
 * watches exceed their limit, the client whose watches take the most memory is disconnected.
 *
 * Invariants
 *   1. A client that has missed output gets no later output.  A response would advance its zxid, and setWatches would
 *      then not report the missed changes.
 *   2. Between steps every muted client is closed. */
#include "replica/limits/client_memory.h"

#include "base/thresholds.h"
#include "replica/log_messages.h"

/* Output that a client may have beyond a limit, so that one with a few events does not suffer for the others. */
enum { ALLOWANCE_BYTES = 8 * 1024 };

enum { WARNING_INTERVAL_MS = 10 * 60 * 1000 };

void zk_client_memory_overflow(zk_replica_t *replica, zk_replica_client_t *client, size_t bytes)
{
    replica->output_overflows = true;
    if (bytes <= ALLOWANCE_BYTES || client->is_muted)
        return;
    client->is_muted = true;
    replica->stats.memory_disconnects++;
    zk_log_message_output_limit(replica, client);
}

static void disconnect_muted(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    replica->output_overflows = false;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        client->excess_bytes = 0;
        if (client->is_muted)
            zk_replica_client_cut(replica, client);
    }
}

/* The client whose watches take the most memory; NULL if no client has any. */
static zk_replica_client_t *largest_watcher(const zk_replica_t *replica)
{
    zk_replica_client_t *client, *largest = NULL;
    int64_t most = 0;
    uint32_t slot = 0;

    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        int64_t bytes = zk_watch_client_bytes(replica->watches, zk_replica_client_slot(client));

        if (bytes > most) {
            most = bytes;
            largest = client;
        }
    }
    return largest;
}

static void warn_of_watches(zk_replica_t *replica)
{
    if (replica->mono_ms < replica->next_watch_warning_ms || zk_watch_has_leaving(replica->watches))
        return;
    replica->next_watch_warning_ms = replica->mono_ms + WARNING_INTERVAL_MS;
    zk_log_message_many_watches(replica, largest_watcher(replica));
}

/* Watches of closed connections go first.  Only the excess is removed, which is about what this step has added. */
static void limit_watches(zk_replica_t *replica, int64_t limit)
{
    while (zk_watch_bytes(replica->watches) > limit) {
        zk_replica_client_t *client;

        if (zk_watch_has_leaving(replica->watches)) {
            zk_watch_remove_leaving(replica->watches, (uint32_t)replica->options.apply_step_cost);
            continue;
        }
        client = largest_watcher(replica);
        ZK_ASSERT(client != NULL && client->state != ZK_REPLICA_CLIENT_CLOSED);
        replica->stats.memory_disconnects++;
        zk_log_message_watch_limit(replica, client);
        zk_replica_client_cut(replica, client);
    }
}

void zk_client_memory_enforce(zk_replica_t *replica)
{
    int64_t limit = replica->options.limits.watches_bytes;

    if (replica->output_overflows)
        disconnect_muted(replica);
    replica->watches_added = false;
    if (zk_is_near_limit(zk_watch_bytes(replica->watches), limit)) {
        warn_of_watches(replica);
        limit_watches(replica, limit);
    }
}
