/* main.c -- runs the tests of the module zktool, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_tool, suite_txnlog, suite_snapshot, suite_check, suite_cleanup,
    suite_compare, suite_java, suite_restore_damaged, suite_summary, suite_text, suite_certs,
    suite_history, suite_at, suite_recover, suite_backup;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_tool,     &suite_text,  &suite_txnlog,
        &suite_snapshot, &suite_check, &suite_cleanup,
        &suite_compare,  &suite_java,  &suite_restore_damaged,
        &suite_summary,  &suite_certs,
        &suite_history,  &suite_at,    &suite_recover,
        &suite_backup,   NULL};

    return zk_test_run(argc, argv, suites);
}
