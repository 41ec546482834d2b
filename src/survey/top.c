/* top.c -- merges what the members have counted into tables of the busiest clients, addresses, identities and paths.
 *
 * Rows with the same name are added up, and so are their margins.  A member without such a row may have had too little
 * to send it: the most that this can be widens the margin. */
#include "survey/top.h"

#include <stdlib.h>

#include "wire/opcode.h"

#define FIGURE_MAX (INT64_C(1) << 48) /* so that no sum overflows */

const char *const zk_top_measure_names[] = {"requests", "bytes", "errors", "events", "watches", NULL};
const char *const zk_top_table_names[] = {"clients", "addresses", "identities", "paths", "slowest", NULL};

/* A row of one member, or the sum of several. */
typedef struct top_entry {
    zk_survey_top_row_t shown;
    zk_top_row_t name; /* only what names it; a session only if it is connected */
    int64_t figure;    /* by which rows are sorted */
    int64_t unlisted;  /* of the members whose rows it has */
} top_entry_t;

double zk_top_rate(int32_t measure, int64_t figure)
{
    return measure == ZK_TOP_WATCHES ? (double)figure : (double)figure * 1000 / (double)ZK_TOP_WINDOW_MS;
}

const char *zk_top_operation_name(int32_t operation)
{
    if (operation == ZK_TOP_NO_OPERATION)
        return NULL;
    return operation != ZK_OP_ERROR && zk_opcode_name(operation) != NULL ? zk_opcode_name(operation) : "unknown";
}

/* ---- answers ---- */

static bool are_possible(const zk_top_figures_t *figures)
{
    for (int32_t measure = 0; measure < ZK_TOP_MEASURES; measure++)
        if (zk_top_figure(figures, measure) < 0 || zk_top_figure(figures, measure) > FIGURE_MAX)
            return false;
    return figures->margin >= 0 && figures->margin <= FIGURE_MAX;
}

static bool is_possible(const zk_top_answer_t *answer, int32_t limit)
{
    if (answer->tables.count < ZK_TOP_SUBJECTS || answer->slowest.count > ZK_TOP_SLOWEST_MAX)
        return false;
    for (int subject = 0; subject < ZK_TOP_SUBJECTS; subject++) {
        const zk_top_table_t *table = &answer->tables.items[subject];

        if (table->rows.count > zk_top_rows_sent(limit) || table->unlisted < 0 || table->unlisted > FIGURE_MAX)
            return false;
        for (int32_t i = 0; i < table->rows.count; i++)
            if (!are_possible(&table->rows.items[i].figures))
                return false;
    }
    return are_possible(&answer->total);
}

static void add_figures(zk_top_figures_t *sum, const zk_top_figures_t *more)
{
    sum->requests += more->requests;
    sum->bytes += more->bytes;
    sum->errors += more->errors;
    sum->events += more->events;
    sum->watches += more->watches;
    sum->margin += more->margin;
}

static zk_str_t text_of(zk_str_t path, bool is_below, zk_arena_t *arena)
{
    size_t size = path.length > 1 ? zk_str_size(path) : 0;
    char *text;

    if (path.length <= 0 || !is_below)
        return path;
    text = zk_arena_alloc(arena, size + 2);
    memcpy(text, path.data, size);
    text[size] = '/';
    text[size + 1] = '*';
    return zk_str_n(text, size + 2);
}

/* ---- tables ---- */

static zk_top_row_t name_of(const zk_top_row_t *row, int subject)
{
    zk_top_row_t name = {.client = {.address = ZK_STR_NULL, .identity = ZK_STR_NULL}, .path = ZK_STR_NULL};

    if (subject == ZK_TOP_PATHS) {
        name.path = row->path;
        name.is_below = row->is_below;
    } else {
        name.client = row->client;
        name.client.session = row->client.port != 0 ? row->client.session : 0;
    }
    return name;
}

