/* maintenance.h -- takes an operator's orders for planned work, and passes them to the member that they are for. */
#ifndef ZK_REPLICA_REPLICATION_MAINTENANCE_H
#define ZK_REPLICA_REPLICATION_MAINTENANCE_H

#include "replica/sessions/clients.h"

typedef struct zk_maintenance zk_maintenance_t;

zk_maintenance_t *zk_maintenance_create(void);
void zk_maintenance_destroy(zk_maintenance_t *maintenance);

/* The new connection HANDLE belongs to an owner of the data. */
void zk_maintenance_permit(zk_replica_t *replica, uint64_t handle);
/* Does FRAME, the first of CLIENT, ask for an operator's connection?  Then it is answered. */
bool zk_maintenance_connect(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame);
/* Handle a request on such a connection. */
void zk_maintenance_receive(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, int32_t type,
                            zk_reader_t *reader);
/* Handle the DATA of a MAINTENANCE packet from LINK; 0: from the server that this one follows. */
void zk_maintenance_packet(zk_replica_t *replica, uint64_t link, zk_str_t data);

/* Begin a handover that was ordered in this step. */
void zk_maintenance_run(zk_replica_t *replica);
/* Close operators' connections that are silent. */
void zk_maintenance_tick(zk_replica_t *replica);

#endif
