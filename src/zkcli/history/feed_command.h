/* feed_command.h -- the changes below a path since a zxid, for the commands watch and history. */
#ifndef ZK_ZKCLI_HISTORY_FEED_COMMAND_H
#define ZK_ZKCLI_HISTORY_FEED_COMMAND_H

#include "zkcli/shell/shell.h"

/* Run `watch --from ZXID PATH`: print the changes since then, and go on with new ones. */
int zk_cli_follow_from(zk_shell_t *shell, const zk_arguments_t *arguments);

/* Run `history PATH`: print the changes that the server's log holds. */
int zk_cli_show_past(zk_shell_t *shell, const zk_arguments_t *arguments);

/* Read the options -n, a number of ITEMS, and -t; INT64_MAX stands for no limit.  False after printing an error. */
bool zk_cli_take_limits(int64_t *left, int64_t *until_ms, zk_shell_t *shell, const zk_arguments_t *arguments,
                        const char *items);

#endif
