/* backup_command.h -- downloads a backup from the server, for the commands backup and backup-job. */
#ifndef ZK_ZKCLI_BACKUP_COMMAND_H
#define ZK_ZKCLI_BACKUP_COMMAND_H

#include "zkcli/shell.h"

typedef struct zk_cli_backup_summary {
    int64_t znodes, zxid, bytes;
    bool has_data; /* there is a znode outside /zookeeper */
} zk_cli_backup_summary_t;

/* True if the file NAME can be created, or if REPLACES allows overwriting it.  Reports a failure. */
bool zk_cli_may_write_backup(zk_shell_t *shell, const char *name, bool replaces);

/* Write a verified backup to the file NAME, and fill SUMMARY.  Returns the exit code, and reports a failure. */
int zk_cli_download_backup(zk_shell_t *shell, const char *name, zk_cli_backup_summary_t *summary);

/* Print the line that describes the backup NAME. */
void zk_cli_print_backup(zk_shell_t *shell, const char *name, const zk_cli_backup_summary_t *summary);

#endif
