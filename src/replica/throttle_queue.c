/* throttle_queue.c -- lets requests wait while as many are in process as request_throttle_max_requests
 * allows, and writes while too many bytes of writes are.
 *
 * globalOutstandingLimit does not bound them: each connection may have one request in process however
 * many there are.  With this queue the others wait here, in the order in which they came, and not in
 * what has to be logged and sent to other servers.
 *
 * A request whose connection has closed meanwhile, or which waited for longer than its session's
 * timeout, is stale: nobody waits for its answer.  It is dropped, and with it the connection, because
 * later requests of it must not overtake it.
 *
 * Requests to close a session are not kept waiting: they free what others wait for.  Neither are
 * logins.  Both wait if an earlier request of their connection does.
 *
 * Invariants
 *   1. Frames of one client are handled in the order in which they came.
 *   2. client->waiting is the number of its frames here.
 *
 * Facts: upstream RequestThrottler.java, Request.isStale, ZooKeeperServer.enqueueRequest. */
#include "replica/throttle_queue.h"

#include "replica/actions.h"
#include "replica/pauses.h"
#include "replica/prepare.h"
#include "replica/receive.h"
#include "replica/replica_internal.h"
#include "replica/reply_order.h"
#include "replica/sessions.h"
#include "replica/shares.h"
#include "replica/throttle.h"

typedef struct waiting_request {
    struct waiting_request *next;
    uint64_t client;
    zk_arrival_t came;
    size_t size;
    uint8_t frame[];
} waiting_request_t;

struct zk_throttle_queue {
    waiting_request_t *first, *last;
    int64_t look_ms; /* when the first one is looked at again; 0: it was not found waiting yet */
    bool has_more;
};

zk_throttle_queue_t *zk_throttle_queue_create(void)
{
    return zk_calloc(1, sizeof(zk_throttle_queue_t));
}

void zk_throttle_queue_destroy(zk_throttle_queue_t *queue)
{
    while (queue->first != NULL) {
        waiting_request_t *next = queue->first->next;

        zk_free(queue->first);
        queue->first = next;
    }
    zk_free(queue);
}

/* The type of request in FRAME of CLIENT; 0 for its ConnectRequest. */
static int32_t type_of(const zk_replica_client_t *client, zk_str_t frame)
{
    return client->state == ZK_REPLICA_CLIENT_NEW || zk_str_size(frame) < 8
               ? 0
               : (int32_t)zk_get_u32(frame.data + 4);
}

static bool may_pass(int32_t type)
{
    return type == ZK_OP_CLOSE_SESSION || type == ZK_OP_AUTH || type == ZK_OP_SASL;
}

static void add(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    zk_throttle_queue_t *queue = replica->throttle_queue;
    waiting_request_t *waiting = zk_malloc(sizeof(*waiting) + zk_str_size(frame));

    waiting->next = NULL;
    waiting->client = client->handle;
    waiting->came = replica->came;
    waiting->size = zk_str_size(frame);
    if (waiting->size > 0)
        memcpy(waiting->frame, frame.data, waiting->size);
    if (queue->last != NULL)
        queue->last->next = waiting;
    else
        queue->first = waiting;
    queue->last = waiting;
    client->waiting++;
    zk_throttle_wait_begins(replica, client, waiting->size);
    zk_shares_add(replica, client, (int64_t)waiting->size);
}

/* Is there no room for a request of TYPE among those in process? */
static bool is_full_for(const zk_replica_t *replica, int32_t type)
{
    int32_t limit = replica->options.throttle_requests_max;

    return (limit > 0 && replica->stats.outstanding >= limit) ||
           (zk_throttle_holds_writes(replica) && zk_prepare_is_write(type));
}

/* Does a request of TYPE have to wait although no earlier one of its client does? */
static bool must_wait(const zk_replica_t *replica, int32_t type)
{
    if (replica->options.throttle_requests_max > 0 ? may_pass(type) : !zk_prepare_is_write(type))
        return false;
    return replica->throttle_queue->first != NULL || is_full_for(replica, type);
}

bool zk_throttle_queue_takes(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    if (client->waiting == 0 && !must_wait(replica, type_of(client, frame))) {
        if (replica->options.throttle_requests_max > 0)
            zk_reservoir_add(&replica->stats.throttle_time, 0);
        return false;
    }
    if (client->session != NULL && !client->session->closing)
        zk_replica_session_alive(replica, client->session);
    if (zk_throttle_has_memory(replica, zk_str_size(frame)))
        add(replica, client, frame);
    else
        zk_replica_client_finish(replica, client);
    return true;
}

/* ---- handling ---- */

/* Take WAITING, which follows BEFORE (NULL: it is the first), out of the queue.  The caller frees it. */
static void take(zk_replica_t *replica, const waiting_request_t *waiting, waiting_request_t *before)
{
    zk_throttle_queue_t *queue = replica->throttle_queue;
    zk_replica_client_t *client = zk_replica_client_find(replica, waiting->client);

    if (before != NULL)
        before->next = waiting->next;
    else
        queue->first = waiting->next;
    if (queue->last == waiting)
        queue->last = before;
    if (client != NULL) {
        client->waiting--;
        client->share_bytes -= (int64_t)waiting->size;
    }
    zk_throttle_wait_ends(replica, waiting->size);
}

/* Handle WAITING of CLIENT, which was taken out of the queue. */
static void handle(zk_replica_t *replica, zk_replica_client_t *client, const waiting_request_t *waiting)
{
    zk_reservoir_add(&replica->stats.throttle_time, replica->mono_ms - waiting->came.ms);
    replica->came = waiting->came;
    zk_receive_waited(replica, client, zk_str_n((const char *)waiting->frame, waiting->size));
    replica->came = (zk_arrival_t){replica->mono_ms, replica->mono_us};
}

