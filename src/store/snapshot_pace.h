/* snapshot_pace.h -- decides how long a snapshot pauses between two pieces, so that syncs of the
 * log find the disk free.
 *
 * A snapshot is written in pieces, each synced at once: a sync of the log then waits for one piece
 * at most, and not for megabytes.  While the log is written, the disk also stays free for a multiple
 * of the time that the piece took.  Bounds keep snapshots from taking forever: see the constants. */
#ifndef ZK_STORE_SNAPSHOT_PACE_H
#define ZK_STORE_SNAPSHOT_PACE_H

#include <stdint.h>

/* Bytes between two syncs of a snapshot. */
#define ZK_SNAPSHOT_PIECE_BYTES (256 << 10)
/* The disk stays free for this many times as long as a piece kept it busy. */
#define ZK_SNAPSHOT_FREE_MULTIPLE 3
/* Pauses never bring a snapshot below this rate... */
#define ZK_SNAPSHOT_RATE_MIN (10 << 20)
/* ...nor below this multiple of the rate at which the log grows. */
#define ZK_SNAPSHOT_LOG_MULTIPLE 8

typedef struct zk_snapshot_pace {
    int64_t log_first; /* bytes that the log had synced when the snapshot began */
    int64_t log_last;  /* the same at the end of the last piece */
} zk_snapshot_pace_t;

/* How many nanoseconds to pause after a piece of BYTES whose write and sync took TOOK_NS.  The
 * snapshot has SNAPSHOT_BYTES by then, and the log has synced LOG_BYTES since the store was
 * opened. */
int64_t zk_snapshot_pace(zk_snapshot_pace_t *pace, int64_t bytes, int64_t took_ns,
                         int64_t snapshot_bytes, int64_t log_bytes);

#endif
