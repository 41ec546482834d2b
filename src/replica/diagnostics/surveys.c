/* surveys.c -- puts a client's question to all members of the ensemble, and replies with their answers.
 *
 * The server of the client, the origin, answers first: if it refuses, nobody else is asked.  Then the question spreads
 * over the links (survey_links.c).  Each member says with its answer to whom it has passed the question, so the origin
 * knows whom to wait for, and does not wait for a member that is down.  The code of a member's part goes
 *
 *     NOT_CONNECTED --- a neighbour has asked it ---> SILENT --- its last piece comes ---> its own code
 *                   --- a neighbour cannot ask it --> UNABLE
 *
 * A task is the making of one member's answer.  Its first step is taken at once, further ones one per tick, in turn.
 *
 * Protocol: docs/developing/client-protocol.md, quorum-protocol.md. */
#include "replica/diagnostics/surveys.h"

#include "replica/actions.h"
#include "replica/diagnostics/survey_kinds.h"
#include "replica/diagnostics/survey_links.h"
#include "replica/requests/reply.h"
#include "wire/codec.h"
#include "wire/packet.h"

/* Of the answers that wait here, together; clients read replies of up to 64 MiB. */
#define COLLECTED_BYTES_MAX (INT64_C(48) * 1024 * 1024)

/* Each source has its own slots, so that it cannot block the others.  The console needs only one. */
typedef enum survey_source { FROM_SUPERUSER, FROM_ANY_SESSION, FROM_OPERATOR, FROM_CONSOLE } survey_source_t;

enum { PARTS_MAX = 4096, SLOTS = (int)FROM_CONSOLE * ZK_SURVEYS_MAX + 1 };

typedef struct member_share {
    int64_t sid;
    int32_t code;
    bool is_too_long;
    zk_buffer_t answer;
} member_share_t;

typedef struct open_survey {
    bool is_open; /* else this place is free */
    survey_source_t source;
    uint64_t client;
    int32_t xid;          /* of an operator's request */
    zk_buffer_t question; /* without a session: the health_question */
    int64_t number; /* 0: it is not started */
    int64_t until_ms;
    bool is_unsent;     /* the question does not fit a packet */
    zk_buffer_t shares; /* of member_share_t; this server's is the first */
} survey_t;

typedef struct survey_job {
    struct survey_job *next;
    zk_survey_task_t task;
    zk_survey_origin_t origin;
    zk_buffer_t neighbours; /* of zk_survey_neighbour_t */
} survey_job_t;

struct zk_surveys {
    survey_t open[SLOTS];
    int32_t open_count;
    survey_job_t *jobs;             /* the next one first */
    int64_t collected_bytes; /* in all shares */
    zk_buffer_t console_response; /* until the console fetches it */
};

/* ---- shares ---- */

static member_share_t *share_at(const survey_t *survey, size_t index)
{
    size_t count = zk_buffer_size(&survey->shares) / sizeof(member_share_t);

    return index < count ? (member_share_t *)(void *)survey->shares.data + index : NULL;
}

/* The share of member SID, which is added if it is new; NULL: there are too many. */
static member_share_t *share_of(survey_t *survey, int64_t sid)
{
    const member_share_t added = {.sid = sid, .code = ZK_SURVEY_NOT_CONNECTED};
    member_share_t *share;
    size_t i;

    for (i = 0; (share = share_at(survey, i)) != NULL; i++)
        if (share->sid == sid)
            return share;
    if (i < PARTS_MAX)
        zk_buffer_append(&survey->shares, &added, sizeof(added));
    return share_at(survey, i);
}

static void drop_answer(zk_surveys_t *surveys, member_share_t *share)
{
    surveys->collected_bytes -= (int64_t)zk_buffer_size(&share->answer);
    zk_buffer_free(&share->answer);
}

