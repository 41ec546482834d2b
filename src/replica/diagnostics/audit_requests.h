/* audit_requests.h -- reports to the audit log what clients' writes did. */
#ifndef ZK_REPLICA_DIAGNOSTICS_AUDIT_REQUESTS_H
#define ZK_REPLICA_DIAGNOSTICS_AUDIT_REQUESTS_H

#include "replica/requests/reply.h"
#include "replica/requests/reply_order.h"
#include "wire/multi.h"

/* What the audit log needs to know of a write until it is done. */
typedef struct zk_audit_request zk_audit_request_t;

/* REQUEST, with the content WRITE, was accepted.  Does nothing without an audit log. */
void zk_audit_request_begin(zk_replica_t *replica, zk_request_t *request, const zk_write_request_t *write);
void zk_audit_request_free(zk_audit_request_t *audit);

/* TXN, which REQUEST (may be NULL) waited for, is applied with CODE. */
void zk_audit_request_done(zk_replica_t *replica, const zk_request_t *request,
                           const zk_txn_decoded_t *txn, zk_code_t code);
/* The same for a multi with the COUNT RESULTS of its entries. */
void zk_audit_request_multi_done(zk_replica_t *replica, const zk_request_t *request,
                                 const zk_op_result_t *results, int32_t count);
/* A write of CLIENT is refused before it becomes a txn. */
void zk_audit_request_refused(zk_replica_t *replica, const zk_replica_client_t *client,
                              const zk_write_request_t *write);

/* The operator CLIENT has ordered OPERATION, with RESULT (ZK_AUDIT_*). */
void zk_audit_order(zk_replica_t *replica, const zk_replica_client_t *client, const char *operation,
                    const char *result);

/* CLIENT has asked for OPERATION on the session TARGET, with RESULT. */
void zk_audit_kick(zk_replica_t *replica, const zk_replica_client_t *client, const char *operation, int64_t target,
                   const char *result);

/* The session ends: report each of its ephemerals, which are about to be deleted. */
void zk_audit_session_ends(zk_replica_t *replica, int64_t session_id);

#endif
