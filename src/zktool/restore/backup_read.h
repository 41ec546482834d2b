/* backup_read.h -- reads a snapshot whose name may not match its compression, such as a renamed backup. */
#ifndef ZK_ZKTOOL_RESTORE_BACKUP_READ_H
#define ZK_ZKTOOL_RESTORE_BACKUP_READ_H

#include "history/history.h"

/* As zk_snapshot_read, but the content of PATH decides its compression. */
apr_status_t zk_tool_read_backup(const char *path, int64_t string_bytes_max, const zk_store_sink_t *sink,
                                 zk_snapshot_info_t *info, apr_pool_t *scratch, zk_note_t *note);

/* Verify the backup PATH, and open it as a history with one snapshot, no logs and no directories. */
apr_status_t zk_tool_open_backup(zk_history_t **history, const char *path, apr_pool_t *pool, zk_note_t *note);

/* True if PATH is a file that is named or begins like a compressed snapshot, or ends like an uncompressed one. */
bool zk_tool_looks_like_backup(const char *path, apr_pool_t *scratch);

#endif
