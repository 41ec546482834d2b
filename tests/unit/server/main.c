/* main.c -- runs the tests of the module server, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_create, suite_disk_thread, suite_ensemble, suite_load,
    suite_manager, suite_server, suite_settings, suite_snapshot_thread, suite_space, suite_stopper,
    suite_banner, suite_java_warnings, suite_failure, suite_oracle, suite_certificates,
    suite_login_thread, suite_audit_log, suite_feed_thread, suite_backup_sender, suite_comparison, suite_worker,
    suite_health_report;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_create,
                                                    &suite_disk_thread,
                                                    &suite_ensemble,
                                                    &suite_load,
                                                    &suite_manager,
                                                    &suite_server,
                                                    &suite_settings,
                                                    &suite_snapshot_thread,
                                                    &suite_space,
                                                    &suite_health_report,
                                                    &suite_stopper,
                                                    &suite_banner,
                                                    &suite_java_warnings,
                                                    &suite_failure,
                                                    &suite_oracle,
                                                    &suite_certificates,
                                                    &suite_login_thread,
                                                    &suite_audit_log,
                                                    &suite_feed_thread,
                                                    &suite_comparison,
                                                    &suite_backup_sender,
                                                    &suite_worker,
                                                    NULL};

    return zk_test_run(argc, argv, suites);
}
