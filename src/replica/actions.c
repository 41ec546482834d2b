/* actions.c -- collects what the server has to do after one event: send, log, close.
 *
 * Consecutive replies to one client become one SEND, so a pipelining client costs one write.  So do
 * consecutive events, even if other clients get them too: a large txn needs one action for each watcher. */
#include "replica/actions.h"

#include "base/mutation.h"
#include "replica/replica_internal.h"
#include "replica/requests/client_outbox.h"
#include "replica/requests/long_reads.h"
#include "replica/sessions/hold.h"
#include "replica/sessions/lease.h"

enum { FIRST_ACTIONS = 64, ACTIONS_KEPT = 32 * 1024, BYTES_KEPT = 4 * 1024 * 1024 };

void zk_actions_init(zk_actions_t *actions)
{
    memset(actions, 0, sizeof(*actions));
    actions->bytes = ZK_BUFFER_INIT;
}

void zk_actions_clear(zk_actions_t *actions)
{
    size_t i;

    for (i = 0; i < actions->count; i++)
        zk_blob_release(actions->items[i].blob);
    actions->count = 0;
    actions->sent_bytes = 0;
    actions->sends_from = 0;
    if (actions->capacity > ACTIONS_KEPT) {
        actions->capacity = ACTIONS_KEPT;
        actions->items = zk_realloc(actions->items, ACTIONS_KEPT * sizeof(*actions->items));
    }
    zk_buffer_clear(&actions->bytes);
    zk_buffer_shrink(&actions->bytes, BYTES_KEPT);
}

void zk_actions_free(zk_actions_t *actions)
{
    zk_actions_clear(actions);
    zk_free(actions->items);
    zk_buffer_free(&actions->bytes);
    zk_actions_init(actions);
}

zk_action_t *zk_action_add(zk_replica_t *replica, zk_action_type_t type, uint64_t client)
{
    zk_actions_t *actions = replica->actions;
    zk_action_t *action;

    ZK_ASSERT(actions != NULL);
    if (actions->count == actions->capacity) {
        actions->capacity = actions->capacity == 0 ? FIRST_ACTIONS : actions->capacity * 2;
        actions->items = zk_realloc(actions->items, actions->capacity * sizeof(*actions->items));
    }
    action = &actions->items[actions->count++];
    *action = (zk_action_t){.type = type, .client = client};
    if (type != ZK_ACTION_SEND)
        actions->sends_from = actions->count;
    return action;
}

void zk_action_count_packet(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->is_muted)
        return;
    client->sent++;
    replica->stats.packets_sent++;
}

void zk_action_send(zk_replica_t *replica, zk_replica_client_t *client, size_t offset,
                    size_t length)
{
    ZK_ASSERT(client->state != ZK_REPLICA_CLIENT_CLOSED);
    zk_action_count_packet(replica, client);
    if (client->long_read == NULL)
        zk_action_send_part(replica, client, offset, length);
    else if (zk_long_reads_reserve_output(client, length))
        zk_client_outbox_queue(&client->outbox, replica->actions->bytes.data + offset, length);
}

void zk_action_send_part(zk_replica_t *replica, zk_replica_client_t *client, size_t offset,
                         size_t length)
{
    zk_actions_t *actions = replica->actions;
    zk_action_t *last;

    if (client->is_muted)
        return;
    if (client->held != NULL && !ZK_MUTATION(held_output_sent)) {
        if (zk_hold_reserve_output(replica, client, length))
            zk_client_outbox_hold(&client->outbox, actions->bytes.data + offset, length);
        return;
    }
    if (client->lease != ZK_LEASE_NONE && zk_lease_withholds(replica, client) && !ZK_MUTATION(output_ignores_lease)) {
        zk_lease_keep_output(replica, client, actions->bytes.data + offset, length);
        return;
    }
    actions->sent_bytes += length;
    if (client->last_send < actions->count && client->last_send >= actions->sends_from) {
        last = &actions->items[client->last_send];
        if (last->client == client->handle && last->offset + last->length == offset) {
            last->length += length;
            return;
        }
    }
    client->last_send = (uint32_t)actions->count;
    last = zk_action_add(replica, ZK_ACTION_SEND, client->handle);
    last->offset = offset;
    last->length = length;
}

void zk_action_send_blob(zk_replica_t *replica, zk_replica_client_t *client, zk_blob_t *blob)
{
    ZK_ASSERT(zk_action_may_share(replica, client));
    replica->actions->sent_bytes += blob->size;
    zk_action_add(replica, ZK_ACTION_SEND_BLOB, client->handle)->blob = zk_blob_hold(blob);
}
