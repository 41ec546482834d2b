/* throttle_queue.c -- admits requests in arrival order while the server has too much work.
 *
 * Requests wait while request_throttle_max_requests are in progress, and writes wait while the writes in progress are
 * too large.  globalOutstandingLimit enforces neither, because it always allows one request for each connection.
 * closeSession, which frees resources, and authentication wait only behind earlier requests of their own client.
 *
 * The frames stay in their clients' inboxes (inbox.c).  This queue has a ticket for each, which names the client.
 *
 * A request is stale if its client has disconnected, or if it has waited longer than the session timeout.  Dropping it
 * closes the connection, because later requests must not overtake it.
 *
 * Invariants
 *   1. An open client has as many tickets as throttled frames.  Other tickets are discarded when they reach the front.
 *
 * Facts: upstream RequestThrottler.java, Request.isStale, ZooKeeperServer.enqueueRequest. */
#include "replica/limits/throttle_queue.h"

#include "replica/actions.h"
#include "replica/limits/pauses.h"
#include "replica/limits/throttle.h"
#include "replica/replica_internal.h"
#include "replica/requests/inbox.h"
#include "replica/requests/receive.h"
#include "zab/lost_log.h"

typedef struct ticket {
    struct ticket *next;
    uint64_t client;
} ticket_t;

struct zk_throttle_queue {
    ticket_t *first, *last;
    int64_t recheck_ms; /* when the first request is checked again; 0 if it has not had to wait at the front yet */
    bool has_more;
};

zk_throttle_queue_t *zk_throttle_queue_create(void)
{
    return zk_calloc(1, sizeof(zk_throttle_queue_t));
}

void zk_throttle_queue_destroy(zk_throttle_queue_t *queue)
{
    while (queue->first != NULL) {
        ticket_t *next = queue->first->next;

        zk_free(queue->first);
        queue->first = next;
    }
    zk_free(queue);
}

/* ---- tickets ---- */

void zk_throttle_queue_add(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_throttle_queue_t *queue = replica->throttle_queue;
    ticket_t *ticket = zk_malloc(sizeof(*ticket));

    *ticket = (ticket_t){NULL, client->handle};
    if (queue->last != NULL)
        queue->last->next = ticket;
    else
        queue->first = ticket;
    queue->last = ticket;
    zk_throttle_wait_begins(replica, client, sizeof(*ticket));
}

/* Remove the ticket behind PREVIOUS, or the first one if that is NULL. */
static void remove_ticket(zk_replica_t *replica, ticket_t *previous)
{
    zk_throttle_queue_t *queue = replica->throttle_queue;
    ticket_t **link = previous != NULL ? &previous->next : &queue->first;
    ticket_t *ticket = *link;

    *link = ticket->next;
    if (queue->last == ticket)
        queue->last = previous;
    zk_throttle_wait_ends(replica, sizeof(*ticket));
    zk_free(ticket);
}

/* ---- admission ---- */

/* The opcode in FRAME; 0 for a ConnectRequest or a truncated frame. */
static int32_t type_of(const zk_replica_client_t *client, zk_str_t frame)
{
    if (client->state == ZK_REPLICA_CLIENT_NEW || zk_str_size(frame) < ZK_REQUEST_HEADER_BYTES)
        return 0;
    return (int32_t)zk_get_u32(frame.data + 4);
}

static int32_t first_type(const zk_replica_client_t *client)
{
    const zk_inbox_frame_t *frame = zk_inbox_first_throttled(client);

    return type_of(client, zk_str_n(frame->bytes, frame->size));
}

static bool is_exempt(const zk_replica_t *replica, int32_t type)
{
    if (replica->options.throttle_requests_max <= 0)
        return !zk_opcode_is_write(type);
    return type == ZK_OP_CLOSE_SESSION || type == ZK_OP_AUTH || type == ZK_OP_SASL;
}

/* Whether a limit forbids starting a request of TYPE now. */
static bool is_full_for(const zk_replica_t *replica, int32_t type)
{
    int32_t limit = replica->options.throttle_requests_max;

    return (limit > 0 && replica->stats.outstanding >= limit) ||
           (zk_throttle_holds_writes(replica) && zk_opcode_is_write(type));
}

bool zk_throttle_queue_admits(zk_replica_t *replica, const zk_replica_client_t *client, zk_str_t frame)
{
    int32_t type = type_of(client, frame);

    if (!is_exempt(replica, type) && (replica->throttle_queue->first != NULL || is_full_for(replica, type)))
        return zk_zab_is_log_blocked(replica->zab) && client->inbox.throttled == 0; /* or a backup would never start */
    if (replica->options.throttle_requests_max > 0)
        zk_reservoir_add(&replica->stats.throttle_time, 0);
    return true;
}

static int64_t waited_ms(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    return replica->mono_ms - zk_inbox_first_throttled(client)->arrival.ms;
}

