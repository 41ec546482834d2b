/* surveys.c -- asks all members for the page: top, sizes, locks, sessions, who has written; and ends sessions.
 *
 * The questions go through the client session of the browser, so the members check its permissions.
 * Asking, merging and the JSON are those of zkcli (module survey). */
#include "console/console_internal.h"

#include <string.h>

#include "base/value.h"
#include "survey/du.h"
#include "survey/kick.h"
#include "survey/locks.h"
#include "survey/top.h"
#include "survey/writers.h"

enum { ROWS_MAX = 1000, LOCKS_MAX = 100, CONTENDERS_MAX = 100, CHANGES_MAX = 200 };
enum { REFUSED = 1000 }; /* beside the codes of a survey: the exchange is answered */

typedef struct asking {
    zk_http_exchange_t *exchange;
    const char *path; /* NULL: the request has none */
    zk_survey_asker_t asker;
    zk_json_writer_t json;
} asking_t;

/* Ask, and write the members of the answer; returns as zk_survey_ask, or REFUSED. */
typedef int32_t survey_write_fn_t(asking_t *asking);

static int32_t call(void *session, int32_t opcode, const zk_record_desc_t *desc, const void *record,
                    const zk_record_desc_t *reply_desc, void *reply, zk_arena_t *arena)
{
    return zk_console_session_call(session, opcode, desc, record, reply_desc, reply, arena);
}

static void refuse(const zk_console_t *console, const asking_t *asking, int32_t code)
{
    if (code == ZK_CODE_NO_AUTH)
        zk_http_refuse(asking->exchange, 403, ZK_CONSOLE_DENIED, console->superuser_help);
    else if (code == ZK_CODE_THROTTLED_OP)
        zk_http_refuse(asking->exchange, 503, "this server %s; try again in a few seconds", zk_survey_why(code));
    else if (code == ZK_SURVEY_TOO_LONG)
        zk_http_refuse(asking->exchange, 413, "this server %s; ask for less", zk_survey_why(code));
    else if (code == ZK_CODE_BAD_ARGUMENTS)
        zk_http_refuse(asking->exchange, 400, "the path or another part of the query is not valid");
    else if (code != REFUSED)
        zk_console_refuse_code(asking->exchange, (zk_code_t)code, asking->path != NULL ? asking->path : "the question");
}

/* Answer EXCHANGE with what WRITE gets from the members in the session of VISITOR, who is left; NULL: it is refused. */
static void answer(zk_console_t *console, zk_console_visitor_t *visitor, zk_http_exchange_t *exchange, const char *path,
                   survey_write_fn_t *write)
{
    asking_t asking = {.exchange = exchange, .path = path};
    zk_buffer_t out = ZK_BUFFER_INIT;
    int32_t code;

    if (visitor == NULL)
        return;
    asking.asker = (zk_survey_asker_t){call, zk_console_session_of(visitor), NULL, zk_arena_create()};
    zk_json_begin(&asking.json, &out);
    zk_json_open_object(&asking.json, NULL);
    code = write(&asking);
    if (code == ZK_CODE_OK) {
        zk_json_close(&asking.json);
        zk_console_answer_json(exchange, &out);
    } else {
        zk_buffer_free(&out);
        refuse(console, &asking, code);
    }
    zk_arena_destroy(asking.asker.arena);
    zk_console_leave(console, visitor);
}

static void answer_for_path(zk_console_t *console, zk_http_exchange_t *exchange, survey_write_fn_t *write)
{
    const char *path = zk_console_path(exchange);

    if (path != NULL)
        answer(console, zk_console_enter(console, exchange), exchange, path, write);
}

/* ---- the query; false: it is wrong, and the exchange is answered ---- */

static bool read_limit(const asking_t *asking, int32_t max, int32_t *limit)
{
    const char *text = zk_http_query(asking->exchange, "limit", 0);
    int64_t number = *limit;

    if (text != NULL && !zk_value_parse_int(text, &number, 1, max)) {
        zk_http_refuse(asking->exchange, 400, "limit= takes a number from 1 to %d", (int)max);
        return false;
    }
    *limit = (int32_t)number;
    return true;
}

static bool read_order(const asking_t *asking, const char *const *names, int32_t *order)
{
    const char *text = zk_http_query(asking->exchange, "by", 0);
    zk_buffer_t known = ZK_BUFFER_INIT;

    if (text == NULL || (*order = zk_survey_find_name(names, text)) >= 0)
        return true;
    for (int i = 0; names[i] != NULL; i++)
        zk_buffer_printf(&known, " %s", names[i]);
    zk_http_refuse(asking->exchange, 400, "by= takes one of:%.*s", (int)zk_buffer_size(&known),
                   (const char *)zk_buffer_bytes(&known));
    zk_buffer_free(&known);
    return false;
}

/* ---- the questions ---- */

static int32_t write_top(asking_t *asking)
{
    zk_top_question_t question = {.limit = 10};
    zk_survey_top_t result;
    int32_t code;

    if (!read_limit(asking, ZK_TOP_LIMIT_MAX, &question.limit) ||
        !read_order(asking, zk_top_measure_names, &question.measure))
        return REFUSED;
    code = zk_survey_top(&asking->asker, &question, &result);
    if (code == ZK_CODE_OK)
        zk_survey_top_json(&asking->json, &result);
    return code;
}

