/* surveys.c -- lets clients ask all members, and checks the replies (--surveys).
 *
 * Scans and questions under way meet elections, truncations and snapshots from a leader.  That every request is
 * answered in its order, and that no session expires meanwhile, is checked as for all others. */
#include "sim.h"

#include "wire/codec.h"
#include "wire/survey.h"

enum { SURVEY_PERCENT = 5 };

bool sim_survey_asks(sim_t *sim, zk_survey_request_t *request, zk_buffer_t *argument)
{
    const zk_sessions_question_t sessions = {.limit = 100, .search = ZK_STR_NULL};
    const zk_du_question_t du = {zk_str("/"), ZK_DU_BY_ZNODES, 100};

    if (!sim->config.surveys || !sim_percent(&sim->client_random, SURVEY_PERCENT))
        return false;
    request->kind = sim_percent(&sim->client_random, 50) ? ZK_SURVEY_SESSIONS : ZK_SURVEY_DU;
    request->is_here_only = false;
    if (request->kind == ZK_SURVEY_SESSIONS)
        zk_record_encode(&zk_record_sessions_question, &sessions, argument);
    else
        zk_record_encode(&zk_record_du_question, &du, argument);
    request->argument = zk_str_n((const char *)zk_buffer_bytes(argument), zk_buffer_size(argument));
    return true;
}

static bool is_sound(sim_t *sim, const zk_survey_part_t *part, int32_t kind)
{
    zk_reader_t reader = zk_reader(part->answer.data, zk_str_size(part->answer));
    zk_sessions_answer_t sessions;
    zk_du_answer_t du;

    if (part->code != ZK_CODE_OK)
        return part->code > 0 || part->code == ZK_CODE_THROTTLED_OP;
    if (kind == ZK_SURVEY_SESSIONS)
        return zk_record_decode(&zk_record_sessions_answer, &sessions, &reader, sim->arena) &&
               zk_reader_left(&reader) == 0;
    if (!zk_record_decode(&zk_record_du_answer, &du, &reader, sim->arena))
        return false;
    for (int32_t i = 0; i < du.rows.count; i++)
        du.total.znodes -= du.rows.items[i].sum.znodes;
    return du.total.znodes - du.others.znodes == 1;
}

void sim_survey_answered(sim_t *sim, sim_client_t *client, int32_t kind, int32_t err, zk_reader_t *body)
{
    zk_survey_response_t response;

    if (err == ZK_CODE_THROTTLED_OP)
        return;
    if (err != ZK_CODE_OK || !zk_record_decode(&zk_record_survey_response, &response, body, sim->arena) ||
        response.parts.count < 1 || response.parts.items[0].code != ZK_CODE_OK) {
        sim_fail(sim, "client %d gets no answer to a survey, error %d", client->index, err);
        return;
    }
    for (int32_t i = 0; i < response.parts.count; i++) {
        sim_trace(sim, "client %d has a part of server %d with code %d", client->index,
                  (int)response.parts.items[i].sid, (int)response.parts.items[i].code);
        if (!is_sound(sim, &response.parts.items[i], kind))
            sim_fail(sim, "client %d gets a wrong part of a survey", client->index);
        for (int32_t j = 0; j < i; j++)
            if (response.parts.items[j].sid == response.parts.items[i].sid)
                sim_fail(sim, "client %d gets two parts of one member", client->index);
    }
}
