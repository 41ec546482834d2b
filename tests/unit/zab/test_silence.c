/* test_silence.c -- tests which answers let a follower leave a silent leader.  tests/sim has whole ensembles. */
#include "lib/zk_test.h"

#include "cluster.h"
#include "zab/heartbeat.h"

enum { TIMEOUT_MS = 500, LEADER = 5, EPOCH = 1 };

static zk_zab_t *suspended[CLUSTER_SERVERS_MAX];

/* Five voters serve; then all but server 1 are suspended, so that the test can answer in their place. */
static void setup(void)
{
    int64_t sid;

    cluster_setup();
    for (sid = 1; sid <= LEADER; sid++) {
        zk_zab_options_t *options = cluster_add(sid, LEADER);

        options->leader_timeout_ms = TIMEOUT_MS;
        options->sync_limit = 20;
    }
    for (sid = 1; sid <= LEADER; sid++)
        cluster_start(sid);
    cluster_run(1000);
    for (sid = 2; sid <= LEADER; sid++) {
        suspended[sid] = cluster_servers[sid].zab;
        cluster_servers[sid].zab = NULL;
    }
}

static void teardown(void)
{
    int64_t sid;

    for (sid = 2; sid <= LEADER; sid++)
        cluster_servers[sid].zab = suspended[sid];
    cluster_teardown();
}

static bool stays(void)
{
    return zk_zab_is_serving(cluster_servers[1].zab) && cluster_servers[1].stops == 0;
}

static void looks(int64_t sid)
{
    cluster_vote(sid, 1, ZK_SERVER_LOOKING, sid, 0, EPOCH);
}

static void without_answers_a_follower_stays_until_sync_limit(void)
{
    cluster_run(19 * CLUSTER_TICK_MS);
    CU_ASSERT_TRUE(stays());
    cluster_run(2 * CLUSTER_TICK_MS);
    CU_ASSERT_FALSE(stays());
}

static void only_answers_count_that_come_while_it_misses_the_leader(void)
{
    looks(2);
    looks(3);
    cluster_run(TIMEOUT_MS + 20);
    looks(2);
    CU_ASSERT_TRUE(stays());
    looks(3);
    CU_ASSERT_FALSE(stays());
}

static void an_agreement_ends_with_time_or_with_another_answer(void)
{
    cluster_run(TIMEOUT_MS + 20);
    looks(2);
    cluster_run(TIMEOUT_MS + 20);
    looks(3);
    cluster_vote(3, 1, ZK_SERVER_FOLLOWING, LEADER, 0, EPOCH);
    looks(4);
    CU_ASSERT_TRUE(stays());
}

static void a_voter_without_a_state_or_of_an_earlier_leader_does_not_agree(void)
{
    cluster_run(TIMEOUT_MS + 20);
    looks(2);
    cluster_vote(3, 1, ZK_SERVER_LOOKING, 3, -1, 0);
    cluster_vote(4, 1, ZK_SERVER_FOLLOWING, 3, 0, EPOCH - 1);
    cluster_vote(6, 1, ZK_SERVER_LOOKING, 3, 0, EPOCH);
    CU_ASSERT_TRUE(stays());
}

static void voters_of_a_later_leader_agree(void)
{
    cluster_run(TIMEOUT_MS + 20);
    cluster_vote(2, 1, ZK_SERVER_FOLLOWING, 4, 0, EPOCH + 1);
    cluster_vote(4, 1, ZK_SERVER_LEADING, 4, 0, EPOCH + 1);
    CU_ASSERT_FALSE(stays());
}

static void an_answer_of_the_leader_ends_the_question(void)
{
    cluster_run(TIMEOUT_MS + 20);
    looks(2);
    cluster_vote(LEADER, 1, ZK_SERVER_LEADING, LEADER, 0, EPOCH);
    looks(3);
    looks(4);
    CU_ASSERT_TRUE(stays());
}

static void a_pause_that_the_leader_has_announced_is_no_silence(void)
{
    int64_t sid;

    for (sid = 2; sid <= LEADER; sid++)
        cluster_servers[sid].zab = suspended[sid];
    zk_heartbeat_allow_pause(suspended[LEADER], 4 * TIMEOUT_MS);
    cluster_run(TIMEOUT_MS);
    cluster_servers[LEADER].zab = NULL;
    cluster_run(3 * TIMEOUT_MS);
    CU_ASSERT_TRUE(stays());
    cluster_run(3 * TIMEOUT_MS);
    CU_ASSERT_FALSE(stays());
}

static const zk_test_t tests[] = {
    {"without answers a follower stays until syncLimit", without_answers_a_follower_stays_until_sync_limit},
    {"only answers count that come while it misses the leader",
     only_answers_count_that_come_while_it_misses_the_leader},
    {"an agreement ends with time, or with another answer", an_agreement_ends_with_time_or_with_another_answer},
    {"a voter without a state, or of an earlier leader, does not agree",
     a_voter_without_a_state_or_of_an_earlier_leader_does_not_agree},
    {"voters of a later leader agree", voters_of_a_later_leader_agree},
    {"an answer of the leader ends the question", an_answer_of_the_leader_ends_the_question},
    {"a pause that the leader has announced is no silence", a_pause_that_the_leader_has_announced_is_no_silence},
    {NULL, NULL},
};

ZK_TEST_SUITE(suite_silence, "zab/silence", tests, setup, teardown);
