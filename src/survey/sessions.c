/* sessions.c -- lists the sessions of all members in one order, and finds the clients of given sessions.
 *
 * Each member sends its first rows, and the first of all are among them.  Rows without a connection are guesses of one
 * member: they are dropped if another has the session.  One that is left and comes within the limit would have been
 * among the rows of its member, had it one.  Of a session that is just moving, the newer connection counts. */
#include "survey/sessions.h"

#include <stdlib.h>

const char *const zk_sessions_order_names[] = {"watches", "ephemerals", "outstanding", "age", NULL};

static bool is_connected(const zk_survey_session_t *session)
{
    return !zk_str_is_null(session->row.address);
}

static int compare_ids(const void *left, const void *right)
{
    const zk_survey_session_t *a = left, *b = right;

    return (a->row.id > b->row.id) - (a->row.id < b->row.id);
}

/* The row of a session that counts comes first. */
static int compare_claims(const void *left, const void *right)
{
    const zk_survey_session_t *a = left, *b = right;

    if (a->row.id != b->row.id)
        return compare_ids(a, b);
    if (is_connected(a) != is_connected(b))
        return is_connected(a) ? -1 : 1;
    return (a->row.age_ms > b->row.age_ms) - (a->row.age_ms < b->row.age_ms);
}

static int compare_ranks(const void *left, const void *right)
{
    const zk_survey_session_t *a = left, *b = right;

    if (a->key != b->key)
        return a->key > b->key ? -1 : 1;
    if (a->key < 0 && a->row.ephemerals != b->row.ephemerals)
        return a->row.ephemerals > b->row.ephemerals ? -1 : 1;
    return compare_ids(a, b);
}

/* Ask, and put one row of each session into RESULT, in the order of ids. */
static int32_t gather(const zk_survey_asker_t *asker, const zk_sessions_question_t *question,
                      zk_survey_sessions_t *result)
{
    size_t count = 0;
    int32_t code;

    *result = (zk_survey_sessions_t){0};
    code = zk_survey_ask(asker, ZK_SURVEY_SESSIONS, &zk_record_sessions_question, question, &zk_record_sessions_answer,
                         &result->survey);
    for (int32_t i = 0; i < result->survey.count; i++) {
        const zk_sessions_answer_t *answer = result->survey.members[i].answer;

        count += answer != NULL && answer->rows.count > 0 ? (size_t)answer->rows.count : 0;
    }
    result->items = zk_arena_calloc(asker->arena, count + 1, sizeof(*result->items));
    count = 0;
    for (int32_t i = 0; i < result->survey.count; i++) {
        const zk_sessions_answer_t *answer = result->survey.members[i].answer;

        for (int32_t j = 0; answer != NULL && j < answer->rows.count; j++)
            result->items[count++] =
                (zk_survey_session_t){answer->rows.items[j], result->survey.members[i].sid,
                                      zk_session_row_key(&answer->rows.items[j], question->order)};
    }
    qsort(result->items, count, sizeof(*result->items), compare_claims);
    for (size_t i = 0; i < count; i++)
        if (result->count == 0 || result->items[i].row.id != result->items[result->count - 1].row.id)
            result->items[result->count++] = result->items[i];
    result->total = result->count;
    return code;
}

int32_t zk_survey_sessions(const zk_survey_asker_t *asker, const zk_sessions_question_t *question,
                           zk_survey_sessions_t *result)
{
    int32_t code = gather(asker, question, result);
    int64_t connected = 0, owned = 0;

    for (int32_t i = 0; i < result->survey.count; i++) {
        const zk_sessions_answer_t *answer = result->survey.members[i].answer;

        connected += answer != NULL ? answer->connected : 0;
        owned += answer != NULL ? answer->owned : 0;
    }
    /* Owners know all sessions, but can search only the ids of those that are connected elsewhere. */
    if (connected > result->total || owned > result->total)
        result->total = connected > owned ? connected : owned;
    qsort(result->items, (size_t)result->count, sizeof(*result->items), compare_ranks);
    if (result->count > question->limit)
        result->count = question->limit;
    return code;
}

int32_t zk_survey_sessions_by_id(const zk_survey_asker_t *asker, zk_session_number_t *ids, int32_t count,
                                 zk_survey_sessions_t *result)
{
    const zk_sessions_question_t question = {.limit = count, .search = ZK_STR_NULL, .ids = {count, ids}};

    return gather(asker, &question, result);
}

const zk_survey_session_t *zk_survey_sessions_find(const zk_survey_sessions_t *result, int64_t id)
{
    const zk_survey_session_t wanted = {.row.id = id};

    return bsearch(&wanted, result->items, (size_t)result->count, sizeof(wanted), compare_ids);
}

static void write_if(zk_json_writer_t *json, const char *key, bool is_known, int64_t value)
{
    if (is_known)
        zk_json_integer(json, key, value);
    else
        zk_json_null(json, key);
}

void zk_survey_client_json(zk_json_writer_t *json, const zk_survey_session_t *session)
{
    bool is_known = session != NULL && is_connected(session);

    zk_json_string(json, "address", is_known ? session->row.address : ZK_STR_NULL);
    write_if(json, "port", is_known, is_known ? session->row.port : 0);
    zk_json_string(json, "identity", is_known ? session->row.identity : ZK_STR_NULL);
    write_if(json, "server", is_known, is_known ? session->server : 0);
}

void zk_survey_sessions_json(zk_json_writer_t *json, const zk_survey_sessions_t *result)
{
    zk_json_open_array(json, "sessions");
    for (int32_t i = 0; i < result->count; i++) {
        const zk_survey_session_t *session = &result->items[i];

        zk_json_open_object(json, NULL);
        zk_json_hex(json, "session", session->row.id);
        zk_survey_client_json(json, session);
        zk_json_integer(json, "ephemerals", session->row.ephemerals);
        write_if(json, "watches", is_connected(session), session->row.watches);
        write_if(json, "outstanding", is_connected(session), session->row.outstanding);
        zk_json_integer(json, "timeout_ms", session->row.timeout_ms);
        write_if(json, "age_ms", is_connected(session), session->row.age_ms);
        zk_json_close(json);
    }
    zk_json_close(json);
    zk_json_integer(json, "total", result->total);
    zk_survey_write_missing(json, &result->survey);
}
