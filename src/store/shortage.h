/* shortage.h -- frees disk space with files that an ordinary purge keeps, if that relieves a shortage. */
#ifndef ZK_STORE_SHORTAGE_H
#define ZK_STORE_SHORTAGE_H

#include "store/store.h"

typedef struct zk_shortage {
    bool has_snapshots, has_logs; /* which files are on the disk that lacks space */
    int64_t missing_bytes;        /* freeing this much ends the shortage; not positive: there is none */
    int64_t useful_bytes;         /* freeing less than this does not help */
} zk_shortage_t;

/* Like zk_store_purge_own, but extra snapshots count toward RETAIN_COUNT, and unarchived files are not spared.  Removes
 * the oldest files until SHORTAGE ends, and none if all together would not help.  Logs stay if they are on another
 * disk; snapshots go with the logs that continue them.  *UNARCHIVED is the number of unarchived files removed. */
apr_status_t zk_store_purge_for_space(int32_t *unarchived, zk_store_t *store, int retain_count,
                                      const zk_shortage_t *shortage,
                                      void (*removed)(void *baton, const char *path, apr_time_t mtime), void *baton,
                                      apr_pool_t *scratch, zk_note_t *note);

#endif
