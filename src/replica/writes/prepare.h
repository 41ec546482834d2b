/* prepare.h -- makes a txn of a write request, and proposes it; leaders only. */
#ifndef ZK_REPLICA_WRITES_PREPARE_H
#define ZK_REPLICA_WRITES_PREPARE_H

#include "replica/requests/reply_order.h"
#include "replica/writes/pending.h"
#include "wire/multi.h"

/* True if operation TYPE would break the link to a member that runs ZooKeeper 3.4. */
bool zk_prepare_is_too_new(const zk_replica_t *replica, int32_t type);

/* True if a TTL znode must be rejected, because a member that is connected to this server runs ZooKeeper, which would
 * delete it.  Logs the reason.  Learners call this too. */
bool zk_prepare_rejects_ttl(zk_replica_t *replica);

/* The longest record that a client's request may produce; 0: no limit. */
int64_t zk_prepare_record_bytes_max(const zk_replica_t *replica);
/* Can a txn be proposed at all (this server leads, and its epoch has zxids left)? */
bool zk_prepare_is_possible(const zk_replica_t *replica);

/* The session and identities for which a request is prepared. */
typedef struct zk_requester {
    int64_t session_id;
    const zk_session_t *session; /* NULL: the server itself */
    const zk_identities_t *identities;
} zk_requester_t;

/* ---- prepare.c: whole requests ---- */

/* Propose the txn of a write of CLIENT, or answer -5. */
void zk_prepare_write(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, const zk_write_request_t *write,
                      size_t frame_bytes);
/* Propose exactly one txn of a write that a learner forwarded for REQUESTER, whose session is NULL
 * where it is another server's or local to it.  REFUSAL: the error with which the session is
 * refused, if any. */
void zk_prepare_forwarded(zk_replica_t *replica, const zk_requester_t *requester, zk_code_t refusal,
                          int32_t cxid, const zk_write_request_t *write);
/* Propose a createSession.  REQUEST waits for it; NULL: no client of this server does. */
void zk_prepare_create_session(zk_replica_t *replica, zk_request_t *request, zk_session_t *session);
/* Propose a closeSession.  CLIENT NULL: the session expired. */
void zk_prepare_close_session(zk_replica_t *replica, zk_replica_client_t *client,
                              zk_session_t *session, int32_t xid);
/* Propose the closeSession that a learner's client asked for; the session may be unknown here. */
void zk_prepare_close_forwarded(zk_replica_t *replica, int64_t session_id, int32_t cxid);
/* Propose the deletion of an empty container or expired TTL znode; does nothing when it may not be
 * deleted. */
void zk_prepare_delete_container(zk_replica_t *replica, zk_str_t path);

/* ---- prepare_operation.c: one operation ---- */

/* Check the operation OP against the pending state and do it there; the txn body (views into the request, the arena)
 * and its type go to BODY and TXN_TYPE.  A failing one changes nothing. */
zk_code_t zk_prepare_operation(zk_replica_t *replica, const zk_requester_t *requester, const zk_multi_op_t *op,
                               zk_txn_body_t *body, int32_t *txn_type);
/* The same for a create and a check. */
zk_code_t zk_prepare_create(zk_replica_t *replica, const zk_requester_t *requester, int32_t type,
                            const zk_create_ttl_request_t *create, zk_txn_body_t *body,
                            int32_t *txn_type);
zk_code_t zk_prepare_check(zk_replica_t *replica, const zk_requester_t *requester,
                           const zk_check_version_request_t *request, zk_txn_body_t *body);
/* Is ZNODE the ephemeral of a session? */
bool zk_prepare_is_ephemeral(const zk_replica_t *replica, const zk_pending_znode_t *znode);

/* ---- prepare_keeper.c: one operation of ClickHouse Keeper, in the same way ---- */

zk_code_t zk_prepare_check_not_exists(zk_replica_t *replica, const zk_requester_t *requester,
                                      const zk_check_version_request_t *request, zk_txn_body_t *body,
                                      int32_t *txn_type);
zk_code_t zk_prepare_check_stat(zk_replica_t *replica, const zk_requester_t *requester,
                                const zk_check_stat_request_t *request, zk_txn_body_t *body, int32_t *txn_type);
zk_code_t zk_prepare_create_if_not_exists(zk_replica_t *replica, const zk_requester_t *requester,
                                          const zk_create_request_t *request, zk_txn_body_t *body, int32_t *txn_type);
/* *DELETED receives the paths, parents first, whose deletes come before BODY.  All together take no more than BYTES_MAX
 * of the record. */
zk_code_t zk_prepare_remove_recursive(zk_replica_t *replica, const zk_requester_t *requester,
                                      const zk_delete_request_t *request, int64_t bytes_max, zk_str_vector_t *deleted,
                                      zk_txn_body_t *body, int32_t *txn_type);

/* ---- prepare_multi.c: several operations ---- */

/* What an entry of a multi takes in the record besides its body: type and length. */
enum { ZK_MULTI_ENTRY_BYTES = 8 };

/* Prepare WRITE, whose txn is a multi; called after zk_pending_begin.  Returns -5 where all of it is refused, and the
 * error of an operation that stands alone. */
zk_code_t zk_prepare_multi(zk_replica_t *replica, const zk_requester_t *requester, const zk_write_request_t *write,
                           zk_txn_decoded_t *txn);
/* If the txn of WRITE is a multi, store the zk_opcode_row of each operation in the frame of REQUEST.  The reply depends
 * on the requested operations, which the txn does not record. */
void zk_prepare_keep_operations(zk_request_t *request, const zk_write_request_t *write);

/* Is an entry of ENTRY_TYPE the last one of its operation, whose opcode has ROW? */
static inline bool zk_prepare_ends_operation(uint8_t row, int32_t entry_type)
{
    return row != ZK_OP_REMOVE_RECURSIVE_ROW || entry_type != ZK_OP_DELETE;
}

#endif
