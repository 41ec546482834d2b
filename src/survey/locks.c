/* locks.c -- lists the locks at or below a znode: holders and waiters in order, with their clients.
 *
 * The server of the session finds the znodes; then all members are asked for the clients of their sessions. */
#include "survey/locks.h"

#include <stdlib.h>

static int compare_names(const void *left, const void *right)
{
    return zk_str_compare(((const zk_lock_znode_t *)left)->name, ((const zk_lock_znode_t *)right)->name);
}

static int compare_znodes(const void *left, const void *right)
{
    int order = zk_str_compare(((const zk_lock_znode_t *)left)->parent, ((const zk_lock_znode_t *)right)->parent);

    return order != 0 ? order : compare_names(left, right);
}

static int compare_locks(const void *left, const void *right)
{
    const zk_survey_lock_t *a = left, *b = right;

    if (a->wait_ms != b->wait_ms)
        return a->wait_ms > b->wait_ms ? -1 : 1;
    if (a->contenders[0].age_ms != b->contenders[0].age_ms)
        return a->contenders[0].age_ms > b->contenders[0].age_ms ? -1 : 1;
    return zk_str_compare(a->path, b->path);
}

/* The lock with the COUNT ZNODES, which are sorted by name. */
static zk_survey_lock_t make_lock(const zk_survey_asker_t *asker, const zk_lock_znode_t *znodes, int32_t count)
{
    zk_str_vector_t names = {count, zk_arena_calloc(asker->arena, (size_t)count, sizeof(zk_str_t))};
    zk_contender_t *ordered = zk_arena_calloc(asker->arena, (size_t)count, sizeof(*ordered));
    zk_survey_lock_t lock = {.path = zk_survey_path_relative(asker, znodes[0].parent), .wait_ms = -1};

    for (int32_t i = 0; i < count; i++)
        names.items[i] = znodes[i].name;
    lock.count = zk_contenders_order(ordered, &names);
    lock.contenders = zk_arena_calloc(asker->arena, (size_t)count, sizeof(*lock.contenders));
    for (int32_t i = 0; i < lock.count; i++) {
        const zk_lock_znode_t wanted = {.name = ordered[i].name};
        const zk_lock_znode_t *znode = bsearch(&wanted, znodes, (size_t)count, sizeof(wanted), compare_names);

        ZK_ASSERT(znode != NULL);
        lock.contenders[i] = (zk_survey_contender_t){ordered[i], znode->session_id, znode->age_ms, NULL};
        if (!ordered[i].holds && lock.waiters++ == 0)
            lock.wait_ms = znode->age_ms;
    }
    return lock;
}

static void group(const zk_survey_asker_t *asker, const zk_lock_znode_vector_t *znodes, zk_survey_locks_t *result)
{
    zk_lock_znode_t *items = znodes->items;

    for (int32_t i = 1; i < znodes->count; i++)
        if (zk_str_is_null(items[i].parent))
            items[i].parent = items[i - 1].parent;
    qsort(items, (size_t)znodes->count, sizeof(*items), compare_znodes);
    result->items = zk_arena_calloc(asker->arena, (size_t)znodes->count, sizeof(*result->items));
    for (int32_t first = 0, end = 1; first < znodes->count; first = end++) {
        while (end < znodes->count && zk_str_equal(items[end].parent, items[first].parent))
            end++;
        result->items[result->total] = make_lock(asker, items + first, end - first);
        result->total += result->items[result->total].count > 0;
    }
    qsort(result->items, (size_t)result->total, sizeof(*result->items), compare_locks);
}

