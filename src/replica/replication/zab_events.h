/* zab_events.h -- turns outputs of zab into actions, and events of peers into events of zab. */
#ifndef ZK_REPLICA_REPLICATION_ZAB_EVENTS_H
#define ZK_REPLICA_REPLICATION_ZAB_EVENTS_H

#include "replica/replica.h"
#include "wire/packet.h"

/* Carry out what zab has put into replica->outputs; after each call of zab that takes them. */
void zk_zab_events_carry_out(zk_replica_t *replica);
/* Step zab with EVENT, and carry out the outputs. */
void zk_zab_events_step(zk_replica_t *replica, zk_zab_event_t *event);
/* Pass EVENT on to zab; false: it is none of the log's or of a peer's. */
bool zk_zab_events_handle(zk_replica_t *replica, const zk_event_t *event);
/* Send DATA (may be null) and AUTHINFO (NULL: null) as a packet on LINK; 0: to our leader. */
void zk_zab_events_send(zk_replica_t *replica, uint64_t link, int32_t type, int64_t zxid,
                        zk_str_t data, const zk_id_vector_t *authinfo);

/* The next *LINK, and its *FEATURES, on the way to the member SID, which observes VIA.  Link 0 leads to the server that
 * this one follows, and is taken only if MAY_GO_UP.  False: there is no way. */
bool zk_zab_events_find_way(const zk_replica_t *replica, int64_t sid, int64_t via, bool may_go_up, uint64_t *link,
                            uint32_t *features);

#endif
