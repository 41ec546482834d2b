/* leader_requests.c -- handles requests that learners forward to their leader.
 *
 * Each REQUEST but a sync yields exactly one txn, an error record where it fails: the learner
 * matches txns with the requests that it forwarded, and a missing one would block all later ones.
 * One that does not decode becomes an error as well, with a zxid of its own.
 *
 * REVALIDATE moves a session to the server that asks for it: the client is connected there now.  One with
 * a zxid is a claim (hold.c), which takes the session from nobody.
 *
 * Facts: upstream Leader, LearnerHandler, LeaderSessionTracker, PrepRequestProcessor.java;
 * docs/developing/quorum-protocol.md. */
#include "replica/replication/leader_requests.h"

#include <inttypes.h>

#include "base/mutation.h"
#include "replica/replica_internal.h"
#include "replica/replication/learner_loads.h"
#include "replica/replication/learner_requests.h"
#include "replica/replication/syncs.h"
#include "replica/replication/zab_events.h"
#include "replica/requests/keeper.h"
#include "replica/sessions/clients.h"
#include "replica/sessions/hold.h"
#include "replica/sessions/sessions.h"
#include "replica/writes/outstanding_txns.h"
#include "replica/writes/prepare.h"

enum { REQUEST_HEAD_BYTES = 16, TOUCH_BYTES = 12 };

static void take_create_session(zk_replica_t *replica, int64_t sid, int64_t id, int32_t cxid,
                                zk_reader_t *reader)
{
    int32_t timeout_ms = zk_read_int(reader);
    zk_session_t *session;

    if (reader->failed || id == 0 || timeout_ms < 0) {
        zk_requester_t requester = {id, NULL, NULL};
        zk_write_request_t invalid = {.type = ZK_OP_CREATE_SESSION, .path = ZK_STR_NULL};

        zk_prepare_forwarded(replica, &requester, ZK_CODE_MARSHALLING_ERROR, cxid, &invalid);
        return;
    }
    session = zk_session_propose(replica->sessions, id, timeout_ms);
    session->owner = sid;
    zk_replica_session_alive_at(replica, session, sid);
    zk_prepare_create_session(replica, NULL, session);
}

/* Prepare a request other than a sync; READER is at its body. */
static void prepare(zk_replica_t *replica, int64_t sid, const zk_quorum_packet_t *packet,
                    int64_t session_id, int32_t cxid, int32_t type, zk_reader_t *reader)
{
    zk_session_t *session = zk_session_find(replica->sessions, session_id);
    zk_requester_t requester = {session_id, session, NULL};
    zk_identities_t *identities;
    zk_write_request_t write;
    zk_code_t refusal;
    bool has_all;

    if (type == ZK_OP_CREATE_SESSION) {
        take_create_session(replica, sid, session_id, cxid, reader);
        return;
    }
    if (type == ZK_OP_CLOSE_SESSION) {
        zk_prepare_close_forwarded(replica, session_id, cxid);
        return;
    }
    identities = zk_identities_of(packet->authinfo.items, packet->authinfo.count, &has_all);
    if (!has_all)
        zk_warn("Server %" PRId64 " names %d identities of session 0x%" PRIx64
                ", more than one can have: some do not count",
                sid, packet->authinfo.count, (uint64_t)requester.session_id);
    requester.identities = identities;
    zk_write_request_decode(&write, type, *reader, replica->options.has_keeper_extensions, replica->arena);
    refusal = zk_replica_session_may_write(replica, session_id, session, sid);
    if (refusal == ZK_CODE_OK && !zk_keeper_suits_learner(replica, sid, &write))
        refusal = ZK_CODE_UNIMPLEMENTED;
    zk_prepare_forwarded(replica, &requester, refusal, cxid, &write);
    zk_identities_release(identities);
}

