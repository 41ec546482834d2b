/* du.c -- lists the largest subtrees below a znode. */
#include "survey/du.h"

#include <stdlib.h>

#include "wire/codec.h"

const char *const zk_du_order_names[] = {"memory", "znodes", "bytes", NULL};

typedef struct du_keyed {
    int64_t key;
    zk_du_row_t row;
} keyed_t;

static int compare(const void *left, const void *right)
{
    const keyed_t *a = left, *b = right;

    if (a->key != b->key)
        return a->key > b->key ? -1 : 1;
    return zk_str_compare(a->row.path, b->row.path);
}

/* Also makes the paths relative to the chroot. */
static void sort_rows(const zk_survey_asker_t *asker, zk_du_row_vector_t *rows, int32_t order)
{
    keyed_t *keyed;

    if (rows->count <= 0)
        return;
    keyed = zk_arena_calloc(asker->arena, (size_t)rows->count, sizeof(*keyed));
    for (int32_t i = 0; i < rows->count; i++)
        keyed[i] = (keyed_t){zk_du_sum_key(&rows->items[i].sum, order), rows->items[i]};
    qsort(keyed, (size_t)rows->count, sizeof(*keyed), compare);
    for (int32_t i = 0; i < rows->count; i++)
        rows->items[i] = (zk_du_row_t){zk_survey_path_relative(asker, keyed[i].row.path), keyed[i].row.sum,
                                       zk_survey_path_relative(asker, keyed[i].row.mostly)};
}

/* REST is empty if there are no large lists, or if the server's release does not report them. */
static bool read_large_lists(const zk_survey_asker_t *asker, zk_str_t rest, zk_survey_du_t *result)
{
    zk_reader_t reader = zk_reader(rest.data, zk_str_size(rest));
    zk_du_row_vector_t *lists = &result->large_lists;
    int32_t count;

    if (zk_reader_left(&reader) == 0)
        return true;
    result->limit_bytes = zk_read_int(&reader);
    count = zk_read_int(&reader);
    if (reader.failed || count < 1 || count > ZK_SURVEY_ROWS_MAX)
        return false;
    lists->items = zk_arena_calloc(asker->arena, (size_t)count, sizeof(*lists->items));
    for (; lists->count < count; lists->count++)
        if (!zk_record_decode(&zk_record_du_row, &lists->items[lists->count], &reader, asker->arena))
            return false;
    sort_rows(asker, lists, ZK_DU_BY_BYTES);
    return true;
}

int32_t zk_survey_du(const zk_survey_asker_t *asker, const zk_du_question_t *question, zk_survey_du_t *result)
{
    const zk_du_question_t sent = {zk_survey_path_absolute(asker, question->path), question->order, question->limit};
    zk_survey_t survey;
    int32_t code;

    *result = (zk_survey_du_t){.path = question->path};
    code = zk_survey_ask_here(asker, ZK_SURVEY_DU, &zk_record_du_question, &sent, &zk_record_du_answer, &survey);
    if (code != ZK_CODE_OK)
        return code;
    result->server = survey.members[0].sid;
    result->answer = *(const zk_du_answer_t *)survey.members[0].answer;
    sort_rows(asker, &result->answer.rows, question->order);
    return read_large_lists(asker, survey.members[0].rest, result) ? ZK_CODE_OK : ZK_CODE_MARSHALLING_ERROR;
}

static void write_sum(zk_json_writer_t *json, const zk_du_sum_t *sum)
{
    zk_json_integer(json, "znodes", sum->znodes);
    zk_json_integer(json, "bytes", sum->bytes);
    zk_json_integer(json, "memory_bytes", sum->memory_bytes);
}

void zk_survey_du_json(zk_json_writer_t *json, const zk_survey_du_t *result)
{
    const zk_du_answer_t *answer = &result->answer;

    zk_json_string(json, "path", result->path);
    zk_json_integer(json, "server", result->server);
    write_sum(json, &answer->total);
    zk_json_open_array(json, "subtrees");
    for (int32_t i = 0; i < answer->rows.count; i++) {
        zk_json_open_object(json, NULL);
        zk_json_string(json, "path", answer->rows.items[i].path);
        write_sum(json, &answer->rows.items[i].sum);
        zk_json_string(json, "mostly", answer->rows.items[i].mostly);
        zk_json_close(json);
    }
    zk_json_close(json);
    zk_json_open_object(json, "others");
    zk_json_integer(json, "subtrees", answer->others_count);
    write_sum(json, &answer->others);
    zk_json_close(json);
    zk_json_open_array(json, "large_child_lists");
    for (int32_t i = 0; i < result->large_lists.count; i++) {
        const zk_du_row_t *list = &result->large_lists.items[i];

        zk_json_open_object(json, NULL);
        zk_json_string(json, "path", list->path);
        zk_json_integer(json, "children", list->sum.znodes);
        zk_json_integer(json, "bytes", list->sum.bytes);
        zk_json_integer(json, "limit_bytes", result->limit_bytes);
        zk_json_close(json);
    }
    zk_json_close(json);
}
