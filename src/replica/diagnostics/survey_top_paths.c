/* survey_top_paths.c -- groups samples by path: a busy znode by itself, and many others by their subtree.
 *
 * A path has a group if it has a large enough share of all.  What is left below a znode is added up, and has a group if
 * that is enough, else it is passed to the parent.  So each sample is in one group, and a client that spreads its
 * requests over a million znodes shows as the subtree that they are in (hierarchical heavy hitters). */
#include <stdlib.h>

#include "replica/diagnostics/survey_top.h"

enum {
    SEQUENCE_DIGITS = 10,
    SEQUENTIAL_SAMPLES_MIN = 8 /* a sequential znode with fewer is one of those that come and go */
};

typedef struct path_grouping {
    zk_top_work_t *work;
    double enough; /* for a group */
} path_grouping_t;

/* ---- names ---- */

/* The end of the name that begins at AT in PATH, after its slash if one follows. */
static int32_t end_of_name(zk_str_t path, int32_t at)
{
    const char *slash = at < path.length ? memchr(path.data + at, '/', (size_t)(path.length - at)) : NULL;

    return slash == NULL ? path.length : (int32_t)(slash - path.data) + 1;
}

zk_str_t zk_top_shown_path(zk_str_t path, bool *is_below)
{
    *is_below = path.length > 0 && path.data[path.length - 1] == '/';
    if (path.length == 0)
        return zk_str("/");
    return *is_below && path.length > 1 ? zk_str_n(path.data, (size_t)path.length - 1) : path;
}

/* ---- groups ---- */

static bool is_sequential(zk_str_t path)
{
    for (int32_t i = 1; i <= SEQUENCE_DIGITS; i++)
        if (i > path.length || path.data[path.length - i] < '0' || path.data[path.length - i] > '9')
            return false;
    return true;
}

/* Make a group of the items from BEGIN to END that have none, named by PATH_BYTES of their paths. */
static void add_group(zk_top_work_t *work, int32_t begin, int32_t end, int32_t path_bytes, bool is_below)
{
    int16_t number = work->groups_count[ZK_TOP_PATHS]++;
    zk_top_group_t *group = &work->groups[ZK_TOP_PATHS][number];

    *group = (zk_top_group_t){.item = (int16_t)begin, .path_bytes = (int16_t)path_bytes, .is_below = is_below};
    for (int32_t i = begin; i < end; i++)
        if (work->items[i].group[ZK_TOP_PATHS] < 0) {
            work->items[i].group[ZK_TOP_PATHS] = number;
            group->sum += zk_top_item_value(work, &work->items[i]);
        }
}

/* The end of the items from BEGIN on whose paths are NAME, or begin with it if it IS_PREFIX; *SUM is theirs. */
static int32_t end_of_run(const zk_top_work_t *work, int32_t begin, zk_str_t name, bool is_prefix, double *sum)
{
    int32_t at = begin;

    for (*sum = 0; at < work->count; at++) {
        zk_str_t path = work->items[at].path;

        if (is_prefix && path.length > name.length)
            path.length = name.length;
        if (!zk_str_equal(path, name))
            break;
        *sum += zk_top_item_value(work, &work->items[at]);
    }
    return at;
}

/* Group the items from BEGIN to END, whose paths are the same up to a slash before AT.  Returns the sum of those that
 * are left to the parent. */
static double group_below(const path_grouping_t *grouping, int32_t begin, int32_t end, int32_t at)
{
    zk_top_work_t *work = grouping->work;
    double rest = 0;

    for (int32_t first = begin, next; first < end; first = next) {
        zk_str_t path = work->items[first].path;
        zk_str_t name = zk_str_n(path.data, (size_t)end_of_name(path, at));
        bool is_prefix = name.length > at && name.data[name.length - 1] == '/';
        double sum;
        bool is_enough;

        next = end_of_run(work, first, name, is_prefix, &sum);
        is_enough = sum > 0 && sum >= grouping->enough &&
                    (next - first >= SEQUENTIAL_SAMPLES_MIN || !is_sequential(name));
        if (!is_enough || name.length == at)
            rest += sum;
        else if (is_prefix)
            rest += group_below(grouping, first, next, name.length);
        else
            add_group(work, first, next, name.length, false);
    }
    if (rest <= 0 || (rest < grouping->enough && at > 1))
        return rest;
    add_group(work, begin, end, at == 1 ? 1 : at - 1, true);
    return 0;
}

/* The sum that is enough for a group: half an equal share of the rows, or anything if all paths fit. */
static double find_enough(const zk_top_work_t *work, int32_t begin)
{
    zk_str_t last = ZK_STR_NULL;
    int32_t different = 0;
    double total = 0;

    for (int32_t i = begin; i < work->count; i++) {
        double value = zk_top_item_value(work, &work->items[i]);
        zk_str_t path = work->items[i].path;

        if (value <= 0)
            continue;
        path.length -= is_sequential(path) ? SEQUENCE_DIGITS : 0;
        different += zk_str_equal(path, last) ? 0 : 1;
        last = path;
        total += value;
    }
    return different <= work->question.limit ? 0 : total / (2.0 * work->question.limit);
}

static int by_path(const void *a, const void *b)
{
    return zk_str_compare(((const zk_top_item_t *)a)->path, ((const zk_top_item_t *)b)->path);
}

double zk_top_group_paths(zk_top_work_t *work)
{
    path_grouping_t grouping = {.work = work};
    int32_t root, below;
    double sum;

    qsort(work->items, (size_t)work->count, sizeof(*work->items), by_path);
    root = end_of_run(work, 0, ZK_STR_NULL, false, &sum);
    below = end_of_run(work, root, zk_str(""), false, &sum);
    grouping.enough = find_enough(work, root);
    if (root < below)
        add_group(work, root, below, 0, false);
    if (below < work->count)
        (void)group_below(&grouping, below, work->count, 1);
    return grouping.enough;
}
