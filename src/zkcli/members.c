/* members.c -- shows the servers of an ensemble as they answer, and warns of weak points. */
#include "zkcli/members.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <apr_strings.h>

#include "base/json.h"
#include "client/ask.h"

enum { COLUMNS = 6 };

/* ---- answers ---- */

void zk_cli_read_member(zk_member_answer_t *answer, const char *text, apr_pool_t *pool)
{
    const char *version = zk_ask_line(text, "Zookeeper version: ", pool);
    const char *zxid = zk_ask_line(text, "Zxid: 0x", pool);

    answer->mode = zk_ask_line(text, "Mode: ", pool);
    if (answer->mode == NULL) {
        answer->why = strstr(text, "not currently serving requests") != NULL
                          ? "runs, and does not serve"
                          : "no ZooKeeper server answers";
        return;
    }
    answer->zxid = zxid != NULL ? (int64_t)strtoull(zxid, NULL, 16) : 0;
    if (version != NULL) /* `3.9.5-1234abc, built on ...` */
        answer->version = apr_pstrmemdup(pool, version, strcspn(version, ", "));
}

static const zk_member_answer_t *find_leader(const zk_server_list_t *list,
                                             const zk_member_answer_t *answers)
{
    int32_t i;

    for (i = 0; i < list->count; i++)
        if (answers[i].mode != NULL && strcmp(answers[i].mode, "leader") == 0)
            return &answers[i];
    return NULL;
}

/* Txns that ANSWER's server lacks; -1: unknown, because its newest one is of another epoch. */
static int64_t count_missing(const zk_member_answer_t *answer, const zk_member_answer_t *leader)
{
    if (answer->zxid >= leader->zxid)
        return 0; /* it answered later */
    return answer->zxid >> 32 == leader->zxid >> 32 ? leader->zxid - answer->zxid : -1;
}

/* ---- the table ---- */

static const char *describe_role(const zk_member_t *member, const zk_member_answer_t *answer)
{
    if (answer->mode != NULL)
        return answer->mode;
    return member->sid < 0 ? "?" : member->is_observer ? "(observer)" : "(voter)";
}

static const char *describe_lag(const zk_member_answer_t *answer, const zk_member_answer_t *leader,
                                apr_pool_t *pool)
{
    int64_t missing = leader != NULL ? count_missing(answer, leader) : -1;

    if (leader == answer)
        return "-";
    return missing < 0 ? "?" : apr_psprintf(pool, "%" APR_INT64_T_FMT, (apr_int64_t)missing);
}

static void fill_row(const char *row[COLUMNS], const zk_member_t *member,
                     const zk_member_answer_t *answer, const zk_member_answer_t *leader,
                     apr_pool_t *pool)
{
    row[0] =
        member->sid < 0 ? "?" : apr_psprintf(pool, "%" APR_INT64_T_FMT, (apr_int64_t)member->sid);
    row[1] = answer->address != NULL ? answer->address : member->addresses[0].host;
    row[2] = describe_role(member, answer);
    row[3] = row[4] = row[5] = "";
    if (answer->mode == NULL) {
        row[3] = answer->why;
        return;
    }
    row[3] = apr_psprintf(pool, "0x%" APR_UINT64_T_HEX_FMT, (apr_uint64_t)answer->zxid);
    row[4] = describe_lag(answer, leader, pool);
    row[5] = answer->version != NULL ? answer->version : "?";
}

void zk_cli_print_members(zk_buffer_t *out, const zk_server_list_t *list,
                          const zk_member_answer_t *answers, apr_pool_t *scratch)
{
    static const char *const heads[COLUMNS] = {"id",   "address", "role",
                                               "zxid", "behind",  "version"};
    const zk_member_answer_t *leader = find_leader(list, answers);
    const char *(*rows)[COLUMNS] =
        apr_palloc(scratch, (apr_size_t)(list->count + 1) * sizeof(*rows));
    size_t widths[COLUMNS] = {0};
    int32_t i;
    int column;

    memcpy(rows[0], heads, sizeof(heads));
    for (i = 0; i < list->count; i++)
        fill_row(rows[i + 1], &list->members[i], &answers[i], leader, scratch);
    for (i = 0; i <= list->count; i++) /* a reason takes the room of all columns that follow */
        for (column = 0; column < (i > 0 && answers[i - 1].mode == NULL ? 3 : COLUMNS); column++)
            if (strlen(rows[i][column]) > widths[column])
                widths[column] = strlen(rows[i][column]);
    for (i = 0; i <= list->count; i++) {
        int last = i > 0 && answers[i - 1].mode == NULL ? 3 : COLUMNS - 1;

        for (column = 0; column < last; column++)
            zk_buffer_printf(out, "%-*s  ", (int)widths[column], rows[i][column]);
        zk_buffer_printf(out, "%s\n", rows[i][last]);
    }
}