static void note_neighbours(survey_t *survey, const zk_survey_neighbour_vector_t *neighbours)
{
    for (int32_t i = 0; i < neighbours->count; i++) {
        member_share_t *share = share_of(survey, neighbours->items[i].sid);

        if (share != NULL && share->code == ZK_SURVEY_NOT_CONNECTED)
            share->code = neighbours->items[i].is_asked ? ZK_SURVEY_SILENT : ZK_SURVEY_UNABLE;
    }
}

static survey_t *find_survey(zk_surveys_t *surveys, int64_t number)
{
    for (int i = 0; i < SLOTS && number != 0; i++)
        if (surveys->open[i].number == number)
            return &surveys->open[i];
    return NULL;
}

static void collect(zk_replica_t *replica, const zk_survey_piece_t *piece)
{
    zk_surveys_t *surveys = replica->surveys;
    survey_t *survey = find_survey(surveys, piece->origin.number);
    member_share_t *share = survey == NULL ? NULL : share_of(survey, piece->sid);
    int64_t size = (int64_t)zk_str_size(piece->bytes), collected = surveys->collected_bytes + size;

    if (share == NULL || (share->code != ZK_SURVEY_SILENT && share->code != ZK_SURVEY_NOT_CONNECTED))
        return;
    if (!share->is_too_long && (size_t)piece->offset != zk_buffer_size(&share->answer))
        return; /* a piece was lost with a link */
    share->is_too_long |= collected > COLLECTED_BYTES_MAX || collected > replica->options.limits.reply_bytes;
    if (share->is_too_long) {
        drop_answer(surveys, share);
    } else {
        zk_write_raw(&share->answer, piece->bytes.data, (size_t)size);
        surveys->collected_bytes = collected;
    }
    if (!piece->is_last)
        return;
    share->code = share->is_too_long ? ZK_SURVEY_TOO_LONG : piece->code;
    note_neighbours(survey, &piece->neighbours);
}

/* ---- this server's answers ---- */

static survey_job_t *create_job(zk_replica_t *replica, const zk_survey_origin_t *origin,
                                const zk_survey_request_t *request, zk_identities_t *identities)
{
    survey_job_t *job = zk_calloc(1, sizeof(*job));

    job->origin = *origin;
    zk_survey_task_begin(&job->task, replica, request, identities);
    return job;
}

static void free_job(survey_job_t *job)
{
    zk_survey_task_end(&job->task);
    zk_buffer_free(&job->neighbours);
    zk_free(job);
}

static zk_survey_neighbour_vector_t neighbours_of(const survey_job_t *job)
{
    return (zk_survey_neighbour_vector_t){(int32_t)(zk_buffer_size(&job->neighbours) / sizeof(zk_survey_neighbour_t)),
                                          (zk_survey_neighbour_t *)(void *)job->neighbours.data};
}

/* A step of JOB has returned CODE: queue it for the next, or bring its answer to the origin. */
static void go_on(zk_replica_t *replica, survey_job_t *job, int32_t code)
{
    const zk_buffer_t *answer = &job->task.answer;
    const zk_survey_piece_t whole = {
        .origin = job->origin,
        .sid = replica->options.server_id,
        .bytes = zk_str_n((const char *)zk_buffer_bytes(answer), code == ZK_CODE_OK ? zk_buffer_size(answer) : 0),
        .is_last = true,
        .code = code,
        .neighbours = neighbours_of(job)};
    survey_job_t **end = &replica->surveys->jobs;

    if (code == ZK_CODE_OK && job->task.has_more) {
        while (*end != NULL)
            end = &(*end)->next;
        job->next = NULL;
        *end = job;
        return;
    }
    if (job->origin.sid == whole.sid)
        collect(replica, &whole);
    else
        zk_survey_links_answer(replica, &whole);
    free_job(job);
}

