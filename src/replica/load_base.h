/* load_base.h -- passes the last transaction of a loaded snapshot to the replica. */
#ifndef ZK_REPLICA_LOAD_BASE_H
#define ZK_REPLICA_LOAD_BASE_H

#include "replica/replica.h"

/* After a load that ended at ZXID: PAYLOAD is that transaction.  It is not applied, but identifies the history when a
 * leader and a learner compare theirs. */
void zk_replica_load_base(zk_replica_t *replica, int64_t zxid, zk_str_t payload);

#endif
