/* main.c -- runs the tests of the module history, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_files, suite_reader, suite_times, suite_past, suite_change;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_files, &suite_reader, &suite_times,
                                                    &suite_past,  &suite_change, NULL};

    return zk_test_run(argc, argv, suites);
}