static int compare_numbers(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

static int compare_names(const zk_top_row_t *a, const zk_top_row_t *b)
{
    const int orders[] = {zk_str_compare(a->path, b->path),
                          compare_numbers(a->is_below, b->is_below),
                          zk_str_compare(a->client.address, b->client.address),
                          zk_str_compare(a->client.identity, b->client.identity),
                          compare_numbers(a->client.session, b->client.session),
                          compare_numbers(a->client.port, b->client.port)};

    for (size_t i = 0; i < sizeof(orders) / sizeof(orders[0]); i++)
        if (orders[i] != 0)
            return orders[i];
    return 0;
}

/* Of rows with one name the largest comes first, and says what most of their sum is. */
static int by_name(const void *left, const void *right)
{
    const top_entry_t *a = left, *b = right;
    int order = compare_names(&a->name, &b->name);

    return order != 0 ? order : compare_numbers(b->figure, a->figure);
}

static int by_figure(const void *left, const void *right)
{
    const top_entry_t *a = left, *b = right;

    return a->figure != b->figure ? compare_numbers(b->figure, a->figure) : compare_names(&a->name, &b->name);
}

static void add_entry(top_entry_t *sum, const top_entry_t *more)
{
    add_figures(&sum->shown.row.figures, &more->shown.row.figures);
    sum->figure += more->figure;
    sum->unlisted += more->unlisted;
    if (sum->shown.server != more->shown.server)
        sum->shown.server = ZK_TOP_SEVERAL_SERVERS;
    if (sum->shown.row.client.session != more->shown.row.client.session)
        sum->shown.row.client.session = 0;
}

/* Put the rows of SUBJECT of all members into ENTRIES; returns their number.  *UNLISTED is the sum of all. */
static size_t list_entries(top_entry_t *entries, const zk_survey_top_t *result, int subject, int64_t *unlisted)
{
    size_t count = 0;

    *unlisted = 0;
    for (int32_t i = 0; i < result->survey.count; i++) {
        const zk_top_answer_t *answer = result->survey.members[i].answer;
        const zk_top_table_t *table = answer != NULL ? &answer->tables.items[subject] : NULL;

        *unlisted += table != NULL ? table->unlisted : 0;
        for (int32_t j = 0; table != NULL && j < table->rows.count; j++) {
            const zk_top_row_t *row = &table->rows.items[j];

            entries[count++] = (top_entry_t){.shown = {.row = *row, .server = result->survey.members[i].sid},
                                             .name = name_of(row, subject),
                                             .figure = zk_top_figure(&row->figures, result->measure),
                                             .unlisted = table->unlisted};
        }
    }
    return count;
}

static void merge_table(zk_survey_top_t *result, int subject, int32_t limit, zk_arena_t *arena)
{
    top_entry_t *entries = zk_calloc((size_t)result->survey.count * (size_t)zk_top_rows_sent(limit), sizeof(*entries));
    int64_t unlisted;
    size_t count = list_entries(entries, result, subject, &unlisted), kept = 0;

    qsort(entries, count, sizeof(*entries), by_name);
    for (size_t i = 0; i < count; i++)
        if (kept > 0 && compare_names(&entries[kept - 1].name, &entries[i].name) == 0)
            add_entry(&entries[kept - 1], &entries[i]);
        else
            entries[kept++] = entries[i];
    qsort(entries, kept, sizeof(*entries), by_figure);
    result->counts[subject] = kept < (size_t)limit ? (int32_t)kept : limit;
    result->rows[subject] = zk_arena_calloc(arena, (size_t)limit, sizeof(zk_survey_top_row_t));
    for (int32_t i = 0; i < result->counts[subject]; i++) {
        zk_survey_top_row_t *shown = &result->rows[subject][i];

        *shown = entries[i].shown;
        shown->path_text = text_of(shown->row.path, shown->row.is_below, arena);
        if (shown->row.client.port == 0 && unlisted > entries[i].unlisted) /* a connection is at one member */
            shown->row.figures.margin += unlisted - entries[i].unlisted;
    }
    zk_free(entries);
}

static int slower_first(const void *left, const void *right)
{
    return compare_numbers(((const zk_survey_top_slow_t *)right)->slow.took_us,
                           ((const zk_survey_top_slow_t *)left)->slow.took_us);
}

static void merge_slowest(zk_survey_top_t *result, int32_t limit, zk_arena_t *arena)
{
    int32_t count = 0;

    result->slowest =
        zk_arena_calloc(arena, (size_t)result->survey.count * ZK_TOP_SLOWEST_MAX, sizeof(*result->slowest));
    for (int32_t i = 0; i < result->survey.count; i++) {
        const zk_top_answer_t *answer = result->survey.members[i].answer;

        for (int32_t j = 0; answer != NULL && j < answer->slowest.count; j++) {
            const zk_top_slow_t *slow = &answer->slowest.items[j];

            result->slowest[count++] = (zk_survey_top_slow_t){*slow, text_of(slow->path, slow->is_below, arena),
                                                              result->survey.members[i].sid};
        }
    }
    qsort(result->slowest, (size_t)count, sizeof(*result->slowest), slower_first);
    limit = limit < ZK_TOP_SLOWEST_MAX ? limit : ZK_TOP_SLOWEST_MAX;
    result->counts[ZK_TOP_SLOWEST] = count < limit ? count : limit;
}

int32_t zk_survey_top(const zk_survey_asker_t *asker, const zk_top_question_t *question, zk_survey_top_t *result)
{
    int32_t code;

    *result = (zk_survey_top_t){.measure = question->measure};
    if (!zk_top_question_is_valid(question))
        return ZK_CODE_BAD_ARGUMENTS;
    code = zk_survey_ask(asker, ZK_SURVEY_TOP, &zk_record_top_question, question, &zk_record_top_answer,
                         &result->survey);
    if (code != ZK_CODE_OK)
        return code;
    for (int32_t i = 0; i < result->survey.count; i++) {
        zk_survey_member_t *member = &result->survey.members[i];
        const zk_top_answer_t *answer = member->answer;

        if (answer != NULL && is_possible(answer, question->limit))
            add_figures(&result->total, &answer->total);
        else if (answer != NULL)
            *member = (zk_survey_member_t){.sid = member->sid, .code = ZK_CODE_MARSHALLING_ERROR};
    }
    for (int subject = 0; subject < ZK_TOP_SUBJECTS; subject++)
        merge_table(result, subject, question->limit, asker->arena);
    merge_slowest(result, question->limit, asker->arena);
    return ZK_CODE_OK;
}

/* ---- JSON ---- */

static void write_figure(zk_json_writer_t *json, const char *key, int32_t measure, int64_t figure)
{
    if (measure == ZK_TOP_WATCHES)
        zk_json_integer(json, key, figure);
    else
        zk_json_real(json, key, zk_top_rate(measure, figure));
}

static void write_figures(zk_json_writer_t *json, const zk_top_figures_t *figures, int32_t sorted_by)
{
    for (int32_t measure = 0; measure < ZK_TOP_MEASURES; measure++)
        write_figure(json, zk_top_measure_names[measure], measure, zk_top_figure(figures, measure));
    write_figure(json, "margin", sorted_by, figures->margin);
}

static void write_client(zk_json_writer_t *json, const zk_top_client_t *client, int64_t server)
{
    if (client->session != 0)
        zk_json_hex(json, "session", client->session);
    else
        zk_json_null(json, "session");
    zk_json_string(json, "address", client->address);
    if (client->port != 0)
        zk_json_integer(json, "port", client->port);
    else
        zk_json_null(json, "port");
    zk_json_string(json, "identity", client->identity);
    if (server != ZK_TOP_SEVERAL_SERVERS)
        zk_json_integer(json, "server", server);
    else
        zk_json_null(json, "server");
}

static void write_row(zk_json_writer_t *json, const zk_survey_top_t *result, int32_t subject, int32_t number)
{
    const zk_survey_top_row_t *shown = &result->rows[subject][number];

    if (subject == ZK_TOP_CLIENTS) {
        write_client(json, &shown->row.client, shown->server);
        zk_json_bool(json, "connected", shown->row.client.port != 0);
    } else if (subject == ZK_TOP_ADDRESSES) {
        zk_json_string(json, "address", shown->row.client.address);
    } else if (subject == ZK_TOP_IDENTITIES) {
        zk_json_string(json, "identity", shown->row.client.identity);
    } else {
        zk_json_string(json, "path", shown->row.path);
        zk_json_bool(json, "below", shown->row.is_below);
    }
    write_figures(json, &shown->row.figures, result->measure);
    zk_json_text(json, "operation", zk_top_operation_name(shown->row.operation));
    if (subject == ZK_TOP_PATHS)
        zk_json_string(json, "address", shown->row.client.address);
    else
        zk_json_string(json, "path", shown->path_text);
}

static void write_slow(zk_json_writer_t *json, const zk_survey_top_slow_t *shown)
{
    zk_json_real(json, "duration_ms", (double)shown->slow.took_us / 1000);
    zk_json_integer(json, "age_ms", shown->slow.age_ms);
    zk_json_text(json, "operation", zk_top_operation_name(shown->slow.operation));
    zk_json_string(json, "path", shown->path_text);
    zk_json_text(json, "error", shown->slow.code != ZK_CODE_OK ? zk_code_text(shown->slow.code) : NULL);
    write_client(json, &shown->slow.client, shown->server);
}

void zk_survey_top_table_json(zk_json_writer_t *json, const zk_survey_top_t *result, int32_t table)
{
    zk_json_text(json, "by", zk_top_measure_names[result->measure]);
    zk_json_integer(json, "window_ms", ZK_TOP_WINDOW_MS);
    zk_json_open_object(json, "total");
    write_figures(json, &result->total, result->measure);
    zk_json_close(json);
    for (int32_t each = 0; each < ZK_TOP_TABLES; each++) {
        if (table != ZK_TOP_ALL_TABLES && table != each)
            continue;
        zk_json_open_array(json, zk_top_table_names[each]);
        for (int32_t i = 0; i < result->counts[each]; i++) {
            zk_json_open_object(json, NULL);
            if (each == ZK_TOP_SLOWEST)
                write_slow(json, &result->slowest[i]);
            else
                write_row(json, result, each, i);
            zk_json_close(json);
        }
        zk_json_close(json);
    }
    zk_survey_write_missing(json, &result->survey);
}

void zk_survey_top_json(zk_json_writer_t *json, const zk_survey_top_t *result)
{
    zk_survey_top_table_json(json, result, ZK_TOP_ALL_TABLES);
}
