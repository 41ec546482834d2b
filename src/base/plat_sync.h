/* plat_sync.h -- makes a file durable with its attributes; see plat.h for the rules. */
#ifndef ZK_BASE_PLAT_SYNC_H
#define ZK_BASE_PLAT_SYNC_H

#include <apr_file_io.h>

/* As plat_file_datasync, and all attributes too.  apr_file_sync does not reach the medium on macOS. */
[[nodiscard]] apr_status_t plat_file_sync(apr_file_t *file);

#endif
