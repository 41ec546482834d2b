/* main.c -- runs the tests of the module libpaddock, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_session, suite_watching, suite_plain, suite_secure,
    suite_api_children, suite_api_feed, suite_drop_in;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_plain,  &suite_session,  &suite_watching,
                                                    &suite_secure, &suite_api_children,
                                                    &suite_api_feed, &suite_drop_in, NULL};

    return zk_test_run(argc, argv, suites);
}
