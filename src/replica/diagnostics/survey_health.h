/* survey_health.h -- connects health queries with the server, which knows the disk, the certificates and the links. */
#ifndef ZK_REPLICA_DIAGNOSTICS_SURVEY_HEALTH_H
#define ZK_REPLICA_DIAGNOSTICS_SURVEY_HEALTH_H

#include "replica/replica.h"
#include "wire/survey.h"

typedef struct zk_health_request {
    bool is_public; /* report only what `srvr` shows */
    bool is_first;  /* call for this query */
    bool may_name_znodes; /* the caller is an operator, not the console */
    int64_t received_ms;
    zk_health_question_t question;
    zk_health_finding_vector_t findings; /* of the replica, to be included in the report */
} zk_health_request_t;

/* Append a health_answer to OUT, or return false to be called again with the next tick. */
typedef bool zk_health_reporter_t(void *baton, const zk_health_request_t *request, zk_buffer_t *out);

void zk_replica_set_health_reporter(zk_replica_t *replica, zk_health_reporter_t *reporter, void *baton);

/* Query the health of all members for the console, without probes.  Call it repeatedly: OUT remains empty until
 * the survey_response is appended. */
void zk_replica_poll_health(zk_replica_t *replica, zk_buffer_t *out);

#endif
