/* file_readers.h -- tracks the files that this process is reading, so that no thread renames a file onto one of them.
 *
 * On SMB such a rename fails and also deletes its target.  Windows rejects it.  So a thread that reads a file which
 * another thread may replace registers the path before it opens the file.  Paths are compared in their absolute form;
 * links are not resolved. */
#ifndef ZK_BASE_FILE_READERS_H
#define ZK_BASE_FILE_READERS_H

#include <apr_pools.h>

typedef enum zk_file_use {
    ZK_FILE_USE_SHORT_READ, /* a rename waits for the reader */
    ZK_FILE_USE_LONG_READ,  /* for snapshots and logs: a rename moves the reader's file out of the way */
    ZK_FILE_USE_RENAME      /* only for zk_file_readers_replace; new readers wait */
} zk_file_use_t;

typedef struct zk_file_reader zk_file_reader_t;

/* Register a reader of PATH until zk_file_readers_remove, or until POOL is cleared. */
zk_file_reader_t *zk_file_readers_add(const char *path, zk_file_use_t use, apr_pool_t *pool);

/* Call this after closing the file.  READER may be NULL, or already removed. */
void zk_file_readers_remove(zk_file_reader_t *reader);

/* plat_file_replace, but never onto a file with a reader.  During a long read, TO first gets a number in its name:
 * log.5.gz becomes log.5.NUMBER.gz.  Paddock and ZooKeeper load such names too, so a crash at that point loses nothing.
 * That file is removed once the new one is durable. */
[[nodiscard]] apr_status_t zk_file_readers_replace(const char *from, const char *to);

#endif
