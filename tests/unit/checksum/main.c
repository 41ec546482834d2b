/* main.c -- runs the tests of the module checksum, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_checksum;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_checksum, NULL};

    return zk_test_run(argc, argv, suites);
}
