/* failure.h -- tells the kinds of failure apart, for the exit codes of -q.
 *
 * A command returns upstream's exit code, which is 1 for nearly all failures and 0 for some.  It also notes the kind of
 * its failure here; with -q that becomes the exit code. */
#ifndef ZK_ZKCLI_FAILURE_H
#define ZK_ZKCLI_FAILURE_H

#include <stdint.h>

typedef struct zk_shell zk_shell_t;

enum {
    /* Upstream's. */
    ZK_CLI_OK = 0,
    ZK_CLI_FAILED = 1,
    ZK_CLI_USAGE = 2,
    ZK_CLI_UNKNOWN = 127,
    ZK_CLI_INTERRUPTED = 130,
    ZK_CLI_DIFFERS = 20, /* import --diff has found changes */
    /* With -q only. */
    ZK_CLI_NO_CONNECTION = 3,   /* nothing was sent */
    ZK_CLI_CONNECTION_LOST = 4, /* a write may have been done */
    ZK_CLI_LOGIN_REFUSED = 5,
    ZK_CLI_NO_NODE = 10,
    ZK_CLI_NODE_EXISTS = 11,
    ZK_CLI_BAD_VERSION = 12,
    ZK_CLI_NOT_EMPTY = 13,
    ZK_CLI_NO_RIGHTS = 14,
    ZK_CLI_OVER_QUOTA = 15,
    ZK_CLI_READ_ONLY = 16
};

/* The command that runs has failed with KIND, one of the exit codes; its first failure counts.  Returns
 * ZK_CLI_FAILED. */
int zk_cli_fail(zk_shell_t *shell, int kind);

/* The same for CODE, the result of a request, which is not ZK_CODE_OK. */
int zk_cli_fail_by_code(zk_shell_t *shell, int32_t code);

/* The same for a request that cannot be sent, because there is no session. */
int zk_cli_fail_unconnected(zk_shell_t *shell);

/* After a failure to connect or authenticate: name the variables that stand for options. */
void zk_cli_name_variables(zk_shell_t *shell);

/* The exit code of a command that has returned EXIT_CODE.  Forgets its failure. */
int zk_cli_take_exit_code(zk_shell_t *shell, int exit_code);

#endif
