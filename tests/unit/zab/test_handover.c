/* test_handover.c -- tests how a leader passes its role on, and when it refuses to. */
#include "lib/zk_test.h"

#include "cluster.h"
#include "zab/handover.h"

#define ALL UINT32_MAX
#define BIT(sid) (UINT32_C(1) << (sid))

/* Start SERVERS, of which the last of the VOTERS leads.  KNOWING has the bits of those that offer handovers. */
static void start(int32_t servers, int32_t voters, uint32_t knowing)
{
    for (int64_t sid = 1; sid <= servers; sid++) {
        zk_zab_options_t *options = cluster_add(sid, voters);

        options->features = (knowing & BIT(sid)) != 0 ? ZK_ZAB_FEATURE_HANDOVER : 0;
        options->init_limit = options->sync_limit = 50; /* so that they decide nothing here */
        cluster_servers[sid].flushes = true;
    }
    for (int64_t sid = servers; sid >= 1; sid--)
        cluster_start(sid);
    cluster_run(5000);
    CU_ASSERT_EQUAL_FATAL(cluster_leader(), voters);
    cluster_propose(1);
    cluster_settle();
}

static zk_handover_view_t view_of(int64_t sid)
{
    return zk_handover_view(cluster_servers[sid].zab);
}

static zk_handover_refusal_t refusal(int64_t sid, int64_t successor)
{
    return zk_handover_refusal(cluster_servers[sid].zab, successor);
}

static bool serves(int64_t sid)
{
    return zk_zab_is_serving(cluster_servers[sid].zab);
}

ZK_TEST(the_named_voter_leads_without_time_passing)
{
    start(3, 3, ALL);
    cluster_hand_over(3, 1);
    CU_ASSERT_EQUAL(view_of(3).state, ZK_HANDOVER_UNDER_WAY);
    cluster_settle();
    CU_ASSERT_EQUAL(cluster_leader(), 1);
    CU_ASSERT_TRUE(serves(2) && serves(3));
    CU_ASSERT_TRUE(view_of(3).state == ZK_HANDOVER_LEFT && view_of(3).successor == 1 && view_of(3).number == 1);
    CU_ASSERT_EQUAL(view_of(1).state, ZK_HANDOVER_NONE);
}

ZK_TEST(proposals_under_way_are_kept_without_a_snapshot)
{
    start(3, 3, ALL);
    cluster_hand_over(3, 1);
    cluster_stall(1, 3, true);
    cluster_stall(2, 3, true);
    cluster_settle();
    cluster_stall(3, 1, true);
    cluster_propose(2);
    cluster_stall(1, 3, false);
    cluster_settle();
    CU_ASSERT_FALSE(serves(3) || cluster_has(1, 2));
    cluster_stall(2, 3, false);
    cluster_stall(3, 1, false);
    cluster_settle();
    CU_ASSERT_EQUAL(cluster_leader(), 1);
    CU_ASSERT_TRUE(cluster_has(1, 2) && cluster_agree(3));
    CU_ASSERT_EQUAL(cluster_servers[1].snapshots_sent, 0);
}

ZK_TEST(without_a_name_a_voter_that_lags_is_not_chosen)
{
    start(3, 3, ALL);
    cluster_hold_disk(2, true);
    cluster_propose(2);
    cluster_hand_over(3, ZK_HANDOVER_ANY);
    cluster_settle();
    CU_ASSERT_EQUAL(cluster_leader(), 1);
}

ZK_TEST(a_successor_that_is_not_ready_costs_no_pause)
{
    start(3, 3, ALL);
    cluster_hold_disk(1, true);
    cluster_propose(2);
    cluster_hand_over(3, 1);
    cluster_run(4900);
    CU_ASSERT_EQUAL(refusal(3, 2), ZK_HANDOVER_BUSY);
    cluster_run(200);
    CU_ASSERT_EQUAL(view_of(3).state, ZK_HANDOVER_GIVEN_UP);
    cluster_hold_disk(1, false);
    cluster_run(100);
    CU_ASSERT_TRUE(cluster_leader() == 3 && cluster_servers[3].stops == 0);
}

ZK_TEST(a_late_answer_does_not_count_for_the_next_handover)
{
    start(3, 3, ALL);
    cluster_stall(1, 3, true);
    cluster_hand_over(3, 1);
    cluster_run(5100);
    cluster_stall(3, 1, true);
    cluster_hand_over(3, 1);
    cluster_stall(1, 3, false);
    cluster_settle();
    CU_ASSERT_TRUE(view_of(3).state == ZK_HANDOVER_UNDER_WAY && view_of(3).number == 2);
}

