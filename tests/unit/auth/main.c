/* main.c -- runs the tests of the module auth, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_digest;
extern const zk_test_suite_t suite_identities;
extern const zk_test_suite_t suite_ip;
extern const zk_test_suite_t suite_rate_rule;
extern const zk_test_suite_t suite_sasl;
extern const zk_test_suite_t suite_scheme;
extern const zk_test_suite_t suite_subtree_rules;
extern const zk_test_suite_t suite_subtree_verdict;
extern const zk_test_suite_t suite_x509;

int main(int argc, const char *const *argv)
{
    const zk_test_suite_t *const suites[] = {
        &suite_digest, &suite_identities, &suite_ip, &suite_rate_rule, &suite_sasl, &suite_scheme,
        &suite_subtree_rules, &suite_subtree_verdict, &suite_x509, NULL};

    return zk_test_run(argc, argv, suites);
}
