/* throttle.c -- limits requests under way and large requests.
 *
 * With more requests in process than the limit, or more bytes of them, no more is read from a
 * client that waits for an answer already; others may still begin.  A read that waits for an
 * earlier write counts with the size of its answer, because all waiting reads may be answered at
 * once, to clients that do not read the answers.  For the same reason a client is paused when the
 * answers to its waiting reads exceed 4 MiB, however little is in process otherwise.  Reading goes
 * on when a quarter of the limit is free again, or when the client has its answers.  No client gets
 * an error, unless its request is large and those in process hold as much memory as there is for
 * them.
 *
 * Facts: upstream ServerCnxn.incrOutstandingAndCheckThrottle, ZooKeeperServer.shouldThrottle,
 * checkRequestSizeWhenReceivingMessage, RequestThrottler.java. */
#include "replica/limits/throttle.h"

#include "replica/limits/pauses.h"
#include "replica/limits/shares.h"
#include "replica/replica_internal.h"

/* Size of the answers to the waiting reads of one client: as much as it may leave unread. */
#define CLIENT_ANSWERS_MAX (INT64_C(4) * 1024 * 1024)
/* Requests up to this size are accepted even above the limit for refusing. */
#define SMALL_REQUEST_BYTES ((size_t)64 * 1024)

struct zk_throttle {
    zk_replica_client_t *paused_first; /* those paused because of all requests in process */
    int64_t bytes;                     /* in process */
    int64_t large_bytes;               /* the part of large requests */
    int64_t write_bytes;               /* the part of writes */
    int64_t waiting;                   /* tickets in throttle_queue.c; `bytes` has their size */
};

zk_throttle_t *zk_throttle_create(void)
{
    return zk_calloc(1, sizeof(zk_throttle_t));
}

void zk_throttle_destroy(zk_throttle_t *throttle)
{
    zk_free(throttle);
}

/* ---- requests in process ---- */

/* Is more in process than SHARE quarters of the limits? */
static bool is_above(const zk_replica_t *replica, int64_t share)
{
    int64_t limit = replica->options.outstanding_max;
    int64_t writes = replica->options.limits.write_bytes;

    return (limit > 0 && (replica->stats.outstanding > limit * share / 4 ||
                          replica->throttle->waiting > limit * share / 4)) ||
           (writes > 0 && replica->throttle->write_bytes > writes / 4 * share) ||
           replica->throttle->bytes > replica->options.limits.in_process_bytes / 4 * share;
}

bool zk_throttle_holds_writes(const zk_replica_t *replica)
{
    int64_t limit = replica->options.limits.write_bytes;

    return limit > 0 && replica->throttle->write_bytes > limit;
}

static bool is_large(const zk_replica_t *replica, size_t bytes)
{
    return replica->options.large_request_threshold >= 0 &&
           (int64_t)bytes > replica->options.large_request_threshold;
}

/* More is in process: pause CLIENT if it is too much. */
static void pause_if_full(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (zk_pause_has(client, ZK_PAUSE_IN_PROCESS) || !is_above(replica, 4))
        return;
    if (client->is_rescue) /* the writes in process never complete; shares.c still limits this client */
        return;
    client->paused_prev = NULL;
    client->paused_next = replica->throttle->paused_first;
    if (client->paused_next != NULL)
        client->paused_next->paused_prev = client;
    replica->throttle->paused_first = client;
    zk_pause_begin(replica, client, ZK_PAUSE_IN_PROCESS);
}

void zk_throttle_begin(zk_replica_t *replica, zk_request_t *request, size_t bytes)
{
    request->bytes = (int32_t)bytes;
    request->large_bytes = is_large(replica, bytes) ? (int32_t)bytes : 0;
    request->write_bytes = request->kind == ZK_REQUEST_WRITE ? (int32_t)bytes : 0;
    replica->throttle->bytes += request->bytes;
    replica->throttle->write_bytes += request->write_bytes;
    replica->throttle->large_bytes += request->large_bytes;
    pause_if_full(replica, request->client);
    zk_shares_begin(replica, request);
}

void zk_throttle_end(zk_replica_t *replica, const zk_request_t *request)
{
    replica->throttle->bytes -= request->bytes;
    replica->throttle->write_bytes -= request->write_bytes;
    replica->throttle->large_bytes -= request->large_bytes;
    zk_shares_end(replica, request);
}

