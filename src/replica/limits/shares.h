/* shares.h -- limits what one client has under way, so that the requests of others do not wait behind it. */
#ifndef ZK_REPLICA_LIMITS_SHARES_H
#define ZK_REPLICA_LIMITS_SHARES_H

#include "replica/requests/reply_order.h"

typedef struct zk_shares zk_shares_t;

zk_shares_t *zk_shares_create(void);
void zk_shares_destroy(zk_shares_t *shares);

/* The session SESSION_ID has made a request here, or a txn at another server. */
void zk_shares_note(zk_replica_t *replica, int64_t session_id);
void zk_shares_note_txn(zk_replica_t *replica, int64_t session_id);

/* REQUEST has joined the queue of its client; it is no longer in process. */
void zk_shares_begin(zk_replica_t *replica, zk_request_t *request);
void zk_shares_end(zk_replica_t *replica, const zk_request_t *request);

/* CLIENT has more under way, by a request or by BYTES: pause it if that fills its share. */
void zk_shares_add(zk_replica_t *replica, zk_replica_client_t *client, int64_t bytes);
/* CLIENT has less under way: resume it if its share has room. */
void zk_shares_eased(zk_replica_t *replica, zk_replica_client_t *client);

#endif
