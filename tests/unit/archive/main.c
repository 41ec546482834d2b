/* main.c -- runs the tests of the module archive, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_claim;
extern const zk_test_suite_t suite_archive, suite_copy, suite_expire, suite_place, suite_plan,
    suite_records;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_archive, &suite_claim, &suite_copy,    &suite_expire, &suite_place,
        &suite_plan,    &suite_records, NULL};

    return zk_test_run(argc, argv, suites);
}
