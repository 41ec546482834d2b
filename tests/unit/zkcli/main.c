/* main.c -- runs the tests of the module zkcli, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_words, suite_dialect, suite_print, suite_commands,
    suite_quota, suite_shell, suite_line, suite_choices, suite_history, suite_spelling,
    suite_tools, suite_backup_retention;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_words,     &suite_dialect,  &suite_print,    &suite_commands,
        &suite_quota,         &suite_shell,    &suite_line,     &suite_choices,
        &suite_history,       &suite_spelling,     &suite_tools,    &suite_backup_retention,
        NULL};

    return zk_test_run(argc, argv, suites);
}
