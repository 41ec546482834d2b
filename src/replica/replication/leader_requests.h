/* leader_requests.h -- handles requests that learners forward to their leader. */
#ifndef ZK_REPLICA_REPLICATION_LEADER_REQUESTS_H
#define ZK_REPLICA_REPLICATION_LEADER_REQUESTS_H

#include "replica/replica.h"
#include "wire/packet.h"

/* Handle a packet that came from server SID on LINK. */
void zk_leader_requests_packet(zk_replica_t *replica, int64_t sid, uint64_t link,
                               const zk_quorum_packet_t *packet);
void zk_leader_requests_link_gone(zk_replica_t *replica, uint64_t link);

#endif
