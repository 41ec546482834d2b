/* past.h -- finds the data that a znode had at an earlier moment, for `get --at`. */
#ifndef ZK_ZKCLI_HISTORY_PAST_H
#define ZK_ZKCLI_HISTORY_PAST_H

#include "zkcli/shell/shell.h"

/* A moment of the past: a zxid, or a time if `zxid` is negative. */
typedef struct zk_cli_moment {
    int64_t zxid;
    int64_t time_ms;
} zk_cli_moment_t;

/* Read TEXT as zk_moment_read does.  False after printing an error that names OPTION; also for a time of the future. */
bool zk_cli_take_moment(zk_shell_t *shell, const char *option, const char *text,
                        zk_cli_moment_t *moment);

/* Is a change of ZXID at TIME_MS after MOMENT? */
bool zk_cli_is_after(const zk_cli_moment_t *moment, int64_t zxid, int64_t time_ms);

/* *DATA, in the shell's arena, is what PATH held at the moment TEXT, by the log of the server.  Else returns an exit
 * code other than OK, after printing why. */
int zk_cli_find_past(zk_shell_t *shell, const char *path, const char *text, zk_str_t *data);

#endif
