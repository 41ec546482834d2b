/* logins.h -- passes the tokens of clients that log in by SASL to the caller, and its answers back. */
#ifndef ZK_REPLICA_SESSIONS_LOGINS_H
#define ZK_REPLICA_SESSIONS_LOGINS_H

#include "base/bytes.h"
#include "replica/sessions/clients.h"

/* Handle a SASL packet of CLIENT, whose body is in READER. */
void zk_logins_receive(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                       zk_reader_t *reader);
/* Handle a CLIENT_ANSWERED. */
void zk_logins_answered(zk_replica_t *replica, uint64_t handle, zk_str_t token, const char *failure);

#endif
