/* survey_sessions.c -- lists the sessions of this member that have the most watches, ephemerals or requests.
 *
 * No member knows that a session is connected nowhere.  So the origin also lists sessions that are not connected to it,
 * and the asker shows those of them that no other member claims.  They rank below all connected ones, or by their
 * ephemerals as at their own member; so twice the limit is enough (survey/sessions.c). */
#include "replica/diagnostics/survey_kinds.h"

#include <inttypes.h>

#include "replica/diagnostics/ranking.h"
#include "replica/replica_internal.h"
#include "wire/codec.h"

/* What a session counts in the cost of a step. */
enum { SESSION_COST = 10 };

typedef struct sessions_survey {
    zk_sessions_question_t question; /* without its ids */
    char search[ZK_SURVEY_SEARCH_BYTES_MAX + 1];
    bool is_ranked; /* all sessions were looked at */
    int64_t last_id;
    uint32_t cursor;
    zk_ranking_t connected, elsewhere;
    int32_t next; /* the entry to write, over both rankings */
    zk_sessions_answer_t head;
    zk_buffer_t text;
} roster_t;

void zk_sessions_end(void *state)
{
    roster_t *roster = state;

    zk_ranking_free(&roster->connected);
    zk_ranking_free(&roster->elsewhere);
    zk_buffer_free(&roster->text);
    zk_free(roster);
}

/* The client of SESSION, if it is not being turned away. */
static const zk_replica_client_t *client_of(const zk_replica_t *replica, const zk_session_t *session)
{
    const zk_replica_client_t *client = zk_replica_client_of(replica, session);

    return client != NULL && client->state != ZK_REPLICA_CLIENT_CLOSED ? client : NULL;
}

/* Without its identity. */
static zk_session_row_t row_of(const zk_replica_t *replica, const zk_session_t *session)
{
    const zk_replica_client_t *client = client_of(replica, session);
    zk_session_row_t row = {.id = session->id,
                            .timeout_ms = session->timeout_ms,
                            .ephemerals = zk_tree_session_ephemerals_count(replica->tree, session->id),
                            .is_local = session->local,
                            .address = ZK_STR_NULL,
                            .identity = ZK_STR_NULL};

    if (client == NULL)
        return row;
    row.timeout_ms = client->timeout_ms;
    row.address = zk_replica_client_address(client);
    row.port = client->port;
    row.watches = zk_watch_client_count(replica->watches, zk_replica_client_slot(client));
    row.outstanding = client->outstanding + client->inbox.throttled + client->inbox.deferred;
    row.age_ms = replica->wall_ms > client->established_wall_ms ? replica->wall_ms - client->established_wall_ms : 0;
    return row;
}

static bool matches(roster_t *roster, const zk_session_row_t *row, const zk_replica_client_t *client)
{
    if (roster->search[0] == '\0')
        return true;
    zk_buffer_clear(&roster->text);
    zk_buffer_printf(&roster->text, "0x%" PRIx64 "\n", (uint64_t)row->id);
    if (client != NULL) {
        zk_buffer_printf(&roster->text, "%.*s:%d\n", (int)row->address.length, row->address.data, (int)row->port);
        zk_survey_identity(client->identities, &roster->text);
    }
    zk_buffer_append(&roster->text, "", 1);
    return strstr((const char *)zk_buffer_bytes(&roster->text), roster->search) != NULL;
}

static void rank(const zk_survey_task_t *task, roster_t *roster, const zk_session_t *session)
{
    const zk_replica_client_t *client = client_of(task->replica, session);
    bool is_owned = session->local || task->is_origin;
    zk_session_row_t row;

    if (client == NULL && !is_owned)
        return;
    row = row_of(task->replica, session);
    if (!matches(roster, &row, client))
        return;
    roster->head.owned += is_owned;
    roster->head.connected += client != NULL;
    if (client == NULL)
        zk_ranking_add(&roster->elsewhere, (zk_ranked_t){row.ephemerals, row.id, NULL});
    else if (roster->question.order == ZK_SESSIONS_BY_AGE) /* ages grow between steps */
        zk_ranking_add(&roster->connected, (zk_ranked_t){-client->established_wall_ms, row.id, NULL});
    else
        zk_ranking_add(&roster->connected,
                       (zk_ranked_t){zk_session_row_key(&row, roster->question.order), row.id, NULL});
}

