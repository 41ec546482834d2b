/* main.c -- runs the tests of the module peer, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_hello, suite_packet_scan, suite_snapshot_stream, suite_election,
    suite_election_layer, suite_learner, suite_learner_layer, suite_address_check, suite_identity,
    suite_login, suite_principal, suite_hostnames;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_hello,          &suite_packet_scan, &suite_snapshot_stream, &suite_election,
        &suite_election_layer, &suite_learner,     &suite_learner_layer,   &suite_address_check,
        &suite_identity,       &suite_login,       &suite_principal,       &suite_hostnames,
        NULL};

    return zk_test_run(argc, argv, suites);
}
