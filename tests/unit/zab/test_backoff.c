/* test_backoff.c -- tests how the leader timeout grows after a fast failover, and when it falls again. */
#include "lib/zk_test.h"

#include "zab/backoff.h"

enum { LEADER = 3, LIMIT_MS = 10000, LEFT_MS = 50000, MINUTE_MS = 60000 };

static zk_backoff_t backoff;

static void setup(void)
{
    backoff = (zk_backoff_t){0};
    zk_backoff_leave(&backoff, LEADER, 500, LIMIT_MS, LEFT_MS);
}

static void a_leader_that_stays_away_causes_a_backoff_for_one_sync_limit(void)
{
    zk_backoff_heard(&backoff, LEADER - 1, LEFT_MS + 100);
    CU_ASSERT_EQUAL(zk_backoff_timeout_ms(&backoff, LEFT_MS + LIMIT_MS - 1), LIMIT_MS);
    zk_backoff_heard(&backoff, LEADER, LEFT_MS + LIMIT_MS);
    zk_backoff_extend(&backoff, LEFT_MS + LIMIT_MS);
    CU_ASSERT_EQUAL(zk_backoff_timeout_ms(&backoff, LEFT_MS + LIMIT_MS), 0);
}

static void a_stall_is_remembered_for_ten_minutes_after_the_last_one(void)
{
    zk_backoff_heard(&backoff, LEADER, LEFT_MS + 400);
    zk_backoff_heard(&backoff, LEADER, LEFT_MS + 2000);
    zk_backoff_extend(&backoff, LEFT_MS + 9 * MINUTE_MS);
    CU_ASSERT_EQUAL(zk_backoff_timeout_ms(&backoff, LEFT_MS + 18 * MINUTE_MS), 1800);
    CU_ASSERT_EQUAL(zk_backoff_timeout_ms(&backoff, LEFT_MS + 19 * MINUTE_MS), 0);
}

static void the_timeout_never_exceeds_sync_limit(void)
{
    zk_backoff_heard(&backoff, LEADER, LEFT_MS + 8000);
    CU_ASSERT_EQUAL(zk_backoff_timeout_ms(&backoff, LEFT_MS + MINUTE_MS), LIMIT_MS);
}

static const zk_test_t tests[] = {
    {"a leader that stays away causes a backoff for one syncLimit",
     a_leader_that_stays_away_causes_a_backoff_for_one_sync_limit},
    {"a stall is remembered for ten minutes after the last one",
     a_stall_is_remembered_for_ten_minutes_after_the_last_one},
    {"the timeout never exceeds syncLimit", the_timeout_never_exceeds_sync_limit},
    {NULL, NULL},
};

ZK_TEST_SUITE(suite_backoff, "zab/backoff", tests, setup, NULL);
