/* survey_top.c -- answers the survey `top`: adds up this server's samples by client, address, identity and path.
 *
 * The work does not depend on the traffic: there are a few thousand samples at most.  Watches are sampled here, from
 * those that exist.  Closed connections of one address and identity are one client, so that a client that connects
 * again and again has one row. */
#include "replica/diagnostics/survey_top.h"

#include <stdlib.h>

#include "base/map.h"
#include "wire/codec.h"

enum { WATCH_SAMPLES = 2048 };

/* ---- items ---- */

static zk_top_item_t *add_item(zk_top_work_t *work, const zk_sample_client_t *client, zk_str_t path, double weight)
{
    zk_top_item_t *item = &work->items[work->count++];

    *item = (zk_top_item_t){.client = client, .path = path, .weight = (float)weight, .group = {-1, -1, -1, -1}};
    return item;
}

static zk_str_t path_of(const zk_sample_t *sample)
{
    return (zk_str_t){sample->path, sample->path_bytes};
}

static void add_samples(zk_top_work_t *work, const zk_samples_t *samples)
{
    for (uint32_t i = 0; i < samples->count; i++) {
        const zk_sample_t *sample = &samples->ring[i];
        zk_top_item_t *item;

        if (work->task->replica->mono_ms - sample->mono_ms >= ZK_TOP_WINDOW_MS)
            continue;
        item = add_item(work, &sample->client, path_of(sample), (double)sample->weight);
        item->bytes = sample->bytes;
        item->has_failed = sample->code != ZK_CODE_OK;
        item->type = sample->type == ZK_TOP_NO_OPERATION ? ZK_OP_ERROR : sample->type;
    }
}

static void add_watch(void *baton, const zk_watch_sample_t *watch)
{
    zk_top_work_t *work = baton;
    zk_replica_t *replica = work->task->replica;
    const zk_replica_client_t *client = zk_replica_client_by_slot(replica, watch->client);
    const zk_sample_client_t *named = work->count > 0 ? work->items[work->count - 1].client : NULL;
    zk_top_item_t *item;

    if (named == NULL || named->handle != client->handle) {
        zk_sample_client_t *made = zk_arena_alloc(work->arena, sizeof(*made));

        zk_traffic_name_client(replica->traffic, made, client);
        named = made;
    }
    item = add_item(work, named, zk_traffic_cut_path(watch->path), watch->weight);
    item->type = ZK_TOP_NO_OPERATION;
    item->is_of_counted = watch->is_of_counted;
}

static void collect(zk_top_work_t *work)
{
    const zk_replica_t *replica = work->task->replica;
    size_t most = replica->traffic->answers.count + replica->traffic->failures.count + WATCH_SAMPLES;

    ZK_ASSERT(most <= INT16_MAX);
    work->items = zk_arena_alloc(work->arena, most * sizeof(*work->items));
    zk_watch_sample(replica->watches, WATCH_SAMPLES, add_watch, work);
    add_samples(work, &replica->traffic->answers);
    add_samples(work, &replica->traffic->failures);
    for (int subject = 0; subject < ZK_TOP_SUBJECTS; subject++)
        work->groups[subject] = zk_arena_alloc(work->arena, ((size_t)work->count + 1) * sizeof(zk_top_group_t));
}

/* ---- groups of clients ---- */

static bool is_connected(const zk_top_work_t *work, const zk_sample_client_t *client)
{
    const zk_replica_client_t *found = zk_replica_client_find(work->task->replica, client->handle);

    return found != NULL && found->state != ZK_REPLICA_CLIENT_CLOSED;
}

/* A number for the name of CLIENT in the table of SUBJECT. */
static uint64_t key_of(const zk_top_work_t *work, int subject, const zk_sample_client_t *client)
{
    uint64_t key = work->task->replica->options.random_seed;

    if (subject == ZK_TOP_CLIENTS && is_connected(work, client))
        return client->handle;
    if (subject != ZK_TOP_IDENTITIES)
        key = zk_hash_bytes(client->address, client->address_bytes, key);
    return subject == ZK_TOP_ADDRESSES ? key : zk_hash_bytes(client->identity, client->identity_bytes, key);
}

