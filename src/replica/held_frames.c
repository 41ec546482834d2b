/* held_frames.c -- keeps what a client sends while files are read for it or it is slowed, and answers its pings.
 *
 * Reading changes from the log, or a backup, can take long.  Answers to one client must have rising zxids, so a write
 * that it sends after such a request may only be applied when that request is answered.  Its later requests therefore
 * wait here, in their order.  Pings are answered at once: else the client would take the server for dead, and its
 * session would expire.  All frames of a client, pings too, wait here during an election (hold.c).
 * So do the requests of a client that has used up its rate (rate_limits.c).
 *
 * Invariants
 *   1. Frames of one client are handled in the order in which they came, except pings.
 *   2. A client that has frames here waits for files, is slowed or paused, or is in the list of the ready ones. */
#include "replica/held_frames.h"

#include "base/mutation.h"
#include "replica/actions.h"
#include "replica/hold.h"
#include "replica/pauses.h"
#include "replica/rate_limits.h"
#include "replica/receive.h"
#include "replica/replica_internal.h"
#include "replica/reply.h"
#include "replica/sessions.h"
#include "replica/throttle.h"

enum { HEADER_BYTES = 8 };

typedef struct zk_held_frame {
    struct zk_held_frame *next;
    zk_arrival_t came;
    size_t size;
    uint8_t bytes[];
} frame_t;

struct zk_held_frames {
    zk_replica_client_t *ready; /* clients whose files are read, and which have frames here */
};

zk_held_frames_t *zk_held_frames_create(void)
{
    return zk_calloc(1, sizeof(zk_held_frames_t));
}

void zk_held_frames_destroy(zk_held_frames_t *held)
{
    zk_free(held);
}

void zk_held_frames_begin(zk_replica_client_t *client)
{
    client->file_requests++;
}

/* ---- taking ---- */

/* The zxid in the answer is 0, as in that to `addauth`.  With the last applied zxid the client would see zxids fall
 * afterwards: its own queue may still hold answers to earlier writes. */
static void answer_ping(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid)
{
    zk_reply_plain(replica, client, xid, 0, ZK_CODE_OK);
    zk_reply_count(replica, client, ZK_OP_PING, xid, 0, replica->came);
}

static void keep(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t bytes)
{
    frame_t *frame = zk_malloc(sizeof(*frame) + zk_str_size(bytes));

    frame->next = NULL;
    frame->came = replica->came;
    frame->size = zk_str_size(bytes);
    memcpy(frame->bytes, bytes.data, frame->size);
    if (client->held_last != NULL)
        client->held_last->next = frame;
    else
        client->held_first = frame;
    client->held_last = frame;
    client->held_bytes += frame->size;
    client->held_count++;
    zk_throttle_hold_begins(replica, client, sizeof(*frame) + frame->size);
    if (client->held_bytes > ZK_HELD_BYTES_MAX && !zk_pause_has(client, ZK_PAUSE_HELD_FRAMES))
        zk_pause_begin(replica, client, ZK_PAUSE_HELD_FRAMES);
}

static bool is_within_rate(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame, bool was_held)
{
    return replica->options.rate_rules_count == 0 || zk_str_size(frame) < HEADER_BYTES ||
           zk_rate_limits_admit(replica, client, frame, was_held);
}

bool zk_held_frames_reassure(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->state != ZK_REPLICA_CLIENT_ESTABLISHED || replica->shutting_down || zk_hold_takes(replica, client) ||
        client->session == NULL || client->session->closing)
        return false;
    zk_replica_session_alive(replica, client->session);
    zk_reply_plain(replica, client, ZK_XID_PING, 0, ZK_CODE_OK);
    return true;
}

bool zk_held_frames_take(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    if (zk_hold_takes(replica, client)) {
        if (zk_str_size(frame) >= HEADER_BYTES && zk_throttle_has_memory(replica, zk_str_size(frame)))
            keep(replica, client, frame);
        else
            zk_replica_client_finish(replica, client);
        return true;
    }
    if (((client->file_requests == 0 && client->held_first == NULL) || ZK_MUTATION(writes_overtake_changes)) &&
        !client->is_slowed && is_within_rate(replica, client, frame, false))
        return false;
    if (zk_str_size(frame) < HEADER_BYTES || client->session == NULL || client->session->closing)
        return false; /* it is refused or ignored, whatever waits */
    zk_replica_session_alive(replica, client->session);
    if ((int32_t)zk_get_u32(frame.data + 4) == ZK_OP_PING && client->state == ZK_REPLICA_CLIENT_ESTABLISHED)
        answer_ping(replica, client, (int32_t)zk_get_u32(frame.data));
    else if (zk_throttle_has_memory(replica, zk_str_size(frame)))
        keep(replica, client, frame);
    else
        zk_replica_client_finish(replica, client);
    return true;
}