static void take_question(zk_replica_t *replica, uint64_t link, const zk_survey_question_t *question, zk_str_t encoded)
{
    bool has_all;
    zk_identities_t *identities = zk_identities_of(question->identities.items, question->identities.count, &has_all);
    survey_job_t *job = create_job(replica, &question->origin, &question->request, identities);
    int32_t foreign = 0;

    zk_identities_release(identities);
    for (const survey_job_t *other = replica->surveys->jobs; other != NULL; other = other->next)
        foreign += !other->task.is_origin;
    zk_survey_links_spread(replica, encoded, &link, &job->neighbours);
    go_on(replica, job, foreign < ZK_SURVEYS_MAX ? zk_survey_task_step(&job->task) : ZK_CODE_THROTTLED_OP);
}

void zk_surveys_packet(zk_replica_t *replica, uint64_t link, const zk_quorum_packet_t *packet)
{
    zk_reader_t reader = zk_reader(packet->data.data, zk_str_size(packet->data));
    zk_survey_question_t question;
    zk_survey_piece_t piece;

    if (packet->type == ZK_PACKET_QUESTION &&
        zk_record_decode(&zk_record_survey_question, &question, &reader, replica->arena)) {
        if (question.origin.sid != replica->options.server_id)
            take_question(replica, link, &question, packet->data);
    } else if (packet->type == ZK_PACKET_ANSWER &&
               zk_record_decode(&zk_record_survey_piece, &piece, &reader, replica->arena)) {
        if (piece.origin.sid == replica->options.server_id)
            collect(replica, &piece);
        else
            zk_survey_links_pass_on(replica, &piece.origin, packet->data, link != 0);
    } else {
        zk_warn("A packet of a survey does not decode, and is ignored");
    }
}

/* ---- the surveys of this server's clients ---- */

/* Make SURVEY one that is not started. */
static void reset(zk_surveys_t *surveys, survey_t *survey)
{
    member_share_t *share;

    for (survey_job_t **at = &surveys->jobs; *at != NULL; at = &(*at)->next) {
        survey_job_t *job = *at;

        if (job->task.is_origin && job->origin.number == survey->number) {
            *at = job->next;
            free_job(job);
            break;
        }
    }
    for (size_t i = 0; (share = share_at(survey, i)) != NULL; i++)
        drop_answer(surveys, share);
    zk_buffer_free(&survey->shares);
    survey->number = 0;
    survey->is_unsent = false;
}

static void close_survey(zk_surveys_t *surveys, survey_t *survey)
{
    reset(surveys, survey);
    zk_buffer_free(&survey->question);
    survey->is_open = false;
    surveys->open_count--;
}

static bool has_session(const survey_t *survey)
{
    return survey->source == FROM_SUPERUSER || survey->source == FROM_ANY_SESSION;
}

/* The client of SURVEY, whose first request it is; NULL: it is gone or closed, or has no session. */
static zk_replica_client_t *asker_of(const zk_replica_t *replica, const survey_t *survey)
{
    zk_replica_client_t *client = has_session(survey) ? zk_replica_client_find(replica, survey->client) : NULL;

    return client != NULL && client->first != NULL ? client : NULL;
}

static void reply_error(zk_replica_t *replica, zk_replica_client_t *client, const zk_request_t *request, int32_t code)
{
    zk_reply_plain(replica, client, request->xid, zk_replica_last_zxid(replica), code);
    zk_reply_count_refused(replica, request, zk_replica_last_zxid(replica));
}

static bool decode_request(const zk_replica_t *replica, const zk_request_t *request, zk_survey_request_t *decoded)
{
    zk_reader_t reader = zk_reader(request->frame, (size_t)request->frame_bytes);

    return zk_record_decode(&zk_record_survey_request, decoded, &reader, replica->arena);
}

/* Checked before REQUEST has a place, else clients without permission could keep all places from the superuser. */
static int32_t refusal(zk_replica_t *replica, const zk_replica_client_t *client, const zk_request_t *request,
                       zk_survey_request_t *decoded)
{
    zk_survey_task_t task;
    int32_t code;

    if (!decode_request(replica, request, decoded))
        return ZK_CODE_MARSHALLING_ERROR;
    zk_survey_task_begin(&task, replica, decoded, request->identities);
    task.asker = client;
    code = zk_survey_task_check(&task);
    zk_survey_task_end(&task);
    return code;
}

