/* observer_requests.h -- passes requests of observers that follow this follower on to the leader. */
#ifndef ZK_REPLICA_REPLICATION_OBSERVER_REQUESTS_H
#define ZK_REPLICA_REPLICATION_OBSERVER_REQUESTS_H

#include "replica/replica.h"
#include "wire/packet.h"

typedef struct zk_observer_requests zk_observer_requests_t;

zk_observer_requests_t *zk_observer_requests_create(void);
void zk_observer_requests_destroy(zk_observer_requests_t *requests);

/* Handle a packet that came from observer SID on LINK. */
void zk_observer_requests_packet(zk_replica_t *replica, int64_t sid, uint64_t link,
                                 const zk_quorum_packet_t *packet);

/* The leader was asked for a session: by an observer on LINK, or (0) for a client here. */
void zk_observer_requests_asked(zk_replica_t *replica, int64_t session_id, uint64_t link);
/* It has answered: return who asked. */
uint64_t zk_observer_requests_answered(zk_replica_t *replica, int64_t session_id);

/* The role ends: the leader answers nothing more. */
void zk_observer_requests_end_role(zk_replica_t *replica);

#endif
