/* pauses.h -- stops reading from a client for as long as it has any reason to wait. */
#ifndef ZK_REPLICA_LIMITS_PAUSES_H
#define ZK_REPLICA_LIMITS_PAUSES_H

#include "replica/sessions/clients.h"

/* CLIENT has one more, or one less, reason WHY.  The first gives PAUSE, the end of the last RESUME. */
void zk_pause_begin(zk_replica_t *replica, zk_replica_client_t *client, zk_pause_reason_t why);
void zk_pause_end(zk_replica_t *replica, zk_replica_client_t *client, zk_pause_reason_t why);

static inline bool zk_pause_has(const zk_replica_client_t *client, zk_pause_reason_t why)
{
    return client->pauses[why] > 0;
}

bool zk_pause_has_any(const zk_replica_client_t *client);
/* Must also the frames wait that have been read from CLIENT already? */
bool zk_pause_blocks(const zk_replica_client_t *client);

/* CLIENT is closed or gone, and needs no RESUME. */
void zk_pause_forget(zk_replica_client_t *client);

#endif
