/* locks.h -- lists the locks at or below a znode: holders and waiters in order, with their clients. */
#ifndef ZK_SURVEY_LOCKS_H
#define ZK_SURVEY_LOCKS_H

#include "survey/sessions.h"
#include "wire/contenders.h"

typedef struct zk_survey_contender {
    zk_contender_t contender;
    int64_t session_id; /* 0: its znode is not ephemeral */
    int64_t age_ms;     /* since it asked for the lock */
    const zk_survey_session_t *session; /* NULL: none, or it has ended meanwhile */
} zk_survey_contender_t;

typedef struct zk_survey_lock {
    zk_str_t path;
    zk_survey_contender_t *contenders; /* in the order in which they get it; at least one */
    int32_t count;
    int32_t waiters;
    int64_t wait_ms; /* the age of the first waiter; -1: there is none */
} zk_survey_lock_t;

typedef struct zk_survey_locks {
    zk_survey_lock_t *items; /* the longest wait first; then those without waiters, the oldest first */
    int32_t count;
    int32_t total;  /* also beyond the limit */
    int32_t hidden; /* always 0 for the superuser */
    zk_survey_t survey;
} zk_survey_locks_t;

/* The first LIMIT locks at or below PATH.  Returns as zk_survey_du. */
int32_t zk_survey_locks(const zk_survey_asker_t *asker, zk_str_t path, int32_t limit, zk_survey_locks_t *result);
/* Write the members "locks", "total", "hidden" and "missing". */
void zk_survey_locks_json(zk_json_writer_t *json, const zk_survey_locks_t *result);

#endif
