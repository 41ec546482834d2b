/* top.h -- merges what the members have counted into tables of the busiest clients, addresses, identities and paths. */
#ifndef ZK_SURVEY_TOP_H
#define ZK_SURVEY_TOP_H

#include "survey/survey.h"
#include "wire/top.h"

/* By zk_top_measure_t; NULL follows the last. */
extern const char *const zk_top_measure_names[];
/* By zk_top_subject_t, then "slowest"; NULL follows that. */
extern const char *const zk_top_table_names[];
enum { ZK_TOP_SLOWEST = ZK_TOP_SUBJECTS, ZK_TOP_TABLES, ZK_TOP_ALL_TABLES = -1 };

enum { ZK_TOP_SEVERAL_SERVERS = -1 };

/* Paths are as the servers know them, whatever the asker's chroot. */
typedef struct zk_survey_top_row {
    zk_top_row_t row;
    zk_str_t path_text; /* its path; a slash and a star follow if it stands for what is below that */
    int64_t server;
} zk_survey_top_row_t;

typedef struct zk_survey_top_slow {
    zk_top_slow_t slow;
    zk_str_t path_text;
    int64_t server;
} zk_survey_top_slow_t;

typedef struct zk_survey_top {
    int32_t measure;
    zk_top_figures_t total;
    zk_survey_top_row_t *rows[ZK_TOP_SUBJECTS];
    zk_survey_top_slow_t *slowest;
    int32_t counts[ZK_TOP_TABLES];
    zk_survey_t survey;
} zk_survey_top_t;

/* The first rows of each table by the `measure` of QUESTION, up to its `limit`.  Returns as zk_survey_ask. */
int32_t zk_survey_top(const zk_survey_asker_t *asker, const zk_top_question_t *question, zk_survey_top_t *result);

/* Write the members "by", "window_ms", "total", those of zk_top_table_names, and "missing". */
void zk_survey_top_json(zk_json_writer_t *json, const zk_survey_top_t *result);
/* The same with only TABLE, or ZK_TOP_ALL_TABLES. */
void zk_survey_top_table_json(zk_json_writer_t *json, const zk_survey_top_t *result, int32_t table);

/* What FIGURE of MEASURE is for each second; watches stay as they are. */
double zk_top_rate(int32_t measure, int64_t figure);
/* NULL for ZK_TOP_NO_OPERATION. */
const char *zk_top_operation_name(int32_t operation);

#endif
