/* main.c -- runs the tests of the module audit, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_event, suite_line, suite_writers;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_event, &suite_line, &suite_writers, NULL};

    return zk_test_run(argc, argv, suites);
}
