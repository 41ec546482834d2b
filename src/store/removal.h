/* removal.h -- removes large files so that syncs of the log hardly wait for it.
 *
 * A file system that tells its device of freed blocks, as on most SSDs and virtual disks, keeps the device busy with
 * that: a tenth of a second for 200 MB.  So a file loses its name at once, and its blocks later, in pieces.
 *
 * Invariant: a file is cut only if nothing else can read it: it has no other name, and is open nowhere else. */
#ifndef ZK_STORE_REMOVAL_H
#define ZK_STORE_REMOVAL_H

#include "store/datadir.h"

/* The smallest piece. */
#define ZK_REMOVAL_PIECE_BYTES ((int64_t)1 << 20)
/* Pieces are so large that all are freed in this time... */
#define ZK_REMOVAL_MS_MAX 2000
/* ...and this many times as fast as the log grows. */
#define ZK_REMOVAL_LOG_MULTIPLE 8
/* Each needs a descriptor; further files are freed with their names. */
#define ZK_REMOVAL_FILES_MAX 6

/* Files that have lost their names and still have their blocks; begins as all zeros. */
typedef struct zk_removal {
    struct {
        apr_file_t *file;
        int64_t bytes;
    } files[ZK_REMOVAL_FILES_MAX];
    size_t count;
} zk_removal_t;

/* Remove the name of FILE.  Its blocks are freed by zk_removal_finish, or when POOL is destroyed. */
apr_status_t zk_removal_add(zk_removal_t *removal, const zk_data_file_t *file, apr_pool_t *pool);

/* Free the blocks in pieces, with pauses while the log of STORE is written; returns the number of pieces.  The
 * directories must have been synced, so that no crash brings back the name of a file that was cut. */
int64_t zk_removal_finish(zk_removal_t *removal, const zk_store_t *store);

/* The size of the next piece, when FREED of ALL bytes are freed after TOOK_MS, in which the log grew by LOG_BYTES. */
int64_t zk_removal_piece_bytes(int64_t all, int64_t freed, int64_t took_ms, int64_t log_bytes);

#endif
