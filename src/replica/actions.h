/* actions.h -- collects what the server has to do after one event: send, log, close. */
#ifndef ZK_REPLICA_ACTIONS_H
#define ZK_REPLICA_ACTIONS_H

#include "replica/replica_internal.h"
#include "replica/sessions/clients.h"
#include "replica/sessions/lease.h"

/* Add an action of TYPE, for CLIENT where it concerns one.  Valid until the next is added. */
zk_action_t *zk_action_add(zk_replica_t *replica, zk_action_type_t type, uint64_t client);
/* Send bytes[OFFSET, OFFSET + LENGTH) to CLIENT; merged with its previous SEND where they are
 * adjacent. */
void zk_action_send(zk_replica_t *replica, zk_replica_client_t *client, size_t offset,
                    size_t length);

/* The same for a part of a packet, or for several, which zk_action_count_packet counts. */
void zk_action_send_part(zk_replica_t *replica, zk_replica_client_t *client, size_t offset,
                         size_t length);
void zk_action_count_packet(zk_replica_t *replica, zk_replica_client_t *client);

/* Does what is sent to CLIENT leave in this step?  Only then may it be a blob.  Not for the console, whose connection
 * takes a long reply only in one piece (net/inside.c). */
static inline bool zk_action_may_share(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    return client->held == NULL && client->long_read == NULL && !client->is_muted &&
           client->origin != ZK_ORIGIN_CONSOLE && !zk_lease_withholds(replica, client);
}

/* A response to CLIENT is complete.  It counts unless it waits in the outbox. */
static inline void zk_action_note_response(const zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->held == NULL && !client->is_suspended)
        client->answered_ms = replica->mono_ms;
}

/* Send BLOB as a part of a packet. */
void zk_action_send_blob(zk_replica_t *replica, zk_replica_client_t *client, zk_blob_t *blob);

static inline bool zk_actions_are_full(const zk_replica_t *replica)
{
    size_t max = (size_t)replica->options.limits.step_bytes;

    return zk_buffer_size(&replica->actions->bytes) >= max || replica->actions->sent_bytes >= max;
}

#endif
