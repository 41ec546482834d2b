/* main.c -- runs the tests of the module zab, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_vote, suite_election, suite_zab, suite_packets, suite_learner,
    suite_leader, suite_sync, suite_reconfig, suite_lost_disks, suite_lacking, suite_learners,
    suite_handover, suite_heartbeat, suite_silence, suite_observer_master, suite_sole_voter, suite_backoff;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_vote,       &suite_election,
                                                    &suite_leader,     &suite_sync,
                                                    &suite_zab,        &suite_packets,
                                                    &suite_learner,    &suite_reconfig,
                                                    &suite_lost_disks, &suite_lacking,
                                                    &suite_learners,   &suite_observer_master,
                                                    &suite_handover,   &suite_heartbeat,
                                                    &suite_silence,    &suite_sole_voter,
                                                    &suite_backoff,    NULL};

    return zk_test_run(argc, argv, suites);
}
