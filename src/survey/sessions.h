/* sessions.h -- lists the sessions of all members in one order, and finds the clients of given sessions. */
#ifndef ZK_SURVEY_SESSIONS_H
#define ZK_SURVEY_SESSIONS_H

#include "survey/survey.h"

/* By zk_sessions_order_t; NULL follows the last. */
extern const char *const zk_sessions_order_names[];

typedef struct zk_survey_session {
    zk_session_row_t row; /* with a null address it is connected to none of the members that have answered */
    int64_t server;       /* else to this one */
    int64_t key;          /* of the order */
} zk_survey_session_t;

typedef struct zk_survey_sessions {
    zk_survey_session_t *items;
    int32_t count;
    int64_t total; /* that match, also beyond the limit */
    zk_survey_t survey;
} zk_survey_sessions_t;

/* The first sessions by the `order` of QUESTION, up to its `limit`, that match its `search`; it has no `ids`.  Returns
 * as zk_survey_ask. */
int32_t zk_survey_sessions(const zk_survey_asker_t *asker, const zk_sessions_question_t *question,
                           zk_survey_sessions_t *result);
/* Write the members "sessions", "total" and "missing". */
void zk_survey_sessions_json(zk_json_writer_t *json, const zk_survey_sessions_t *result);

/* Those of the COUNT sessions with IDS that exist, each once; COUNT is 1 to ZK_SURVEY_ROWS_MAX. */
int32_t zk_survey_sessions_by_id(const zk_survey_asker_t *asker, zk_session_number_t *ids, int32_t count,
                                 zk_survey_sessions_t *result);
/* The session ID in such a RESULT; NULL: it is not there. */
const zk_survey_session_t *zk_survey_sessions_find(const zk_survey_sessions_t *result, int64_t id);

/* Write the members "address", "port", "identity" and "server": null without SESSION, or without its connection. */
void zk_survey_client_json(zk_json_writer_t *json, const zk_survey_session_t *session);

#endif
