/* failure.c -- tells the kinds of failure apart, for the exit codes of -q. */
#include "zkcli/failure.h"

#include "wire/code.h"
#include "zkcli/shell/shell.h"

int zk_cli_fail(zk_shell_t *shell, int kind)
{
    if (shell->failure == ZK_CLI_OK)
        shell->failure = kind;
    return ZK_CLI_FAILED;
}

static int kind_of(const zk_shell_t *shell, int32_t code)
{
    switch (code) {
    case ZK_CODE_CONNECTION_LOSS:
        return zk_client_session_id(shell->client) == 0 ? ZK_CLI_NO_CONNECTION : ZK_CLI_CONNECTION_LOST;
    case ZK_CODE_OPERATION_TIMEOUT:
    case ZK_CODE_SESSION_EXPIRED:
    case ZK_CODE_SESSION_MOVED:
        return ZK_CLI_CONNECTION_LOST;
    case ZK_CODE_AUTH_FAILED:
    case ZK_CODE_SESSION_CLOSED_REQUIRE_SASL_AUTH:
        return ZK_CLI_LOGIN_REFUSED;
    case ZK_CODE_NO_NODE:
        return ZK_CLI_NO_NODE;
    case ZK_CODE_NODE_EXISTS:
        return ZK_CLI_NODE_EXISTS;
    case ZK_CODE_BAD_VERSION:
        return ZK_CLI_BAD_VERSION;
    case ZK_CODE_NOT_EMPTY:
        return ZK_CLI_NOT_EMPTY;
    case ZK_CODE_NO_AUTH:
        return ZK_CLI_NO_RIGHTS;
    case ZK_CODE_QUOTA_EXCEEDED:
        return ZK_CLI_OVER_QUOTA;
    case ZK_CODE_NOT_READ_ONLY:
        return ZK_CLI_READ_ONLY;
    default:
        return ZK_CLI_FAILED;
    }
}

int zk_cli_fail_by_code(zk_shell_t *shell, int32_t code)
{
    return zk_cli_fail(shell, kind_of(shell, code));
}

int zk_cli_fail_unconnected(zk_shell_t *shell)
{
    bool is_refused = zk_client_state(shell->client) == ZK_CLIENT_AUTH_FAILED;

    return zk_cli_fail(shell, is_refused ? ZK_CLI_LOGIN_REFUSED : ZK_CLI_NO_CONNECTION);
}

void zk_cli_name_variables(zk_shell_t *shell)
{
    if (shell->options.variables != NULL)
        zk_buffer_printf(&shell->err, "note: options come from the environment:%s\n", shell->options.variables);
}

int zk_cli_take_exit_code(zk_shell_t *shell, int exit_code)
{
    int kind = shell->failure;

    if (kind == ZK_CLI_NO_CONNECTION || kind == ZK_CLI_LOGIN_REFUSED || kind == ZK_CLI_NO_RIGHTS ||
        shell->client == NULL)
        zk_cli_name_variables(shell);
    shell->failure = ZK_CLI_OK;
    return shell->options.is_quiet && kind != ZK_CLI_OK && exit_code != ZK_CLI_INTERRUPTED ? kind : exit_code;
}
