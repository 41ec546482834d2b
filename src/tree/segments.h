/* segments.h -- private to tree/: allocates large pieces of memory so that the gaps between them can be freed.
 *
 * malloc cannot move a piece, so the gaps in its heap can exceed any limit.  Here a piece goes into a gap that fits, or
 * is appended to a segment of up to a few megabytes, which is mapped from the system.  A segment without pieces is
 * unmapped.  Each piece records its owner, so a compaction can empty a segment without searching the tree. */
#ifndef ZK_TREE_SEGMENTS_H
#define ZK_TREE_SEGMENTS_H

#include <stddef.h>
#include <stdint.h>

#include "base/blob.h"

#define ZK_SPARE_SEGMENTS 2
#define ZK_GAP_CLASSES (13 * 16) /* 16 for each power of two from 512 bytes to 4 MiB */

typedef struct zk_segment zk_segment_t;
typedef struct zk_gap zk_gap_t;

typedef struct zk_segments {
    zk_segment_t *open;                      /* receives the pieces that fit no gap */
    zk_segment_t *closed;                    /* a list of the others that have pieces */
    zk_segment_t *spares[ZK_SPARE_SEGMENTS]; /* empty, so that values that come and go cause few system calls */
    zk_segment_t *emptied;                   /* the closed segment that the compaction is emptying, or NULL */
    uint32_t emptied_offset;                 /* no piece before this offset is left in it */
    int64_t live_bytes;
    int64_t gap_bytes; /* in closed segments */
    zk_gap_t *gaps[ZK_GAP_CLASSES];
} zk_segments_t;

/* The memory that a piece of SIZE bytes takes. */
int64_t zk_segments_bytes_of(size_t size);

/* Allocate SIZE bytes, aligned for 64-bit numbers, with undefined content.  OWNER is neither 0 nor UINT32_MAX. */
void *zk_segments_alloc(zk_segments_t *segments, size_t size, uint32_t owner);
void zk_segments_free(zk_segments_t *segments, void *piece);

/* Free a piece that is a blob with one reference of the caller.  It stays valid for those who have other references,
 * even after zk_segments_clear, and then keeps only the pages that it is in. */
void zk_segments_free_blob(zk_segments_t *segments, zk_blob_t *blob);

/* The next piece that a compaction must replace with a copy, and its owner.  There must be gaps. */
const void *zk_segments_next_to_move(zk_segments_t *segments, uint32_t *owner);

/* Return all memory to the system.  Every piece must have been freed. */
void zk_segments_clear(zk_segments_t *segments);

#endif
