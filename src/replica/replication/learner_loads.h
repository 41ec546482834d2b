/* learner_loads.h -- counts the requests that each learner has under way at its leader. */
#ifndef ZK_REPLICA_REPLICATION_LEARNER_LOADS_H
#define ZK_REPLICA_REPLICATION_LEARNER_LOADS_H

#include "replica/replica.h"

typedef struct zk_learner_loads zk_learner_loads_t;

zk_learner_loads_t *zk_learner_loads_create(void);
void zk_learner_loads_destroy(zk_learner_loads_t *loads);

/* Accept a request of BYTES, or a sync (0), that server SID sent on LINK?  False: it has too much
 * under way, and the link ends. */
bool zk_learner_loads_admit(zk_replica_t *replica, int64_t sid, uint64_t link, size_t bytes);
/* Such a request of BYTES, or a sync, is done; LINK may be gone. */
void zk_learner_loads_done(zk_replica_t *replica, uint64_t link, int64_t bytes);
/* LINK is gone, or (0) the role ends and with it all links. */
void zk_learner_loads_forget(zk_replica_t *replica, uint64_t link);
/* NULL, or what disagrees with the outstanding txns and syncs, in TEXT. */
const char *zk_learner_loads_check(const zk_replica_t *replica, char *text, size_t size);

#endif
