/* main.c -- runs the tests of the module admin, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_command, suite_environment, suite_fourlw, suite_fourlw_dump,
    suite_inquiry, suite_http_inquiry, suite_metrics, suite_prometheus;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_command, &suite_environment, &suite_fourlw, &suite_fourlw_dump, &suite_inquiry,
#ifndef ZK_TEST_WITHOUT_HTTP
        &suite_http_inquiry,
#endif
        &suite_metrics, &suite_prometheus, NULL};

    return zk_test_run(argc, argv, suites);
}
