/* cluster_change.h -- adds servers to a running pseudo-cluster and removes them. */
#ifndef ZK_ZKSERVER_PSEUDO_CLUSTER_CLUSTER_CHANGE_H
#define ZK_ZKSERVER_PSEUDO_CLUSTER_CLUSTER_CHANGE_H

#include "zkserver/pseudo_cluster/cluster.h"
#include "zkserver/verbs_internal.h"

/* Make sure that the servers of CLUSTER allow reconfiguration.  Where it is off, enable it in every
 * zoo.cfg, create a superuser, whose password is kept in the file `superuser` in the cluster's
 * directory, and restart the servers one after the other. */
int zk_cluster_prepare(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                       const zk_cluster_t *cluster);

/* Create another server and let it join; or go on with one that is joining.  CLIENT_PORT 0: the one
 * after the others'. */
int zk_cluster_add(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_cluster_t *cluster,
                   int client_port, bool is_observer);

/* Let MEMBER leave the ensemble, and stop it. */
int zk_cluster_remove(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                      const zk_cluster_t *cluster, const zk_cluster_member_t *member);

#endif
