/* load_past.h -- passes the transactions that a loaded snapshot already contains to the replica. */
#ifndef ZK_REPLICA_LOAD_PAST_H
#define ZK_REPLICA_LOAD_PAST_H

#include "replica/replica.h"
#include "zab/ancestry.h"

/* After a load: see zk_zab_load_past.  The transaction is not applied. */
void zk_replica_load_past(zk_replica_t *replica, int64_t zxid, zk_str_t payload);

/* Also compare histories by the znodes, which outlive the logs.  SOURCE must provide the access to the logs. */
void zk_replica_compare_ancestry(zk_replica_t *replica, zk_ancestry_source_t source);

#endif
