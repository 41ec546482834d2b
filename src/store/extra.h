/* extra.h -- marks the snapshots of backups and restarts, so that they do not shorten the retained history. */
#ifndef ZK_STORE_EXTRA_H
#define ZK_STORE_EXTRA_H

#include "store/datadir.h"

/* What was logged between the last regular snapshot and an extra one. */
typedef struct zk_extra {
    int64_t records, bytes;
} zk_extra_t;

/* Before the snapshot of ZXID gets its name: it is an extra one after EXTRA, or regular if that is NULL.  A snapshot
 * of ZXID that is there stays regular, and so does one whose mark cannot be written. */
void zk_extra_mark(const zk_store_t *store, int64_t zxid, const zk_extra_t *extra, apr_pool_t *scratch);

/* Is the snapshot of ZXID in SNAPSHOT_DIR an extra one?  Fills *EXTRA, with zeros if not. */
bool zk_extra_find(zk_extra_t *extra, const char *snapshot_dir, int64_t zxid, apr_pool_t *scratch);

/* Remove the marks below ZXID whose snapshots are gone. */
void zk_extra_tidy(const char *snapshot_dir, int64_t zxid, apr_pool_t *scratch);

/* Remove the zeros after the records of the finished LOG.  One whose last record is torn stays as it is. */
void zk_extra_cut_padding(const zk_data_file_t *log, apr_pool_t *scratch);

#endif
