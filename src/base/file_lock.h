/* file_lock.h -- locks files where the file system supports that.
 *
 * ZooKeeper takes no locks, so it runs on file systems without them, such as NFS 3 without its lock service. */
#ifndef ZK_BASE_FILE_LOCK_H
#define ZK_BASE_FILE_LOCK_H

#include <apr_file_io.h>

/* plat_file_lock on FILE, which is at PATH.  If locks are not supported, warns and returns APR_SUCCESS. */
apr_status_t zk_file_lock(apr_file_t *file, const char *path, int type);

#endif
