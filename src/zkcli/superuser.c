/* superuser.c -- makes the owner of a local server's data its superuser, for one command. */
#include "zkcli/superuser.h"

#include <string.h>

#include "base/log_settings.h"
#include "cli/owner.h"
#include "client/requests.h"
#include "wire/code.h"

/* Each server has its own password, so the session must be on one that gives it. */
static void move_to_owned_server(zk_shell_t *shell)
{
    zk_log_level_t level = zk_log_level();
    zk_note_t ignored;

    if (zk_client_is_owner(shell->client) || strchr(shell->connect, ',') == NULL ||
        zk_owner_password(shell->connect, shell->scratch, &ignored) == NULL)
        return;
    for (const char *comma = strchr(shell->connect, ','); comma != NULL; comma = strchr(comma + 1, ',')) {
        if (!zk_client_wait_connected(shell->client, ZK_CONNECT_WAIT_MS) || zk_client_is_owner(shell->client))
            return;
        zk_log_set_level(ZK_LOG_ERROR); /* this reconnection deserves no warning */
        zk_client_leave_server(shell->client, "the superuser needs a local server");
        zk_log_set_level(level);
    }
}

void zk_cli_begin_superuser(zk_shell_t *shell)
{
    if (zk_client_begin_owner(shell->client, zk_owner_fetch))
        move_to_owned_server(shell);
}

void zk_cli_end_superuser(zk_shell_t *shell)
{
    zk_client_end_owner(shell->client);
}

int zk_cli_deny(zk_shell_t *shell, const char *alternative)
{
    zk_buffer_printf(&shell->err,
                     "permission denied: only the superuser may do this. Pass its password with --auth FILE, or run "
                     "zkcli without a login on the server's machine, as root, an Administrator or the server's "
                     "account.%s\n", alternative);
    return zk_cli_fail_by_code(shell, ZK_CODE_NO_AUTH);
}
