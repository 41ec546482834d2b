/* main.c -- runs the tests of the module config, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_check, suite_compare, suite_config, suite_file, suite_idle,
    suite_keys, suite_metrics_provider, suite_path, suite_print, suite_quorum_sasl,
    suite_quorum_tls, suite_sasl, suite_save, suite_servers, suite_show, suite_support, suite_tls,
    suite_value;
extern const zk_test_suite_t suite_client, suite_java_options, suite_jmx_exporter, suite_log, suite_survey,
    suite_ignored, suite_java_properties, suite_pasted, suite_rate_limits, suite_unapplied;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {&suite_check,
                                                    &suite_compare,
                                                    &suite_config,
                                                    &suite_file,
                                                    &suite_idle,
                                                    &suite_keys,
                                                    &suite_metrics_provider,
                                                    &suite_pasted,
                                                    &suite_path,
                                                    &suite_print,
                                                    &suite_quorum_sasl,
                                                    &suite_quorum_tls,
                                                    &suite_ignored,
                                                    &suite_rate_limits,
                                                    &suite_sasl,
                                                    &suite_save,
                                                    &suite_servers,
                                                    &suite_show,
                                                    &suite_support,
                                                    &suite_tls,
                                                    &suite_value,
                                                    &suite_client,
                                                    &suite_java_options,
                                                    &suite_java_properties,
                                                    &suite_jmx_exporter,
                                                    &suite_log,
                                                    &suite_survey,
                                                    &suite_unapplied,
                                                    NULL};

    return zk_test_run(argc, argv, suites);
}
