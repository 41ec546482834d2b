/* fuzz_surveys.c -- merges and prints the responses of members to a survey, as zkcli and the console do.
 *
 * The first byte selects the survey.  The rest is a sequence of frames; each request takes one for each member. */
#include "fuzz.h"

#include <apr_general.h>

#include "survey/du.h"
#include "survey/health.h"
#include "survey/kick.h"
#include "survey/locks.h"
#include "survey/top.h"
#include "survey/writers.h"
#include "wire/opcode.h"

enum { MEMBERS = 2, LIMIT = 3 };

static int32_t respond(void *baton, int32_t opcode, const zk_record_desc_t *desc, const void *record,
                       const zk_record_desc_t *reply_desc, void *reply, zk_arena_t *arena)
{
    zk_survey_part_t *parts;

    (void)desc;
    (void)record;
    (void)reply_desc;
    if (opcode != ZK_OP_SURVEY)
        return ZK_CODE_OK;
    parts = zk_arena_calloc(arena, MEMBERS, sizeof(*parts));
    for (int i = 0; i < MEMBERS; i++)
        parts[i] = (zk_survey_part_t){i + 1, ZK_CODE_OK, zk_read_str(baton)};
    *(zk_survey_response_t *)reply = (zk_survey_response_t){{MEMBERS, parts}};
    return ZK_CODE_OK;
}

static void print_health(const zk_survey_asker_t *asker, zk_buffer_t *out)
{
    static apr_pool_t *pool;
    zk_server_list_t *list;
    zk_health_t *health;
    zk_health_level_t level;
    zk_note_t note;

    if (pool == NULL)
        ZK_ASSERT(apr_initialize() == APR_SUCCESS && apr_pool_create(&pool, NULL) == APR_SUCCESS);
    ZK_ASSERT(zk_server_list_parse(&list, zk_str("server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4"), true, &note) ==
              APR_SUCCESS);
    health = zk_health_create(list, pool);
    if (zk_health_query(health, asker, ZK_SURVEY_HEALTH) == ZK_CODE_OK)
        (void)zk_health_probe(health, asker, true);
    level = zk_health_check(health);
    zk_health_print(health, level, out);
    zk_health_print_json(health, level, out);
    zk_server_list_release(list);
    apr_pool_clear(pool);
}

static void print_survey(int kind, const zk_survey_asker_t *asker, zk_buffer_t *out)
{
    zk_survey_sessions_t sessions;
    zk_survey_kick_t kick;
    zk_survey_du_t du;
    zk_survey_locks_t locks;
    zk_survey_top_t top;
    zk_survey_t survey;
    zk_writer_t writer;
    zk_json_writer_t json;

    zk_json_begin(&json, out);
    zk_json_open_object(&json, NULL);
    if (kind == ZK_SURVEY_SESSIONS &&
        zk_survey_sessions(asker, &(zk_sessions_question_t){.limit = LIMIT, .search = zk_str("")}, &sessions) == 0)
        zk_survey_sessions_json(&json, &sessions);
    if (kind == ZK_SURVEY_KICK && zk_survey_kick(asker, &(zk_kick_question_t){1, true}, &kick) == 0)
        zk_survey_kick_json(&json, &kick);
    if (kind == ZK_SURVEY_DU && zk_survey_du(asker, &(zk_du_question_t){zk_str("/"), 0, LIMIT}, &du) == 0)
        zk_survey_du_json(&json, &du);
    if (kind == ZK_SURVEY_LOCKS && zk_survey_locks(asker, zk_str("/"), LIMIT, &locks) == 0)
        zk_survey_locks_json(&json, &locks);
    if (kind == ZK_SURVEY_TOP && zk_survey_top(asker, &(zk_top_question_t){0, LIMIT}, &top) == 0)
        zk_survey_top_json(&json, &top);
    if (kind == ZK_SURVEY_WRITERS && zk_survey_writers(asker, &(zk_change_id_t){1, 1}, 1, &writer, &survey) == 0)
        zk_json_string(&json, "address", writer.address);
    zk_json_close(&json);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    zk_reader_t frames;
    zk_survey_asker_t asker = {respond, &frames, "/a", NULL};

    if (size == 0)
        return 0;
    frames = zk_reader(data + 1, size - 1);
    asker.arena = zk_arena_create();
    if (data[0] == ZK_SURVEY_HEALTH)
        print_health(&asker, &out);
    else
        print_survey(data[0], &asker, &out);
    zk_buffer_free(&out);
    zk_arena_destroy(asker.arena);
    return 0;
}
