/* stuck_clients.h -- detects and explains why a client loses its connection at every attempt. */
#ifndef ZK_REPLICA_DIAGNOSTICS_STUCK_CLIENTS_H
#define ZK_REPLICA_DIAGNOSTICS_STUCK_CLIENTS_H

#include "replica/sessions/clients.h"

typedef struct zk_stuck_clients zk_stuck_clients_t;

/* Set the fields `stuck_clients` and `large_response_bytes` of REPLICA, from its options. */
void zk_stuck_clients_create(zk_replica_t *replica);
void zk_stuck_clients_destroy(zk_stuck_clients_t *stuck);

/* The connection HANDLE is about to be closed for a request of BYTES, which begins with HEAD. */
void zk_stuck_clients_large_request(zk_replica_t *replica, uint64_t handle, int32_t bytes, zk_str_t head);

/* The size above which a client may reject a response.  `large_response_bytes` is three quarters of it. */
int32_t zk_stuck_clients_response_limit(const zk_replica_t *replica);

/* A getChildren2 response has a header, a count and a stat, and a length before each name. */
enum { ZK_CHILD_LIST_FIXED_BYTES = 16 + 4 + 68, ZK_CHILD_LIST_ENTRY_BYTES = 4 };

/* CLIENT gets a response of BYTES, more than `large_response_bytes`, to a request of TYPE.  PATH may be null. */
void zk_stuck_clients_large_response(zk_replica_t *replica, zk_replica_client_t *client, int32_t type, zk_str_t path,
                                     int64_t bytes);
/* The connection HANDLE has been closed, and its client is about to be freed. */
void zk_stuck_clients_gone(zk_replica_t *replica, uint64_t handle);

/* CLIENT is about to be rejected, because its REQUEST has a zxid that this server has not reached. */
void zk_stuck_clients_ahead(zk_replica_t *replica, zk_replica_client_t *client, const zk_connect_request_t *request);
/* The sync of zk_syncs_ask_for_stuck_client has ended: IS_COMPLETE, or dropped with this server's role. */
void zk_stuck_clients_synced(zk_replica_t *replica, bool is_complete);

/* The number of clients that are in a reconnect loop on this server. */
int32_t zk_stuck_clients_count(const zk_replica_t *replica);
/* The number of child lists that clients have read on this server, and that still exceed `large_response_bytes`. */
int32_t zk_stuck_clients_large_lists(const zk_replica_t *replica);
/* One warning for each cause of loops and one note for large lists, in the arena of REPLICA.  They name the client and
 * the path only if SHOWS_DETAILS. */
zk_health_finding_vector_t zk_stuck_clients_findings(zk_replica_t *replica, bool shows_details);

#endif
