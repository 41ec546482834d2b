/* main.c -- runs the tests of the module sasl, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_acceptor, suite_credentials, suite_initiator, suite_jaas,
    suite_pattern, suite_rules, suite_scram;

/* The library of Kerberos 1.20 keeps the name of a key that it has not found. */
const char *__lsan_default_suppressions(void);
const char *__lsan_default_suppressions(void)
{
    return "leak:krb5_copy_principal\n";
}

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_jaas, &suite_credentials, &suite_acceptor, &suite_rules, &suite_initiator, &suite_scram,
#ifndef ZK_TEST_WITHOUT_KERBEROS
        &suite_pattern,
#endif
        NULL};

    return zk_test_run(argc, argv, suites);
}
