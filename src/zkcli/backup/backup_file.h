/* backup_file.h -- writes a snapshot that arrives in parts, and verifies it before the file gets its name. */
#ifndef ZK_ZKCLI_BACKUP_BACKUP_FILE_H
#define ZK_ZKCLI_BACKUP_BACKUP_FILE_H

#include <stdint.h>
#include <apr_pools.h>

#include "base/bytes.h"
#include "base/status.h"
#include "store/snapshot_read.h"

typedef struct zk_cli_backup_file zk_cli_backup_file_t;

/* Begin to write the file NAME; the end of NAME selects its compression.  The parts that follow are compressed as
 * EXTENSION says: ".gz", ".snappy", or "" for not at all.  FILE lives in POOL. */
apr_status_t zk_cli_backup_file_begin(zk_cli_backup_file_t **file, const char *name,
                                      zk_str_t extension, apr_pool_t *pool, zk_note_t *note);

/* Add the next PART.  After a failure only zk_cli_backup_file_drop is left. */
apr_status_t zk_cli_backup_file_add(zk_cli_backup_file_t *file, zk_str_t part, zk_note_t *note);

/* A ZXID for zk_cli_backup_file_finish that disables the comparison. */
#define ZK_CLI_BACKUP_ANY_ZXID INT64_MIN

/* Every part was added: read the whole file into SINK, check that it is of ZXID, and give it its name; a file that
 * has the name is replaced.  INFO tells what is in it, *BYTES its size.  After a failure there is no new file. */
[[nodiscard]] apr_status_t zk_cli_backup_file_finish(zk_cli_backup_file_t *file, int64_t zxid,
                                                     const zk_store_sink_t *sink, zk_snapshot_info_t *info,
                                                     int64_t *bytes, zk_note_t *note);

/* Remove what was written. */
void zk_cli_backup_file_drop(zk_cli_backup_file_t *file);

#endif
