/* main.c -- runs the tests of the module client, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_addresses, suite_lookup, suite_ask, suite_balance, suite_hosts, suite_path,
    suite_watches, suite_handle, suite_handle_layer, suite_login, suite_feed;
extern const zk_test_suite_t suite_contacts, suite_lock;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_addresses, &suite_lookup, &suite_ask,    &suite_balance,      &suite_hosts, &suite_path,
        &suite_watches,   &suite_handle, &suite_handle_layer, &suite_login, &suite_feed,
        &suite_contacts,  &suite_lock,   NULL};

    return zk_test_run(argc, argv, suites);
}