static void write_member(zk_json_writer_t *json, const zk_member_t *member, const zk_member_answer_t *answer,
                         const char *lag)
{
    if (member->sid < 0)
        zk_json_null(json, "id");
    else
        zk_json_integer(json, "id", member->sid);
    zk_json_text(json, "address", answer->address != NULL ? answer->address : member->addresses[0].host);
    zk_json_bool(json, "voter", !member->is_observer);
    zk_json_text(json, "mode", answer->mode);
    if (answer->mode == NULL) {
        zk_json_text(json, "reason", answer->why != NULL ? answer->why : "");
        return;
    }
    zk_json_hex(json, "zxid", answer->zxid);
    zk_json_raw(json, "behind", zk_str(*lag == '?' ? "null" : *lag == '-' ? "0" : lag));
    zk_json_text(json, "version", answer->version != NULL ? answer->version : "");
}

/* One array, with a line for each member. */
void zk_cli_print_members_json(zk_buffer_t *out, const zk_server_list_t *list,
                               const zk_member_answer_t *answers, apr_pool_t *scratch)
{
    const zk_member_answer_t *leader = find_leader(list, answers);
    int32_t i;

    zk_buffer_printf(out, "[");
    for (i = 0; i < list->count; i++) {
        zk_json_writer_t json;

        if (i > 0)
            zk_buffer_printf(out, ",\n ");
        zk_json_begin_line(&json, out);
        write_member(&json, &list->members[i], &answers[i],
                     answers[i].mode != NULL ? describe_lag(&answers[i], leader, scratch) : "?");
        zk_json_close(&json);
    }
    zk_buffer_printf(out, "]\n");
}

/* ---- weak points ---- */

static void warn_of_number(zk_buffer_t *out, const zk_server_list_t *list)
{
    int32_t voters = list->voters_count;

    if (voters == 1)
        zk_buffer_printf(out, "warning: there is only one voter; without it nothing is served\n");
    else if (voters == 2)
        zk_buffer_printf(out, "warning: two voters need each other; add a third, or remove one\n");
    else if (voters % 2 == 0)
        zk_buffer_printf(out,
                         "warning: %d voters survive the loss of %d, as %d do; add one or remove "
                         "one\n",
                         voters, (voters - 1) / 2, voters - 1);
}

/* Voters that serve, against the quorum that they need. */
static void warn_of_missing(zk_buffer_t *out, const zk_server_list_t *list,
                            const zk_member_answer_t *answers)
{
    int32_t serving = 0;
    int32_t i;

    for (i = 0; i < list->count; i++)
        serving += !list->members[i].is_observer && answers[i].mode != NULL ? 1 : 0;
    if (serving == list->voters_count)
        return;
    zk_buffer_printf(
        out, "warning: %d of %d voters serve%s\n", serving, list->voters_count,
        serving == list->voters_count / 2 + 1 ? "; if another one fails, nothing is served" : "");
}

static int32_t count_voters_at(const zk_server_list_t *list, const char *host)
{
    int32_t count = 0;
    int32_t i;

    for (i = 0; i < list->voters_count; i++)
        count += strcmp(list->voters[i]->addresses[0].host, host) == 0 ? 1 : 0;
    return count;
}

static void warn_of_host(zk_buffer_t *out, const zk_server_list_t *list)
{
    int32_t voters = list->voters_count;
    int32_t i;

    for (i = 0; voters > 1 && i < voters; i++) {
        const char *host = list->voters[i]->addresses[0].host;
        int32_t there = count_voters_at(list, host);

        if (there == 1 || voters - there > voters / 2) /* the others are a majority */
            continue;
        if (there == voters)
            zk_buffer_printf(out, "warning: all voters are on %s\n", host);
        else
            zk_buffer_printf(out,
                             "warning: %d of %d voters are on %s; without it nothing is served\n",
                             there, voters, host);
        return;
    }
}

/* Could all voters be asked? */
static bool knows_addresses(const zk_server_list_t *list, const zk_member_answer_t *answers)
{
    int32_t i;

    for (i = 0; i < list->count; i++)
        if (!list->members[i].is_observer && answers[i].address == NULL)
            return false;
    return true;
}

void zk_cli_warn_of_members(zk_buffer_t *out, const zk_server_list_t *list,
                            const zk_member_answer_t *answers)
{
    bool is_complete = knows_addresses(list, answers);

    if (is_complete && find_leader(list, answers) == NULL)
        zk_buffer_printf(out, "warning: no server that could be reached leads\n");
    if (list->is_hierarchical) /* a majority of servers is no quorum then */
        return;
    if (is_complete)
        warn_of_missing(out, list, answers);
    warn_of_number(out, list);
    warn_of_host(out, list);
}