/* Open a survey in a slot of SOURCE; NULL if all are in use. */
static survey_t *open_survey(zk_surveys_t *surveys, survey_source_t source, uint64_t client)
{
    int first = (int)source * ZK_SURVEYS_MAX;

    for (int i = first; i < first + ZK_SURVEYS_MAX && i < SLOTS; i++) {
        if (surveys->open[i].is_open)
            continue;
        surveys->open[i] = (survey_t){.is_open = true, .source = source, .client = client};
        surveys->open_count++;
        return &surveys->open[i];
    }
    return NULL;
}

bool zk_surveys_begin(zk_replica_t *replica, zk_replica_client_t *client, zk_request_t *request)
{
    zk_survey_request_t decoded = {0};
    int32_t code = refusal(replica, client, request, &decoded);
    survey_source_t source = decoded.kind == ZK_SURVEY_STATE ? FROM_ANY_SESSION : FROM_SUPERUSER;

    if (code == ZK_CODE_OK && open_survey(replica->surveys, source, client->handle) != NULL) {
        request->awaits_files = true;
        return true;
    }
    reply_error(replica, client, request, code == ZK_CODE_OK ? ZK_CODE_THROTTLED_OP : code);
    return false;
}

bool zk_surveys_begin_health(zk_replica_t *replica, const zk_replica_client_t *client, int32_t xid, zk_str_t question)
{
    survey_t *survey = open_survey(replica->surveys, FROM_OPERATOR, client->handle);

    if (survey == NULL)
        return false;
    survey->xid = xid;
    zk_write_raw(&survey->question, question.data, zk_str_size(question));
    return true;
}

void zk_replica_poll_health(zk_replica_t *replica, zk_buffer_t *out)
{
    zk_buffer_t *response = &replica->surveys->console_response;
    survey_t *survey;

    if (zk_buffer_size(response) > 0) {
        zk_buffer_append(out, zk_buffer_bytes(response), zk_buffer_size(response));
        zk_buffer_free(response);
        return;
    }
    survey = open_survey(replica->surveys, FROM_CONSOLE, 0);
    if (survey != NULL)
        zk_record_encode(&zk_record_health_question, &(zk_health_question_t){{0, NULL}}, &survey->question);
}

static void ask_others(zk_replica_t *replica, survey_t *survey, survey_job_t *job, const zk_survey_request_t *request)
{
    const zk_server_list_t *list = zk_zab_servers(replica->zab);
    zk_survey_neighbour_vector_t neighbours;

    for (int32_t i = 0; i < list->count; i++)
        (void)share_of(survey, list->members[i].sid);
    survey->is_unsent = !zk_survey_links_ask(replica, &job->origin, request, job->task.identities, &job->neighbours);
    neighbours = neighbours_of(job);
    note_neighbours(survey, &neighbours);
}

/* A health query carries the identities of the operator whom the origin has admitted.  The console's query has not even
 * an address, because every visitor sees its result. */
static zk_identities_t *health_identities(zk_replica_t *replica, const survey_t *survey)
{
    const zk_replica_client_t *client =
        survey->source == FROM_OPERATOR ? zk_replica_client_find(replica, survey->client) : NULL;

    if (client == NULL || client->state == ZK_REPLICA_CLIENT_CLOSED)
        return zk_identities_for_address(zk_str(""));
    return zk_identities_hold(client->identities);
}

