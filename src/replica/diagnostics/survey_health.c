/* survey_health.c -- responds to a health query with the report that the server provides. */
#include "replica/diagnostics/survey_health.h"

#include "replica/diagnostics/stuck_clients.h"
#include "replica/diagnostics/survey_kinds.h"
#include "replica/replica_internal.h"
#include "wire/codec.h"

/* The public query has no room for targets, so it cannot start probes. */
enum { PUBLIC_BYTES_MAX = 4, QUESTION_BYTES_MAX = 4096 };

void zk_replica_set_health_reporter(zk_replica_t *replica, zk_health_reporter_t *reporter, void *baton)
{
    replica->health_reporter = reporter;
    replica->health_baton = baton;
}

static zk_code_t respond(zk_survey_task_t *task, bool is_public)
{
    zk_replica_t *replica = task->replica;
    zk_health_request_t request = {.is_public = is_public, .is_first = task->state == NULL};

    if (replica->health_reporter == NULL)
        return ZK_CODE_UNIMPLEMENTED;
    if (zk_str_size(zk_survey_task_argument(task)) > (is_public ? PUBLIC_BYTES_MAX : QUESTION_BYTES_MAX))
        return ZK_CODE_BAD_ARGUMENTS;
    if (!zk_record_decode(&zk_record_health_question, &request.question, &task->argument, replica->arena))
        return ZK_CODE_MARSHALLING_ERROR;
    if (request.is_first)
        task->state = memcpy(zk_malloc(sizeof(int64_t)), &replica->mono_ms, sizeof(int64_t));
    request.may_name_znodes = !is_public && zk_str_size(zk_identities_at(task->identities, 0).id) > 0;
    if (!is_public)
        request.findings = zk_stuck_clients_findings(replica, zk_identities_is_super(task->identities));
    request.received_ms = *(const int64_t *)task->state;
    task->has_more = task->waits = !replica->health_reporter(replica->health_baton, &request, &task->answer);
    return ZK_CODE_OK;
}

zk_code_t zk_state_answer(zk_survey_task_t *task)
{
    return respond(task, true);
}

zk_code_t zk_health_answer(zk_survey_task_t *task)
{
    return respond(task, false);
}
