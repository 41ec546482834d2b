/* backup_members.h -- downloads a backup from the first member of the connect string that can send one. */
#ifndef ZK_ZKCLI_BACKUP_BACKUP_MEMBERS_H
#define ZK_ZKCLI_BACKUP_BACKUP_MEMBERS_H

#include "zkcli/backup/backup_command.h"

/* Write a verified backup to the file NAME, and fill SUMMARY.  Returns the exit code, and reports each failure.
 * Closes the session of SHELL, because an upload can take longer than its timeout. */
int zk_backup_from_members(zk_shell_t *shell, const char *name, zk_cli_backup_summary_t *summary);

#endif
