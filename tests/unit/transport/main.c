/* main.c -- runs the tests of the module transport, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_stream, suite_proof, suite_wait, suite_listener, suite_resolver, suite_lookup_cache,
    suite_relay, suite_relay_loan, suite_poll, suite_outbox, suite_dialer;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_stream,   &suite_proof, &suite_wait, &suite_listener, &suite_relay_loan,
        &suite_resolver, &suite_lookup_cache, &suite_relay, &suite_poll, &suite_outbox, &suite_dialer, NULL};

    return zk_test_run(argc, argv, suites);
}
