/* survey_top.h -- holds the samples of one answer to `top`, for survey_top.c and survey_top_paths.c. */
#ifndef ZK_REPLICA_DIAGNOSTICS_SURVEY_TOP_H
#define ZK_REPLICA_DIAGNOSTICS_SURVEY_TOP_H

#include "replica/diagnostics/survey_kinds.h"
#include "replica/diagnostics/traffic.h"

/* A sample of a request, an event or a watch. */
typedef struct zk_top_item {
    const zk_sample_client_t *client;
    zk_str_t path; /* as zk_traffic_cut_path gives it */
    float weight;
    int32_t bytes;
    int32_t type; /* ZK_TOP_NO_OPERATION: a watch */
    bool has_failed;
    bool is_of_counted;             /* a watch of a client whose items add up to exactly its watches */
    int16_t group[ZK_TOP_SUBJECTS]; /* its place among the groups of each table; -1: none */
} zk_top_item_t;

/* The items that would make one row. */
typedef struct zk_top_group {
    double sum;         /* of the measure that was asked for */
    int16_t item;       /* one of them, which has its name */
    int16_t path_bytes; /* paths: so much of that item's path is its name */
    int16_t row;        /* -1: it is not sent */
    bool is_below;
} zk_top_group_t;

typedef struct zk_top_work {
    zk_survey_task_t *task;
    zk_top_question_t question;
    zk_arena_t *arena;
    zk_top_item_t *items;
    int32_t count;
    zk_top_group_t *groups[ZK_TOP_SUBJECTS];
    int16_t groups_count[ZK_TOP_SUBJECTS];
} zk_top_work_t;

/* What ITEM has of MEASURE, without its weight. */
static inline double zk_top_item_has(const zk_top_item_t *item, int32_t measure)
{
    switch (measure) {
    case ZK_TOP_REQUESTS:
        return item->type != ZK_TOP_NO_OPERATION && item->type != ZK_OP_NOTIFICATION;
    case ZK_TOP_BYTES:
        return item->bytes;
    case ZK_TOP_ERRORS:
        return item->has_failed;
    case ZK_TOP_EVENTS:
        return item->type == ZK_OP_NOTIFICATION;
    default:
        return item->type == ZK_TOP_NO_OPERATION;
    }
}

/* What ITEM stands for of the measure that was asked for. */
static inline double zk_top_item_value(const zk_top_work_t *work, const zk_top_item_t *item)
{
    return zk_top_item_has(item, work->question.measure) * (double)item->weight;
}

/* Sort the items by path, and put them into the groups of the table of paths.  Returns the sum from which a path has a
 * group of its own. */
double zk_top_group_paths(zk_top_work_t *work);

/* The znode of a sample's PATH; *IS_BELOW: the path was cut after that znode. */
zk_str_t zk_top_shown_path(zk_str_t path, bool *is_below);

#endif
