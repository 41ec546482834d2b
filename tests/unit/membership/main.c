/* main.c -- runs the tests of the module membership, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_change, suite_client_ports, suite_parse, suite_print, suite_quorum,
    suite_server_list, suite_voters;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_server_list, &suite_parse,  &suite_print, &suite_quorum,
        &suite_change,      &suite_voters, &suite_client_ports, NULL};

    return zk_test_run(argc, argv, suites);
}
