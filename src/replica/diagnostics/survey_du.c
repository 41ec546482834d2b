/* survey_du.c -- sums up the znodes, bytes and memory below each child of a znode, in steps.
 *
 * A scan visits parents before their children, so a stack of the znodes above the present one is all that is needed,
 * however many children there are.  Znodes that are created or deleted meanwhile may be left out.  A level keeps the
 * address of its znode only to compare it: the znode may be gone. */
#include "replica/diagnostics/survey_kinds.h"

#include "replica/diagnostics/ranking.h"
#include "replica/diagnostics/stuck_clients.h"
#include "replica/replica_internal.h"
#include "tree/scan.h"
#include "wire/codec.h"

enum { ZNODE_COST = 2, ZNODES_AT_ONCE = 32, LISTS_MAX = 10 };

typedef struct du_level {
    const zk_znode_t *znode;
    size_t path_bytes;
    zk_du_sum_t sum;
    int64_t children, list_bytes;
    int64_t largest;   /* the key of its largest child so far */
    zk_blob_t *mostly; /* the path of that child, or of what makes up most of it; NULL: none */
} du_level_t;

typedef struct du_survey {
    zk_survey_task_t *task;
    int32_t order;
    zk_scan_t *scan;
    bool is_stepping; /* else the scan visits a znode that is being deleted */
    size_t cost;
    zk_buffer_t levels; /* of du_level_t */
    zk_buffer_t path;   /* of the last level; "" for the root */
    zk_ranking_t rows;  /* of encoded du_rows in blobs */
    zk_ranking_t lists; /* the same, for large child lists */
    int32_t lists_found;
    size_t rows_bytes; /* of both rankings */
    int32_t children;
    zk_du_sum_t below; /* of all children */
    zk_buffer_t encoded;
} du_t;

static size_t depth_of(const du_t *du)
{
    return zk_buffer_size(&du->levels) / sizeof(du_level_t);
}

static du_level_t *last_level(const du_t *du)
{
    return (du_level_t *)(void *)du->levels.data + depth_of(du) - 1;
}

void zk_du_end(void *state)
{
    du_t *du = state;

    zk_scan_end(du->scan);
    for (; depth_of(du) > 0; du->levels.length -= sizeof(du_level_t))
        zk_blob_release(last_level(du)->mostly);
    for (int32_t i = 0; i < du->rows.count; i++)
        zk_blob_release(du->rows.entries[i].item);
    for (int32_t i = 0; i < du->lists.count; i++)
        zk_blob_release(du->lists.entries[i].item);
    zk_ranking_free(&du->rows);
    zk_ranking_free(&du->lists);
    zk_buffer_free(&du->levels);
    zk_buffer_free(&du->path);
    zk_buffer_free(&du->encoded);
    zk_free(du);
}

static void add(zk_du_sum_t *to, const zk_du_sum_t *sum, int64_t sign)
{
    to->znodes += sign * sum->znodes;
    to->bytes += sign * sum->bytes;
    to->memory_bytes += sign * sum->memory_bytes;
}

static void rank(du_t *du, zk_ranking_t *ranking, const zk_du_row_t *row, int64_t key, int32_t number)
{
    zk_blob_t *blob;

    if (!zk_ranking_admits(ranking, key, number) || du->rows_bytes > du->task->answer_bytes_max)
        return;
    zk_buffer_clear(&du->encoded);
    zk_record_encode(&zk_record_du_row, row, &du->encoded);
    blob = zk_blob_copy(du->encoded.data, zk_buffer_size(&du->encoded));
    du->cost += ZNODE_COST + blob->size / ZK_READ_BYTES_PER_COST;
    du->rows_bytes += blob->size;
    blob = zk_ranking_add(ranking, (zk_ranked_t){key, number, blob});
    du->rows_bytes -= blob != NULL ? blob->size : 0;
    zk_blob_release(blob);
}

/* All children of LEVEL, which has the present path, are counted. */
static void check_list(du_t *du, const du_level_t *level)
{
    zk_du_row_t row = {zk_str("/"), {level->children, level->list_bytes, 0}, ZK_STR_NULL};

    if (level->list_bytes <= du->task->replica->large_response_bytes)
        return;
    if (level->path_bytes > 0)
        row.path = zk_str_n((const char *)du->path.data, level->path_bytes);
    rank(du, &du->lists, &row, level->list_bytes, ++du->lists_found);
}

/* LEVEL, with the present path, is a child of the top. */
static void add_row(du_t *du, const du_level_t *level, int64_t key)
{
    zk_du_row_t row = {zk_str_n((const char *)du->path.data, level->path_bytes), level->sum, ZK_STR_NULL};

    add(&du->below, &level->sum, 1);
    if (level->mostly != NULL)
        row.mostly = zk_str_n((const char *)level->mostly->bytes, level->mostly->size);
    rank(du, &du->rows, &row, key, ++du->children);
}

