/* main.c -- runs the tests of the module http, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_guard, suite_request, suite_server, suite_exchange;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_guard, &suite_request, &suite_server,
                                                    &suite_exchange, NULL};

    return zk_test_run(argc, argv, suites);
}