/* Has WAITING of CLIENT waited for longer than its session may be silent? */
static bool is_late(const zk_replica_t *replica, const zk_replica_client_t *client,
                    const waiting_request_t *waiting)
{
    return replica->options.stale_latency_check && client->timeout_ms > 0 &&
           replica->mono_ms - waiting->came.ms > client->timeout_ms;
}

/* Drop the first frame if it is stale, or its client was disconnected. */
static bool drop_stale(zk_replica_t *replica)
{
    waiting_request_t *first = replica->throttle_queue->first;
    zk_replica_client_t *client = zk_replica_client_find(replica, first->client);
    bool is_closed = client != NULL && client->state == ZK_REPLICA_CLIENT_CLOSED;

    if (client != NULL && !is_closed &&
        !(replica->options.throttle_drops_stale && is_late(replica, client, first)))
        return false;
    replica->stats.stale_dropped += is_closed ? 0 : 1;
    take(replica, first, NULL);
    zk_free(first);
    if (client != NULL)
        zk_replica_client_finish(replica, client);
    zk_throttle_eased(replica, NULL);
    return true;
}

/* Handle the first frame, which is not stale. */
static void handle_first(zk_replica_t *replica)
{
    waiting_request_t *first = replica->throttle_queue->first;
    zk_replica_client_t *client = zk_replica_client_find(replica, first->client);

    replica->stats.stale_requests += is_late(replica, client, first) ? 1 : 0;
    take(replica, first, NULL);
    handle(replica, client, first);
    zk_free(first);
    zk_throttle_eased(replica, client);
}

/* Does what its client has asked for allow no other request now, as a sync does? */
static bool is_blocked(const zk_replica_t *replica)
{
    return zk_pause_blocks(zk_replica_client_find(replica, replica->throttle_queue->first->client));
}

static int32_t first_type(const zk_replica_t *replica)
{
    const waiting_request_t *first = replica->throttle_queue->first;

    return type_of(zk_replica_client_find(replica, first->client),
                   zk_str_n((const char *)first->frame, first->size));
}

static void count_wait(zk_replica_t *replica)
{
    zk_throttle_queue_t *queue = replica->throttle_queue;

    if (replica->mono_ms < queue->look_ms)
        return;
    queue->look_ms = replica->mono_ms + replica->options.throttle_stall_ms;
    replica->stats.throttle_waits++;
}

bool zk_throttle_queue_run(zk_replica_t *replica)
{
    zk_throttle_queue_t *queue = replica->throttle_queue;
    bool has_handled = false;

    queue->has_more = false;
    while (queue->first != NULL) {
        if (drop_stale(replica))
            continue;
        if (is_full_for(replica, first_type(replica)) || is_blocked(replica)) {
            count_wait(replica);
            break;
        }
        if (zk_actions_are_full(replica)) {
            queue->has_more = true;
            break;
        }
        queue->look_ms = 0;
        handle_first(replica);
        has_handled = true;
    }
    return has_handled;
}

void zk_throttle_queue_empty(zk_replica_t *replica)
{
    while (replica->throttle_queue->first != NULL) {
        if (drop_stale(replica))
            continue;
        if (is_blocked(replica)) /* its answer would come too late */
            zk_replica_client_finish(
                replica, zk_replica_client_find(replica, replica->throttle_queue->first->client));
        else
            handle_first(replica);
    }
}

void zk_throttle_queue_client_gone(zk_replica_t *replica, zk_replica_client_t *client)
{
    const zk_replica_options_t *options = &replica->options;
    waiting_request_t *before = NULL;
    waiting_request_t *at = replica->throttle_queue->first;

    if (client->waiting == 0 || client->state == ZK_REPLICA_CLIENT_CLOSED ||
        replica->actions == NULL ||
        (options->throttle_drops_stale && options->stale_connection_check))
        return; /* they are dropped when it is their turn */
    client->is_muted = true;
    while (client->waiting > 0) {
        waiting_request_t *next = at->next;

        if (at->client != client->handle) {
            before = at;
        } else {
            int32_t type = type_of(client, zk_str_n((const char *)at->frame, at->size));

            replica->stats.stale_requests += options->stale_connection_check ? 1 : 0;
            take(replica, at, before);
            if (zk_prepare_is_write(type) || type == ZK_OP_CLOSE_SESSION)
                handle(replica, client, at);
            zk_free(at);
        }
        at = next;
    }
}

/* ---- timing ---- */

bool zk_throttle_queue_has_more(const zk_replica_t *replica)
{
    return replica->throttle_queue->has_more;
}

int64_t zk_throttle_queue_wait_ms(const zk_replica_t *replica, int64_t mono_ms)
{
    const zk_throttle_queue_t *queue = replica->throttle_queue;

    if (queue->first == NULL)
        return INT64_MAX;
    return queue->look_ms > mono_ms ? queue->look_ms - mono_ms : 0;
}

const char *zk_throttle_queue_check(const zk_replica_t *replica)
{
    const zk_replica_client_t *client;
    const waiting_request_t *at;
    int64_t known = 0;
    uint32_t slot = 0;

    for (at = replica->throttle_queue->first; at != NULL; at = at->next)
        known += zk_replica_client_find(replica, at->client) != NULL ? 1 : 0;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        known -= client->waiting;
    return known == 0 ? NULL : "clients count other requests as waiting than the queue has";
}
