/* survey_kinds.c -- checks who may ask the question of a survey, and finds the function that answers it.
 *
 * Only the superuser may ask: responses show who the other clients are and what they do. */
#include "replica/diagnostics/survey_kinds.h"

#include "base/utf8.h"
#include "replica/replica_internal.h"
#include "tree/path.h"

typedef struct survey_kind_row {
    zk_code_t (*answer)(zk_survey_task_t *task);
    void (*end)(void *state);                /* may be NULL */
    void (*refused)(zk_survey_task_t *task); /* may be NULL: the asker lacks the rights */
} kind_row_t;

static const kind_row_t kinds[] = {
    [ZK_SURVEY_WRITERS] = {zk_writers_answer, zk_free, NULL},
    [ZK_SURVEY_SESSIONS] = {zk_sessions_answer, zk_sessions_end, NULL},
    [ZK_SURVEY_KICK] = {zk_kick_answer, zk_free, zk_kick_refused},
    [ZK_SURVEY_DU] = {zk_du_answer, zk_du_end, NULL},
    [ZK_SURVEY_LOCKS] = {zk_locks_answer, zk_locks_end, NULL},
    [ZK_SURVEY_TOP] = {zk_top_answer, NULL, NULL},
    [ZK_SURVEY_STATE] = {zk_state_answer, zk_free, NULL},
    [ZK_SURVEY_HEALTH] = {zk_health_answer, zk_free, NULL},
};

static const kind_row_t *kind_of(const zk_survey_task_t *task)
{
    bool is_known = task->kind >= 0 && (size_t)task->kind < sizeof(kinds) / sizeof(kinds[0]);

    return is_known && kinds[task->kind].answer != NULL ? &kinds[task->kind] : NULL;
}

zk_code_t zk_survey_find(const zk_survey_task_t *task, zk_str_t path, const zk_znode_t **znode)
{
    *znode = NULL;
    if (zk_str_is_null(path) || !zk_path_is_valid(path))
        return ZK_CODE_BAD_ARGUMENTS;
    *znode = zk_tree_find(task->replica->tree, path);
    return *znode != NULL ? ZK_CODE_OK : ZK_CODE_NO_NODE;
}

void zk_survey_identity(const zk_identities_t *identities, zk_buffer_t *text)
{
    size_t begin = zk_buffer_size(text);

    for (int32_t i = 1; i < zk_identities_count(identities); i++) {
        zk_id_t id = zk_identities_at(identities, i);
        zk_str_t name = zk_auth_user_name(&id);
        size_t size = zk_str_size(name);

        if (size == 0 || zk_str_equal_c(id.scheme, "ip"))
            continue;
        if (zk_buffer_size(text) > begin)
            zk_buffer_append(text, ", ", 2);
        zk_buffer_append(text, id.scheme.data, zk_str_size(id.scheme));
        zk_buffer_append(text, ":", 1);
        zk_buffer_append(text, name.data, size < ZK_SURVEY_IDENTITY_BYTES_MAX ? size : ZK_SURVEY_IDENTITY_BYTES_MAX);
        if (zk_buffer_size(text) - begin > ZK_SURVEY_IDENTITY_BYTES_MAX) {
            size = zk_utf8_boundary((const char *)zk_buffer_bytes(text) + begin, ZK_SURVEY_IDENTITY_BYTES_MAX - 3);
            text->length = text->start + begin + size;
            zk_buffer_append(text, "...", 3);
            return;
        }
    }
}

/* ---- tasks ---- */

void zk_survey_task_begin(zk_survey_task_t *task, zk_replica_t *replica, const zk_survey_request_t *request,
                          zk_identities_t *identities)
{
    size_t size = zk_str_size(request->argument), share = (size_t)replica->options.limits.reply_bytes / 4;

    *task = (zk_survey_task_t){
        .replica = replica,
        .identities = zk_identities_hold(identities),
        .answer_bytes_max = share < ZK_SURVEY_ANSWER_BYTES_MAX ? share : ZK_SURVEY_ANSWER_BYTES_MAX,
        .kind = request->kind,
        .question = zk_blob_copy(size > 0 ? request->argument.data : "", size)};
}

zk_str_t zk_survey_task_argument(const zk_survey_task_t *task)
{
    return zk_str_n((const char *)task->question->bytes, task->question->size);
}

int32_t zk_survey_task_check(zk_survey_task_t *task)
{
    const kind_row_t *kind = kind_of(task);

    if (kind == NULL)
        return ZK_CODE_UNIMPLEMENTED;
    if (task->kind == ZK_SURVEY_HEALTH) /* not for sessions; the origin checks an operator's permission */
        return task->asker == NULL ? ZK_CODE_OK : ZK_CODE_NO_AUTH;
    if (task->kind == ZK_SURVEY_STATE || zk_identities_is_super(task->identities))
        return ZK_CODE_OK;
    task->argument = zk_reader(task->question->bytes, task->question->size);
    if (kind->refused != NULL)
        kind->refused(task);
    return ZK_CODE_NO_AUTH;
}

int32_t zk_survey_task_step(zk_survey_task_t *task)
{
    int32_t code = task->has_begun ? ZK_CODE_OK : zk_survey_task_check(task);

    task->argument = zk_reader(task->question->bytes, task->question->size);
    task->has_more = task->waits = false;
    if (code != ZK_CODE_OK)
        return code;
    task->has_begun = true;
    code = (int32_t)kind_of(task)->answer(task);
    return code == ZK_CODE_OK && zk_buffer_size(&task->answer) > task->answer_bytes_max ? ZK_SURVEY_TOO_LONG : code;
}

void zk_survey_task_end(zk_survey_task_t *task)
{
    if (task->state != NULL)
        kind_of(task)->end(task->state);
    zk_identities_release(task->identities);
    zk_blob_release(task->question);
    zk_buffer_free(&task->answer);
}