/* CLIENT is NULL for a health query, which has no session. */
static void start(zk_replica_t *replica, survey_t *survey, zk_replica_client_t *client)
{
    zk_survey_origin_t origin = {replica->options.server_id, zk_zab_master(replica->zab), 0};
    zk_survey_request_t request = {.kind = ZK_SURVEY_HEALTH, .is_here_only = replica->role == ZK_ROLE_NONE};
    zk_identities_t *identities =
        client != NULL ? zk_identities_hold(client->first->identities) : health_identities(replica, survey);
    bool is_brief = survey->source == FROM_ANY_SESSION || survey->source == FROM_CONSOLE;
    int32_t code;
    survey_job_t *job;

    origin.number = survey->number = (int64_t)(zk_random_next(&replica->random) | 1);
    survey->until_ms = replica->mono_ms + (is_brief ? ZK_SURVEY_BRIEF_WAIT_MS : ZK_SURVEY_WAIT_MS);
    if (client != NULL)
        ZK_ASSERT(decode_request(replica, client->first, &request));
    else
        request.argument = zk_str_n((const char *)survey->question.data, zk_buffer_size(&survey->question));
    share_of(survey, origin.sid)->code = ZK_SURVEY_SILENT;
    job = create_job(replica, &origin, &request, identities);
    zk_identities_release(identities);
    request.argument = zk_survey_task_argument(&job->task); /* a client that kicks itself loses its request */
    job->task.is_origin = true;
    job->task.asker = client;
    code = zk_survey_task_step(&job->task);
    job->task.asker = NULL;
    if (code == ZK_CODE_OK && replica->options.in_ensemble && !request.is_here_only)
        ask_others(replica, survey, job, &request);
    go_on(replica, job, code);
}

/* This server's own answer is awaited however long it takes. */
static bool is_complete(const zk_replica_t *replica, const survey_t *survey)
{
    const member_share_t *share;

    for (size_t i = 0; (share = share_at(survey, i)) != NULL; i++)
        if (share->code == ZK_SURVEY_SILENT && (i == 0 || replica->mono_ms < survey->until_ms))
            return false;
    return true;
}

/* May member SID, which nobody has named as a neighbour, be connected to a server that has not answered? */
static bool may_be_cut_off(const zk_replica_t *replica, const survey_t *survey, int64_t sid)
{
    const zk_member_t *member = zk_server_list_find(zk_zab_servers(replica->zab), sid);
    bool may_follow_any = member != NULL && member->is_observer, has_leader = false;
    const member_share_t *share;

    for (size_t i = 0; (share = share_at(survey, i)) != NULL; i++) {
        bool is_mute = share->code == ZK_SURVEY_SILENT || share->code == ZK_SURVEY_UNABLE;

        if (is_mute && may_follow_any)
            return true;
        if (share->sid == zk_zab_leader(replica->zab))
            has_leader = !is_mute && share->code != ZK_SURVEY_NOT_CONNECTED;
    }
    return !has_leader || replica->role == ZK_ROLE_READ_ONLY;
}

static void write_response(const zk_replica_t *replica, const survey_t *survey, zk_buffer_t *out)
{
    const member_share_t *share;

    zk_write_int(out, (int32_t)(zk_buffer_size(&survey->shares) / sizeof(member_share_t)));
    for (size_t i = 0; (share = share_at(survey, i)) != NULL; i++) {
        zk_survey_part_t part = {share->sid, share->code, ZK_STR_NULL};

        if (part.code == ZK_CODE_OK)
            part.answer = zk_buffer_str(&share->answer);
        else if (part.code == ZK_SURVEY_NOT_CONNECTED && survey->is_unsent)
            part.code = ZK_SURVEY_TOO_LONG;
        else if (part.code == ZK_SURVEY_NOT_CONNECTED && may_be_cut_off(replica, survey, part.sid))
            part.code = ZK_SURVEY_CUT_OFF;
        zk_record_encode(&zk_record_survey_part, &part, out);
    }
}

static void reply(zk_replica_t *replica, zk_replica_client_t *client, const survey_t *survey)
{
    int64_t zxid = zk_replica_last_zxid(replica);
    const zk_request_t *request = client->first;
    size_t mark = zk_reply_begin(replica, request->xid, zxid, ZK_CODE_OK);

    write_response(replica, survey, &replica->actions->bytes);
    zk_reply_end(replica, client, mark);
    zk_reply_count(replica, client, request->type, request->xid, zxid, request->received);
}

