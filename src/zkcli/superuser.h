/* superuser.h -- makes the owner of a local server's data its superuser, for one command. */
#ifndef ZK_ZKCLI_SUPERUSER_H
#define ZK_ZKCLI_SUPERUSER_H

#include "zkcli/shell/shell.h"

/* From now until zk_cli_end_superuser, use the password of each server that gives one (cli/owner.h).  Does nothing if
 * the user has authenticated.  It may move the session to a server of the connect string that gives one. */
void zk_cli_begin_superuser(zk_shell_t *shell);

/* The session loses the identity before its next request.  Does nothing without zk_cli_begin_superuser. */
void zk_cli_end_superuser(zk_shell_t *shell);

/* Print that only the superuser may do this, and how to become it; returns the exit code. */
int zk_cli_deny(zk_shell_t *shell, const char *alternative);

#endif
