/* history_start.h -- finds how far back the snapshots and logs of a data directory reach. */
#ifndef ZK_STORE_HISTORY_START_H
#define ZK_STORE_HISTORY_START_H

#include "store/store.h"

/* When the oldest snapshot that the logs continue was written, in milliseconds since 1970; -1 if there is no snapshot,
 * or if a directory cannot be listed.  It opens no file, so it does not notice damage or a gap between logs. */
int64_t zk_store_history_start_ms(const zk_store_t *store, apr_pool_t *scratch);

#endif