static void group_clients(zk_top_work_t *work, int subject)
{
    zk_top_group_t *groups = work->groups[subject];
    zk_map64_t by_key = ZK_MAP64_INIT;

    for (int32_t i = 0; i < work->count; i++) {
        zk_top_item_t *item = &work->items[i];
        zk_top_group_t *group;
        uint64_t key;

        if (subject == ZK_TOP_IDENTITIES && item->client->identity_bytes == 0)
            continue;
        key = key_of(work, subject, item->client);
        group = zk_map64_get(&by_key, key);
        if (group == NULL) {
            group = &groups[work->groups_count[subject]++];
            *group = (zk_top_group_t){.item = (int16_t)i};
            zk_map64_set(&by_key, key, group);
        }
        if (item->client->identity_bytes > work->items[group->item].client->identity_bytes)
            group->item = (int16_t)i; /* from after its login */
        group->sum += zk_top_item_value(work, item);
        item->group[subject] = (int16_t)(group - groups);
    }
    zk_map64_free(&by_key);
}

/* ---- sums ---- */

/* Finds what makes up more than half of a sum, in two rounds over its parts (Boyer and Moore's vote). */
typedef struct majority {
    int64_t candidate;
    double lead;  /* in the first round */
    double votes; /* in the second */
} majority_t;

static void vote(majority_t *majority, int64_t choice, double value, bool is_second_round)
{
    if (is_second_round) {
        majority->votes += choice == majority->candidate ? value : 0;
        return;
    }
    majority->lead += choice == majority->candidate ? value : -value;
    if (majority->lead < 0)
        *majority = (majority_t){.candidate = choice, .lead = -majority->lead};
}

typedef struct row_sums {
    double sums[ZK_TOP_MEASURES];
    double variance;
    majority_t operation, session;
    majority_t other; /* the group of its address in the table of paths, else that of its path */
} row_sums_t;

static void add_up(const zk_top_work_t *work, row_sums_t *row, const zk_top_item_t *item, bool is_by_path)
{
    double weight = (double)item->weight;
    double has = zk_top_item_has(item, work->question.measure);

    for (int measure = 0; measure < ZK_TOP_MEASURES; measure++)
        row->sums[measure] += zk_top_item_has(item, measure) * weight;
    if ((is_by_path || !item->is_of_counted) && weight > 1)
        row->variance += has * has * weight * (weight - 1);
}

static int64_t rounded(double value)
{
    return (int64_t)(value + 0.5);
}

/* By Newton's method, because the server does without the library for mathematics. */
static double square_root(double value)
{
    double root = value > 1 ? value : 1;

    while (root * root > value + value / 1024 + 0.01)
        root = (root + value / root) / 2;
    return root;
}

static zk_top_figures_t figures_of(const row_sums_t *row)
{
    return (zk_top_figures_t){.requests = rounded(row->sums[ZK_TOP_REQUESTS]),
                              .bytes = rounded(row->sums[ZK_TOP_BYTES]),
                              .errors = rounded(row->sums[ZK_TOP_ERRORS]),
                              .events = rounded(row->sums[ZK_TOP_EVENTS]),
                              .watches = rounded(row->sums[ZK_TOP_WATCHES]),
                              .margin = rounded(2 * square_root(row->variance))};
}

