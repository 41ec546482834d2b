/* survey_kick.c -- ends a session, or closes its connection, for the superuser.
 *
 * The origin ends a global session, with a closeSession that every leader accepts, also a Java one, and answers when
 * that is applied.  A local session and a connection exist at one member only, which has to get the question. */
#include "replica/diagnostics/survey_kinds.h"

#include <inttypes.h>

#include "audit/event.h"
#include "replica/diagnostics/audit_requests.h"
#include "replica/replica_internal.h"
#include "replica/sessions/sessions.h"
#include "wire/codec.h"

static void audit(const zk_survey_task_t *task, const zk_kick_question_t *question, const char *result)
{
    if (task->asker != NULL)
        zk_audit_kick(task->replica, task->asker, question->ends_session ? "kickSession" : "kickConnection",
                      question->session_id, result);
}

void zk_kick_refused(zk_survey_task_t *task)
{
    zk_kick_question_t question;

    if (zk_record_decode(&zk_record_kick_question, &question, &task->argument, NULL))
        audit(task, &question, ZK_AUDIT_FAILURE);
}

static bool act(const zk_survey_task_t *task, const zk_kick_question_t *question)
{
    const zk_session_t *session = zk_session_find(task->replica->sessions, question->session_id);

    if (!question->ends_session)
        return zk_replica_session_disconnect(task->replica, question->session_id);
    return session != NULL && (session->local || task->is_origin) &&
           zk_replica_session_end(task->replica, question->session_id);
}

/* The state is the time until which the end of the session is awaited. */
static zk_code_t answer_when_ended(zk_survey_task_t *task, int64_t session_id)
{
    const zk_kick_answer_t answer = {zk_session_find(task->replica->sessions, session_id) == NULL};
    int64_t *until_ms = task->state;

    if (until_ms == NULL) {
        task->state = until_ms = zk_malloc(sizeof(*until_ms));
        *until_ms = task->replica->mono_ms + ZK_SURVEY_WAIT_MS;
    }
    task->has_more = task->waits = !answer.has_acted && task->replica->mono_ms < *until_ms;
    if (!task->waits)
        zk_record_encode(&zk_record_kick_answer, &answer, &task->answer);
    return ZK_CODE_OK;
}

zk_code_t zk_kick_answer(zk_survey_task_t *task)
{
    zk_str_t address = zk_identities_at(task->identities, 0).id;
    zk_kick_question_t question;
    zk_kick_answer_t answer;

    if (!zk_record_decode(&zk_record_kick_question, &question, &task->argument, NULL))
        return ZK_CODE_MARSHALLING_ERROR;
    if (task->state != NULL)
        return answer_when_ended(task, question.session_id);
    audit(task, &question, ZK_AUDIT_INVOKED);
    answer.has_acted = act(task, &question);
    if (answer.has_acted)
        zk_info("%s session 0x%" PRIx64 ": it was kicked from %.*s",
                question.ends_session ? "Ending" : "Closing the connection of", (uint64_t)question.session_id,
                (int)zk_str_size(address), address.data);
    if (answer.has_acted && question.ends_session)
        return answer_when_ended(task, question.session_id);
    zk_record_encode(&zk_record_kick_answer, &answer, &task->answer);
    return ZK_CODE_OK;
}
