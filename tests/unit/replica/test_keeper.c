/* test_keeper.c -- tests Keeper's flags and checkStat in an ensemble with members of an earlier release.
 *
 * Such a member is simulated by removing ZK_ZAB_FEATURE_CHECK_STAT from the offers on its links. */
#include "ensemble.h"

#include <string.h>

enum { VOTERS = 3, SID_AT = 16, FEATURES_AT = SID_AT + 21, NOBODY = -1, EVERYBODY = -2 };
enum { BASIC_FLAGS = 0xf800, ALL_FLAGS = 0xfbac };

static int old_member, checks_forwarded;

static void act_as_old_release(uint8_t *packet, size_t size)
{
    uint32_t type = zk_get_u32(packet);

    if (type == ZK_PACKET_REQUEST && size > SID_AT + 16 + ZK_STAT_BYTES)
        checks_forwarded++;
    if (type == ZK_PACKET_FOLLOWERINFO &&
        (old_member == EVERYBODY || (int64_t)zk_get_u64(packet + SID_AT) == old_member + 1))
        zk_put_u32(packet + FEATURES_AT, zk_get_u32(packet + FEATURES_AT) & ~(uint32_t)ZK_ZAB_FEATURE_CHECK_STAT);
}

static void start(int old)
{
    ensemble_options()->has_keeper_extensions = true;
    ensemble_options()->extended_types_enabled = true;
    old_member = old;
    checks_forwarded = 0;
    ensemble_tamper(act_as_old_release);
    ensemble_start_all();
}

static void expect_flags(int flags)
{
    ensemble_run(500);
    for (int member = 0; member < VOTERS; member++)
        if (ensemble_is_up(member)) {
            answer_t answer = ensemble_client_get(ensemble_client_connect(member), ZK_KEEPER_FLAGS_PATH);

            CU_ASSERT_EQUAL_FATAL(answer.err, ZK_CODE_OK);
            CU_ASSERT_EQUAL(answer.body[4] << 8 | answer.body[5], flags);
        }
}

/* Send a checkStat that any stat passes to MEMBER.  Returns whether it succeeds; otherwise the connection is closed. */
static bool check_stat(int member, bool in_multi)
{
    ensemble_client_t *client = ensemble_client_connect(member);
    zk_buffer_t body = ZK_BUFFER_INIT;
    answer_t answer;

    if (in_multi)
        zk_multi_header_encode(&body, ZK_OP_CHECK_STAT, false, -1);
    zk_write_str(&body, zk_str("/"));
    memset(zk_buffer_extend(&body, 4 + ZK_STAT_BYTES), 0xff, 4 + ZK_STAT_BYTES);
    if (in_multi)
        zk_multi_end_encode(&body);
    ensemble_client_post_raw(client, in_multi ? ZK_OP_MULTI : ZK_OP_CHECK_STAT, body.data, zk_buffer_size(&body));
    zk_buffer_free(&body);
    ensemble_move();
    answer = ensemble_client_next(client);
    CU_ASSERT_TRUE(answer.present ? answer.err == ZK_CODE_OK : ensemble_client_is_closed(client));
    return answer.present;
}

static void the_later_flags_need_every_voter(void)
{
    int follower;

    start(NOBODY);
    follower = ensemble_follower(0);
    expect_flags(ALL_FLAGS);
    CU_ASSERT_TRUE(check_stat(follower, false) && check_stat(follower, true));
    CU_ASSERT_EQUAL(checks_forwarded, 2);
    for (int is_old = 1; is_old >= 0; is_old--) {
        ensemble_stop(follower);
        expect_flags(is_old ? ALL_FLAGS : BASIC_FLAGS); /* its last known state counts */
        old_member = is_old ? follower : NOBODY;
        ensemble_start(follower);
        CU_ASSERT_TRUE_FATAL(ensemble_settle(VOTERS));
        expect_flags(is_old ? BASIC_FLAGS : ALL_FLAGS);
    }
}

static void the_next_leader_knows_the_state_of_the_previous_one(void)
{
    start(NOBODY);
    expect_flags(ALL_FLAGS);
    ensemble_stop(ensemble_leader());
    CU_ASSERT_TRUE_FATAL(ensemble_settle(VOTERS - 1));
    expect_flags(ALL_FLAGS);
}

static void an_old_leader_gets_no_check_stat(void)
{
    start(EVERYBODY);
    expect_flags(BASIC_FLAGS);
    CU_ASSERT_FALSE(check_stat(ensemble_follower(0), false));
    CU_ASSERT_FALSE(check_stat(ensemble_follower(0), true));
    CU_ASSERT_EQUAL(checks_forwarded, 0);
}

static const zk_test_t tests[] = {
    {"the later flags need every voter", the_later_flags_need_every_voter},
    {"the next leader knows the state of the previous one", the_next_leader_knows_the_state_of_the_previous_one},
    {"an old leader gets no checkStat", an_old_leader_gets_no_check_stat},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_keeper, "replica/keeper", tests, ensemble_begin_three, ensemble_end);
