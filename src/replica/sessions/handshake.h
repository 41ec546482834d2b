/* handshake.h -- creates and renews the sessions of new connections. */
#ifndef ZK_REPLICA_SESSIONS_HANDSHAKE_H
#define ZK_REPLICA_SESSIONS_HANDSHAKE_H

#include "replica/sessions/clients.h"

/* FRAME is the first of CLIENT: a ConnectRequest. */
void zk_handshake_connect(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame);
/* Send the ConnectResponse for an existing session. */
void zk_handshake_welcome(zk_replica_t *replica, zk_replica_client_t *client);
/* True if CLIENT wants to renew a session, and does not get it before it has authenticated. */
static inline bool zk_handshake_awaits_authentication(const zk_replica_client_t *client)
{
    return client->authentication_due_ms != 0;
}
/* CLIENT has gained an identity: renew its session if that was all it lacked.  This may close CLIENT. */
void zk_handshake_authenticated(zk_replica_t *replica, zk_replica_client_t *client);
/* All that the session which CLIENT renews had written before is applied. */
void zk_handshake_renewed(zk_replica_t *replica, zk_replica_client_t *client);
/* The leader answered whether session ID, which a client of ours renews, is VALID. */
void zk_handshake_revalidated(zk_replica_t *replica, int64_t id, bool valid);
/* Everything is applied that was proposed when the leader confirmed CLIENT's renewed session. */
void zk_handshake_caught_up(zk_replica_t *replica, uint64_t client);

#endif
