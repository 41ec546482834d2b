/* survey_kinds.h -- checks who may ask the question of a survey, and finds the function that answers it.
 *
 * A new kind is a number in wire/survey.h, a row in the table of survey_kinds.c, and a function as those below. */
#ifndef ZK_REPLICA_DIAGNOSTICS_SURVEY_KINDS_H
#define ZK_REPLICA_DIAGNOSTICS_SURVEY_KINDS_H

#include "replica/sessions/clients.h"
#include "wire/survey.h"

/* One member's work on one question. */
typedef struct zk_survey_task {
    zk_replica_t *replica;
    zk_identities_t *identities; /* the asker's */
    bool is_origin;              /* the asker is a client of this server */
    const zk_replica_client_t *asker; /* that client, in the first step; else NULL */
    zk_reader_t argument;        /* from its beginning in each step; the bytes stay until the end */
    zk_buffer_t answer;
    size_t answer_bytes_max; /* a longer answer becomes ZK_SURVEY_TOO_LONG */
    /* Work of more than a millisecond goes in steps, between which sessions, watches and znodes change. */
    bool has_more; /* false before each step; set it to be called again */
    bool waits;    /* with has_more: for something to happen, so not at once but with the next tick */
    void *state;   /* NULL at first; unless it still is, the kind's `end` frees it */

    /* private to survey_kinds.c */
    int32_t kind;
    bool has_begun;
    zk_blob_t *question;
} zk_survey_task_t;

/* ---- for surveys.c ---- */

void zk_survey_task_begin(zk_survey_task_t *task, zk_replica_t *replica, const zk_survey_request_t *request,
                          zk_identities_t *identities);
zk_str_t zk_survey_task_argument(const zk_survey_task_t *task);
/* 0 if the kind is known and the asker has the rights, else the error.  The first step checks this too. */
int32_t zk_survey_task_check(zk_survey_task_t *task);
/* Take the next step.  Returns a code as in a survey_part; unless that is 0, the task is over. */
int32_t zk_survey_task_step(zk_survey_task_t *task);
void zk_survey_task_end(zk_survey_task_t *task);

/* ---- for the kinds ---- */

/* The *ZNODE at PATH, which the asker has named. */
zk_code_t zk_survey_find(const zk_survey_task_t *task, zk_str_t path, const zk_znode_t **znode);

/* Append who IDENTITIES are, without address and digests of passwords: "digest:bob, sasl:app"; nothing for an anonymous
 * client.  At most ZK_SURVEY_IDENTITY_BYTES_MAX; a text that is cut ends with "...". */
enum { ZK_SURVEY_IDENTITY_BYTES_MAX = 200 };
void zk_survey_identity(const zk_identities_t *identities, zk_buffer_t *text);

/* ---- the kinds, each in survey_KIND.c ---- */

zk_code_t zk_sessions_answer(zk_survey_task_t *task);
void zk_sessions_end(void *state);
zk_code_t zk_writers_answer(zk_survey_task_t *task); /* in writer_notes.c */
zk_code_t zk_kick_answer(zk_survey_task_t *task);
void zk_kick_refused(zk_survey_task_t *task);
zk_code_t zk_du_answer(zk_survey_task_t *task);
void zk_du_end(void *state);
zk_code_t zk_locks_answer(zk_survey_task_t *task);
void zk_locks_end(void *state);
zk_code_t zk_state_answer(zk_survey_task_t *task); /* in survey_health.c */
zk_code_t zk_health_answer(zk_survey_task_t *task);
zk_code_t zk_top_answer(zk_survey_task_t *task);

#endif
