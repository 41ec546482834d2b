/* main.c -- runs the tests of the survey module. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_health;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_health, NULL};

    return zk_test_run(argc, argv, suites);
}
