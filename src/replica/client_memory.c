/* client_memory.c -- disconnects clients that need more memory than the limits allow.
 *
 * A client cannot be closed while a txn is applied, because the caller still uses its watches and requests.  It is
 * muted instead, and closed at the end of the step.  It keeps its session, and sets its watches again when it
 * reconnects.
 *
 * Invariants
 *   1. A client that has missed output gets no later output.  A response would advance its zxid, and setWatches would
 *      then not report the missed changes.
 *   2. Between steps every muted client is closed. */
#include "replica/client_memory.h"

#include "replica/log_messages.h"

/* Output that a client may have beyond a limit, so that one with a few events does not suffer for the others. */
enum { ALLOWANCE_BYTES = 8 * 1024 };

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

void zk_client_memory_enforce(zk_replica_t *replica)
{
    if (replica->output_overflows)
        disconnect_muted(replica);
}
