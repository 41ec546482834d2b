/* main.c -- runs the tests of the functions that only POSIX systems have, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_privacy, suite_process, suite_service, suite_summer_time, suite_suspend, suite_file;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_privacy, &suite_process, &suite_service,
                                                    &suite_summer_time, &suite_suspend, &suite_file, NULL};

    return zk_test_run(argc, argv, suites);
}
