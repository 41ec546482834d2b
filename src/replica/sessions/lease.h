/* lease.h -- withholds the output of a client whose lease has expired. */
#ifndef ZK_REPLICA_SESSIONS_LEASE_H
#define ZK_REPLICA_SESSIONS_LEASE_H

#include "replica/sessions/clients.h"

/* CLIENT, whose timeout is set, connects to session ID.  Returns false if its lease would have expired already. */
bool zk_lease_grant(zk_replica_t *replica, zk_replica_client_t *client, int64_t id, bool is_read_only);
/* True if a packet to CLIENT could make it trust a session that another leader expires. */
bool zk_lease_has_expired(const zk_replica_t *replica, const zk_replica_client_t *client);
/* True if nothing may be sent to CLIENT now: its lease has expired, or earlier output still waits. */
bool zk_lease_withholds(const zk_replica_t *replica, const zk_replica_client_t *client);
/* Keep LENGTH bytes of output for such a client. */
void zk_lease_keep_output(zk_replica_t *replica, zk_replica_client_t *client, const uint8_t *bytes, size_t length);
/* Must the next frame of CLIENT wait?  If so, the client is paused until its lease is renewed. */
bool zk_lease_defers(zk_replica_t *replica, zk_replica_client_t *client);

/* Resume the clients whose lease this step has renewed. */
void zk_lease_settle(zk_replica_t *replica);
/* Close the connections that have been without a lease for holdClientsMs. */
void zk_lease_tick(zk_replica_t *replica);
/* The role ends, and CLIENT is held: its output waits for the hold instead. */
void zk_lease_pass_to_hold(zk_replica_t *replica, zk_replica_client_t *client);
/* CLIENT is closed or gone: discard the output that waits for its lease. */
void zk_lease_forget(zk_replica_t *replica, zk_replica_client_t *client);

#endif
