/* main.c -- runs the tests of the module gzip, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_gzip;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_gzip, NULL};

    return zk_test_run(argc, argv, suites);
}
