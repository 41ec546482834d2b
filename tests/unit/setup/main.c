/* main.c -- runs the tests of the Windows setup's helper (installer/win/helper), a suite per
 * file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_files, suite_setup_data, suite_setup_properties;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_files, &suite_setup_data, &suite_setup_properties, NULL};

    return zk_test_run(argc, argv, suites);
}
