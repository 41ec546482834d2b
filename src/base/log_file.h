/* log_file.h -- writes a log file, and renames it when it has grown.
 *
 * For a server whose output is not kept elsewhere, such as a Windows service, which has none.  Old
 * files get a number after their name, from 1 (newest) up. */
#ifndef ZK_BASE_LOG_FILE_H
#define ZK_BASE_LOG_FILE_H

#include <stddef.h>
#include <stdint.h>
#include <apr_pools.h>

#include "base/status.h"

/* A log file or a server's output above this is rotated, and the number of old files kept. */
enum { ZK_LOG_FILE_BYTES_MAX = 16 * 1024 * 1024, ZK_LOG_FILES_KEPT = 5 };

typedef struct zk_log_file zk_log_file_t;

/* Append to file PATH, creating it and its directory; rotate it if it is above BYTES_MAX, and keep
 * KEPT old ones.  In POOL.  Fills NOTE.  After a failure *FILE may be used as well: each write tries
 * to open it again. */
apr_status_t zk_log_file_open(zk_log_file_t **file, const char *path, int64_t bytes_max, int kept,
                              apr_pool_t *pool, zk_note_t *note);

/* The same; a file that has to be created is as private as the folder SOURCE. */
apr_status_t zk_log_file_open_private(zk_log_file_t **file, const char *path, const char *source,
                                      int64_t bytes_max, int kept, apr_pool_t *pool, zk_note_t *note);

/* Append whole lines, from any thread.  A file that cannot be renamed grows on, with a warning. */
[[nodiscard]] apr_status_t zk_log_file_append(zk_log_file_t *file, const char *bytes, size_t size);

/* The same for zk_log_send: FILE is a zk_log_file_t, and a line that cannot be written is lost, because
 * a full disk must not end the server here. */
void zk_log_file_write(void *file, const char *bytes, size_t size);

/* The path given to zk_log_file_open. */
const char *zk_log_file_path(const zk_log_file_t *file);

/* Open the file by its name again, because it may have been moved. */
void zk_log_file_reopen(zk_log_file_t *file);

/* If file PATH is above BYTES_MAX, rename it to number 1, and numbered ones to the next number, up to
 * KEPT.  These move only after PATH was renamed; if one of them cannot, PATH has number 0 until the next time.
 * An empty PATH with the same mode takes its place. */
apr_status_t zk_log_file_rotate(const char *path, int64_t bytes_max, int kept, apr_pool_t *scratch,
                                zk_note_t *note);

#endif
