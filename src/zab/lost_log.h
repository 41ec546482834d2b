/* lost_log.h -- reports whether this server's log is still in a file, as of the last ZK_ZAB_LOG_STATE. */
#ifndef ZK_ZAB_LOST_LOG_H
#define ZK_ZAB_LOST_LOG_H

#include "zab/zab.h"

zk_log_state_t zk_zab_log_state(const zk_zab_t *zab);

/* Does a client's write wait for a log that only an operator can bring back?  No later record becomes durable. */
bool zk_zab_is_log_blocked(const zk_zab_t *zab);

#endif
