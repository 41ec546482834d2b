/* kick.c -- ends a session or closes its connection, wherever it is, and checks that it happened.
 *
 * The session is looked up first, since nothing is known of its client afterwards.  The kick is sent whatever that has
 * shown, so that the audit log has each attempt. */
#include "survey/kick.h"

#include <stdlib.h>

bool zk_survey_parse_session(const char *text, int64_t *id)
{
    size_t digits = strncmp(text, "0x", 2) == 0 ? strspn(text + 2, "0123456789abcdefABCDEF") : 0;

    if (digits == 0 || digits > 16 || text[2 + digits] != '\0')
        return false;
    *id = (int64_t)strtoull(text + 2, NULL, 16);
    return true;
}

int32_t zk_survey_kick(const zk_survey_asker_t *asker, const zk_kick_question_t *question, zk_survey_kick_t *result)
{
    zk_session_number_t id = {question->session_id};
    zk_survey_sessions_t found;
    int32_t code = zk_survey_sessions_by_id(asker, &id, 1, &found);
    const zk_survey_session_t *session = zk_survey_sessions_find(&found, id.id);
    bool is_here = session == NULL || (question->ends_session && !session->row.is_local), has_acted = false;
    zk_survey_t kicked = {NULL, 0};

    *result = (zk_survey_kick_t){.session_id = id.id, .session = session, .survey = found.survey};
    if (code != ZK_CODE_OK && code != ZK_CODE_NO_AUTH)
        return code;
    code = (is_here ? zk_survey_ask_here : zk_survey_ask)(asker, ZK_SURVEY_KICK, &zk_record_kick_question, question,
                                                          &zk_record_kick_answer, &kicked);
    if (!is_here)
        result->survey = kicked;
    for (int32_t i = 0; i < kicked.count; i++)
        has_acted |= kicked.members[i].answer != NULL && ((zk_kick_answer_t *)kicked.members[i].answer)->has_acted;
    result->is_ended = has_acted && question->ends_session;
    result->is_closed = question->ends_session
                            ? result->is_ended && session != NULL && !zk_str_is_null(session->row.address)
                            : has_acted;
    return code;
}

void zk_survey_kick_json(zk_json_writer_t *json, const zk_survey_kick_t *result)
{
    zk_json_hex(json, "session", result->session_id);
    zk_json_bool(json, "found", result->session != NULL);
    zk_json_bool(json, "ended", result->is_ended);
    zk_json_bool(json, "closed", result->is_closed);
    zk_survey_client_json(json, result->session);
    zk_json_integer(json, "ephemerals", result->session != NULL ? result->session->row.ephemerals : 0);
    zk_survey_write_missing(json, &result->survey);
}
