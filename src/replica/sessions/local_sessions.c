/* local_sessions.c -- handles local sessions, which exist on this server only.
 *
 * With localSessionsEnabled a new session costs no txn: it is created and expires here, is in no
 * snapshot, and ends with this server's role.  It may write, but cannot own ephemerals: its first
 * one makes it a global session where that is allowed, by a createSession of the same id that
 * precedes the create, and is refused otherwise.  In read-only mode every new session is local.
 *
 * Facts: upstream LocalSessionTracker, UpgradeableSessionTracker, QuorumZooKeeperServer.java. */
#include "replica/sessions/local_sessions.h"

#include "replica/diagnostics/audit_requests.h"
#include "replica/replica_internal.h"
#include "replica/replication/learner_requests.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/clients.h"
#include "replica/sessions/handshake.h"
#include "replica/sessions/sessions.h"
#include "replica/writes/prepare.h"

void zk_local_session_create(zk_replica_t *replica, zk_replica_client_t *client,
                             zk_session_t *session)
{
    ZK_ASSERT(session->local && client->session == session);
    zk_handshake_welcome(replica, client);
}

static bool is_ephemeral(int32_t flags)
{
    return flags == ZK_CREATE_EPHEMERAL || flags == ZK_CREATE_EPHEMERAL_SEQUENTIAL;
}

/* Does WRITE create an ephemeral?  The opcodes for containers and TTLs never do, whatever their flags are. */
static bool wants_ephemeral(const zk_write_request_t *write)
{
    for (int32_t i = 0; i < write->list.count; i++) {
        const zk_multi_op_t *op = &write->list.ops[i];

        if (zk_opcode(op->type)->family == ZK_OP_CREATE && op->type != ZK_OP_CREATE_CONTAINER &&
            op->type != ZK_OP_CREATE_TTL && is_ephemeral(op->request.create.flags))
            return true;
    }
    return false;
}

static void upgrade(zk_replica_t *replica, zk_session_t *session)
{
    zk_session_set_global(replica->sessions, session);
    session->owner = replica->options.server_id;
    if (replica->role == ZK_ROLE_LEADER) {
        zk_prepare_create_session(replica, NULL, session);
        return;
    }
    zk_session_rest(replica->sessions, session); /* the leader expires it from now on */
    zk_learner_requests_create_session(replica, NULL, session);
    zk_replica_session_alive(replica, session);
}

bool zk_local_session_admit(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                            const zk_write_request_t *write)
{
    if (!wants_ephemeral(write))
        return true;
    if (!replica->options.local_sessions_upgrading) {
        zk_audit_request_refused(replica, client, write);
        zk_reply_order_answer(replica, client, xid, write->type, ZK_ZXID_LAST_APPLIED,
                              ZK_CODE_EPHEMERAL_ON_LOCAL_SESSION, false);
        return false;
    }
    if (replica->role == ZK_ROLE_LEADER && !zk_prepare_is_possible(replica)) {
        zk_replica_client_finish(replica, client);
        return false;
    }
    upgrade(replica, client->session);
    return true;
}

void zk_local_session_close(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid)
{
    if (client->session->local)
        zk_session_set_closing(replica->sessions, client->session);
    zk_reply_order_answer(replica, client, xid, ZK_OP_CLOSE_SESSION, ZK_ZXID_LAST_APPLIED,
                          ZK_CODE_OK, true);
}

void zk_local_session_expired(zk_replica_t *replica, zk_session_t *session)
{
    zk_replica_client_t *client = zk_replica_client_of(replica, session);

    if (client != NULL)
        zk_replica_client_abort(replica, client);
    zk_session_remove(replica->sessions, session->id);
}
