/* du.h -- lists the largest subtrees below a znode.  All members have the same tree, so only one is asked. */
#ifndef ZK_SURVEY_DU_H
#define ZK_SURVEY_DU_H

#include "survey/survey.h"

/* By zk_du_order_t; NULL follows the last. */
extern const char *const zk_du_order_names[];

typedef struct zk_survey_du {
    zk_str_t path;
    int64_t server;        /* whose memory it is */
    zk_du_answer_t answer; /* its largest row first */
    /* Child lists above three quarters of limit_bytes, the largest first.  In each sum, `znodes` is the number of
     * children and `bytes` is the size of a response. */
    zk_du_row_vector_t large_lists;
    int32_t limit_bytes;
} zk_survey_du_t;

/* Returns as zk_survey_ask; NO_NODE, and NO_AUTH also for a path that the asker may not list. */
int32_t zk_survey_du(const zk_survey_asker_t *asker, const zk_du_question_t *question, zk_survey_du_t *result);
/* Write the members "path", "server", "znodes", "bytes", "memory_bytes", "subtrees", "others" and
 * "large_child_lists". */
void zk_survey_du_json(zk_json_writer_t *json, const zk_survey_du_t *result);

#endif
