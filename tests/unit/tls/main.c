/* main.c -- runs the tests of the module tls, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_tls, suite_names, suite_rules, suite_stores, suite_layer,
    suite_revocation, suite_trust, suite_signer;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_tls,    &suite_names,  &suite_rules,
                                                    &suite_stores, &suite_layer,  &suite_revocation,
                                                    &suite_trust,  &suite_signer, NULL};

    return zk_test_run(argc, argv, suites);
}
