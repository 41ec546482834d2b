/* main.c -- runs the tests of the module console, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_history, suite_names;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_history, &suite_names, NULL};

    return zk_test_run(argc, argv, suites);
}
