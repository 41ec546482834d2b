/* inbox.c -- queues a client's frames until they may be handled.
 *
 * A frame passes two checks on its way to receive.c.  Usually it passes both at once and is never copied.  Otherwise it
 * waits in the client's inbox, a single list with two sections:
 *
 *   receive.c <- [ deferred frames ] <- [ throttled frames ] <- connection
 *
 * A frame is throttled while the server as a whole has too much work.  throttle_queue.c decides which client is next.
 *
 * A frame is deferred for a reason that concerns its client:
 *   - A slow request, such as a backup, is in progress.  The zxids of responses must not decrease, so a later write
 *     must not be applied before that request has its response.
 *   - The client has exceeded its rate limit (rate_limits.c).
 *   - The server has no role or no lease (hold.c).
 *   - It is not known yet whether the session that the client wants to renew exists (handshake.c).
 * In the first two cases pings are answered at once, because the client would otherwise time out.
 *
 * Invariants
 *   1. The frames of a client are handled in arrival order, except that a ping may overtake deferred frames.
 *   2. A client with deferred frames is blocked or scheduled. */
#include "replica/requests/inbox.h"

#include "base/mutation.h"
#include "replica/actions.h"
#include "replica/limits/pauses.h"
#include "replica/limits/rate_limits.h"
#include "replica/limits/shares.h"
#include "replica/limits/throttle.h"
#include "replica/limits/throttle_queue.h"
#include "replica/replica_internal.h"
#include "replica/replication/roles.h"
#include "replica/requests/receive.h"
#include "replica/requests/reply.h"
#include "replica/sessions/activity.h"
#include "replica/sessions/handshake.h"
#include "replica/sessions/hold.h"

/* ---- the list ---- */

/* Insert a copy of BYTES behind PREVIOUS, or at the front if that is NULL. */
static zk_inbox_frame_t *insert(zk_replica_t *replica, zk_replica_client_t *client, zk_inbox_frame_t *previous,
                                zk_str_t bytes)
{
    zk_inbox_frame_t **link = previous != NULL ? &previous->next : &client->inbox.first;
    zk_inbox_frame_t *frame = zk_malloc(sizeof(*frame) + zk_str_size(bytes));

    frame->next = *link;
    frame->arrival = replica->came;
    frame->size = zk_str_size(bytes);
    if (frame->size > 0)
        memcpy(frame->bytes, bytes.data, frame->size);
    *link = frame;
    if (frame->next == NULL)
        client->inbox.last = frame;
    zk_throttle_hold_begins(replica, client, sizeof(*frame) + frame->size);
    return frame;
}

/* Unlink the frame behind PREVIOUS, or the first one if that is NULL.  The caller frees it. */
static zk_inbox_frame_t *unlink_next(zk_replica_t *replica, zk_inbox_t *inbox, zk_inbox_frame_t *previous)
{
    zk_inbox_frame_t **link = previous != NULL ? &previous->next : &inbox->first;
    zk_inbox_frame_t *frame = *link;

    ZK_ASSERT(frame != NULL);
    *link = frame->next;
    if (inbox->last == frame)
        inbox->last = previous;
    zk_throttle_hold_ends(replica, sizeof(*frame) + frame->size);
    return frame;
}

static zk_inbox_frame_t *take_deferred(zk_replica_t *replica, zk_inbox_t *inbox)
{
    zk_inbox_frame_t *frame = unlink_next(replica, inbox, NULL);

    ZK_ASSERT(inbox->deferred > 0 && inbox->deferred_bytes >= frame->size);
    inbox->deferred_bytes -= frame->size;
    if (--inbox->deferred == 0)
        inbox->last_deferred = NULL;
    return frame;
}

static zk_inbox_frame_t *take_throttled(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_inbox_frame_t *frame = unlink_next(replica, &client->inbox, client->inbox.last_deferred);

    ZK_ASSERT(client->inbox.throttled > 0);
    client->inbox.throttled--;
    client->share_bytes -= (int64_t)frame->size;
    return frame;
}

/* Pass FRAME to NEXT with its original arrival time, and free it. */
static void forward(zk_replica_t *replica, zk_replica_client_t *client, zk_inbox_frame_t *frame,
                    void (*next)(zk_replica_t *, zk_replica_client_t *, zk_str_t))
{
    replica->came = frame->arrival;
    next(replica, client, zk_str_n(frame->bytes, frame->size));
    replica->came = (zk_arrival_t){replica->mono_ms, replica->mono_us};
    zk_free(frame);
}