/* Add each item to the one of SUMS that its group in the table of SUBJECT has. */
static void add_up_rows(const zk_top_work_t *work, int subject, row_sums_t *sums)
{
    for (int round = 0; round < 2; round++)
        for (int32_t i = 0; i < work->count; i++) {
            const zk_top_item_t *item = &work->items[i];
            int row = item->group[subject] < 0 ? -1 : work->groups[subject][item->group[subject]].row;
            double value = zk_top_item_value(work, item);

            if (row < 0)
                continue;
            if (round == 0)
                add_up(work, &sums[row], item, subject == ZK_TOP_PATHS);
            vote(&sums[row].operation, item->type, value, round == 1);
            vote(&sums[row].session, item->client->session_id, value, round == 1);
            vote(&sums[row].other, item->group[subject == ZK_TOP_PATHS ? ZK_TOP_ADDRESSES : ZK_TOP_PATHS], value,
                 round == 1);
        }
}

/* ---- rows ---- */

static zk_top_client_t describe(const zk_sample_client_t *client)
{
    return (zk_top_client_t){
        .session = client->session_id,
        .address = zk_str_n(client->address, client->address_bytes),
        .port = client->port,
        .identity = client->identity_bytes == 0 ? ZK_STR_NULL : zk_str_n(client->identity, client->identity_bytes)};
}

/* Write the name of GROUP, of the table of SUBJECT, into ROW. */
static void put_name(const zk_top_work_t *work, zk_top_row_t *row, int subject, const zk_top_group_t *group)
{
    const zk_top_item_t *item = &work->items[group->item];
    zk_top_client_t client = describe(item->client);

    if (subject == ZK_TOP_PATHS) {
        row->path = group->path_bytes == 0 ? zk_str("/") : zk_str_n(item->path.data, (size_t)group->path_bytes);
        row->is_below = group->is_below;
        return;
    }
    if (subject != ZK_TOP_IDENTITIES)
        row->client.address = client.address;
    if (subject != ZK_TOP_ADDRESSES)
        row->client.identity = client.identity;
    if (subject == ZK_TOP_CLIENTS && is_connected(work, item->client))
        row->client = client;
}

static zk_top_row_t make_row(const zk_top_work_t *work, int subject, const zk_top_group_t *group,
                             const row_sums_t *sums)
{
    zk_top_row_t row = {.client = {.address = ZK_STR_NULL, .identity = ZK_STR_NULL}, .path = ZK_STR_NULL};
    int other = subject == ZK_TOP_PATHS ? ZK_TOP_ADDRESSES : ZK_TOP_PATHS;
    double half = group->sum / 2;

    row.figures = figures_of(sums);
    row.operation = sums->operation.votes > half ? (int32_t)sums->operation.candidate : ZK_TOP_NO_OPERATION;
    if (subject == ZK_TOP_CLIENTS && sums->session.votes > half)
        row.client.session = sums->session.candidate;
    if (sums->other.votes > half && sums->other.candidate >= 0)
        put_name(work, &row, other, &work->groups[other][sums->other.candidate]);
    put_name(work, &row, subject, group);
    return row;
}

/* Put the up to MOST groups of SUBJECT with the largest sums into LARGEST, in their order; returns their number. */
static int32_t find_largest(const zk_top_work_t *work, int subject, zk_top_group_t **largest, int32_t most)
{
    int32_t count = 0;

    for (int32_t i = 0; i < work->groups_count[subject]; i++) {
        zk_top_group_t *group = &work->groups[subject][i];
        int32_t at = count < most ? count : most - 1;

        group->row = -1;
        if (group->sum <= 0 || (count == most && group->sum <= largest[at]->sum))
            continue;
        count += count < most ? 1 : 0;
        for (; at > 0 && largest[at - 1]->sum < group->sum; at--)
            largest[at] = largest[at - 1];
        largest[at] = group;
    }
    return count;
}

