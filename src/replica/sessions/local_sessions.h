/* local_sessions.h -- handles local sessions, which exist on this server only. */
#ifndef ZK_REPLICA_SESSIONS_LOCAL_SESSIONS_H
#define ZK_REPLICA_SESSIONS_LOCAL_SESSIONS_H

#include "replica/sessions/clients.h"
#include "wire/multi.h"

/* SESSION was created for CLIENT: welcome it. */
void zk_local_session_create(zk_replica_t *replica, zk_replica_client_t *client,
                             zk_session_t *session);
/* May CLIENT, whose session is local, do this write?  False: an error was answered.  The first
 * ephemeral makes the session a global one. */
bool zk_local_session_admit(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                            const zk_write_request_t *write);
void zk_local_session_close(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid);
void zk_local_session_expired(zk_replica_t *replica, zk_session_t *session);

#endif
