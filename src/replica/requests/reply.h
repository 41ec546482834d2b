/* reply.h -- encodes replies straight into the output of the step, and counts them. */
#ifndef ZK_REPLICA_REQUESTS_REPLY_H
#define ZK_REPLICA_REQUESTS_REPLY_H

#include "replica/requests/reply_order.h"
#include "replica/sessions/clients.h"
#include "tree/tree.h"
#include "wire/txn.h"

/* Begin a reply in actions->bytes: room for the prefix, and the header.  Returns the mark for
 * zk_reply_end; between the two no action may be added. */
size_t zk_reply_begin(zk_replica_t *replica, int32_t xid, int64_t zxid, int32_t err);
void zk_reply_end(zk_replica_t *replica, zk_replica_client_t *client, size_t mark);
/* The same for a reply that has MIDDLE in it, before what was written from AT on; see zk_action_may_share. */
void zk_reply_end_around(zk_replica_t *replica, zk_replica_client_t *client, size_t mark, size_t at,
                         const zk_blobs_t *middle);
/* Count the LENGTH of a reply, prefix included; zk_reply_end does. */
void zk_reply_count_bytes(zk_replica_t *replica, zk_replica_client_t *client, int64_t length);
/* Send a reply without a record. */
void zk_reply_plain(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, int64_t zxid,
                    int32_t err);
/* Count CLIENT's request TYPE (XID, answered with ZXID), which came at RECEIVED, as answered by the last reply. */
void zk_reply_count(zk_replica_t *replica, zk_replica_client_t *client, int32_t type, int32_t xid,
                    int64_t zxid, zk_arrival_t received);
/* The same without its traffic, which the caller counts with the path or bytes that it knows (traffic.h). */
void zk_reply_count_executed(zk_replica_t *replica, zk_replica_client_t *client, int32_t type, int32_t xid,
                             int64_t zxid, zk_arrival_t received);
/* The same as zk_reply_count for REQUEST, which was refused and not executed.  A read that fails is executed. */
void zk_reply_count_refused(zk_replica_t *replica, const zk_request_t *request, int64_t zxid);

/* Answer REQUEST, which was executed, with the error CODE at the last zxid, and count it. */
void zk_reply_error(zk_replica_t *replica, zk_replica_client_t *client, const zk_request_t *request, zk_code_t code);

/* Append STAT, 68 bytes. */
void zk_reply_put_stat(zk_buffer_t *buffer, const zk_stat_t *stat);
void zk_reply_put_znode(zk_buffer_t *buffer, const zk_znode_t *znode);

/* The result of one operation of a multi. */
typedef struct zk_op_result {
    int32_t type; /* as logged */
    int32_t err;
    bool has_stat; /* `stat` was taken right after the operation */
    zk_stat_t stat;
    zk_str_t path; /* of an operation that succeeded */
} zk_op_result_t;

/* Answer REQUEST, a write whose TXN is applied with ERR; kept in the request while earlier ones of
 * its client are not answered. */
void zk_reply_write(zk_replica_t *replica, zk_request_t *request, const zk_txn_decoded_t *txn,
                    int32_t err);
/* The same for a txn that is a multi, with the COUNT RESULTS of its entries. */
void zk_reply_multi(zk_replica_t *replica, zk_request_t *request, int64_t zxid,
                    const zk_op_result_t *results, int32_t count);
/* Finish REQUEST, for which files were read, with the reply at MARK, and continue with its client's queue. */
void zk_reply_end_slow(zk_replica_t *replica, zk_request_t *request, size_t mark);

#endif