/* All below the last level is counted: add it to the one above. */
static void leave(du_t *du)
{
    du_level_t level = *last_level(du), *parent;
    int64_t key = zk_du_sum_key(&level.sum, du->order);

    check_list(du, &level);
    du->levels.length -= sizeof(du_level_t);
    parent = last_level(du);
    add(&parent->sum, &level.sum, 1);
    if (level.largest * 3 < key * 2) {
        zk_blob_release(level.mostly);
        level.mostly = NULL;
    }
    if (depth_of(du) == 1) {
        add_row(du, &level, key);
    } else if (key > parent->largest) {
        parent->largest = key;
        zk_blob_release(parent->mostly);
        parent->mostly = level.mostly != NULL ? level.mostly : zk_blob_copy(du->path.data, level.path_bytes);
        du->cost += level.mostly != NULL ? 0 : level.path_bytes / ZK_READ_BYTES_PER_COST;
        level.mostly = NULL;
    }
    zk_blob_release(level.mostly);
    du->path.length = parent->path_bytes;
}

static void enter(du_t *du, const zk_znode_t *znode)
{
    const du_level_t level = {.znode = znode,
                           .path_bytes = zk_buffer_size(&du->path),
                           .sum = {1, (int64_t)zk_str_size(zk_znode_data(znode)), zk_znode_memory(znode)},
                           .list_bytes = ZK_CHILD_LIST_FIXED_BYTES};

    zk_buffer_append(&du->levels, &level, sizeof(level));
}

static void visit(void *baton, const zk_znode_t *znode)
{
    const zk_znode_t *parent = zk_znode_parent(znode);
    zk_str_t name = zk_znode_name(znode);
    du_t *du = baton;

    if (!du->is_stepping)
        return;
    while (depth_of(du) > 1 && last_level(du)->znode != parent)
        leave(du);
    last_level(du)->children++;
    last_level(du)->list_bytes += ZK_CHILD_LIST_ENTRY_BYTES + name.length;
    zk_buffer_append(&du->path, "/", 1);
    zk_write_raw(&du->path, name.data, zk_str_size(name));
    du->cost += zk_str_size(name) / ZK_READ_BYTES_PER_COST;
    enter(du, znode);
}

static zk_code_t begin(zk_survey_task_t *task)
{
    zk_du_question_t question;
    const zk_znode_t *top;
    zk_code_t code;
    du_t *du;

    if (!zk_record_decode(&zk_record_du_question, &question, &task->argument, NULL))
        return ZK_CODE_MARSHALLING_ERROR;
    if (question.order < 0 || question.order >= ZK_DU_ORDERS || question.limit < 1 ||
        question.limit > ZK_SURVEY_ROWS_MAX)
        return ZK_CODE_BAD_ARGUMENTS;
    if ((code = zk_survey_find(task, question.path, &top)) != ZK_CODE_OK)
        return code;
    task->state = du = zk_calloc(1, sizeof(*du));
    du->task = task;
    du->order = question.order;
    zk_ranking_init(&du->rows, question.limit);
    zk_ranking_init(&du->lists, LISTS_MAX);
    if (question.path.length > 1)
        zk_write_raw(&du->path, question.path.data, zk_str_size(question.path));
    enter(du, top);
    du->scan = zk_scan_descendants(task->replica->tree, top, visit, du);
    return ZK_CODE_OK;
}

static void write_rows(const zk_ranking_t *ranking, zk_buffer_t *out)
{
    for (int32_t i = 0; i < ranking->count; i++) {
        const zk_blob_t *blob = ranking->entries[i].item;

        zk_buffer_append(out, blob->bytes, blob->size);
    }
}

static void write_answer(du_t *du, zk_buffer_t *out)
{
    zk_du_answer_t head = {last_level(du)->sum, du->below, du->children - du->rows.count, {0, NULL}};

    for (int32_t i = 0; i < du->rows.count; i++) {
        const zk_blob_t *blob = du->rows.entries[i].item;
        zk_reader_t reader = zk_reader(blob->bytes, blob->size);
        zk_du_row_t row;

        if (zk_record_decode(&zk_record_du_row, &row, &reader, NULL))
            add(&head.others, &row.sum, -1);
    }
    zk_record_encode(&zk_record_du_answer, &head, out);
    zk_put_u32(out->data + out->length - 4, (uint32_t)du->rows.count);
    write_rows(&du->rows, out);
    if (du->lists.count == 0)
        return;
    zk_write_int(out, zk_stuck_clients_response_limit(du->task->replica));
    zk_write_int(out, du->lists.count);
    write_rows(&du->lists, out);
}

zk_code_t zk_du_answer(zk_survey_task_t *task)
{
    zk_code_t code = task->state == NULL ? begin(task) : ZK_CODE_OK;
    du_t *du = task->state;

    if (code != ZK_CODE_OK)
        return code;
    du->is_stepping = task->has_more = true;
    for (du->cost = 0; task->has_more && du->cost < (size_t)task->replica->options.read_step_cost;
         du->cost += ZNODES_AT_ONCE * ZNODE_COST)
        task->has_more = zk_scan_step(du->scan, ZNODES_AT_ONCE);
    du->is_stepping = false;
    if (task->has_more)
        return ZK_CODE_OK;
    while (depth_of(du) > 1)
        leave(du);
    check_list(du, last_level(du));
    write_answer(du, &task->answer);
    return ZK_CODE_OK;
}