static bool has_timed_out(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    return replica->options.stale_latency_check && client->timeout_ms > 0 &&
           waited_ms(replica, client) > client->timeout_ms;
}

static void admit(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_reservoir_add(&replica->stats.throttle_time, waited_ms(replica, client));
    zk_inbox_admit_throttled(replica, client);
}

/* Discard the stale tickets at the front.  Returns the client of the first remaining one, or NULL. */
static zk_replica_client_t *next_client(zk_replica_t *replica)
{
    while (replica->throttle_queue->first != NULL) {
        zk_replica_client_t *client = zk_replica_client_find(replica, replica->throttle_queue->first->client);
        bool is_closed = client != NULL && client->state == ZK_REPLICA_CLIENT_CLOSED;

        if (client != NULL && !is_closed && !(replica->options.throttle_drops_stale && has_timed_out(replica, client)))
            return client;
        replica->stats.stale_dropped += is_closed ? 0 : 1;
        remove_ticket(replica, NULL);
        if (client != NULL)
            zk_replica_client_finish(replica, client);
        zk_throttle_eased(replica, NULL);
    }
    return NULL;
}

/* Use the first ticket, which belongs to CLIENT. */
static void admit_first(zk_replica_t *replica, zk_replica_client_t *client)
{
    replica->stats.stale_requests += has_timed_out(replica, client) ? 1 : 0;
    remove_ticket(replica, NULL);
    admit(replica, client);
    zk_throttle_eased(replica, client);
}

static void count_wait(zk_replica_t *replica)
{
    zk_throttle_queue_t *queue = replica->throttle_queue;

    if (replica->mono_ms < queue->recheck_ms)
        return;
    queue->recheck_ms = replica->mono_ms + replica->options.throttle_stall_ms;
    replica->stats.throttle_waits++;
}

bool zk_throttle_queue_run(zk_replica_t *replica)
{
    zk_throttle_queue_t *queue = replica->throttle_queue;
    zk_replica_client_t *client;
    bool has_admitted = false;

    queue->has_more = false;
    while ((client = next_client(replica)) != NULL) {
        if (is_full_for(replica, first_type(client)) || zk_pause_blocks(client)) {
            count_wait(replica);
            break;
        }
        if (zk_actions_are_full(replica)) {
            queue->has_more = true;
            break;
        }
        queue->recheck_ms = 0;
        admit_first(replica, client);
        has_admitted = true;
    }
    return has_admitted;
}

void zk_throttle_queue_empty(zk_replica_t *replica)
{
    zk_replica_client_t *client;

    while ((client = next_client(replica)) != NULL) {
        if (zk_pause_blocks(client)) /* it waits for a response that would come too late */
            zk_replica_client_finish(replica, client);
        else
            admit_first(replica, client);
    }
}

void zk_throttle_queue_client_gone(zk_replica_t *replica, zk_replica_client_t *client)
{
    const zk_replica_options_t *options = &replica->options;
    ticket_t *previous = NULL;

    if (client->inbox.throttled == 0 || replica->actions == NULL ||
        (options->throttle_drops_stale && options->stale_connection_check))
        return;
    client->is_muted = true;
    while (client->inbox.throttled > 0) {
        ticket_t *ticket = previous != NULL ? previous->next : replica->throttle_queue->first;

        ZK_ASSERT(ticket != NULL);
        if (ticket->client != client->handle) {
            previous = ticket;
            continue;
        }
        replica->stats.stale_requests += options->stale_connection_check ? 1 : 0;
        remove_ticket(replica, previous);
        if (zk_opcode_is_write(first_type(client)) || first_type(client) == ZK_OP_CLOSE_SESSION)
            admit(replica, client);
        else
            zk_inbox_drop_throttled(replica, client);
    }
}

/* ---- queries ---- */

bool zk_throttle_queue_has_more(const zk_replica_t *replica)
{
    return replica->throttle_queue->has_more;
}

int64_t zk_throttle_queue_wait_ms(const zk_replica_t *replica, int64_t mono_ms)
{
    const zk_throttle_queue_t *queue = replica->throttle_queue;

    if (queue->first == NULL)
        return INT64_MAX;
    return queue->recheck_ms > mono_ms ? queue->recheck_ms - mono_ms : 0;
}

const char *zk_throttle_queue_check(const zk_replica_t *replica)
{
    const zk_replica_client_t *client;
    int64_t balance = 0;
    uint32_t slot = 0;

    for (const ticket_t *ticket = replica->throttle_queue->first; ticket != NULL; ticket = ticket->next) {
        client = zk_replica_client_find(replica, ticket->client);
        balance += client != NULL && client->state != ZK_REPLICA_CLIENT_CLOSED ? 1 : 0;
    }
    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        balance -= client->inbox.throttled;
    return balance == 0 ? NULL : "the number of tickets differs from the number of throttled frames";
}