/* Server 3 hands over to server 1, which does not receive HANDOVER.  Returns whether server 2 follows it already. */
static bool second_follows_early(void)
{
    cluster_hand_over(3, 1);
    cluster_stall(1, 3, true);
    cluster_settle();
    cluster_stall(3, 1, true);
    cluster_stall(1, 3, false);
    cluster_settle();
    CU_ASSERT_TRUE(serves(1) && !serves(2));
    return zk_zab_state(cluster_servers[2].zab) == ZK_SERVER_LOOKING || zk_zab_leader(cluster_servers[2].zab) == 1;
}

static void tell_second(int64_t sid, zk_server_state_t state, int64_t epoch)
{
    cluster_vote(sid, 2, state, sid, 0, epoch);
    cluster_settle();
}

ZK_TEST(an_announcement_may_arrive_before_the_handover)
{
    start(3, 3, ALL);
    tell_second(1, ZK_SERVER_LEADING, cluster_servers[2].current_epoch);
    CU_ASSERT_TRUE(second_follows_early());
}

ZK_TEST(a_claim_to_lead_in_an_earlier_epoch_is_no_announcement)
{
    start(3, 3, ALL);
    tell_second(1, ZK_SERVER_LEADING, cluster_servers[2].current_epoch - 1);
    CU_ASSERT_FALSE(second_follows_early());
}

ZK_TEST(a_claim_to_lead_in_an_earlier_epoch_replaces_no_announcement)
{
    start(4, 3, ALL);
    tell_second(1, ZK_SERVER_LEADING, cluster_servers[2].current_epoch);
    tell_second(4, ZK_SERVER_LEADING, cluster_servers[2].current_epoch - 1);
    CU_ASSERT_TRUE(second_follows_early());
}

ZK_TEST(a_claim_to_lead_ends_with_the_next_vote_of_its_sender)
{
    start(3, 3, ALL);
    tell_second(1, ZK_SERVER_LEADING, cluster_servers[2].current_epoch);
    tell_second(1, ZK_SERVER_LOOKING, cluster_servers[2].current_epoch);
    CU_ASSERT_FALSE(second_follows_early());
}

ZK_TEST(a_claim_to_lead_ends_when_another_leader_begins_an_epoch)
{
    int64_t epoch;

    start(3, 3, ALL);
    epoch = cluster_servers[2].current_epoch;
    cluster_hand_over(3, 1);
    cluster_settle();
    cluster_hold_disk(2, true);
    cluster_hand_over(1, 3);
    cluster_settle();
    CU_ASSERT_EQUAL_FATAL(cluster_servers[2].current_epoch, epoch + 1);
    tell_second(1, ZK_SERVER_LEADING, epoch + 1);
    cluster_hold_disk(2, false);
    cluster_settle();
    CU_ASSERT_TRUE(cluster_leader() == 3 && serves(2));
    CU_ASSERT_FALSE(second_follows_early());
}

ZK_TEST(refusals_name_their_reason)
{
    start(5, 4, ALL & ~BIT(2));
    CU_ASSERT_EQUAL(refusal(4, 1), ZK_HANDOVER_POSSIBLE);
    CU_ASSERT_EQUAL(refusal(1, 3), ZK_HANDOVER_NOT_LEADER);
    CU_ASSERT_EQUAL(refusal(4, 4), ZK_HANDOVER_LEADS_ALREADY);
    CU_ASSERT_EQUAL(refusal(4, 77), ZK_HANDOVER_UNKNOWN_SERVER);
    CU_ASSERT_EQUAL(refusal(4, 2), ZK_HANDOVER_UNSUPPORTED);
    cluster_crash(3);
    cluster_settle();
    CU_ASSERT_EQUAL(refusal(4, 3), ZK_HANDOVER_NOT_FOLLOWING);
    CU_ASSERT_EQUAL(refusal(4, 1), ZK_HANDOVER_UNSUPPORTED);
    CU_ASSERT_EQUAL(refusal(4, ZK_HANDOVER_ANY), ZK_HANDOVER_NO_QUORUM);
    cluster_hand_over(4, 1);
    CU_ASSERT_EQUAL(view_of(4).state, ZK_HANDOVER_NONE);
    for (int i = ZK_HANDOVER_POSSIBLE; i <= ZK_HANDOVER_NO_QUORUM; i++)
        CU_ASSERT_PTR_NOT_NULL(zk_handover_refusal_text((zk_handover_refusal_t)i));
}

ZK_TEST(a_voter_without_the_feature_gets_no_new_packet_and_joins)
{
    start(3, 3, ALL & ~BIT(2));
    cluster_hand_over(3, ZK_HANDOVER_ANY);
    cluster_settle();
    CU_ASSERT_EQUAL(cluster_leader(), 1);
    cluster_run(300);
    CU_ASSERT_TRUE(serves(2));
    CU_ASSERT_EQUAL(cluster_count(3, 2, ZK_PACKET_HANDOVER_ASK) + cluster_count(3, 2, ZK_PACKET_HANDOVER), 0);
}

