/* clients.c -- the table of connected clients, by slot.
 *
 * The owner of the sockets reuses slots, which are small numbers; the generation in the upper bits
 * distinguishes a late event for an old connection from one for its successor.  After CLOSE a
 * client stays in its slot until GONE comes; until then its frames are ignored and nothing is sent
 * to it. */
#include "replica/sessions/clients.h"

#include "replica/actions.h"
#include "replica/limits/pauses.h"
#include "replica/limits/throttle.h"
#include "replica/limits/throttle_queue.h"
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/requests/inbox.h"
#include "replica/requests/long_reads.h"
#include "replica/requests/reply_order.h"
#include "replica/requests/subtrees.h"
#include "replica/sessions/handshake.h"
#include "replica/sessions/hold.h"
#include "replica/sessions/lease.h"

enum { FIRST_CLIENTS = 64 };

#define SLOTS_MAX (1u << 24)

struct zk_replica_clients {
    zk_replica_client_t **slots;
    uint32_t capacity;
};

zk_replica_clients_t *zk_replica_clients_create(void)
{
    return zk_calloc(1, sizeof(zk_replica_clients_t));
}

zk_replica_client_t *zk_replica_client_by_slot(const zk_replica_t *replica, uint32_t slot)
{
    const zk_replica_clients_t *clients = replica->clients;

    return slot < clients->capacity ? clients->slots[slot] : NULL;
}

zk_replica_client_t *zk_replica_client_next(const zk_replica_t *replica, uint32_t *slot)
{
    while (*slot < replica->clients->capacity) {
        zk_replica_client_t *client = replica->clients->slots[(*slot)++];

        if (client != NULL)
            return client;
    }
    return NULL;
}

zk_replica_client_t *zk_replica_client_find(const zk_replica_t *replica, uint64_t handle)
{
    zk_replica_client_t *client = zk_replica_client_by_slot(replica, (uint32_t)handle);

    return client != NULL && client->handle == handle ? client : NULL;
}

zk_replica_client_t *zk_replica_client_of(const zk_replica_t *replica, const zk_session_t *session)
{
    return session != NULL && session->attached ? zk_replica_client_find(replica, session->client) : NULL;
}

static void make_room(zk_replica_clients_t *clients, uint32_t slot)
{
    uint32_t capacity = clients->capacity;

    if (slot < capacity)
        return;
    ZK_ASSERT(slot < SLOTS_MAX);
    capacity = capacity == 0 ? FIRST_CLIENTS : capacity;
    while (capacity <= slot)
        capacity *= 2;
    clients->slots = zk_realloc(clients->slots, capacity * sizeof(zk_replica_client_t *));
    memset(clients->slots + clients->capacity, 0,
           (capacity - clients->capacity) * sizeof(zk_replica_client_t *));
    clients->capacity = capacity;
}

void zk_replica_client_opened(zk_replica_t *replica, uint64_t handle, zk_str_t address, uint16_t port,
                              zk_origin_t origin)
{
    uint32_t slot = (uint32_t)handle;
    zk_replica_client_t *client;

    make_room(replica->clients, slot);
    ZK_ASSERT(replica->clients->slots[slot] == NULL);
    client = zk_calloc(1, sizeof(*client));
    client->handle = handle;
    client->port = port;
    client->origin = origin;
    client->identities = zk_identities_for_address(address);
    client->established_wall_ms = replica->wall_ms;
    client->last_response_mono_ms = client->answered_ms = replica->mono_ms;
    client->last_cxid = -1;
    client->last_zxid = -1;
    replica->clients->slots[slot] = client;
}

void zk_replica_client_proved(zk_replica_t *replica, uint64_t handle, zk_str_t scheme, zk_str_t id)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL || client->state == ZK_REPLICA_CLIENT_CLOSED)
        return;
    if (!zk_auth_prove(&replica->options.auth, &client->identities, scheme, id)) {
        zk_replica_client_finish(replica, client);
        return;
    }
    zk_log_message_proved(replica, client, scheme, id);
    zk_handshake_authenticated(replica, client);
}

void zk_replica_client_attach(zk_replica_client_t *client, zk_session_t *session)
{
    ZK_ASSERT(!session->attached && client->session == NULL);
    session->client = client->handle;
    session->attached = true;
    session->touch_ms = client->timeout_ms;
    client->session = session;
    client->session_id = session->id;
}

