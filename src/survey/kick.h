/* kick.h -- ends a session or closes its connection, wherever it is, and checks that it happened. */
#ifndef ZK_SURVEY_KICK_H
#define ZK_SURVEY_KICK_H

#include "survey/sessions.h"

typedef struct zk_survey_kick {
    int64_t session_id;
    const zk_survey_session_t *session; /* as it was before; NULL: no member that has answered knows it */
    bool is_ended;                      /* the session */
    bool is_closed;                     /* its connection to a member that has answered */
    zk_survey_t survey;
} zk_survey_kick_t;

/* Returns as zk_survey_ask; 0 also if there was nothing to kick.  After CONNECTION_LOSS it may have been done. */
int32_t zk_survey_kick(const zk_survey_asker_t *asker, const zk_kick_question_t *question, zk_survey_kick_t *result);
/* Write the members "session", "found", "ended", "closed", those of its client, "ephemerals" and "missing". */
void zk_survey_kick_json(zk_json_writer_t *json, const zk_survey_kick_t *result);

/* Read TEXT, which is 0x and up to 16 hexadecimal digits. */
bool zk_survey_parse_session(const char *text, int64_t *id);

#endif
