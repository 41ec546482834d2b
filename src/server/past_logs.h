/* past_logs.h -- reads the logs that precede a member's snapshot, so that histories can be compared after a restart. */
#ifndef ZK_SERVER_PAST_LOGS_H
#define ZK_SERVER_PAST_LOGS_H

#include "server/load.h"
#include "zab/ancestry.h"

/* After zk_load of a member.  Logs that are missing or unreadable only leave less to compare. */
void zk_past_logs_load(const zk_store_t *store, zk_replica_t *replica, apr_pool_t *scratch);

/* True if LOGS, a store, has another transaction at the zxid of CHANGE, or passes over that zxid without a gap. */
bool zk_past_logs_lack_change(const void *logs, zk_mark_t change, bool *is_logged);

#endif
