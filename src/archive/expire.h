/* expire.h -- removes archived files that no moment within archive.keep needs. */
#ifndef ZK_ARCHIVE_EXPIRE_H
#define ZK_ARCHIVE_EXPIRE_H

#include <stdint.h>
#include <apr_pools.h>

#include "base/status.h"

/* Remove files of FOLDER so that every moment since BEFORE_MS (wall clock) can still be rebuilt, and the newest
 * SNAPSHOTS_MIN snapshots stay; *COUNT receives their number. */
apr_status_t zk_archive_expire(const char *folder, int64_t before_ms, size_t snapshots_min, int32_t *count,
                               apr_pool_t *scratch, zk_note_t *note);

#endif
