/* observer_requests.c -- passes requests of observers that follow this follower on to the leader.
 *
 *   from an observer   to the leader          back to the observer
 *   REQUEST            the same packet        the txn, like every other
 *   REQUEST of a sync  the same packet        SYNC, after the txns before it (syncs.c)
 *   REVALIDATE         the same packet        the leader's answer
 *   PING               its sessions are among those of the next ping
 *
 * The leader cannot tell clients of this server from those of its observers.  So this server
 * refuses requests that come late from where a session was connected before: such a write could
 * take effect after newer ones.
 *
 * The leader answers each REVALIDATE in order, so a queue has who asked: an observer, or a client
 * here.
 *
 * Facts: upstream ObserverMaster.java, FollowerZooKeeperServer.java;
 * docs/developing/quorum-protocol.md. */
#include "replica/replication/observer_requests.h"

#include "replica/actions.h"
#include "replica/replica_internal.h"
#include "replica/replication/learner_loads.h"
#include "replica/replication/learner_requests.h"
#include "replica/replication/syncs.h"
#include "replica/replication/zab_events.h"
#include "replica/sessions/clients.h"
#include "wire/opcode.h"

enum { TYPE_AT = 12, REQUEST_HEAD_BYTES = 16, TOUCH_BYTES = 12, ASKED_BYTES = 16 };

struct zk_observer_requests {
    zk_buffer_t asked; /* {long session, long link} of each REVALIDATE without an answer; link 0: a
                        * client here */
};

zk_observer_requests_t *zk_observer_requests_create(void)
{
    zk_observer_requests_t *requests = zk_calloc(1, sizeof(*requests));

    requests->asked = ZK_BUFFER_INIT;
    return requests;
}

void zk_observer_requests_destroy(zk_observer_requests_t *requests)
{
    zk_buffer_free(&requests->asked);
    zk_free(requests);
}

void zk_observer_requests_end_role(zk_replica_t *replica)
{
    zk_buffer_clear(&replica->observer_requests->asked);
}

/* ---- to the leader ---- */

static void pass_on(zk_replica_t *replica, const zk_quorum_packet_t *packet)
{
    zk_zab_events_send(replica, 0, packet->type, packet->zxid, packet->data, &packet->authinfo);
}

/* Was the session of REQUEST, which came on LINK, renewed elsewhere?  An observer waits for the txn
 * of each request, and this one must not have one.  So the link ends, and with it all that the
 * observer waits for.  A closeSession counts from anywhere, as at the leader: a kick sends one. */
static bool is_late(zk_replica_t *replica, int64_t sid, uint64_t link, zk_str_t request)
{
    int64_t id = (int64_t)zk_get_u64(request.data);
    zk_session_t *session = zk_session_find(replica->sessions, id);

    if ((int32_t)zk_get_u32(request.data + TYPE_AT) == ZK_OP_CLOSE_SESSION)
        return false;
    if (session != NULL && session->through == 0) /* it was not renewed since an election */
        session->through = link;
    if (session == NULL || session->through == link)
        return false;
    zk_warn("Observer %" PRId64 " sends a request of session 0x%" PRIx64
            ", which has moved: its connection ends",
            sid, (uint64_t)id);
    zk_action_add(replica, ZK_ACTION_PEER_CLOSE, 0)->link = link;
    return true;
}

static void take_request(zk_replica_t *replica, int64_t sid, uint64_t link,
                         const zk_quorum_packet_t *packet)
{
    if (zk_str_size(packet->data) < REQUEST_HEAD_BYTES) {
        zk_warn("Request of observer %" PRId64 " has %zu bytes", sid, zk_str_size(packet->data));
        return;
    }
    if ((int32_t)zk_get_u32(packet->data.data + TYPE_AT) == ZK_OP_SYNC) {
        if (!zk_learner_loads_admit(replica, sid, link, 0))
            return;
        zk_syncs_expect(replica, link);
    } else if (is_late(replica, sid, link, packet->data)) {
        return;
    }
    pass_on(replica, packet);
}