/* ---- arriving frames ---- */

static bool has_open_session(const zk_replica_client_t *client)
{
    return client->session != NULL && !client->session->closing;
}

/* Charge FRAME to the client's rate limit.  Returns false if the frame has to wait. */
static bool passes_rate_limit(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    return replica->options.rate_rules_count == 0 || zk_rate_limits_admit(replica, client, frame);
}

static void defer(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    zk_inbox_t *inbox = &client->inbox;

    if (!zk_throttle_has_memory(replica, zk_str_size(frame))) {
        zk_replica_client_finish(replica, client);
        return;
    }
    inbox->last_deferred = insert(replica, client, inbox->last_deferred, frame);
    inbox->deferred_bytes += zk_str_size(frame);
    inbox->deferred++;
    if (inbox->deferred_bytes > ZK_INBOX_BYTES_MAX && !zk_pause_has(client, ZK_PAUSE_INBOX_FULL))
        zk_pause_begin(replica, client, ZK_PAUSE_INBOX_FULL);
}

static void defer_unless_ping(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    int32_t xid = (int32_t)zk_get_u32(frame.data);

    if ((int32_t)zk_get_u32(frame.data + 4) != ZK_OP_PING || client->state != ZK_REPLICA_CLIENT_ESTABLISHED) {
        defer(replica, client, frame);
        return;
    }
    /* The zxid is 0, as for `addauth`, because responses to earlier writes may still follow with their zxids. */
    zk_reply_plain(replica, client, xid, 0, ZK_CODE_OK);
    zk_reply_count(replica, client, ZK_OP_PING, xid, 0, replica->came);
}

static bool must_defer(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    if ((client->inbox.slow_requests > 0 || client->inbox.deferred > 0) && !ZK_MUTATION(writes_overtake_changes))
        return true;
    return client->is_slowed || !passes_rate_limit(replica, client, frame);
}

/* Whether CLIENT cannot authenticate yet, or has earlier frames from the time when it could not. */
static bool precedes_invitation(const zk_replica_client_t *client)
{
    return zk_handshake_awaits_authentication(client) && (client->renewal_pending || client->inbox.deferred > 0);
}

/* Handle or defer FRAME, a request that follows the handshake. */
static void admit_request(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    if (zk_str_size(frame) < ZK_REQUEST_HEADER_BYTES || (!zk_role_takes_clients(replica) && client->held == NULL))
        zk_replica_client_finish(replica, client);
    else if (zk_hold_takes(replica, client) || precedes_invitation(client))
        defer(replica, client, frame);
    else if (must_defer(replica, client, frame) && has_open_session(client))
        defer_unless_ping(replica, client, frame);
    else
        zk_receive(replica, client, frame);
}

/* Handle or defer FRAME, which has passed the throttle. */
static void admit(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    if (client->close_pending)
        return;
    if (client->state == ZK_REPLICA_CLIENT_NEW)
        zk_receive(replica, client, frame);
    else
        admit_request(replica, client, frame);
}

static void throttle(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    if (!zk_throttle_has_memory(replica, zk_str_size(frame))) {
        zk_replica_client_finish(replica, client);
        return;
    }
    insert(replica, client, client->inbox.last, frame);
    client->inbox.throttled++;
    zk_throttle_queue_add(replica, client);
    zk_shares_add(replica, client, (int64_t)zk_str_size(frame));
}

void zk_inbox_receive(zk_replica_t *replica, uint64_t handle, zk_str_t frame)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL || replica->shutting_down || !zk_activity_note(replica, client) || client->close_pending)
        return;
    client->received++;
    replica->stats.packets_received++;
    replica->stats.bytes_received += (int64_t)zk_str_size(frame);
    if (client->inbox.throttled == 0 && zk_throttle_queue_admits(replica, client, frame))
        admit(replica, client, frame);
    else
        throttle(replica, client, frame);
    if (client->is_slowed)
        zk_rate_limits_keep_connected(replica, client);
}

/* ---- throttled frames ---- */

const zk_inbox_frame_t *zk_inbox_first_throttled(const zk_replica_client_t *client)
{
    const zk_inbox_t *inbox = &client->inbox;

    ZK_ASSERT(inbox->throttled > 0);
    return inbox->last_deferred != NULL ? inbox->last_deferred->next : inbox->first;
}

