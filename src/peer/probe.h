/* probe.h -- tests whether a new connection to another server would succeed, without disturbing existing links. */
#ifndef ZK_PEER_PROBE_H
#define ZK_PEER_PROBE_H

#include "peer/peer.h"
#include "wire/health.h"

/* Less than ZK_SURVEY_WAIT_MS, so that a timeout can still be reported. */
enum { ZK_PEER_PROBE_MS = 4000 };

/* Start a probe of SID, unless one is in progress or SID is not another listed server.  ZooKeeper does not support
 * probes: it logs an error and closes the connection. */
void zk_peers_start_probe(zk_peers_t *peers, int64_t sid);

/* True if a probe of SID is in progress, and none has finished since SINCE_MS. */
bool zk_peers_awaits_probe(const zk_peers_t *peers, int64_t sid, int64_t since_ms);

/* The result of the last finished probe of SID.  *DETAIL is valid until the next tick. */
zk_probe_result_t zk_peers_probe_result(const zk_peers_t *peers, int64_t sid, const char **detail);

/* True if a probe has finished in the last tick. */
bool zk_peers_has_probe_results(const zk_peers_t *peers);

#endif
