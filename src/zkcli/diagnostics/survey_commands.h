/* survey_commands.h -- declares what the commands share that ask all members. */
#ifndef ZK_ZKCLI_DIAGNOSTICS_SURVEY_COMMANDS_H
#define ZK_ZKCLI_DIAGNOSTICS_SURVEY_COMMANDS_H

#include "cli/options.h"
#include "survey/survey.h"
#include "zkcli/shell/shell.h"

/* The session of SHELL; results are valid until the command ends. */
zk_survey_asker_t zk_cli_asker(zk_shell_t *shell);

/* Print why a survey about PATH (NULL: none) has failed with CODE; returns the exit code. */
int zk_cli_survey_failed(zk_shell_t *shell, int32_t code, const char *path);

/* Print a warning for each member whose answer is missing. */
void zk_cli_report_missing(zk_shell_t *shell, const zk_survey_t *survey);

/* Set *CHOICE to the place in NAMES of the value of OPTION, if that was given.  False after printing an error. */
bool zk_cli_take_choice(zk_shell_t *shell, const zk_arguments_t *arguments, const char *option,
                        const char *const *names, int32_t *choice);

#endif
