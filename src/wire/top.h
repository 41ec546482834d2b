/* top.h -- names the numbers in the records of the survey `top` (records.def). */
#ifndef ZK_WIRE_TOP_H
#define ZK_WIRE_TOP_H

#include "wire/records.h"

enum {
    ZK_TOP_WINDOW_MS = 10000,  /* figures other than watches are sums over this time */
    ZK_TOP_SLOWEST_MS = 60000, /* no slow request is older */
    ZK_TOP_SLOWEST_MAX = 20,
    ZK_TOP_LIMIT_USUAL = 10, /* rows of a table */
    ZK_TOP_LIMIT_MAX = 100
};

typedef enum zk_top_measure {
    ZK_TOP_REQUESTS,
    ZK_TOP_BYTES,
    ZK_TOP_ERRORS,
    ZK_TOP_EVENTS,
    ZK_TOP_WATCHES,
    ZK_TOP_MEASURES
} zk_top_measure_t;

/* The tables of an answer, in its order. */
typedef enum zk_top_subject {
    ZK_TOP_CLIENTS,
    ZK_TOP_ADDRESSES,
    ZK_TOP_IDENTITIES,
    ZK_TOP_PATHS,
    ZK_TOP_SUBJECTS
} zk_top_subject_t;

#define ZK_TOP_NO_OPERATION INT32_MIN

static inline bool zk_top_question_is_valid(const zk_top_question_t *question)
{
    return question->measure >= 0 && question->measure < ZK_TOP_MEASURES && question->limit >= 1 &&
           question->limit <= ZK_TOP_LIMIT_MAX;
}

/* How many rows of a table a member sends to an asker who shows LIMIT. */
static inline int32_t zk_top_rows_sent(int32_t limit)
{
    return 2 * limit + 1;
}

static inline int64_t zk_top_figure(const zk_top_figures_t *figures, int32_t measure)
{
    const int64_t all[ZK_TOP_MEASURES] = {figures->requests, figures->bytes, figures->errors, figures->events,
                                          figures->watches};

    return all[measure];
}

#endif
