/* learner_requests.h -- forwards writes of a learner's clients to the leader. */
#ifndef ZK_REPLICA_REPLICATION_LEARNER_REQUESTS_H
#define ZK_REPLICA_REPLICATION_LEARNER_REQUESTS_H

#include "replica/requests/reply_order.h"
#include "wire/multi.h"
#include "wire/packet.h"

/* The sessions to be reported with the next ping. */
typedef struct zk_learner_requests zk_learner_requests_t;

zk_learner_requests_t *zk_learner_requests_create(void);
void zk_learner_requests_destroy(zk_learner_requests_t *requests);

/* Forward a write of CLIENT, or answer -5. */
void zk_learner_requests_write(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                               const zk_write_request_t *write, size_t frame_bytes);
/* REQUEST waits for the createSession; NULL: no client does. */
void zk_learner_requests_create_session(zk_replica_t *replica, zk_request_t *request,
                                        zk_session_t *session);
void zk_learner_requests_close_session(zk_replica_t *replica, zk_replica_client_t *client,
                                       zk_session_t *session, int32_t xid);
/* Have the leader close a session that has not asked for it; its txn is applied as one of another server. */
void zk_learner_requests_end_session(zk_replica_t *replica, int64_t session_id);
void zk_learner_requests_sync(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                              zk_reader_t reader);
/* Ask the leader whether the session that CLIENT renews exists. */
void zk_learner_requests_revalidate(zk_replica_t *replica, const zk_replica_client_t *client);
/* The same for a held client: it keeps the session unless another server has it, or it has written after ZXID. */
enum { ZK_CLAIM_BYTES = 20, ZK_CLAIM_ANSWER_BYTES = 10 };
void zk_learner_requests_claim(zk_replica_t *replica, const zk_replica_client_t *client, int64_t zxid);
/* SESSION was active on this learner: report it to the leader with the next ping. */
void zk_learner_requests_touch(zk_replica_t *replica, zk_session_t *session);
/* Handle a packet of our leader. */
void zk_learner_requests_packet(zk_replica_t *replica, const zk_quorum_packet_t *packet);
/* The role ends: no leader asks for active sessions any more. */
void zk_learner_requests_end_role(zk_replica_t *replica);

#endif