/* ---- handling ---- */

/* Must the frames of CLIENT go on waiting: for files, for its rate, or for what has paused it? */
static bool is_blocked(const zk_replica_client_t *client)
{
    return client->file_requests > 0 || client->is_slowed || zk_pause_blocks(client);
}

static frame_t *take_first(zk_replica_t *replica, zk_replica_client_t *client)
{
    frame_t *frame = client->held_first;

    client->held_first = frame->next;
    if (client->held_first == NULL)
        client->held_last = NULL;
    client->held_bytes -= frame->size;
    client->held_count--;
    zk_throttle_hold_ends(replica, sizeof(*frame) + frame->size);
    return frame;
}

static void make_ready(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->is_held_ready)
        return;
    client->is_held_ready = true;
    client->held_next = replica->held_frames->ready;
    replica->held_frames->ready = client;
}

static void leave_ready(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_replica_client_t **at = &replica->held_frames->ready;

    if (!client->is_held_ready)
        return;
    while (*at != client)
        at = &(*at)->held_next;
    *at = client->held_next;
    client->held_next = NULL;
    client->is_held_ready = false;
}

void zk_held_frames_end(zk_replica_t *replica, zk_replica_client_t *client)
{
    ZK_ASSERT(client->file_requests > 0);
    client->file_requests--;
    zk_held_frames_go_on(replica, client);
}

void zk_held_frames_go_on(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (client->held_first != NULL && !is_blocked(client))
        make_ready(replica, client);
}

/* Handle the frames of CLIENT up to the next after which others have to wait. */
static void handle_frames(zk_replica_t *replica, zk_replica_client_t *client)
{
    while (client->held_first != NULL && !is_blocked(client) && !client->close_pending &&
           !zk_actions_are_full(replica) && !zk_hold_takes(replica, client)) {
        frame_t *frame = client->held_first;
        zk_str_t bytes = zk_str_n((const char *)frame->bytes, frame->size);

        if (!is_within_rate(replica, client, bytes, true))
            break;
        take_first(replica, client);
        replica->came = frame->came;
        zk_receive_request(replica, client, bytes);
        replica->came = (zk_arrival_t){replica->mono_ms, replica->mono_us};
        zk_free(frame);
    }
    if (client->held_bytes <= ZK_HELD_BYTES_MAX)
        zk_pause_end(replica, client, ZK_PAUSE_HELD_FRAMES);
}

bool zk_held_frames_run(zk_replica_t *replica)
{
    bool has_handled = false;

    while (zk_held_frames_has_more(replica) && !zk_actions_are_full(replica)) {
        zk_replica_client_t *client = replica->held_frames->ready;

        leave_ready(replica, client);
        handle_frames(replica, client);
        if (client->close_pending) /* what follows the last answer is ignored */
            zk_held_frames_forget(replica, client);
        else
            zk_held_frames_go_on(replica, client);
        zk_throttle_eased(replica, client);
        has_handled = true;
    }
    return has_handled;
}

bool zk_held_frames_has_more(const zk_replica_t *replica)
{
    return replica->held_frames->ready != NULL && !replica->shutting_down;
}

void zk_held_frames_forget(zk_replica_t *replica, zk_replica_client_t *client)
{
    leave_ready(replica, client);
    zk_rate_limits_forget(replica, client);
    while (client->held_first != NULL)
        zk_free(take_first(replica, client));
    client->file_requests = 0;
}

const char *zk_held_frames_check(const zk_replica_client_t *client)
{
    if (client->held_first != NULL && !is_blocked(client) && !client->is_held_ready)
        return "has frames that wait for nothing";
    if (client->is_slowed && client->held_first == NULL)
        return "is slowed without a request";
    if ((client->held_first == NULL) != (client->held_bytes == 0))
        return "has miscounted the frames that wait";
    return NULL;
}
