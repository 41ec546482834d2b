/* client_memory.h -- disconnects clients that need more memory than the limits allow. */
#ifndef ZK_REPLICA_LIMITS_CLIENT_MEMORY_H
#define ZK_REPLICA_LIMITS_CLIENT_MEMORY_H

#include "replica/replica_internal.h"
#include "replica/sessions/clients.h"

/* The copies of a step's events for all watchers may be this many times limits.reply_bytes.  The connections cannot
 * buffer more, so further events would only cost CPU time. */
#define ZK_EVENT_COPIES_FACTOR 16

/* True if the output of this step exceeds the limit for events. */
static inline bool zk_client_memory_events_overflow(const zk_replica_t *replica)
{
    const zk_actions_t *actions = replica->actions;
    size_t limit = (size_t)replica->options.limits.reply_bytes;

    return actions->count * sizeof(zk_action_t) + actions->bytes.length > limit ||
           actions->sent_bytes / ZK_EVENT_COPIES_FACTOR > limit;
}

/* The output of all clients exceeds a limit, and CLIENT is responsible for BYTES.  Mute it unless that is little. */
void zk_client_memory_overflow(zk_replica_t *replica, zk_replica_client_t *client, size_t bytes);

/* Disconnect the clients that exceed a limit.  Call at the end of a step that added watches or too much output. */
void zk_client_memory_enforce(zk_replica_t *replica);

#endif
