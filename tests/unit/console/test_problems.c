/* test_problems.c -- tests which problems the console finds in an ensemble, and how bad it says they are. */
#include "console/console_internal.h"

#include <string.h>

#include "lib/json.h"
#include "lib/zk_test.h"

static zk_console_t console;
static zk_console_server_t server;
static zk_console_ensemble_t ensemble;

/* Three voters that serve, of which the first leads. */
static void setup(void)
{
    memset(&console, 0, sizeof(console));
    memset(&ensemble, 0, sizeof(ensemble));
    (void)apr_thread_mutex_create(&console.lock, APR_THREAD_MUTEX_DEFAULT, zk_test_pool());
    console.config = zk_config_create(zk_test_pool());
    server = (zk_console_server_t){.is_member = true,
                                   .is_serving = true,
                                   .disk_free_bytes = INT64_C(1) << 40,
                                   .disk_full_in_ms = -1,
                                   .voters_heard = 3};
    ensemble.count = ensemble.voters = 3;
    for (int32_t i = 0; i < 3; i++)
        ensemble.members[i] = (zk_console_member_t){.sid = i + 1,
                                                    .host = "zk",
                                                    .port = 2181,
                                                    .is_self = i == 0,
                                                    .is_voter = true,
                                                    .has_answered = true,
                                                    .zxid = INT64_C(0x500002000)};
    strcpy(ensemble.members[0].mode, "leader");
}

static const zk_json_t *find_problems(void)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    zk_json_writer_t json;
    const zk_json_t *answer;

    zk_json_begin(&json, &out);
    zk_json_open_object(&json, NULL);
    zk_console_write_problems(&console, &server, &ensemble, &json);
    zk_json_close(&json);
    answer =
        zk_json_parse((const char *)zk_buffer_bytes(&out), zk_buffer_size(&out), zk_test_pool());
    zk_buffer_free(&out);
    CU_ASSERT_PTR_NOT_NULL_FATAL(answer);
    return zk_json_get(answer, "problems");
}

/* Is there a problem of LEVEL whose title has WORDS, and whose help is not empty? */
static bool is_told(const char *level, const char *words)
{
    for (const zk_json_t *one = find_problems()->first; one != NULL; one = one->next)
        if (strcmp(zk_json_get(one, "level")->text, level) == 0 &&
            strstr(zk_json_get(one, "title")->text, words) != NULL)
            return zk_json_get(one, "help")->length > 0;
    return false;
}

static void a_healthy_ensemble_has_none(void)
{
    CU_ASSERT_EQUAL(find_problems()->count, 0);
}

static void a_lost_voter_puts_the_quorum_at_risk(void)
{
    ensemble.members[2].has_answered = false;
    CU_ASSERT_TRUE(is_told("bad", "Quorum at risk: 2 of 3 voters serve"));
    CU_ASSERT_TRUE(is_told("warn", "Server 3 (zk) does not answer"));
}

static void a_server_that_cannot_be_asked_is_unknown_and_not_lost(void)
{
    ensemble.members[2].has_answered = false;
    ensemble.members[2].port = 0;
    CU_ASSERT_EQUAL(find_problems()->count, 1);
    CU_ASSERT_TRUE(is_told("warn", "The state of server 3 (zk) is unknown"));
}

static void without_a_quorum_nothing_can_be_written(void)
{
    server.is_serving = false;
    server.voters_heard = 1;
    CU_ASSERT_TRUE(is_told("bad", "No quorum: 1 of 3 voters are heard, 2 are needed"));
}

static void an_even_number_of_voters_is_named(void)
{
    ensemble.count = ensemble.voters = 2;
    CU_ASSERT_TRUE(is_told("warn", "Two voters need each other"));
}

static void a_member_far_behind_the_leader_is_named(void)
{
    ensemble.members[1].zxid -= 1000;
    CU_ASSERT_EQUAL(find_problems()->count, 0);
    ensemble.members[1].zxid--;
    CU_ASSERT_TRUE(is_told("warn", "Server 2 is 1001 changes behind the leader"));
}

static void different_lists_of_servers_are_named(void)
{
    strcpy(ensemble.members[0].servers, "aa");
    strcpy(ensemble.members[2].servers, "aa");
    CU_ASSERT_EQUAL(find_problems()->count, 0);
    strcpy(ensemble.members[2].servers, "ab");
    CU_ASSERT_TRUE(is_told("bad", "Servers 1 and 3 have different lists"));
}

static void a_disk_that_fills_up_is_named_in_time(void)
{
    server.disk_full_in_ms = INT64_C(13) * 3600 * 1000;
    CU_ASSERT_EQUAL(find_problems()->count, 0);
    server.disk_full_in_ms = INT64_C(3) * 3600 * 1000;
    CU_ASSERT_TRUE(is_told("warn", "full within 4 h"));
    server.disk_full_in_ms = 60 * 1000;
    CU_ASSERT_TRUE(is_told("bad", "full within 1 h"));
}

static bool is_advised(const char *words)
{
    return strstr(zk_json_get(find_problems()->first, "help")->text, words) != NULL;
}

static void advice_on_the_disk_is_what_is_not_done_yet(void)
{
    zk_config_t *config = zk_config_create(zk_test_pool());

    console.config = config;
    server.disk_full_in_ms = 60 * 1000;
    CU_ASSERT_FALSE(is_advised("autopurge"));
    config->snap_retain_count = 50;
    CU_ASSERT_TRUE(is_advised("autopurge.snapRetainCount"));
    server.archive_waiting_logs = 9;
    CU_ASSERT_TRUE(is_advised("archive"));
    config->purge_interval_ms = 0;
    CU_ASSERT_TRUE(is_advised("autopurge.purgeInterval"));
}

static void a_slow_disk_is_named_by_the_mean_of_the_last_minutes(void)
{
    for (int i = 0; i < 40; i++) /* the first ten are too old */
        console.samples[console.samples_count++].sync_us = i < 10 ? 9000000 : 50000;
    CU_ASSERT_EQUAL(find_problems()->count, 0);
    for (int i = 0; i < 30; i++)
        console.samples[console.samples_count++].sync_us = 200000;
    CU_ASSERT_TRUE(is_told("warn", "a sync takes 200 ms"));
}

static void a_server_that_runs_alone_has_no_problem_with_others(void)
{
    server.is_member = false;
    ensemble.members[2].has_answered = false;
    CU_ASSERT_EQUAL(find_problems()->count, 0);
}

static const zk_test_t tests[] = {
    {"a healthy ensemble has none", a_healthy_ensemble_has_none},
    {"a lost voter puts the quorum at risk", a_lost_voter_puts_the_quorum_at_risk},
    {"a server that cannot be asked is unknown and not lost",
     a_server_that_cannot_be_asked_is_unknown_and_not_lost},
    {"without a quorum nothing can be written", without_a_quorum_nothing_can_be_written},
    {"an even number of voters is named", an_even_number_of_voters_is_named},
    {"a member far behind the leader is named", a_member_far_behind_the_leader_is_named},
    {"different lists of servers are named", different_lists_of_servers_are_named},
    {"a disk that fills up is named in time", a_disk_that_fills_up_is_named_in_time},
    {"advice on the disk is what is not done yet", advice_on_the_disk_is_what_is_not_done_yet},
    {"a slow disk is named by the mean of the last minutes",
     a_slow_disk_is_named_by_the_mean_of_the_last_minutes},
    {"a server that runs alone has no problem with others",
     a_server_that_runs_alone_has_no_problem_with_others},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_problems, "console/problems", tests, setup, NULL);