/* Detach CLIENT from the rest of the replica: queue, watches and session. */
static void let_go(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_hold_forget(replica, client);
    zk_lease_forget(replica, client);
    zk_inbox_clear(replica, client);
    zk_reply_order_drop(replica, client);
    zk_throttle_forget(replica, client);
    zk_pause_forget(client);
    zk_watch_remove_client(replica->watches, zk_replica_client_slot(client),
                           (uint32_t)replica->options.apply_step_cost);
    if (client->session != NULL) {
        ZK_ASSERT(client->session->client == client->handle);
        client->session->attached = false;
        if (client->session->local && client->session->closing)
            zk_session_remove(replica->sessions, client->session->id);
        client->session = NULL;
    }
}

void zk_replica_client_abort(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_long_reads_drop(replica, client);
    if (client->state != ZK_REPLICA_CLIENT_CLOSED)
        let_go(replica, client);
    client->state = ZK_REPLICA_CLIENT_CLOSED;
    zk_action_add(replica, ZK_ACTION_CLOSE, client->handle)->discards_output = true;
}

void zk_replica_client_finish(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->state == ZK_REPLICA_CLIENT_CLOSED)
        return;
    if (client->session != NULL && client->session->closing && !client->ends_session) { /* it has expired */
        zk_replica_client_abort(replica, client);
        return;
    }
    let_go(replica, client);
    client->state = ZK_REPLICA_CLIENT_CLOSED;
    if (client->long_read == NULL) /* else long_reads.c closes it after the answer */
        zk_action_add(replica, ZK_ACTION_CLOSE, client->handle);
}

void zk_replica_client_cut(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->state == ZK_REPLICA_CLIENT_CLOSED && client->long_read != NULL)
        zk_action_add(replica, ZK_ACTION_CLOSE, client->handle);
    zk_long_reads_drop(replica, client);
    zk_replica_client_finish(replica, client);
}

static void free_client(zk_replica_client_t *client)
{
    zk_identities_release(client->identities);
    zk_subtree_memo_clear(&client->subtree_memo);
    zk_free(client->large_response);
    zk_free(client);
}

void zk_replica_client_gone(zk_replica_t *replica, uint64_t handle)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL)
        return;
    zk_throttle_queue_client_gone(replica, client);
    zk_long_reads_drop(replica, client);
    zk_subtrees_forget(replica, client);
    let_go(replica, client);
    replica->clients->slots[zk_replica_client_slot(client)] = NULL;
    free_client(client);
}

void zk_replica_clients_destroy(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        zk_replica_client_gone(replica, client->handle);
    zk_free(replica->clients->slots);
    zk_free(replica->clients);
    replica->clients = NULL;
}

/* ---- queries ---- */

uint32_t zk_replica_slots_max(const zk_replica_t *replica)
{
    return replica->clients->capacity;
}

bool zk_replica_next_client(const zk_replica_t *replica, uint32_t *slot,
                            zk_replica_client_view_t *view)
{
    const zk_replica_client_t *client = zk_replica_client_next(replica, slot);

    if (client == NULL)
        return false;
    *view = (zk_replica_client_view_t){
        .client = client->handle,
        .address = zk_replica_client_address(client),
        .session_id = client->session_id,
        .timeout_ms = client->timeout_ms,
        .established_wall_ms = client->established_wall_ms,
        .outstanding = client->outstanding,
        .received = client->received,
        .sent = client->sent,
        .last_op = client->last_op,
        .last_cxid = client->last_cxid,
        .last_zxid = client->last_zxid,
        .last_response_mono_ms = client->last_response_mono_ms,
        .last_latency_ms = client->last_latency_ms,
        .min_latency_ms = client->min_latency_ms,
        .max_latency_ms = client->max_latency_ms,
        .total_latency_ms = client->total_latency_ms,
        .latency_count = client->latency_count,
        .paused = zk_pause_has_any(client),
        .is_connecting = client->state == ZK_REPLICA_CLIENT_CONNECTING,
    };
    return true;
}

void zk_replica_visit_clients(zk_replica_t *replica,
                              void (*visit)(void *baton, const zk_replica_client_view_t *view),
                              void *baton)
{
    zk_replica_client_view_t view;
    uint32_t slot = 0;

    while (zk_replica_next_client(replica, &slot, &view))
        visit(baton, &view);
}

int64_t zk_replica_session_of(const zk_replica_t *replica, uint32_t client_slot)
{
    const zk_replica_client_t *client = zk_replica_client_by_slot(replica, client_slot);

    return client == NULL ? 0 : client->session_id;
}

void zk_replica_reset_client_stats(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        client->received = 0;
        client->sent = 0;
        client->last_op = 0;
        client->last_cxid = -1;
        client->last_zxid = -1;
        client->last_response_mono_ms = 0;
        client->last_latency_ms = 0;
        client->min_latency_ms = 0;
        client->max_latency_ms = 0;
        client->total_latency_ms = 0;
        client->latency_count = 0;
    }
}