static void write_row(zk_survey_task_t *task, roster_t *roster, int64_t id)
{
    const zk_session_t *session = zk_session_find(task->replica->sessions, id);
    const zk_replica_client_t *client = client_of(task->replica, session);
    zk_session_row_t row;

    if (session == NULL || (client == NULL && !session->local && !task->is_origin))
        return;
    row = row_of(task->replica, session);
    zk_buffer_clear(&roster->text);
    if (client != NULL)
        zk_survey_identity(client->identities, &roster->text);
    if (zk_buffer_size(&roster->text) > 0)
        row.identity = zk_buffer_str(&roster->text);
    zk_record_encode(&zk_record_session_row, &row, &task->answer);
    roster->head.rows.count++;
}

static zk_code_t begin(zk_survey_task_t *task)
{
    zk_sessions_question_t question;
    roster_t *roster;

    if (!zk_record_decode(&zk_record_sessions_question, &question, &task->argument, task->replica->arena))
        return ZK_CODE_MARSHALLING_ERROR;
    if (question.order < 0 || question.order >= ZK_SESSIONS_ORDERS || question.limit < 1 ||
        question.limit > ZK_SURVEY_ROWS_MAX || question.ids.count > question.limit ||
        question.search.length > ZK_SURVEY_SEARCH_BYTES_MAX)
        return ZK_CODE_BAD_ARGUMENTS;
    task->state = roster = zk_calloc(1, sizeof(*roster));
    roster->question = (zk_sessions_question_t){.order = question.order, .limit = question.limit};
    if (question.search.length > 0)
        memcpy(roster->search, question.search.data, zk_str_size(question.search));
    zk_ranking_init(&roster->connected, question.limit);
    zk_ranking_init(&roster->elsewhere, 2 * question.limit);
    for (int32_t i = 0; i < question.ids.count; i++)
        zk_ranking_add(&roster->connected, (zk_ranked_t){0, question.ids.items[i].id, NULL});
    roster->is_ranked = question.ids.count > 0;
    zk_record_encode(&zk_record_sessions_answer, &roster->head, &task->answer);
    return ZK_CODE_OK;
}

/* Look at the next session, or write the next row; false: all is done. */
static bool take_next(zk_survey_task_t *task, roster_t *roster)
{
    int32_t beyond = roster->next - roster->connected.count;

    if (!roster->is_ranked) {
        const zk_session_t *session = zk_session_next(task->replica->sessions, roster->last_id, &roster->cursor);

        roster->is_ranked = session == NULL;
        if (session != NULL) {
            roster->last_id = session->id;
            rank(task, roster, session);
        }
        return true;
    }
    if (beyond == roster->elsewhere.count)
        return false;
    write_row(task, roster,
              beyond < 0 ? roster->connected.entries[roster->next].id : roster->elsewhere.entries[beyond].id);
    roster->next++;
    return true;
}

zk_code_t zk_sessions_answer(zk_survey_task_t *task)
{
    zk_code_t code = task->state == NULL ? begin(task) : ZK_CODE_OK;
    roster_t *roster = task->state;
    uint8_t *head;

    if (code != ZK_CODE_OK)
        return code;
    task->has_more = true;
    for (int32_t cost = 0; cost < task->replica->options.read_step_cost && task->has_more; cost += SESSION_COST)
        task->has_more = take_next(task, roster);
    head = zk_buffer_bytes(&task->answer);
    zk_put_u32(head, (uint32_t)roster->head.connected);
    zk_put_u32(head + 4, (uint32_t)roster->head.owned);
    zk_put_u32(head + 8, (uint32_t)roster->head.rows.count);
    return ZK_CODE_OK;
}
