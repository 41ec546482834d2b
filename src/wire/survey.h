/* survey.h -- defines the numbers of surveys: questions that a client asks of all members through one of them.
 *
 * Protocol: docs/developing/client-protocol.md, "Surveys". */
#ifndef ZK_WIRE_SURVEY_H
#define ZK_WIRE_SURVEY_H

#include "wire/records.h"

/* Each has the records KIND_question and KIND_answer. */
typedef enum zk_survey_kind {
    ZK_SURVEY_SESSIONS = 1,
    ZK_SURVEY_KICK = 2,
    ZK_SURVEY_DU = 3,
    ZK_SURVEY_LOCKS = 4,
    ZK_SURVEY_TOP = 5,
    ZK_SURVEY_WRITERS = 6,
    ZK_SURVEY_STATE = 7, /* the public part of HEALTH, with the same records */
    ZK_SURVEY_HEALTH = 8
} zk_survey_kind_t;

/* Why the answer of a member is missing.  A negative code is the error with which the member refuses. */
typedef enum zk_survey_gap {
    ZK_SURVEY_UNABLE = 1,        /* it does not know surveys */
    ZK_SURVEY_NOT_CONNECTED = 2, /* to the leader */
    ZK_SURVEY_SILENT = 3,        /* for ZK_SURVEY_WAIT_MS */
    ZK_SURVEY_CUT_OFF = 4,       /* the way to it may lead through a server that is missing */
    ZK_SURVEY_TOO_LONG = 5       /* the question or the answer */
} zk_survey_gap_t;

enum {
    ZK_SURVEY_WAIT_MS = 5000,
    ZK_SURVEY_BRIEF_WAIT_MS = 1000, /* for STATE, and for the console's HEALTH */
    ZK_SURVEY_ANSWER_BYTES_MAX = 4 * 1024 * 1024, /* of one member */
    ZK_SURVEY_ROWS_MAX = 10000,
    ZK_SURVEY_CHANGES_MAX = 1000, /* whose writers are asked for */
    ZK_SURVEY_SEARCH_BYTES_MAX = 256
};

/* The largest comes first. */
typedef enum zk_sessions_order {
    ZK_SESSIONS_BY_WATCHES,
    ZK_SESSIONS_BY_EPHEMERALS,
    ZK_SESSIONS_BY_OUTSTANDING,
    ZK_SESSIONS_BY_AGE,
    ZK_SESSIONS_ORDERS
} zk_sessions_order_t;

typedef enum zk_du_order { ZK_DU_BY_MEMORY, ZK_DU_BY_ZNODES, ZK_DU_BY_BYTES, ZK_DU_ORDERS } zk_du_order_t;

/* The figure that ORDER sorts by; members and askers must agree on it. */
static inline int64_t zk_session_row_key(const zk_session_row_t *row, int32_t order)
{
    if (order == ZK_SESSIONS_BY_EPHEMERALS)
        return row->ephemerals;
    if (zk_str_is_null(row->address))
        return -1;
    if (order == ZK_SESSIONS_BY_AGE)
        return row->age_ms;
    return order == ZK_SESSIONS_BY_WATCHES ? row->watches : row->outstanding;
}

static inline int64_t zk_du_sum_key(const zk_du_sum_t *sum, int32_t order)
{
    if (order == ZK_DU_BY_MEMORY)
        return sum->memory_bytes;
    return order == ZK_DU_BY_ZNODES ? sum->znodes : sum->bytes;
}

#endif
