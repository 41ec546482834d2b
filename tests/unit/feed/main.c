/* main.c -- runs the tests of the module feed, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_batch;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_batch, NULL};

    return zk_test_run(argc, argv, suites);
}
