/* hold_writes.c -- finds out what became of the writes that were under way when a role ended.
 *
 * The former leader made txns of them in the order in which it got them, and the next leader's history has a beginning
 * of those txns.  So the oldest write belongs to the next txn that fits it, and those that are left when all txns of
 * that epoch are applied are lost: they can be submitted again, once.
 *
 * A txn fits only if it is of the epoch that has ended, and has the cxid that this server chose as a learner or the
 * zxid that it chose as the leader.  Any other txn of the session shows that the session has moved. */
#include "replica/sessions/hold_internal.h"

#include "base/mutation.h"
#include "replica/replication/syncs.h"

void zk_hold_keep_write(const zk_replica_t *replica, zk_request_t *request, zk_reader_t body)
{
    if (replica->options.hold_ms <= 0)
        return;
    request->body = zk_blob_copy(body.at, zk_reader_left(&body));
}

void zk_hold_writes_begin(zk_replica_t *replica)
{
    const zk_outstanding_txn_t *first;

    while ((first = zk_outstanding_txns_first(replica->outstanding_txns)) != NULL) {
        zk_outstanding_txn_t write = *first;

        zk_outstanding_txns_remove_first(replica->outstanding_txns);
        if (replica->role == ZK_ROLE_LEADER)
            write.zxid--; /* as a learner has it: that of the txn is higher */
        if (write.request != NULL && write.request->client != NULL)
            zk_outstanding_txns_add(replica->hold->writes, &write, NULL);
        else if (write.request != NULL)
            zk_reply_order_free_request(replica, write.request);
    }
}

void zk_hold_writes_end(zk_replica_t *replica)
{
    const zk_outstanding_txn_t *first;

    while ((first = zk_outstanding_txns_first(replica->hold->writes)) != NULL) {
        if (first->request->client != NULL)
            first->request->kind = ZK_REQUEST_LOST;
        else
            zk_reply_order_free_request(replica, first->request);
        zk_outstanding_txns_remove_first(replica->hold->writes);
    }
}

const zk_request_t *zk_hold_first_write(const zk_replica_client_t *client)
{
    const zk_request_t *request = client->first;

    while (request != NULL && request->kind != ZK_REQUEST_WRITE)
        request = request->next;
    return request;
}

size_t zk_hold_count_abandoned(const zk_replica_t *replica)
{
    size_t count = 0;

    for (size_t i = 0; i < zk_outstanding_txns_count(replica->hold->writes); i++)
        count += zk_outstanding_txns_at(replica->hold->writes, i)->request->client == NULL ? 1 : 0;
    return count;
}

/* ---- txns of held writes ---- */

bool zk_hold_take_txn(zk_replica_t *replica, const zk_txn_header_t *header, zk_outstanding_txn_t *taken)
{
    zk_hold_t *hold = replica->hold;
    const zk_outstanding_txn_t *first = zk_outstanding_txns_first(hold->writes);
    zk_replica_client_t *client;

    if (first == NULL || hold->has_snapshot || header->zxid >> 32 != hold->epoch ||
        !zk_outstanding_txn_matches(first, header) || ZK_MUTATION(held_writes_never_match))
        return false;
    ZK_ASSERT(header->zxid > hold->zxid && first->request->kind == ZK_REQUEST_WRITE);
    *taken = *first;
    zk_outstanding_txns_remove_first(hold->writes);
    client = taken->request->client;
    if (client == NULL || client->first == taken->request)
        return true;
    zk_syncs_complete_before(replica, client, taken->request);
    if (client->state != ZK_REPLICA_CLIENT_CLOSED && (client->first != taken->request || client->long_read != NULL))
        zk_replica_client_finish(replica, client); /* an earlier request needs the state before this txn */
    return true;
}

/* ---- writes on other connections ---- */

void zk_hold_note_write(zk_replica_t *replica, const zk_txn_decoded_t *txn, const zk_request_t *request)
{
    int32_t type = txn->header.type;
    zk_session_t *session;

    if (!replica->options.in_ensemble || type == ZK_OP_CREATE_SESSION ||
        (type == ZK_OP_ERROR && txn->body.error.err == ZK_CODE_SESSION_MOVED))
        return;
    session = zk_session_find(replica->sessions, txn->header.client_id);
    if (session == NULL)
        return;
    /* A later txn of the connection must not hide a move: a Java leader logs a rejected multi as a multi. */
    if (request != NULL && request->client != NULL && session->written_zxid <= request->client->written_zxid)
        request->client->written_zxid = txn->header.zxid;
    session->written_zxid = txn->header.zxid;
}

int64_t zk_hold_last_write(const zk_replica_t *replica, const zk_session_t *session)
{
    return session->written_zxid > replica->loaded_zxid ? session->written_zxid : replica->loaded_zxid;
}

bool zk_hold_has_moved(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    return !client->session->local && zk_hold_last_write(replica, client->session) > client->written_zxid &&
           !ZK_MUTATION(held_although_moved);
}