static void take_request(zk_replica_t *replica, int64_t sid, uint64_t link,
                         const zk_quorum_packet_t *packet)
{
    size_t size = zk_str_size(packet->data);
    zk_reader_t reader = zk_reader(packet->data.data, size);
    int64_t session_id;
    int32_t cxid;
    int32_t type;

    if (size < REQUEST_HEAD_BYTES) {
        zk_warn("Request of server %" PRId64 " has %zu bytes", sid, size);
        return;
    }
    session_id = zk_read_long(&reader);
    cxid = zk_read_int(&reader);
    type = zk_read_int(&reader);
    if (type != ZK_OP_SYNC && !zk_prepare_is_possible(replica))
        return; /* the epoch is full: the role ends, and the link with it */
    if (!zk_learner_loads_admit(replica, sid, link, type == ZK_OP_SYNC ? 0 : size))
        return;
    if (type == ZK_OP_SYNC) {
        zk_session_t *session = zk_session_find(replica->sessions, session_id);

        /* A learner invites a client after this sync (handshake.c), and its own report might come too late. */
        if (replica->options.auth.enforce_enabled && session != NULL && !session->closing && !session->local)
            zk_replica_session_alive_at(replica, session, sid);
        zk_syncs_ask_for(replica, link);
        return;
    }
    prepare(replica, sid, packet, session_id, cxid, type, &reader);
    zk_outstanding_txns_set_sender(replica->outstanding_txns, link, (int64_t)size);
}

/* May server SID keep SESSION, whose writes it knows up to ZXID? */
static bool grants_claim(const zk_replica_t *replica, const zk_session_t *session, int64_t sid, int64_t zxid)
{
    return (session->owner == 0 || session->owner == sid) &&
           (zk_hold_last_write(replica, session) <= zxid || ZK_MUTATION(claim_ignores_writes));
}

static void take_revalidation(zk_replica_t *replica, int64_t sid, uint64_t link,
                              const zk_quorum_packet_t *packet)
{
    zk_reader_t reader = zk_reader(packet->data.data, zk_str_size(packet->data));
    int64_t id = zk_read_long(&reader);
    int32_t timeout_ms = zk_read_int(&reader);
    zk_session_t *session = zk_session_find(replica->sessions, id);
    bool valid = session != NULL && !session->closing && !session->local;
    bool is_claim = zk_str_size(packet->data) == ZK_CLAIM_BYTES;
    zk_replica_client_t *client = zk_replica_client_of(replica, session);
    char answer[ZK_CLAIM_ANSWER_BYTES] = {0};

    if (reader.failed) {
        zk_warn("Server %" PRId64 " asks for a session in %zu bytes", sid,
                zk_str_size(packet->data));
        return;
    }
    replica->stats.revalidations++;
    valid = valid && (!is_claim || grants_claim(replica, session, sid, zk_read_long(&reader)));
    if (valid) {
        if (client != NULL)
            zk_replica_client_finish(replica, client); /* its session is connected there now */
        session->owner = sid;
        session->touch_ms = timeout_ms > 0 ? timeout_ms : session->timeout_ms;
        zk_replica_session_alive_at(replica, session, sid);
    }
    zk_put_u64((uint8_t *)answer, (uint64_t)id);
    answer[8] = valid ? 1 : 0;
    zk_zab_events_send(replica, link, ZK_PACKET_REVALIDATE, -1,
                       zk_str_n(answer, sizeof(answer) - (is_claim ? 0 : 1)), NULL);
}

static void take_ping(zk_replica_t *replica, int64_t sid, zk_str_t data)
{
    zk_reader_t reader = zk_reader(data.data, zk_str_size(data));

    while (zk_reader_left(&reader) >= TOUCH_BYTES) {
        zk_session_t *session = zk_session_find(replica->sessions, zk_read_long(&reader));
        int32_t timeout_ms = zk_read_int(&reader);

        if (session == NULL || session->closing || session->local)
            continue;
        if (timeout_ms > 0)
            session->touch_ms = timeout_ms;
        if (!ZK_MUTATION(pings_touch_nothing))
            zk_replica_session_alive_at(replica, session, sid);
    }
}

void zk_leader_requests_packet(zk_replica_t *replica, int64_t sid, uint64_t link,
                               const zk_quorum_packet_t *packet)
{
    if (replica->role != ZK_ROLE_LEADER)
        return;
    if (packet->type == ZK_PACKET_REQUEST)
        take_request(replica, sid, link, packet);
    else if (packet->type == ZK_PACKET_REVALIDATE)
        take_revalidation(replica, sid, link, packet);
    else if (packet->type == ZK_PACKET_PING)
        take_ping(replica, sid, packet->data);
}

void zk_leader_requests_link_gone(zk_replica_t *replica, uint64_t link)
{
    zk_syncs_forget(replica, link);
    zk_learner_loads_forget(replica, link);
}
