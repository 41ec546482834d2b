/* backoff.h -- lengthens the leader timeout after a fast failover, so that repeated stalls cost only one election. */
#ifndef ZK_ZAB_BACKOFF_H
#define ZK_ZAB_BACKOFF_H

#include <stdint.h>

/* Outlives roles.  All zero: no backoff. */
typedef struct zk_backoff {
    int64_t limit_ms;                     /* syncLimit */
    int64_t suspect, silent_since_ms;     /* the leader that this server last left early */
    int64_t undecided_until_ms;           /* until then it may turn out to have only stalled */
    int64_t learned_ms, learned_until_ms; /* the timeout that covers its stall */
} zk_backoff_t;

/* This server leaves LEADER, which has not responded for SILENT_MS. */
void zk_backoff_leave(zk_backoff_t *backoff, int64_t leader, int64_t silent_ms, int64_t limit_ms, int64_t now_ms);
/* A message from server SID has arrived. */
void zk_backoff_heard(zk_backoff_t *backoff, int64_t sid, int64_t now_ms);
/* The present leader has recovered from a stall. */
void zk_backoff_extend(zk_backoff_t *backoff, int64_t now_ms);
/* For how long a leader must be silent before this server agrees to replace it; 0: no backoff. */
int64_t zk_backoff_timeout_ms(const zk_backoff_t *backoff, int64_t now_ms);

#endif