/* Give the COUNT CONTENDERS their sessions.  A member that is missing stays so. */
static int32_t find_some(const zk_survey_asker_t *asker, zk_survey_contender_t **contenders, int32_t count,
                         zk_survey_t *survey)
{
    zk_session_number_t *ids = zk_arena_calloc(asker->arena, (size_t)count, sizeof(*ids));
    zk_survey_sessions_t found;
    int32_t code;

    for (int32_t i = 0; i < count; i++)
        ids[i].id = contenders[i]->session_id;
    code = zk_survey_sessions_by_id(asker, ids, count, &found);
    for (int32_t i = 0; i < count; i++)
        contenders[i]->session = zk_survey_sessions_find(&found, ids[i].id);
    for (int32_t i = 0; i < survey->count && i < found.survey.count; i++)
        if (survey->members[i].answer == NULL && survey->members[i].sid == found.survey.members[i].sid)
            found.survey.members[i] = survey->members[i];
    *survey = found.survey;
    return code;
}

static int32_t find_clients(const zk_survey_asker_t *asker, zk_survey_locks_t *result)
{
    zk_survey_contender_t **some = zk_arena_calloc(asker->arena, ZK_SURVEY_ROWS_MAX, sizeof(*some));
    int32_t code = ZK_CODE_OK, count = 0;

    for (int32_t i = 0; i < result->count; i++) {
        for (int32_t j = 0; j < result->items[i].count && code == ZK_CODE_OK; j++) {
            some[count++] = &result->items[i].contenders[j];
            if (count == ZK_SURVEY_ROWS_MAX || (i == result->count - 1 && j == result->items[i].count - 1)) {
                code = find_some(asker, some, count, &result->survey);
                count = 0;
            }
        }
    }
    return code;
}

int32_t zk_survey_locks(const zk_survey_asker_t *asker, zk_str_t path, int32_t limit, zk_survey_locks_t *result)
{
    const zk_locks_question_t question = {zk_survey_path_absolute(asker, path)};
    const zk_locks_answer_t *answer;
    int32_t code;

    *result = (zk_survey_locks_t){0};
    code = zk_survey_ask_here(asker, ZK_SURVEY_LOCKS, &zk_record_locks_question, &question, &zk_record_locks_answer,
                              &result->survey);
    if (code != ZK_CODE_OK)
        return code;
    answer = result->survey.members[0].answer;
    result->hidden = answer->hidden;
    if (answer->znodes.count <= 0)
        return ZK_CODE_OK;
    group(asker, &answer->znodes, result);
    result->count = result->total < limit ? result->total : limit;
    return find_clients(asker, result);
}

static void write_contender(zk_json_writer_t *json, const zk_survey_contender_t *one)
{
    zk_json_open_object(json, NULL);
    zk_json_string(json, "name", one->contender.name);
    zk_json_bool(json, "holds", one->contender.holds);
    zk_json_text(json, "mode", one->contender.is_reader ? "read" : "write");
    zk_json_text(json, "layout", one->contender.layout);
    zk_json_integer(json, "age_ms", one->age_ms);
    if (one->session_id != 0)
        zk_json_hex(json, "session", one->session_id);
    else
        zk_json_null(json, "session");
    zk_survey_client_json(json, one->session);
    zk_json_close(json);
}

void zk_survey_locks_json(zk_json_writer_t *json, const zk_survey_locks_t *result)
{
    zk_json_open_array(json, "locks");
    for (int32_t i = 0; i < result->count; i++) {
        const zk_survey_lock_t *lock = &result->items[i];

        zk_json_open_object(json, NULL);
        zk_json_string(json, "path", lock->path);
        zk_json_integer(json, "waiters", lock->waiters);
        zk_json_integer(json, "wait_ms", lock->waiters > 0 ? lock->wait_ms : 0);
        zk_json_open_array(json, "contenders");
        for (int32_t j = 0; j < lock->count; j++)
            write_contender(json, &lock->contenders[j]);
        zk_json_close(json);
        zk_json_close(json);
    }
    zk_json_close(json);
    zk_json_integer(json, "total", result->total);
    zk_json_integer(json, "hidden", result->hidden);
    zk_survey_write_missing(json, &result->survey);
}
