/* backup_command.h -- downloads a backup from the server, for the commands backup and backup-job. */
#ifndef ZK_ZKCLI_BACKUP_BACKUP_COMMAND_H
#define ZK_ZKCLI_BACKUP_BACKUP_COMMAND_H

#include "zkcli/shell/shell.h"

typedef struct zk_cli_backup_summary {
    int64_t znodes, zxid, bytes;
    bool has_data; /* there is a znode outside /zookeeper */
} zk_cli_backup_summary_t;

/* True if the file NAME can be created, or if REPLACES allows overwriting it.  Reports a failure. */
bool zk_cli_may_write_backup(zk_shell_t *shell, const char *name, bool replaces);

typedef struct zk_backup_transfer zk_backup_transfer_t;

/* Request a backup through CLIENT, for the file NAME.  SYNCS: only after a sync has succeeded, which proves that the
 * member has a quorum and every acknowledged write.  No file is created before the first bytes arrive. */
zk_backup_transfer_t *zk_backup_transfer_begin(zk_shell_t *shell, zk_client_t *client, const char *name, bool syncs);

/* Wait up to TIMEOUT_MS for more.  False once the transfer is complete or has failed. */
bool zk_backup_transfer_step(zk_backup_transfer_t *transfer, int64_t timeout_ms);

/* The bytes that have arrived; 0 while the server writes its snapshot. */
int64_t zk_backup_transfer_bytes(const zk_backup_transfer_t *transfer);

/* Verify the file, fill SUMMARY, and release TRANSFER.  Returns the exit code, and reports a failure. */
int zk_backup_transfer_finish(zk_backup_transfer_t *transfer, zk_cli_backup_summary_t *summary);

/* Remove what has arrived, and release TRANSFER.  Its memory is freed with its last response, or when its client is
 * closed. */
void zk_backup_transfer_abandon(zk_backup_transfer_t *transfer);

/* Print the line that describes the backup NAME. */
void zk_cli_print_backup(zk_shell_t *shell, const char *name, const zk_cli_backup_summary_t *summary);

#endif