/* The table of SUBJECT.  Something without a group may have UNGROUPED. */
static zk_top_table_t make_table(zk_top_work_t *work, int subject, double ungrouped)
{
    int32_t most = zk_top_rows_sent(work->question.limit);
    zk_top_group_t **largest = zk_arena_calloc(work->arena, (size_t)most + 1, sizeof(zk_top_group_t *));
    row_sums_t *sums = zk_arena_calloc(work->arena, (size_t)most, sizeof(*sums));
    zk_top_table_t table = {.rows.items = zk_arena_calloc(work->arena, (size_t)most, sizeof(zk_top_row_t))};
    int32_t count = find_largest(work, subject, largest, most + 1);

    table.unlisted = rounded(count > most && largest[most]->sum > ungrouped ? largest[most]->sum : ungrouped);
    table.rows.count = count > most ? most : count;
    for (int16_t i = 0; i < table.rows.count; i++)
        largest[i]->row = i;
    add_up_rows(work, subject, sums);
    for (int32_t i = 0; i < table.rows.count; i++)
        table.rows.items[i] = make_row(work, subject, largest[i], &sums[i]);
    return table;
}

/* ---- the answer ---- */

static int slower_first(const void *a, const void *b)
{
    int64_t left = (*(const zk_slow_request_t *const *)a)->took_us;
    int64_t right = (*(const zk_slow_request_t *const *)b)->took_us;

    return (left < right) - (left > right);
}

static zk_top_slow_vector_t list_slowest(zk_top_work_t *work)
{
    const zk_replica_t *replica = work->task->replica;
    const zk_slow_request_t *recent[ZK_TRAFFIC_PERIODS * ZK_TOP_SLOWEST_MAX] = {NULL};
    zk_top_slow_vector_t list = {.items = zk_arena_calloc(work->arena, ZK_TOP_SLOWEST_MAX, sizeof(zk_top_slow_t))};
    int32_t count = 0;

    for (int period = 0; period < ZK_TRAFFIC_PERIODS; period++)
        for (int i = 0; i < ZK_TOP_SLOWEST_MAX; i++) {
            const zk_slow_request_t *slow = &replica->traffic->slowest[period][i];

            if (slow->took_us > 0 && replica->mono_ms - slow->sample.mono_ms < ZK_TOP_SLOWEST_MS)
                recent[count++] = slow;
        }
    qsort(recent, (size_t)count, sizeof(const zk_slow_request_t *), slower_first);
    for (; list.count < count && list.count < ZK_TOP_SLOWEST_MAX && list.count < work->question.limit; list.count++) {
        const zk_sample_t *sample = &recent[list.count]->sample;
        zk_top_slow_t *slow = &list.items[list.count];

        slow->client = describe(&sample->client);
        slow->path = zk_top_shown_path(path_of(sample), &slow->is_below);
        slow->operation = sample->type;
        slow->code = sample->code;
        slow->took_us = recent[list.count]->took_us;
        slow->age_ms = replica->mono_ms - sample->mono_ms;
    }
    return list;
}

zk_code_t zk_top_answer(zk_survey_task_t *task)
{
    zk_top_work_t work = {.task = task};
    zk_top_table_t tables[ZK_TOP_SUBJECTS];
    zk_top_answer_t answer = {.tables = {.count = ZK_TOP_SUBJECTS, .items = tables}};
    row_sums_t total = {.variance = 0};
    double enough;

    if (!zk_record_decode(&zk_record_top_question, &work.question, &task->argument, NULL))
        return ZK_CODE_MARSHALLING_ERROR;
    if (!zk_top_question_is_valid(&work.question))
        return ZK_CODE_BAD_ARGUMENTS;
    work.arena = zk_arena_create();
    collect(&work);
    enough = zk_top_group_paths(&work);
    for (int subject = 0; subject < ZK_TOP_PATHS; subject++)
        group_clients(&work, subject);
    for (int subject = 0; subject < ZK_TOP_SUBJECTS; subject++)
        tables[subject] = make_table(&work, subject, subject == ZK_TOP_PATHS ? enough : 0);
    for (int32_t i = 0; i < work.count; i++)
        add_up(&work, &total, &work.items[i], false);
    answer.total = figures_of(&total);
    answer.slowest = list_slowest(&work);
    zk_record_encode(&zk_record_top_answer, &answer, &task->answer);
    zk_arena_destroy(work.arena);
    return ZK_CODE_OK;
}
