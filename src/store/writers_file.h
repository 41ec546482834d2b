/* writers_file.h -- keeps the lines that say who has written (audit/writers.h) beside the snapshots.
 *
 * No start needs them, so they are never synced, and a failure to write them ends nothing.  Java servers and older
 * releases ignore the two files. */
#ifndef ZK_STORE_WRITERS_FILE_H
#define ZK_STORE_WRITERS_FILE_H

#include <apr_pools.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/status.h"

/* Append LINES to the file in DIR.  If that has BYTES_MAX already, it first becomes the older file. */
[[nodiscard]] apr_status_t zk_writers_file_append(const char *dir, zk_str_t lines, int64_t bytes_max,
                                                  apr_pool_t *scratch, zk_note_t *note);

/* Append what both files in DIR hold to LINES, the older one first, and no more of one than a server with BYTES_MAX
 * writes.  A missing file is empty. */
apr_status_t zk_writers_file_read(zk_buffer_t *lines, const char *dir, int64_t bytes_max, apr_pool_t *scratch,
                                  zk_note_t *note);

#endif