static void finish(zk_replica_t *replica, survey_t *survey, zk_replica_client_t *client)
{
    int32_t own = share_at(survey, 0)->code;

    if (own < 0)
        reply_error(replica, client, client->first, own);
    else
        reply(replica, client, survey);
    close_survey(replica->surveys, survey);
    zk_reply_order_done(replica, client->first);
    zk_reply_order_run(replica, client);
}

static void finish_health(zk_replica_t *replica, survey_t *survey)
{
    zk_replica_client_t *client;

    if (survey->source == FROM_CONSOLE) {
        write_response(replica, survey, &replica->surveys->console_response);
    } else if ((client = zk_replica_client_find(replica, survey->client)) != NULL &&
               client->state != ZK_REPLICA_CLIENT_CLOSED) {
        size_t mark = zk_reply_begin(replica, survey->xid, 0, ZK_CODE_OK);

        client->awaits_member = false;
        write_response(replica, survey, &replica->actions->bytes);
        zk_reply_end(replica, client, mark);
    }
    close_survey(replica->surveys, survey);
}

/* Can SURVEY be started, answered or dropped? */
static bool is_due(const zk_replica_t *replica, const survey_t *survey)
{
    const zk_replica_client_t *client = survey->is_open ? asker_of(replica, survey) : NULL;

    if (client == NULL)
        return survey->is_open && (has_session(survey) || is_complete(replica, survey));
    return replica->role != ZK_ROLE_NONE && client->held == NULL && is_complete(replica, survey);
}

/* Take a step of the next job that works, and of those before it that wait. */
static void step_jobs(zk_replica_t *replica)
{
    zk_surveys_t *surveys = replica->surveys;
    bool has_worked = false;
    int32_t left = 0;

    for (const survey_job_t *job = surveys->jobs; job != NULL; job = job->next)
        left++;
    for (; left > 0 && !has_worked; left--) {
        survey_job_t *job = surveys->jobs;

        has_worked = !job->task.waits;
        surveys->jobs = job->next;
        go_on(replica, job, zk_survey_task_step(&job->task));
    }
}

void zk_surveys_run(zk_replica_t *replica)
{
    zk_surveys_t *surveys = replica->surveys;

    if (replica->shutting_down)
        return;
    step_jobs(replica);
    for (int i = 0; i < SLOTS && surveys->open_count > 0; i++) {
        survey_t *survey = &surveys->open[i];

        while (is_due(replica, survey) && !zk_actions_are_full(replica)) {
            zk_replica_client_t *client = asker_of(replica, survey);

            if (client == NULL && has_session(survey))
                close_survey(surveys, survey);
            else if (survey->number == 0)
                start(replica, survey, client);
            else if (client == NULL)
                finish_health(replica, survey);
            else
                finish(replica, survey, client);
        }
    }
}

bool zk_surveys_has_more(const zk_replica_t *replica)
{
    const zk_surveys_t *surveys = replica->surveys;
    bool has_more = false;

    for (const survey_job_t *job = surveys->jobs; job != NULL; job = job->next)
        has_more |= !job->task.waits;
    for (int i = 0; i < SLOTS && surveys->open_count > 0 && !has_more; i++)
        has_more = is_due(replica, &surveys->open[i]);
    return has_more && !replica->shutting_down;
}

void zk_surveys_end_role(zk_surveys_t *surveys)
{
    while (surveys->jobs != NULL) {
        survey_job_t *job = surveys->jobs;

        surveys->jobs = job->next;
        free_job(job);
    }
    for (int i = 0; i < SLOTS; i++)
        reset(surveys, &surveys->open[i]);
}

zk_surveys_t *zk_surveys_create(void)
{
    return zk_calloc(1, sizeof(zk_surveys_t));
}

void zk_surveys_destroy(zk_surveys_t *surveys)
{
    zk_surveys_end_role(surveys);
    for (int i = 0; i < SLOTS; i++)
        zk_buffer_free(&surveys->open[i].question);
    zk_buffer_free(&surveys->console_response);
    zk_free(surveys);
}