void zk_throttle_hold_begins(zk_replica_t *replica, zk_replica_client_t *client, size_t bytes)
{
    replica->throttle->bytes += (int64_t)bytes;
    pause_if_full(replica, client);
}

void zk_throttle_hold_ends(zk_replica_t *replica, size_t bytes)
{
    replica->throttle->bytes -= (int64_t)bytes;
}

void zk_throttle_wait_begins(zk_replica_t *replica, zk_replica_client_t *client, size_t bytes)
{
    replica->throttle->waiting++;
    zk_throttle_hold_begins(replica, client, bytes);
}

void zk_throttle_wait_ends(zk_replica_t *replica, size_t bytes)
{
    replica->throttle->waiting--;
    zk_throttle_hold_ends(replica, bytes);
}

void zk_throttle_expect(zk_replica_t *replica, zk_request_t *request, int64_t bytes)
{
    zk_replica_client_t *client = request->client;

    if (bytes > INT32_MAX - request->bytes)
        bytes = INT32_MAX - request->bytes;
    request->bytes += (int32_t)bytes;
    request->answer_bytes = (int32_t)bytes;
    replica->throttle->bytes += bytes;
    client->answer_bytes += bytes;
    pause_if_full(replica, client);
    if (!request->is_exempt)
        zk_shares_add(replica, client, bytes);
    if (client->answer_bytes > CLIENT_ANSWERS_MAX && !zk_pause_has(client, ZK_PAUSE_ANSWERS))
        zk_pause_begin(replica, client, ZK_PAUSE_ANSWERS);
}

void zk_throttle_forget(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (!zk_pause_has(client, ZK_PAUSE_IN_PROCESS))
        return;
    if (client->paused_prev != NULL)
        client->paused_prev->paused_next = client->paused_next;
    else
        replica->throttle->paused_first = client->paused_next;
    if (client->paused_next != NULL)
        client->paused_next->paused_prev = client->paused_prev;
    client->paused_next = NULL;
    client->paused_prev = NULL;
}

static void resume(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_throttle_forget(replica, client);
    zk_pause_end(replica, client, ZK_PAUSE_IN_PROCESS);
}

void zk_throttle_eased(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (replica->actions == NULL)
        return;
    if (client != NULL && zk_pause_has(client, ZK_PAUSE_ANSWERS) && client->answer_bytes <= CLIENT_ANSWERS_MAX / 2)
        zk_pause_end(replica, client, ZK_PAUSE_ANSWERS);
    if (client != NULL && zk_pause_has(client, ZK_PAUSE_SHARE))
        zk_shares_eased(replica, client);
    if (replica->throttle->paused_first == NULL)
        return;
    if (client != NULL && zk_pause_has(client, ZK_PAUSE_IN_PROCESS) && client->outstanding == 0 &&
        client->inbox.throttled == 0)
        resume(replica, client);
    if (is_above(replica, 3))
        return;
    while (replica->throttle->paused_first != NULL)
        resume(replica, replica->throttle->paused_first);
}

/* Each client may have one request in process however many there are, so thousands of them can pass
 * the limit at which reading pauses.  A request that would exceed the memory limit ends its
 * connection.
 */
bool zk_throttle_has_memory(zk_replica_t *replica, size_t bytes)
{
    int64_t limit = replica->options.limits.refuse_bytes;

    if (limit <= 0 || bytes <= SMALL_REQUEST_BYTES || replica->throttle->bytes + (int64_t)bytes <= limit)
        return true;
    replica->stats.large_rejected++;
    return false;
}

bool zk_throttle_admits(zk_replica_t *replica, size_t bytes)
{
    if (!zk_throttle_has_memory(replica, bytes))
        return false;
    if (!is_large(replica, bytes) ||
        replica->throttle->large_bytes + (int64_t)bytes <= replica->options.large_request_bytes_max)
        return true;
    replica->stats.large_rejected++;
    return false;
}

bool zk_throttle_is_overdue(const zk_replica_t *replica, int32_t type, int64_t received_mono_ms)
{
    int32_t wait_ms = replica->options.throttled_op_wait_ms;

    return wait_ms > 0 && type != ZK_OP_PING && type != ZK_OP_CLOSE_SESSION &&
           replica->mono_ms - received_mono_ms > wait_ms;
}