void zk_inbox_admit_throttled(zk_replica_t *replica, zk_replica_client_t *client)
{
    forward(replica, client, take_throttled(replica, client), admit);
}

void zk_inbox_drop_throttled(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_free(take_throttled(replica, client));
}

/* ---- deferred frames ---- */

/* Whether the deferred frames of CLIENT must keep waiting. */
static bool is_blocked(const zk_replica_client_t *client)
{
    return client->inbox.slow_requests > 0 || client->is_slowed || zk_pause_blocks(client);
}

void zk_inbox_wake(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->inbox.deferred == 0 || client->inbox.is_scheduled || is_blocked(client))
        return;
    client->inbox.is_scheduled = true;
    client->inbox.next_scheduled = replica->scheduled_clients;
    replica->scheduled_clients = client;
}

static void unschedule(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_replica_client_t **link = &replica->scheduled_clients;

    if (!client->inbox.is_scheduled)
        return;
    while (*link != client)
        link = &(*link)->inbox.next_scheduled;
    *link = client->inbox.next_scheduled;
    client->inbox.next_scheduled = NULL;
    client->inbox.is_scheduled = false;
}

void zk_inbox_begin_slow_request(zk_replica_client_t *client)
{
    client->inbox.slow_requests++;
}

void zk_inbox_end_slow_request(zk_replica_t *replica, zk_replica_client_t *client)
{
    ZK_ASSERT(client->inbox.slow_requests > 0);
    client->inbox.slow_requests--;
    zk_inbox_wake(replica, client);
}

/* Handle the deferred frames of CLIENT until it is blocked again or this step has produced enough output. */
static void handle_deferred(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_inbox_t *inbox = &client->inbox;

    while (inbox->deferred > 0 && !is_blocked(client) && !client->close_pending && !zk_actions_are_full(replica) &&
           !zk_hold_takes(replica, client) &&
           passes_rate_limit(replica, client, zk_str_n(inbox->first->bytes, inbox->first->size)))
        forward(replica, client, take_deferred(replica, inbox), zk_receive);
    if (inbox->deferred_bytes <= ZK_INBOX_BYTES_MAX)
        zk_pause_end(replica, client, ZK_PAUSE_INBOX_FULL);
}

static void drop_deferred(zk_replica_t *replica, zk_replica_client_t *client)
{
    unschedule(replica, client);
    zk_rate_limits_forget(replica, client);
    while (client->inbox.deferred > 0)
        zk_free(take_deferred(replica, &client->inbox));
}

bool zk_inbox_run(zk_replica_t *replica)
{
    bool has_handled = false;

    while (zk_inbox_has_more(replica) && !zk_actions_are_full(replica)) {
        zk_replica_client_t *client = replica->scheduled_clients;

        unschedule(replica, client);
        handle_deferred(replica, client);
        if (client->close_pending) /* requests behind the final response are ignored */
            drop_deferred(replica, client);
        else
            zk_inbox_wake(replica, client);
        zk_throttle_eased(replica, client);
        has_handled = true;
    }
    return has_handled;
}

bool zk_inbox_has_more(const zk_replica_t *replica)
{
    return replica->scheduled_clients != NULL && !replica->shutting_down;
}

/* ---- the whole inbox ---- */

void zk_inbox_clear(zk_replica_t *replica, zk_replica_client_t *client)
{
    drop_deferred(replica, client);
    while (client->inbox.throttled > 0)
        zk_inbox_drop_throttled(replica, client);
    client->inbox.slow_requests = 0;
    ZK_ASSERT(client->inbox.first == NULL && client->inbox.deferred_bytes == 0);
}

const char *zk_inbox_check(const zk_replica_client_t *client)
{
    const zk_inbox_t *inbox = &client->inbox;

    if (inbox->deferred > 0 && !is_blocked(client) && !inbox->is_scheduled)
        return "has frames that wait for nothing";
    if (client->is_slowed && inbox->deferred == 0)
        return "is rate-limited without a request";
    if ((inbox->deferred == 0) != (inbox->deferred_bytes == 0) ||
        (inbox->deferred == 0) != (inbox->last_deferred == NULL) ||
        (inbox->throttled == 0) != (inbox->last == inbox->last_deferred))
        return "has miscounted the frames in its inbox";
    return NULL;
}