void zk_console_answer_top(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    (void)body;
    answer(console, zk_console_enter(console, exchange), exchange, NULL, write_top);
}

static int32_t write_du(asking_t *asking)
{
    zk_du_question_t question = {.path = zk_str(asking->path), .limit = 50};
    zk_survey_du_t result;
    int32_t code;

    if (!read_limit(asking, ROWS_MAX, &question.limit) || !read_order(asking, zk_du_order_names, &question.order))
        return REFUSED;
    code = zk_survey_du(&asking->asker, &question, &result);
    if (code == ZK_CODE_OK)
        zk_survey_du_json(&asking->json, &result);
    return code;
}

void zk_console_answer_du(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    (void)body;
    answer_for_path(console, exchange, write_du);
}

static int32_t write_locks(asking_t *asking)
{
    zk_survey_locks_t result;
    int32_t limit = 20, code;

    if (!read_limit(asking, LOCKS_MAX, &limit))
        return REFUSED;
    code = zk_survey_locks(&asking->asker, zk_str(asking->path), limit, &result);
    if (code != ZK_CODE_OK)
        return code;
    for (int32_t i = 0; i < result.count; i++)
        if (result.items[i].count > CONTENDERS_MAX)
            result.items[i].count = CONTENDERS_MAX;
    zk_survey_locks_json(&asking->json, &result);
    return ZK_CODE_OK;
}

void zk_console_answer_locks(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    (void)body;
    answer_for_path(console, exchange, write_locks);
}

static int32_t write_sessions(asking_t *asking)
{
    const char *search = zk_http_query(asking->exchange, "search", 0);
    zk_sessions_question_t question = {.limit = 50, .search = search != NULL ? zk_str(search) : ZK_STR_NULL};
    zk_survey_sessions_t result;
    int32_t code;

    if (!read_limit(asking, ROWS_MAX, &question.limit) || !read_order(asking, zk_sessions_order_names, &question.order))
        return REFUSED;
    code = zk_survey_sessions(&asking->asker, &question, &result);
    if (code == ZK_CODE_OK)
        zk_survey_sessions_json(&asking->json, &result);
    return code;
}

void zk_console_answer_all_sessions(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    (void)body;
    answer(console, zk_console_enter(console, exchange), exchange, NULL, write_sessions);
}

static int32_t write_kick(asking_t *asking)
{
    const char *id = zk_http_query(asking->exchange, "id", 0);
    zk_kick_question_t question = {.ends_session = zk_http_query(asking->exchange, "close", 0) == NULL};
    zk_survey_kick_t result;
    int32_t code;

    if (id == NULL || !zk_survey_parse_session(id, &question.session_id)) {
        zk_http_refuse(asking->exchange, 400, "the query needs id=0x..., that of a session");
        return REFUSED;
    }
    if (question.session_id == zk_console_session_id(asking->asker.baton)) {
        zk_http_refuse(asking->exchange, 409, "this is the session of your own login; log out to end it");
        return REFUSED;
    }
    code = zk_survey_kick(&asking->asker, &question, &result);
    if (code == ZK_CODE_OK)
        zk_survey_kick_json(&asking->json, &result);
    return code;
}

void zk_console_answer_kick(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    (void)body;
    answer(console, zk_console_enter_with(console, exchange, ZK_CONSOLE_AS_SUPERUSER), exchange, NULL, write_kick);
}

int32_t zk_console_read_changes(const char *text, zk_change_id_t *changes, int32_t capacity)
{
    for (int32_t count = 0; text != NULL && count < capacity; text++) {
        text = zk_console_read_hex(text, &changes[count].session_id);
        text = text != NULL && *text == '@' ? zk_console_read_hex(text + 1, &changes[count++].zxid) : NULL;
        if (text == NULL || *text != ',')
            return text != NULL && *text == '\0' ? count : 0;
    }
    return 0;
}

static int32_t write_writers(asking_t *asking)
{
    zk_change_id_t changes[CHANGES_MAX];
    zk_writer_t writers[CHANGES_MAX];
    int32_t code, count = zk_console_read_changes(zk_http_query(asking->exchange, "changes", 0), changes, CHANGES_MAX);
    zk_json_writer_t *json = &asking->json;
    zk_survey_t survey;

    if (count == 0) {
        zk_http_refuse(asking->exchange, 400, "the query needs changes=SESSION@ZXID, up to %d with commas between them",
                       CHANGES_MAX);
        return REFUSED;
    }
    code = zk_survey_writers(&asking->asker, changes, count, writers, &survey);
    zk_json_open_array(json, "writers");
    for (int32_t i = 0; i < count; i++) {
        if (zk_str_is_null(writers[i].address)) {
            zk_json_null(json, NULL);
            continue;
        }
        zk_json_open_object(json, NULL);
        zk_json_string(json, "address", writers[i].address);
        zk_json_string(json, "identity", writers[i].identity.length > 0 ? writers[i].identity : ZK_STR_NULL);
        zk_json_close(json);
    }
    zk_json_close(json);
    zk_survey_write_missing(json, &survey);
    return code;
}

void zk_console_answer_writers(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    (void)body;
    answer(console, zk_console_enter(console, exchange), exchange, NULL, write_writers);
}
