/* cluster_run.h -- starts, stops and shows the servers of a pseudo-cluster.
 *
 * Each function returns the exit code of its verb.  Servers that are services are started and stopped as
 * services. */
#ifndef ZK_ZKSERVER_PSEUDO_CLUSTER_CLUSTER_RUN_H
#define ZK_ZKSERVER_PSEUDO_CLUSTER_CLUSTER_RUN_H

#include "zkserver/pseudo_cluster/cluster.h"
#include "zkserver/verbs_internal.h"

/* Check the configurations, start the servers that do not run, wait until they have found a leader, and show
 * them. */
int zk_cluster_start(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                     const zk_cluster_t *cluster);

int zk_cluster_stop(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                    const zk_cluster_t *cluster);

/* Stop the servers, and remove their services. */
int zk_cluster_retire(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                      const zk_cluster_t *cluster);

/* Stop and start server ID, and wait until all servers have found a leader. */
int zk_cluster_restart(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                       const zk_cluster_t *cluster, const char *id);

/* Restart one server after the other, each when the quorum can spare it and after it is drained, the leader last; then
 * rebalance. */
int zk_cluster_restart_all(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_cluster_t *cluster);

/* Print a line for each server; fails if one does not serve. */
int zk_cluster_show(zk_verbs_t *verbs, const zk_cluster_t *cluster);

/* The server ID of CLUSTER; NULL, after a message, without one. */
const zk_cluster_member_t *zk_cluster_member(zk_verbs_t *verbs, const zk_cluster_t *cluster,
                                             const char *id);

#endif
