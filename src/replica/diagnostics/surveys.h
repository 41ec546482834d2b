/* surveys.h -- puts a client's question to all members of the ensemble, and replies with their answers. */
#ifndef ZK_REPLICA_DIAGNOSTICS_SURVEYS_H
#define ZK_REPLICA_DIAGNOSTICS_SURVEYS_H

#include "replica/requests/reply_order.h"

/* Under way for the clients of one server; and questions of other members that it works on. */
enum { ZK_SURVEYS_MAX = 8 };

typedef struct zk_surveys zk_surveys_t;

zk_surveys_t *zk_surveys_create(void);
void zk_surveys_destroy(zk_surveys_t *surveys);

/* Begin REQUEST, the head of CLIENT's queue.  False: it was refused, and is answered. */
bool zk_surveys_begin(zk_replica_t *replica, zk_replica_client_t *client, zk_request_t *request);
/* Begin the health query XID of an operator's CLIENT, whose permission is checked.  False: too many are in progress. */
bool zk_surveys_begin_health(zk_replica_t *replica, const zk_replica_client_t *client, int32_t xid, zk_str_t question);
/* Handle a QUESTION or ANSWER packet from LINK; 0: from the server that this one follows. */
void zk_surveys_packet(zk_replica_t *replica, uint64_t link, const zk_quorum_packet_t *packet);

/* Take the next step of an answer, and reply to the surveys that are complete or overdue. */
void zk_surveys_run(zk_replica_t *replica);
bool zk_surveys_has_more(const zk_replica_t *replica);

/* Links and tree may be replaced: stop all work.  Clients that are held get their surveys in the next role. */
void zk_surveys_end_role(zk_surveys_t *surveys);

#endif
