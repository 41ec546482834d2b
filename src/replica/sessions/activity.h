/* activity.h -- extends the sessions of active clients, and disconnects clients whose session may have expired. */
#ifndef ZK_REPLICA_SESSIONS_ACTIVITY_H
#define ZK_REPLICA_SESSIONS_ACTIVITY_H

#include "replica/sessions/clients.h"

/* A frame of CLIENT has arrived, or it was active in another way.  Extends its session, unless it has yet to
 * authenticate.  Returns false if CLIENT is closed, possibly by this call. */
bool zk_activity_note(zk_replica_t *replica, zk_replica_client_t *client);
/* Handle a CLIENT_ACTIVE event. */
void zk_activity_unread(zk_replica_t *replica, uint64_t handle);
/* Disconnect the clients of a learner that have been silent for their session timeout. */
void zk_activity_tick(zk_replica_t *replica);

#endif