static void await_answer(zk_replica_t *replica, int64_t session_id, uint64_t link)
{
    zk_write_long(&replica->observer_requests->asked, session_id);
    zk_write_long(&replica->observer_requests->asked, (int64_t)link);
}

void zk_observer_requests_asked(zk_replica_t *replica, int64_t session_id, uint64_t link)
{
    zk_session_t *session = zk_session_find(replica->sessions, session_id);
    zk_replica_client_t *client = link != 0 ? zk_replica_client_of(replica, session) : NULL;

    if (client != NULL)
        zk_replica_client_finish(replica, client); /* its session is connected there now */
    if (session != NULL)
        session->through = link != 0 ? link : ZK_SESSION_HERE;
    await_answer(replica, session_id, link);
}

/* Is SESSION connected here, or at another observer than that of LINK? */
static bool is_taken(const zk_replica_t *replica, const zk_session_t *session, uint64_t link)
{
    zk_zab_observer_t observer;
    size_t index = 0;

    while (zk_zab_next_observer(replica->zab, &index, &observer))
        if (observer.link == session->through && observer.link != link)
            return true;
    return session->attached;
}

/* A claim takes no session from another connection.  For the leader all that are connected through this server have one
 * owner, so it gets such a claim with a zxid that it refuses. */
static void take_revalidation(zk_replica_t *replica, uint64_t link, const zk_quorum_packet_t *packet)
{
    int64_t id = (int64_t)zk_get_u64(packet->data.data);
    const zk_session_t *session = zk_session_find(replica->sessions, id);
    char claim[ZK_CLAIM_BYTES];

    if (zk_str_size(packet->data) != sizeof(claim) || session == NULL || !is_taken(replica, session, link)) {
        zk_observer_requests_asked(replica, id, link);
        pass_on(replica, packet);
        return;
    }
    memcpy(claim, packet->data.data, TOUCH_BYTES);
    zk_put_u64((uint8_t *)claim + TOUCH_BYTES, (uint64_t)-1);
    await_answer(replica, id, link);
    zk_zab_events_send(replica, 0, packet->type, packet->zxid, zk_str_n(claim, sizeof(claim)), NULL);
}

/* The session was active at an observer, with the timeout that its connection there negotiated. */
static void touch(zk_replica_t *replica, int64_t session_id, int32_t timeout_ms)
{
    zk_session_t *session = zk_session_find(replica->sessions, session_id);

    if (session == NULL)
        return;
    if (timeout_ms > 0)
        session->touch_ms = timeout_ms;
    zk_learner_requests_touch(replica, session);
}

void zk_observer_requests_packet(zk_replica_t *replica, int64_t sid, uint64_t link,
                                 const zk_quorum_packet_t *packet)
{
    zk_reader_t reader = zk_reader(packet->data.data, zk_str_size(packet->data));

    if (replica->role != ZK_ROLE_LEARNER)
        return;
    if (packet->type == ZK_PACKET_REQUEST) {
        take_request(replica, sid, link, packet);
    } else if (packet->type == ZK_PACKET_REVALIDATE && zk_reader_left(&reader) >= TOUCH_BYTES) {
        take_revalidation(replica, link, packet);
    }
    while (packet->type == ZK_PACKET_PING && zk_reader_left(&reader) >= TOUCH_BYTES) {
        int64_t session_id = zk_read_long(&reader);

        touch(replica, session_id, zk_read_int(&reader));
    }
}

/* ---- from the leader ---- */

uint64_t zk_observer_requests_answered(zk_replica_t *replica, int64_t session_id)
{
    zk_buffer_t *asked = &replica->observer_requests->asked;
    zk_reader_t reader = zk_reader(zk_buffer_bytes(asked), zk_buffer_size(asked));
    int64_t id = zk_read_long(&reader);
    uint64_t link = (uint64_t)zk_read_long(&reader);

    if (reader.failed || id != session_id) {
        zk_warn("Leader answers for session 0x%" PRIx64 " out of order", (uint64_t)session_id);
        return 0;
    }
    zk_buffer_consume(asked, ASKED_BYTES);
    return link;
}
