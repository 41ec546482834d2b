/* pid_file.h -- writes and reads the pid file of a server: decimal digits, no line feed, as
 * upstream's scripts do.
 *
 * The server writes it when its ports are bound and its data is loaded, so for `start` the file
 * also means that clients can connect. */
#ifndef ZK_ZKSERVER_CONTROL_PID_FILE_H
#define ZK_ZKSERVER_CONTROL_PID_FILE_H

#include <stdint.h>
#include <apr_pools.h>

#include "base/status.h"

/* The process id in file PATH; blanks around it are allowed.  0 when there is no such file, or no
 * valid process id in it. */
int64_t zk_pid_file_read(const char *path, apr_pool_t *scratch);

/* Write process id PID to file PATH.  Fills NOTE. */
[[nodiscard]] apr_status_t zk_pid_file_write(const char *path, int64_t pid, apr_pool_t *scratch, zk_note_t *note);

/* Remove file PATH if it still contains PID: another server may have written it since. */
void zk_pid_file_remove(const char *path, int64_t pid, apr_pool_t *scratch);

#endif
