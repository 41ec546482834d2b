/* sessions.h -- decides which sessions may write, and when they expire. */
#ifndef ZK_REPLICA_SESSIONS_SESSIONS_H
#define ZK_REPLICA_SESSIONS_SESSIONS_H

#include "replica/replica.h"

/* May the session ID (SESSION NULL: not known here) write through server OWNER?  A session that no
 * server has claimed yet is OWNER's from now on. */
zk_code_t zk_replica_session_may_write(zk_replica_t *replica, int64_t id, zk_session_t *session,
                                       int64_t owner);
/* SESSION was active: extend its timeout, or report that to the leader, who expires it. */
void zk_replica_session_alive(zk_replica_t *replica, zk_session_t *session);
/* Leader: SESSION was active at server SID. */
void zk_replica_session_alive_at(zk_replica_t *replica, zk_session_t *session, int64_t sid);
/* Once a tick: postpone all deadlines after a stall, and expire the sessions that have timed out. */
void zk_replica_session_expire_due(zk_replica_t *replica);
/* Give every session that this server expires its full timeout. */
void zk_replica_session_wake_all(zk_replica_t *replica);

/* End the session ID as if it had expired; any member can, a local one only its own.  False: there is no such session,
 * or no leader. */
bool zk_replica_session_end(zk_replica_t *replica, int64_t id);
/* Close the connection that the session ID has to this server; false: it has none. */
bool zk_replica_session_disconnect(zk_replica_t *replica, int64_t id);

#endif