ZK_TEST(among_voters_without_the_feature_the_leader_keeps_out_of_the_election)
{
    start(3, 3, BIT(3));
    cluster_hand_over(3, ZK_HANDOVER_ANY);
    cluster_run(500);
    CU_ASSERT_TRUE(cluster_leader() == 2 && serves(3));
    CU_ASSERT_TRUE(view_of(3).state == ZK_HANDOVER_LEFT && view_of(3).successor == ZK_HANDOVER_ANY);
}

/* Start three servers with the list TEXT, and return the leader. */
static int64_t start_with(const char *text, int64_t observer)
{
    for (int64_t sid = 1; sid <= 3; sid++) {
        zk_zab_options_t *options = cluster_add(sid, 3);

        options->servers = zk_test_servers(text);
        options->is_observer = sid == observer;
        options->features = ZK_ZAB_FEATURE_HANDOVER;
        options->reconfig_enabled = cluster_servers[sid].flushes = true;
        cluster_start(sid);
    }
    cluster_run(1000);
    return cluster_leader();
}

ZK_TEST(an_observer_cannot_lead_and_follows_the_successor_at_once)
{
    CU_ASSERT_EQUAL_FATAL(start_with("server.1=h:1:2:observer\nserver.2=h:3:4\nserver.3=h:5:6\n", 1), 3);
    CU_ASSERT_EQUAL(refusal(3, 1), ZK_HANDOVER_OBSERVER);
    cluster_hand_over(3, ZK_HANDOVER_ANY);
    cluster_settle();
    CU_ASSERT_TRUE(cluster_leader() == 2 && serves(1) && serves(3));
}

ZK_TEST(a_voter_without_weight_is_never_the_successor)
{
    CU_ASSERT_EQUAL_FATAL(start_with("server.1=h:1:2\nserver.2=h:3:4\nserver.3=h:5:6\ngroup.1=1:2:3\n"
                                     "weight.1=1\nweight.2=0\nweight.3=1\n",
                                     0),
                          3);
    CU_ASSERT_EQUAL(refusal(3, 2), ZK_HANDOVER_NO_WEIGHT);
    cluster_hand_over(3, ZK_HANDOVER_ANY);
    cluster_settle();
    CU_ASSERT_EQUAL(cluster_leader(), 1);
}

ZK_TEST(a_reconfiguration_ends_a_handover_and_does_not_prevent_later_ones)
{
    CU_ASSERT_EQUAL_FATAL(start_with("server.1=h:1:2\nserver.2=h:3:4\nserver.3=h:5:6\n", 0), 3);
    cluster_hand_over(3, 2);
    cluster_reconfigure("server.1=h:1:2:observer\nserver.2=h:3:4\nserver.3=h:5:6\n");
    CU_ASSERT_EQUAL(view_of(3).state, ZK_HANDOVER_GIVEN_UP);
    CU_ASSERT_EQUAL(refusal(3, 2), ZK_HANDOVER_RECONFIGURING);
    cluster_run(1000);
    cluster_hand_over(3, 2);
    cluster_settle();
    CU_ASSERT_EQUAL(cluster_leader(), 2);
}

ZK_TEST(a_stop_keeps_the_successor_that_was_named)
{
    start(3, 3, ALL);
    cluster_hand_over(3, 1);
    cluster_shut_down(3);
    CU_ASSERT_FALSE(cluster_servers[3].is_stopped);
    cluster_settle();
    CU_ASSERT_TRUE(cluster_servers[3].is_stopped && cluster_leader() == 1);
}

ZK_TEST(a_leader_that_the_others_need_stops_at_once)
{
    start(3, 3, ALL);
    cluster_crash(1);
    cluster_settle();
    cluster_shut_down(3);
    CU_ASSERT_TRUE(cluster_servers[3].is_stopped && view_of(3).state == ZK_HANDOVER_NONE);
}

ZK_TEST(servers_that_stop_together_wait_for_nothing)
{
    start(3, 3, ALL);
    for (int64_t sid = 3; sid >= 1; sid--)
        cluster_shut_down(sid);
    cluster_settle();
    CU_ASSERT_TRUE(cluster_servers[3].is_stopped);
}

ZK_TEST(a_packet_that_was_not_agreed_on_or_is_short_changes_nothing)
{
    start(3, 3, ALL & ~BIT(1));
    cluster_send(cluster_link(3, 1), 3, ZK_PACKET_HANDOVER, 0, zk_str_n("\0\0\0\0\0\0\0\2", 8));
    cluster_send(cluster_link(3, 2), 3, ZK_PACKET_HANDOVER, 0, zk_str_n("\0\2", 2));
    cluster_send(cluster_link(3, 2), 2, ZK_PACKET_HANDOVER_READY, 0, ZK_STR_NULL);
    cluster_run(100);
    CU_ASSERT_EQUAL(cluster_servers[1].stops + cluster_servers[2].stops + cluster_servers[3].stops, 0);
}

ZK_TEST_SUITE(suite_handover, "zab/handover", cluster_setup, cluster_teardown);
