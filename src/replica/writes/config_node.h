/* config_node.h -- keeps /zookeeper/config, the znode from which clients read the server list, and
 * makes a txn of a request to change it. */
#ifndef ZK_REPLICA_WRITES_CONFIG_NODE_H
#define ZK_REPLICA_WRITES_CONFIG_NODE_H

#include "replica/writes/prepare.h"

/* Write the server list to /zookeeper/config, before clients are served. */
void zk_config_node_write(zk_replica_t *replica);
/* Check the reconfiguration that REQUESTER asks for, and fill BODY with its txn.  Returns upstream's
 * error code if it is refused. */
zk_code_t zk_config_node_change(zk_replica_t *replica, const zk_requester_t *requester,
                                const zk_reconfig_request_t *request, zk_txn_body_t *body);
/* Let zab go by the list in /zookeeper/config, which was loaded with a snapshot, if that is newer. */
void zk_config_node_loaded(zk_replica_t *replica);
/* The server list that the txn PAYLOAD sets, for the caller to release, or NULL. */
zk_server_list_t *zk_config_node_list_in(zk_str_t payload);

#endif
