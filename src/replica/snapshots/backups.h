/* backups.h -- lets clients who may read everything have a snapshot of the whole tree. */
#ifndef ZK_REPLICA_SNAPSHOTS_BACKUPS_H
#define ZK_REPLICA_SNAPSHOTS_BACKUPS_H

#include "replica/requests/reply_order.h"

/* Answer REQUEST, the head of CLIENT's queue.  False: files are read for it. */
bool zk_backups_answer(zk_replica_t *replica, zk_replica_client_t *client, zk_request_t *request);
/* Handle a BACKUP_READ. */
void zk_backups_read(zk_replica_t *replica, uint64_t handle, zk_str_t response);

#endif
